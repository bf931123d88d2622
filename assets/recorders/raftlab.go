package raft

// This file records your Raft for `raftlab check`. Save it as raftlab.go beside your code.
//
// 1. Say where your state is. Use the names of your own fields:
//
//	func (rf *Raft) raftlab() RaftlabState {
//		return RaftlabState{
//			Node: rf.me, Term: rf.currentTerm, Vote: rf.votedFor, Commit: rf.commitIndex,
//			Role:  [...]string{"follower", "candidate", "leader"}[rf.role],
//			First: 1, Last: len(rf.log) - 1, // log[0] is a placeholder
//			Entry: func(i int) (int, interface{}) { return rf.log[i].Term, rf.log[i].Command },
//		}
//	}
//
// If log[0] is a real entry, write Last: len(rf.log), and use rf.log[i-1]. If it has index 0, add 1 to Commit.
// If your tests crash nodes, add Down: rf.killed(). Then raftlab ignores what a node does after its crash.
// To record the crash, end Kill() with: go func() { rf.mu.Lock(); rf.mu.Unlock() }()
//
// 2. Change three lines:
//
//	mu RaftlabMutex            in your struct, in place of sync.Mutex
//	rf.mu.Record(rf.raftlab)   in Make(), after readPersist() and before the first goroutine
//	rf.mu.Saved()              at the end of persist()
//
// Unlock records the state. So after a change, call Unlock before you answer, apply entries or panic.
//
// 3. Run: raftlab check -n 20 -- go test
//    This runs all your tests. To run only some, add for example -run 3A.
//
// With a snapshot, First is the first index after it, and Before is the term of its last entry.
// Last and i also count the entries in the snapshot.
// The recorder writes to the file that the environment variable RAFTLAB names. Without RAFTLAB, it is off.

import (
	"encoding"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"reflect"
	"regexp"
	"sync"
	"sync/atomic"
	"time"
)

// RaftlabState is the state of one node. Indexes count from 1.
type RaftlabState struct {
	Node, Term, Commit int
	First, Last        int         // the first entry after the snapshot, and the last entry
	Before             int         // with a snapshot: the term of the entry before First
	Role               interface{} // prints as follower, candidate or leader
	Vote               interface{} // the number of a node, or a pointer to it; -1 or nil for nobody
	Down               bool        // the test has crashed this node
	Entry              func(index int) (term int, command interface{})
}

// RaftlabMutex is a lock. Before it unlocks, it records what has changed.
type RaftlabMutex struct {
	sync.RWMutex
	state func() RaftlabState
	boot  int64
	line  raftlabLine
	log   []raftlabEntry // the recorded entries, from line.first on
	saved *raftlabDisk
}

type raftlabEntry struct {
	term    int
	command interface{}
	text    string
}

type raftlabDisk struct {
	term, first, last, lastTerm int
	vote                        interface{}
}

type raftlabLine struct {
	raftlabDisk
	role          interface{}
	commit        int
	down, unsaved bool
}

var raftlabFile = raftlabOpen(os.Getenv("RAFTLAB"))

// The numbers of the lines show that no line is missing.
var raftlabLines int64

// The same command has a different address on each node.
var raftlabAddress = regexp.MustCompile(`0x[0-9a-f]{6,}|<nil>`)

// Bytes that match this are not plain text.
var raftlabBinary = regexp.MustCompile(`[\pC\x{FFFD}]`)

func raftlabOpen(name string) *os.File {
	if name == "" {
		return nil
	}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0644)
	if err != nil {
		panic(err)
	}
	return file
}

// Record starts the recording. The function `state` must not take the lock.
func (m *RaftlabMutex) Record(state func() RaftlabState) {
	if raftlabFile != nil {
		m.state, m.boot, m.line, m.log, m.saved = state, time.Now().UnixNano(), raftlabLine{}, nil, nil
		m.write()
	}
}

// Saved says that the term, the vote and the log are on disk now. Call it while you have the lock.
func (m *RaftlabMutex) Saved() {
	if m.state != nil {
		disk := m.state().disk()
		m.saved = &disk
	}
}

// Unlock records the state, and then unlocks.
func (m *RaftlabMutex) Unlock() {
	if m.state != nil {
		m.write()
	}
	m.RWMutex.Unlock()
}

func (s RaftlabState) disk() raftlabDisk {
	disk := raftlabDisk{s.Term, s.First, s.Last, 0, s.Vote}
	if vote := reflect.ValueOf(s.Vote); vote.Kind() == reflect.Ptr && !vote.IsNil() {
		disk.vote = vote.Elem().Interface()
	}
	if disk.first < 1 {
		disk.first = 1
	}
	if s.Last >= disk.first {
		disk.lastTerm, _ = s.Entry(s.Last)
	}
	return disk
}

// Printing a map or a slice that contains itself would overflow the stack.
func raftlabIsEndless(v reflect.Value, depth int) bool {
	found := depth > 100
	switch v.Kind() {
	case reflect.Ptr: // fmt follows only the outermost pointer.
		return depth == 0 && raftlabIsEndless(v.Elem(), 1)
	case reflect.Interface:
		return found || raftlabIsEndless(v.Elem(), depth+1)
	case reflect.Struct:
		for i := 0; !found && i < v.NumField(); i++ {
			found = raftlabIsEndless(v.Field(i), depth+1)
		}
	case reflect.Slice, reflect.Array:
		for i := 0; !found && i < v.Len(); i++ {
			found = raftlabIsEndless(v.Index(i), depth+1)
		}
	case reflect.Map:
		for items := v.MapRange(); !found && items.Next(); {
			found = raftlabIsEndless(items.Value(), depth+1)
		}
	}
	return found
}

func raftlabText(command interface{}) string {
	if data, ok := command.([]byte); ok && !raftlabBinary.Match(data) {
		command = string(data)
	}
	if raftlabIsEndless(reflect.ValueOf(command), 0) {
		return "_"
	}
	text := fmt.Sprintf("%.1000s", fmt.Sprint(command))
	if text == "<nil>" {
		text = "nil"
	}
	return fmt.Sprintf("%.60s", raftlabAddress.ReplaceAllString(text, "_"))
}

// raftlabSum returns a checksum that stays the same when JSON or gob carries the command. 0 means no checksum.
func raftlabSum(command interface{}) uint32 {
	defer func() { recover() }() // The command's own methods can panic, and that must not stop the node.
	if raftlabLoses(reflect.Indirect(reflect.ValueOf(command)), 20) {
		return 0
	}
	var plain interface{}
	if data, err := json.Marshal(command); err != nil || json.Unmarshal(data, &plain) != nil {
		return 0
	}
	data, _ := json.Marshal(plain) // This sorts the keys.
	return crc32.ChecksumIEEE(data)
}

// raftlabLoses returns whether JSON can lose a field of a value. A checksum would hide this loss.
// A value with more levels than depth counts as a loss, because it can be a cycle.
func raftlabLoses(v reflect.Value, depth int) (loses bool) {
	if !v.IsValid() || depth == 0 {
		return v.IsValid()
	}
	if v.Kind() == reflect.Ptr {
		return !v.IsNil() // Don't follow a pointer: another goroutine can be changing the data behind it.
	}
	switch reflect.Zero(v.Type()).Interface().(type) {
	case json.Marshaler, encoding.TextMarshaler: // Such a type writes its lower-case fields itself.
		return false
	}
	switch v.Kind() {
	case reflect.Interface:
		return raftlabLoses(v.Elem(), depth-1)
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && !loses && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			loses = raftlabLoses(v.Index(i), depth-1)
		}
	case reflect.Map:
		for it := v.MapRange(); it.Next() && !loses; {
			loses = raftlabLoses(it.Value(), depth-1)
		}
	case reflect.Struct:
		for i := 0; i < v.NumField() && !loses; i++ {
			f, about := v.Field(i), v.Type().Field(i)
			isEmbedded := about.Anonymous && f.Kind() == reflect.Struct
			isSkipped := about.PkgPath != "" && !isEmbedded || about.Tag.Get("json") == "-" // PkgPath marks a lower-case name.
			loses = !f.IsZero() && f.Kind() != reflect.Chan && (isSkipped || raftlabLoses(f, depth-1))
		}
	}
	return loses
}

func (m *RaftlabMutex) write() {
	s := m.state()
	disk := s.disk()
	line := raftlabLine{disk, s.Role, s.Commit, s.Down, m.saved != nil && *m.saved != disk}
	if gone := line.first - m.line.first; gone >= 0 && gone <= len(m.log) {
		m.log = m.log[gone:]
	} else {
		m.log = nil
	}
	same := 0
	for ; same < len(m.log) && line.first+same <= s.Last; same++ {
		term, command := s.Entry(line.first + same)
		old := &m.log[same]
		// Comparing the values is much faster than printing them.
		if term != old.term || !reflect.DeepEqual(command, old.command) && raftlabText(command) != old.text {
			break
		}
		old.command = command
	}
	if line == m.line && same == len(m.log) {
		return
	}
	m.line, m.log = line, m.log[:same]
	entries, sums := [][3]interface{}{}, []uint32{}
	for index := line.first + same; index <= s.Last; index++ {
		term, command := s.Entry(index)
		text := raftlabText(command)
		m.log = append(m.log, raftlabEntry{term, command, text})
		entries, sums = append(entries, [3]interface{}{index, term, text}), append(sums, raftlabSum(command))
	}
	log, _ := json.Marshal(entries)
	checksums, _ := json.Marshal(sums)
	unsaved := "null" // Before the first Saved, the disk is unknown.
	if m.saved != nil {
		unsaved = fmt.Sprint(line.unsaved)
	}
	vote := fmt.Sprintf(`"S%v"`, line.vote)
	if vote == `"S-1"` || vote == `"S<nil>"` {
		vote = "null"
	}
	fmt.Fprintf(raftlabFile, `{"t":%.6f,"n":%d,"node":"S%d","boot":%d,"term":%d,"role":"%v","vote":%s,"commit":%d,`+
		`"first":%d,"before":%d,"last":%d,"down":%t,"unsaved":%s,"log":%s,"sums":%s}`+"\n",
		float64(time.Now().UnixNano())/1e9, atomic.AddInt64(&raftlabLines, 1), s.Node, m.boot, s.Term, s.Role, vote, s.Commit,
		line.first, s.Before, s.Last, s.Down, unsaved, log, checksums)
}
