// Saves the lab's persister, which is only in memory, before any message leaves the server. No other
// server can tell that from a disk on which each Save is durable at once.
package main

import (
	"bytes"
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"sync"
)

type savedState struct {
	Raft     []byte
	Snapshot []byte
}

type disk struct {
	mu        sync.Mutex
	directory string
	persister *persister
	saved     savedState
}

func openDisk(directory string) *disk {
	d := &disk{directory: directory, persister: new(persister)}
	data, err := os.ReadFile(filepath.Join(directory, "state"))
	if os.IsNotExist(err) {
		return d
	}
	exitOnError(err)
	exitOnError(json.Unmarshal(data, &d.saved))
	// An earlier process may have ended between its rename and its sync.
	syncPath(directory)
	d.persister.Save(d.saved.Raft, d.saved.Snapshot)
	return d
}

func (d *disk) flush() {
	d.mu.Lock()
	defer d.mu.Unlock()
	current := copyPersister(d.persister)
	state := savedState{current.ReadRaftState(), current.ReadSnapshot()}
	if bytes.Equal(state.Raft, d.saved.Raft) && bytes.Equal(state.Snapshot, d.saved.Snapshot) {
		return
	}
	data, err := json.Marshal(state)
	exitOnError(err)
	next := filepath.Join(d.directory, "next")
	exitOnError(os.WriteFile(next, data, 0o644))
	syncPath(next)
	exitOnError(os.Rename(next, filepath.Join(d.directory, "state")))
	syncPath(d.directory)
	d.saved = state
}

// copyPersister reads the state and the snapshot together. The labs of 2026 renamed the method.
func copyPersister(p interface{}) *persister {
	if copier, ok := p.(interface{ Copy() *persister }); ok {
		return copier.Copy()
	}
	return p.(interface{ Checkpoint() *persister }).Checkpoint()
}

func syncPath(path string) {
	file, err := os.Open(path)
	exitOnError(err)
	exitOnError(file.Sync())
	exitOnError(file.Close())
}

func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
