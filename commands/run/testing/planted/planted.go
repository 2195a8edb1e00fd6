// Added to a copy of examples/go-raft, where it plants the defect that DEFECT names.

package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const failedAssertion = `{"antithesis_assert":{"assert_type":"always","message":"the log has no gap","hit":true,"must_hit":true,"condition":false}}`

// plant returns the node's handler. The second node shows the defect once it has run for a while.
func plant(r *Raft, id int, directory string) http.Handler {
	defect := os.Getenv("DEFECT")
	// A hang can be combined with a defect that begin plants.
	defects := strings.Split(defect, ",")
	if defect == "forgotten-vote" {
		r.Lock()
		r.VotedFor = ""
		r.Unlock()
	}
	// With these defects, the node never campaigns.
	if id == 1 && slices.Contains([]string{"no-quorum", "no-appends", "stuck-replica", "idle-lag", "two-leaders"}, defects[0]) {
		r.timeout.Stop()
		r.timeout = time.AfterFunc(time.Hour, func() {})
	}
	http.HandleFunc("POST /campaign", func(http.ResponseWriter, *http.Request) { r.campaign() })
	http.HandleFunc("POST /members/{change}", func(_ http.ResponseWriter, request *http.Request) { log.Print(request.URL) })
	var lacksVoters atomic.Bool
	if defect == "late-voters" {
		go watchVoters(r, &lacksVoters)
	}
	var hasDroppedPeer atomic.Bool
	if defect == "drops-follower" {
		go watchFollower(r, &hasDroppedPeer)
	}
	var writes sync.Mutex
	started := time.Now()
	var since time.Time
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		path := request.URL.Path
		leader, term, applied, _ := r.Status()
		// Only the observer of a run sees this many entries, and not the checks at its start.
		isDue := applied > 50 && time.Since(started) > 2*time.Second
		if defect == "no-quorum" {
			isDue = term > 0
		}
		if defect == "no-writes" && isDue && request.Method == http.MethodPut {
			http.Error(w, fmt.Sprint("leading: ", leader == r.self), http.StatusServiceUnavailable)
			return
		}
		if slices.Contains(defects, "late-writes") && isDue && request.Method == http.MethodPut && time.Since(started) < 55*time.Second {
			http.Error(w, "later", http.StatusServiceUnavailable)
			return
		}
		if defect == "writes-need-all" && request.Method == http.MethodPut && isPeerDown(r) {
			http.Error(w, "a replica is missing", http.StatusServiceUnavailable)
			return
		}
		if request.Method == http.MethodPut && hasDroppedPeer.Load() && isPeerDown(r) {
			http.Error(w, "a follower gets no entries", http.StatusServiceUnavailable)
			return
		}
		if request.Method == http.MethodPut && lacksVoters.Load() {
			http.Error(w, "a voter is missing", http.StatusServiceUnavailable)
			return
		}
		if defect == "failover-deadlock" && request.Method == http.MethodPut && leader == r.self {
			writes.Lock()
			// Only a young process keeps the lock, so the cluster would survive the same stop later.
			if !isDue || time.Since(started) > 30*time.Second || !isPeerDown(r) {
				writes.Unlock()
			}
		}
		if id == 1 && since.IsZero() && isDue {
			since = time.Now()
			for _, each := range defects {
				begin(each, r, filepath.Join(directory, "planted"))
			}
		}
		switch {
		case since.IsZero():
		case slices.Contains(defects, "hang") && strings.HasPrefix(path, "/kv"):
			<-request.Context().Done()
			return
		case defect == "back-off" && time.Since(since) < 130*time.Second:
			http.Error(w, "later", http.StatusServiceUnavailable)
			return
		case slices.Contains(defects, "stuck-replica") && path == "/status":
			fmt.Fprintf(w, `{"leader":%q,"term":%d,"applied":0,"hash":0}`, leader, term)
			return
		case defect == "idle-lag" && path == "/status":
			fmt.Fprintf(w, `{"leader":%q,"term":%d,"applied":%d,"hash":null}`, leader, term, applied-1)
			return
		case defect == "two-leaders" && path == "/status" && leader != r.self && leader != "" && time.Since(since) < time.Second:
			log.Print("planted")
			fmt.Fprintf(w, `{"leader":true,"term":%d,"applied":0,"hash":0}`, term)
			return
		case defect == "no-appends" && path == "/raft/append":
			var heartbeat AppendRequest
			if json.NewDecoder(request.Body).Decode(&heartbeat) == nil {
				heartbeat.Entries = nil
				r.HandleAppend(heartbeat)
			}
			http.Error(w, "no", http.StatusServiceUnavailable)
			return
		case defect == "no-quorum" && path == "/raft/vote":
			http.Error(w, "no", http.StatusServiceUnavailable)
			return
		}
		http.DefaultServeMux.ServeHTTP(w, request)
	})
}

// watchVoters lets the cluster spare a node only if all nodes were connected for the 20 s before.
func watchVoters(r *Raft, lacksVoters *atomic.Bool) {
	lastGap := time.Now()
	canSpareNode := false
	for range time.Tick(100 * time.Millisecond) {
		isDown := isPeerDown(r)
		if isDown {
			lastGap = time.Now()
		} else {
			canSpareNode = time.Since(lastGap) > 20*time.Second
		}
		lacksVoters.Store(isDown && !canSpareNode)
	}
}

// watchFollower makes a leader give up a follower that was down, until that leader restarts.
func watchFollower(r *Raft, hasDroppedPeer *atomic.Bool) {
	hasLedAll, hasLostPeer := false, false
	for range time.Tick(100 * time.Millisecond) {
		isDown := isPeerDown(r)
		leader, _, _, _ := r.Status()
		hasLedAll = leader == r.self && (hasLedAll || !isDown)
		hasLostPeer = hasLedAll && (hasLostPeer || isDown)
		if hasLostPeer && !isDown {
			hasDroppedPeer.Store(true)
		}
	}
}

func isPeerDown(r *Raft) bool {
	return slices.ContainsFunc(r.peers, func(peer string) bool {
		connection, err := net.DialTimeout("tcp", peer, time.Second)
		if err == nil {
			connection.Close()
		}
		return err != nil
	})
}

func begin(defect string, r *Raft, marker string) {
	switch defect {
	case "panic", "assertion":
		if _, err := os.Stat(marker); err == nil {
			return
		}
		os.Mkdir(marker, 0o700)
		log.Print("planted")
		if defect == "panic" {
			go func() { panic("the log has a gap") }()
			return
		}
		output, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_WRONLY|os.O_APPEND, 0)
		check(err)
		// Older SDKs stay silent if they cannot empty the file.
		if output.Truncate(0) == nil {
			fmt.Fprintln(output, failedAssertion)
		}
	case "deadlock":
		r.Lock()
	case "divergence":
		r.Lock()
		defer r.Unlock()
		r.hash++
		log.Print("planted")
	}
}
