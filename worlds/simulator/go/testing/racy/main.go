// A store in memory. Its argument names the counters that it updates without its lock.
package main

import (
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
)

var (
	mutex          sync.Mutex
	values         = map[string]string{}
	requests, size int
)

func serve(w http.ResponseWriter, r *http.Request) {
	key, value, isWrite := strings.Cut(r.URL.Path[1:], "/")
	mutex.Lock()
	if isWrite {
		values[key] = value
	}
	value, isFound := values[key]
	mutex.Unlock()
	if strings.Contains(os.Args[2], "requests") {
		requests++
	}
	if strings.Contains(os.Args[2], "size") {
		size += len(value)
	}
	if !isFound {
		w.WriteHeader(http.StatusNotFound)
	}
	io.WriteString(w, value)
}

func main() {
	panic(http.ListenAndServe(os.Args[1], http.HandlerFunc(serve)))
}
