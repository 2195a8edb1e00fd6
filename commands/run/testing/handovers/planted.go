// Added to a copy of examples/go-raft, where it plants the defect that DEFECT names.

package main

import (
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

var defect = os.Getenv("DEFECT")

// syncLog lets a node with the defect "early-ack" answer before its sync has finished.
func syncLog(file *os.File) {
	if defect == "early-ack" {
		go func() { check(file.Sync()) }()
		return
	}
	check(file.Sync())
}

// saveVote lets a node with the defect "leftover-file" replace a file of votes, which it cannot do again
// after a crash has left the temporary file behind. It runs only when a term or a vote changes.
func saveVote(s *Storage) {
	if defect != "leftover-file" {
		return
	}
	path := s.file.Name() + ".vote"
	file, err := os.OpenFile(path+".tmp", os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	check(err)
	_, err = file.WriteString(s.VotedFor)
	check(err)
	check(file.Sync())
	check(file.Close())
	check(os.Rename(path+".tmp", path))
}

// plant returns the node's handler. With "needs-n1", no write succeeds while the first node is silent.
// With "waits-for-n1", that holds only for a process that has heard from it, so a restart helps.
// With "needs-refusal", a node hears no candidate while a peer neither accepts nor refuses connections.
func plant(r *Raft) http.Handler {
	var hasHeard, isSilent atomic.Bool
	if defect == "leftover-file" {
		// As in a real store, a second crash then falls into the start, and not into the election.
		for range 16 {
			check(os.WriteFile(r.file.Name()+".started", []byte("started"), 0o644))
		}
	}
	if defect == "needs-n1" || defect == "waits-for-n1" {
		go func() {
			impatient := http.Client{Timeout: 100 * time.Millisecond}
			for range time.Tick(200 * time.Millisecond) {
				response, err := impatient.Get("http://" + r.nodes[0] + "/status")
				isSilent.Store(os.IsTimeout(err))
				if err == nil {
					hasHeard.Store(true)
					response.Body.Close()
				}
			}
		}()
	}
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodPut && isSilent.Load() && (hasHeard.Load() || defect == "needs-n1") {
			http.Error(w, "waiting for n1", http.StatusMisdirectedRequest)
			return
		}
		if defect == "needs-refusal" && request.URL.Path == "/raft/vote" && isAnyPeerSilent(r) {
			http.Error(w, "the leader may be alive", http.StatusServiceUnavailable)
			return
		}
		http.DefaultServeMux.ServeHTTP(w, request)
	})
}

func isAnyPeerSilent(r *Raft) bool {
	for _, peer := range r.peers {
		connection, err := net.DialTimeout("tcp", peer, 50*time.Millisecond)
		if err == nil {
			connection.Close()
		} else if os.IsTimeout(err) {
			return true
		}
	}
	return false
}
