// Checks the edited runtime of a new toolchain. Its output must depend on the seed and nothing else.
package main

import (
	cryptorand "crypto/rand"
	"fmt"
	"io"
	"math/rand"
	"net"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	runtime.GOMAXPROCS(8)
	runtime.LockOSThread()
	listener := must(net.Listen("tcp", "localhost:0"))
	keys := map[int]bool{}
	for key := range 16 {
		keys[key] = true
	}
	for key := range keys {
		go func() {
			connection := must(net.Dial("tcp", listener.Addr().String()))
			defer connection.Close()
			fmt.Fprintf(connection, "%d %p %d", key, make([]byte, 1<<20), rand.Int())
		}()
	}
	for range keys {
		fmt.Println(string(must(io.ReadAll(must(listener.Accept())))))
	}
	runtime.GC()

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	time.AfterFunc(time.Second, func() { syscall.Kill(os.Getpid(), syscall.SIGTERM) })
	fmt.Println(<-signals, time.Now(), cryptorand.Text(), must(must(os.Create("file")).Stat()).Sys())
}
