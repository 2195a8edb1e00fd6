// Runs one server of the key/value lab as a process. lab.go has what differs between the years.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"net/http"
	"strings"

	"6.5840/labrpc"
)

// A small limit makes the servers take and send snapshots all the time. -1 turns snapshots off.
const maxRaftState = 1000

// A clerk is the student's client. It serves one call at a time.
type clerk interface {
	get(key string) string
	// append returns false if the clerk does not know whether it took effect.
	append(key, text string) bool
}

type raftPeer interface {
	GetState() (term int, isLeader bool)
}

func main() {
	me := flag.Int("me", 0, "the index of this server")
	servers := flag.String("servers", "", "the addresses of all servers")
	directory := flag.String("data", ".", "the directory of the persistent state")
	flag.Parse()

	addresses := strings.Split(*servers, ",")
	disk := openDisk(*directory)
	var ends []*labrpc.ClientEnd
	for _, address := range addresses {
		ends = append(ends, dial(address, disk))
	}
	for _, service := range startServer(ends, *me, disk.persister) {
		serveMethods(service, disk)
		if peer, ok := service.(raftPeer); ok {
			serveStatus(peer, disk)
		}
	}
	serveLists(ends)
	log.Fatal(http.ListenAndServe(addresses[*me], nil))
}

func serveStatus(peer raftPeer, disk *disk) {
	http.HandleFunc("/status", func(w http.ResponseWriter, r *http.Request) {
		term, isLeader := peer.GetState()
		disk.flush()
		json.NewEncoder(w).Encode(map[string]interface{}{"isLeader": isLeader, "term": term})
	})
}

// serveLists keeps a list in each value, with one line for each element.
func serveLists(ends []*labrpc.ClientEnd) {
	idle := make(chan clerk, 1000)
	http.HandleFunc("/lists/", func(w http.ResponseWriter, r *http.Request) {
		element, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		var client clerk
		select {
		case client = <-idle:
		default:
			client = makeClerk(ends)
		}
		key := strings.TrimPrefix(r.URL.Path, "/lists/")
		if r.Method == http.MethodGet {
			lines := strings.Split(client.get(key), "\n")
			json.NewEncoder(w).Encode(lines[:len(lines)-1])
		} else if !client.append(key, string(element)+"\n") {
			http.Error(w, "the outcome is unknown", http.StatusInternalServerError)
		}
		select {
		case idle <- client:
		default:
		}
	})
}
