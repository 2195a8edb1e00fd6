package main

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// An Entry writes Value to Key, or reads Key if Value is empty.
type Entry struct {
	Term       int
	Key, Value string
}

// HardState must survive a restart, as must the log (figure 2 of the Raft paper).
type HardState struct {
	Term     int
	VotedFor string
}

// A record replaces the hard state, and the log from an index on.
type record struct {
	State   HardState
	From    int
	Entries []Entry
}

// Storage keeps a node's state in an append-only file.
type Storage struct {
	HardState
	// The first entry is a placeholder, so that indexes begin at 1.
	log  []Entry
	file *os.File
}

func OpenStorage(directory string) *Storage {
	file, err := os.OpenFile(filepath.Join(directory, "raft.jsonl"), os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	check(err)
	s := &Storage{log: []Entry{{}}, file: file}
	for decoder := json.NewDecoder(file); ; {
		var next record
		if end := decoder.InputOffset(); decoder.Decode(&next) != nil {
			check(file.Truncate(end)) // drops a record that was written in part
			return s
		}
		s.HardState = next.State
		s.log = append(s.log[:next.From], next.Entries...)
	}
}

func (s *Storage) saveState() {
	s.saveEntries(len(s.log))
}

func (s *Storage) saveEntries(from int, entries ...Entry) {
	s.log = append(s.log[:from], entries...)
	check(json.NewEncoder(s.file).Encode(record{s.HardState, from, entries}))
	check(s.file.Sync())
}

func (s *Storage) last() (index, term int) {
	return len(s.log) - 1, s.log[len(s.log)-1].Term
}
