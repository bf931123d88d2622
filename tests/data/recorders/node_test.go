package node

import "testing"

func TestSteps(t *testing.T) {
	var mu RaftlabMutex
	terms := []int{0, 1, 1, 2}
	s := RaftlabState{Node: 1, Term: 2, Role: "follower", Vote: 2, Last: 3}
	s.Entry = func(i int) (int, interface{}) { return terms[i], `x="é"!` }
	record := func() { mu.Lock(); mu.Unlock() }
	mu.Record(func() RaftlabState { return s })
	mu.Saved()
	record()
	terms[2] = 2
	vote := 2
	s.Vote = &vote
	s.Entry = func(i int) (int, interface{}) { return terms[i], []byte(`x="é"!`) }
	record()
	s.First = 2
	mu.Saved()
	record()
	s.Last, s.Vote = 2, -1
	record()
	s.Last = 3
	record()
	s.First, s.Last = 3, 4
	s.Entry = func(i int) (int, interface{}) { return 2, "moved" }
	record()
}

func TestFails(t *testing.T) { t.Fatal("no leader") }

func TestNotAsked(t *testing.T) {}
