// A service of counters that releases its lock between the read and the write of an increment.
package main

import (
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"sync"
)

var (
	lock     sync.Mutex
	counters = map[string]int{}
)

func load(name string) int {
	lock.Lock()
	defer lock.Unlock()
	return counters[name]
}

func store(name string, value int) {
	lock.Lock()
	defer lock.Unlock()
	counters[name] = value
}

func main() {
	http.HandleFunc("POST /counters/{name}/raise", func(_ http.ResponseWriter, r *http.Request) {
		value := load(r.PathValue("name"))
		// The simulator sees no lock of a prebuilt program. Go inlines this call.
		if len(os.Args) > 2 {
			os.Open(os.Args[2])
		}
		store(r.PathValue("name"), value+1)
	})
	http.HandleFunc("GET /counters/{name}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"value": %d}`, load(r.PathValue("name")))
	})
	// Most servers have this further goroutine that waits.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	panic(http.ListenAndServe(os.Args[1], nil))
}
