// cspell:ignore noinline

// A program with two nil dereferences. Its arguments choose one, and how its transactions panic again.
package main

import (
	"context"
	"fmt"
	"os"
	"runtime/pprof"
)

var index, quota *int

//go:noinline
func updateIndex() { *index++ }

//go:noinline
func chargeQuota() { *quota-- }

func inTransactions(depth int, work func()) {
	if depth == 0 {
		work()
		return
	}
	defer func() {
		failure := recover()
		if os.Args[2] == "wrap" {
			panic(fmt.Sprint("rolled back: ", failure))
		}
		panic(failure)
	}()
	inTransactions(depth-1, work)
}

func main() {
	work := map[string]func(){"updateIndex": updateIndex, "chargeQuota": chargeQuota}[os.Args[1]]
	depth := map[string]int{"none": 0, "wrap": 1, "repeat": 1, "nest": 8}[os.Args[2]]
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("route", "put")))
	inTransactions(depth, work)
}
