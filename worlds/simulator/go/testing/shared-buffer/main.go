// A single-node store with one file for each key. With the argument "shared", its readers share one buffer.
package main

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"sync"
)

const valueBytes = 16

var (
	mutex  sync.RWMutex
	shared = make([]byte, valueBytes)
)

func read(w http.ResponseWriter, r *http.Request) {
	mutex.RLock()
	defer mutex.RUnlock()
	file, err := os.Open("/data/" + r.PathValue("key"))
	if err != nil {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	defer file.Close()
	buffer := make([]byte, valueBytes)
	if os.Args[1] == "shared" {
		buffer = shared
	}
	if _, err := file.ReadAt(buffer, 0); err != nil {
		panic(err)
	}
	w.Write(bytes.TrimSpace(buffer))
}

func write(w http.ResponseWriter, r *http.Request) {
	mutex.Lock()
	defer mutex.Unlock()
	value := fmt.Appendf(nil, "%*s", valueBytes, r.PathValue("value"))
	if err := os.WriteFile("/data/"+r.PathValue("key"), value, 0o644); err != nil {
		panic(err)
	}
}

func main() {
	http.HandleFunc("GET /{key}", read)
	http.HandleFunc("PUT /{key}/{value}", write)
	panic(http.ListenAndServe("localhost:8080", nil))
}
