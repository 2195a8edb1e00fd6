// Checks the race detector in the edited runtime of a new toolchain. It must report exactly one race.
package main

import (
	"net"
	"sync"
	"time"
)

var (
	mutex              sync.Mutex
	guarded, unguarded int
)

func count() {
	mutex.Lock()
	guarded++
	mutex.Unlock()
}

// The simulator replaces the calls around the access. None may order two goroutines.
func race(delay time.Duration) {
	time.Sleep(delay)
	net.InterfaceAddrs()
	unguarded++
	net.InterfaceAddrs()
}

func main() {
	go count()
	go count()
	go race(time.Second)
	go race(2 * time.Second)
	time.Sleep(time.Minute)
}
