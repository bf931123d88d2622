package main

import (
	"os"
	"strconv"
)

func main() {
	calls, _ := strconv.Atoi(os.Args[1])
	last, _ := strconv.Atoi(os.Args[2])
	changes, terms := os.Args[3] == "change", make([]int, last+1)
	var mu RaftlabMutex
	mu.Record(func() RaftlabState {
		return RaftlabState{Node: 1, Term: terms[last], Role: "follower", Vote: 2, Last: last,
			Entry: func(i int) (int, interface{}) { return terms[i], 1234567890123456789 }}
	})
	for ; calls > 0; calls-- {
		mu.Lock()
		if changes {
			terms[last]++
			mu.Saved()
		}
		mu.Unlock()
	}
}
