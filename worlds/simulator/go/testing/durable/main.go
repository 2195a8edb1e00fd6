// A single-node store with one file for each key. Its argument chooses how a value is saved.
package main

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"unsafe"
)

const valueBytes = 16

var (
	method = os.Args[1]
	mutex  sync.Mutex
	root   = must(os.OpenRoot("/data"))
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func save(key string, value []byte) {
	name, flags := key, os.O_WRONLY
	switch method {
	case "rename", "rename-unsynced":
		name, flags = "temporary", flags|os.O_TRUNC
	case "truncate":
		flags |= os.O_TRUNC
	case "append":
		flags |= os.O_APPEND
	case "o-sync":
		flags |= os.O_SYNC
	case "mmap", "mmap-unsynced":
		flags = os.O_RDWR
	}
	file := must(root.OpenFile(name, flags|os.O_CREATE, 0o644))
	defer file.Close()
	if flags == os.O_RDWR {
		check(file.Truncate(valueBytes))
		mapped := must(syscall.Mmap(int(file.Fd()), 0, valueBytes, syscall.PROT_WRITE, syscall.MAP_SHARED))
		copy(mapped, value)
		if method == "mmap" {
			syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&mapped[0])), valueBytes, syscall.MS_SYNC)
		}
		check(syscall.Munmap(mapped))
		return
	}
	must(file.Write(value))
	if method == "ignore-error" {
		file.Sync()
	} else if method != "unsynced" && method != "o-sync" {
		check(file.Sync())
	}
	if name != key {
		check(os.Rename("/data/"+name, "/data/"+key))
	}
	if method == "rename" {
		directory := must(os.Open("/data"))
		defer directory.Close()
		check(directory.Sync())
	}
}

// load reads through a mapping, as BoltDB does.
func load(key string) []byte {
	file, err := root.Open(key)
	if err != nil {
		return nil
	}
	defer file.Close()
	mapped, _ := syscall.Mmap(int(file.Fd()), 0, int(must(file.Stat()).Size()), syscall.PROT_READ, syscall.MAP_SHARED)
	defer syscall.Munmap(mapped)
	written := bytes.TrimRight(mapped, "\x00")
	return bytes.Clone(bytes.TrimSpace(written[max(0, len(written)-valueBytes):]))
}

func compareAndSet(w http.ResponseWriter, r *http.Request) {
	mutex.Lock()
	defer mutex.Unlock()
	if string(load(r.PathValue("key"))) != r.PathValue("from") {
		w.WriteHeader(http.StatusPreconditionFailed)
		return
	}
	if method == "separate-locks" {
		mutex.Unlock()
		mutex.Lock()
	}
	save(r.PathValue("key"), fmt.Appendf(nil, "%*s", valueBytes, r.PathValue("to")))
}

// recordStart has a deliberate bug: it never syncs its records, but rejects a damaged one.
func recordStart() {
	paths := must(filepath.Glob("/data/start-*"))
	for _, path := range paths {
		if must(os.Stat(path)).Size() != valueBytes {
			panic(path + " is damaged")
		}
	}
	check(os.WriteFile(fmt.Sprint("/data/start-", len(paths)), bytes.Repeat([]byte{'s'}, valueBytes), 0o644))
}

func main() {
	if method == "strict" {
		recordStart()
	}
	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		if value := load(r.PathValue("key")); len(value) > 0 {
			w.Write(value)
		} else {
			w.WriteHeader(http.StatusNotFound)
		}
	})
	http.HandleFunc("PUT /{key}/{value}", func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		save(r.PathValue("key"), fmt.Appendf(nil, "%*s", valueBytes, r.PathValue("value")))
	})
	http.HandleFunc("POST /{key}/{from}/{to}", compareAndSet)
	panic(http.ListenAndServe("localhost:8080", nil))
}
