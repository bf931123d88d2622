package node

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"math/big"
	"testing"
	"time"
)

type Kind int

func (k Kind) String() string { return "put" }

type Op struct {
	Kind  Kind
	Key   string `json:"k,omitempty"`
	Value interface{}
	lost  int
}

type base struct{ Client int }

type Ring struct{ Next *Ring }

func (*Ring) MarshalText() ([]byte, error) { return []byte("ring"), nil }

type Address struct{ host string }

func (a Address) MarshalText() ([]byte, error) { return []byte(a.host), nil }

type Request struct {
	base
	Key string
}

func byJSON(command interface{}) (got interface{}) {
	data, _ := json.Marshal(command)
	json.Unmarshal(data, &got)
	return
}

func byGob(command Op) (got Op) {
	var data bytes.Buffer
	gob.Register(time.Time{})
	gob.NewEncoder(&data).Encode(command)
	gob.NewDecoder(&data).Decode(&got)
	return
}

// Node 0 is the leader. Each pair has the leader's command and the follower's copy.
func store(pairs ...[2]interface{}) {
	for node, role := range []string{"leader", "follower"} {
		s := RaftlabState{Node: node, Term: 1, Role: role, Vote: 0, Last: len(pairs)}
		s.Entry = func(i int) (int, interface{}) { return 1, pairs[i-1][node] }
		new(RaftlabMutex).Record(func() RaftlabState { return s })
	}
}

func TestSame(t *testing.T) {
	late := Op{Value: time.Unix(0, 0).In(time.FixedZone("Mars", 3660))}
	pairs := [][2]interface{}{{late, byGob(late)}, {Op{Value: Op{}}, Op{Value: byJSON(Op{})}}}
	for _, it := range []interface{}{Op{Key: "x", Value: 1 << 60}, &Op{Value: []byte{1}}, Kind(1), []byte("x"), struct{}{}} {
		pairs = append(pairs, [2]interface{}{it, byJSON(it)})
	}
	ring := &Ring{}
	ring.Next = ring
	for _, it := range []interface{}{Request{base{7}, "x"}, Op{Value: Address{"x"}}} {
		pairs = append(pairs, [2]interface{}{it, byJSON(it)})
	}
	empty := struct{ *time.Time }{} // JSON panics for this value.
	store(append(pairs, [2]interface{}{empty, empty}, [2]interface{}{Op{Value: ring}, Op{Value: ring}})...)
}

func TestOtherValue(t *testing.T) { store([2]interface{}{Op{Key: "x"}, byJSON(Op{Key: "y"})}) }

func TestLostField(t *testing.T) { store([2]interface{}{Op{lost: 7}, byGob(Op{lost: 7})}) }

func TestLostInnerField(t *testing.T) {
	type Inner struct {
		Key   string
		bytes []byte
	}
	store([2]interface{}{[]Inner{{"x", []byte{7}}}, []Inner{{"x", nil}}})
}

func TestOtherAmount(t *testing.T) {
	type Pay struct{ Amount big.Int }
	store([2]interface{}{Pay{*big.NewInt(5)}, Pay{*big.NewInt(7)}})
}
