// The simulated scheduler, clock, poller and signals. As in Go's port to WebAssembly, there is
// exactly one thread: a second one would race with it, if only for the addresses of allocations.

package runtime

import (
	"internal/runtime/host"
	"unsafe"
)

const (
	// Goroutines that keep each other busy let time pass after this many switches.
	simSwitchesPerTurn = 2000
	// So does a goroutine that polls, after this many system calls or readings of the clock without a switch.
	simReadingsPerSlice = 200
	// Loops that do work also check a channel or take a lock, so only this many without a switch make a busy wait.
	simPollsOfBusyWait = 100_000
	// Go's poller on Linux does not sleep for less.
	simMinSleepNs = 1e6
	simMaxSleepNs = 1000e9
	// The CPU time after which a program that has not blocked is refused.
	simMaxTurnSeconds = 10
	// Code takes about this many times as long with the race detector.
	simRaceSlowdown = 10
)

var (
	simTurnStartNs int64
	simSwitches    int
	simReadings    int
	simPolls       int
	// The IDs of the goroutines that were seen in a busy wait. One that loses its slot is found again.
	simBusyWaiters [256]uint64
	simPolled      [host.MaxFDs]*pollDesc
)

// simStart runs before the runtime draws its first random number.
func simStart() {
	host.DieWithParent()
	simTrapCalls()
	randomizeScheduler = host.Call(host.Start, host.Args{host.Address(&host.Scratch), physPageSize, host.Address(&host.WatchedPoints)}, nil) != 0
	copy(startupRand, host.Scratch[:])
	host.Counters = unsafe.Slice((*byte)(unsafe.Pointer(firstmoduledata.covctrs)), firstmoduledata.ecovctrs-firstmoduledata.covctrs)
	host.Sleep(0, 0)
	simTurnStartNs = host.NowNs

	var everySecond itimerval
	everySecond.it_interval.tv_sec = 1
	everySecond.it_value.tv_sec = 1
	setitimer(_ITIMER_VIRTUAL, &everySecond, nil)
}

//go:nosplit
func simNanotime() int64 {
	host.NowNs += host.ReadingNs
	return host.NowNs
}

//go:linkname time_now time.now
func time_now() (sec int64, nsec int32, mono int64) {
	mono = simNanotime()
	wall := mono + host.WallOffsetNs
	return wall / 1e9, int32(wall % 1e9), mono
}

// simIdle ends the turn, and readies the goroutines for which something has happened meanwhile.
// untilNs is the time of the next timer, or 0.
//
//go:yeswritebarrierrec
func simIdle(untilNs int64) {
	timeoutUs := int64(-1)
	if untilNs != 0 {
		timeoutUs = min(max(untilNs-host.NowNs, simMinSleepNs), simMaxSleepNs)/1e3 + 1
	}
	host.Sleep((host.NowNs-simTurnStartNs)/1e3+1, timeoutUs)
	for host.Events.Signal == host.DumpStacks {
		tracebackothers(getg())
		simPrintLocks()
		host.Sleep(0, 0)
	}
	simTurnStartNs = host.NowNs
	simSwitches = 0

	var runnable gList
	for _, thread := range host.Events.Threads[:host.Events.ThreadCount] {
		runnable.push(guintptr(thread).ptr())
	}
	for _, fd := range host.Events.FDs[:host.Events.FDCount] {
		if pd := simPolled[fd]; pd != nil {
			netpollAdjustWaiters(netpollready(&runnable, pd, 'r'+'w'))
		}
	}
	injectglist(&runnable)
	if host.Events.Signal != 0 {
		simDeliverSignal(uint32(host.Events.Signal))
	}
}

func simCountReading() {
	gp := getg()
	if simReadings++; simReadings > simReadingsPerSlice && gp == gp.m.curg && canPreemptM(gp.m) {
		timeSleep(simMinSleepNs)
	}
}

// simCountPoll runs at each lock, receive and select. It lets time pass during a busy wait.
func simCountPoll() {
	gp := getg()
	if simPolls++; simPolls%simReadingsPerSlice != 0 || gp != gp.m.curg || !canPreemptM(gp.m) {
		return
	}
	slot := &simBusyWaiters[gp.goid%uint64(len(simBusyWaiters))]
	if simPolls >= simPollsOfBusyWait {
		*slot = gp.goid
	}
	if *slot == gp.goid {
		timeSleep(simMinSleepNs)
	}
}

func simCountSwitch() {
	simReadings, simPolls = 0, 0
	if simSwitches++; simSwitches > simSwitchesPerTurn {
		simIdle(host.NowNs)
	}
}

func netpollinit()                         {}
func netpollBreak()                        {}
func netpollarm(*pollDesc, int)            {}
func netpollIsPollDescriptor(uintptr) bool { return false }
func netpoll(int64) (gList, int32)         { return gList{}, 0 }

func netpollopen(fd uintptr, pd *pollDesc) uintptr {
	if !host.IsPollable(fd) {
		return 1 // EPERM, as for every regular file
	}
	simPolled[fd] = pd
	return 0
}

func netpollclose(fd uintptr) uintptr {
	return netpollopen(fd, nil)
}

var (
	simSignals        [_NSIG]bool
	simSignalReceiver guintptr
)

func simDeliverSignal(s uint32) {
	if s == _SIGKILL || sig.wanted[s/32]&(1<<(s&31)) == 0 {
		if s == _SIGKILL || !signal_ignored(s) && sigtable[s].flags&(_SigKill|_SigThrow) != 0 {
			exit(128 + int32(s))
		}
		return
	}
	simSignals[s] = true
	if gp := simSignalReceiver.ptr(); gp != nil {
		simSignalReceiver = 0
		ready(gp, 0, false)
	}
}

func simReceiveSignal() uint32 {
	for {
		for s := range simSignals {
			if simSignals[s] {
				simSignals[s] = false
				return uint32(s)
			}
		}
		simSignalReceiver.set(getg())
		gopark(nil, nil, waitReasonIOWait, traceBlockGeneric, 1)
	}
}

var (
	simWatchedTurn uint64
	simTurnSeconds int32
)

// simFilterSignal returns the real signal that the runtime should handle, or 0.
func simFilterSignal(s uint32, info *siginfo, context unsafe.Pointer) uint32 {
	if s == _SIGVTALRM && simIsStuck() {
		return _SIGQUIT // prints the stacks, and exits
	}
	c := &sigctxt{info, context}
	if s != _SIGSYS && sigtable[s].flags&_SigPanic == 0 || c.sigFromUser() {
		return 0 // not caused by the program
	}
	result := int(s)
	if s == _SIGSYS {
		if result = simTrappedCall(c); result != host.Refused {
			return 0
		}
	} else if !host.Busy {
		// The host protects mapped files, to learn which pages are written.
		result = host.Call(host.Fault, host.Args{uintptr(s), uintptr(c.sigaddr())}, nil)
	} else {
		simReport("a system call with memory that is not accessible")
		result = host.Refused
	}
	if result == host.Refused {
		return _SIGQUIT
	}
	return uint32(result)
}

// simIsStuck runs in the signal handler after each second of CPU time. Real time decides when, so
// it must change nothing that the program can see.
func simIsStuck() bool {
	if simWatchedTurn != host.Turn {
		simWatchedTurn, simTurnSeconds = host.Turn, 0
	}
	maxSeconds := int32(simMaxTurnSeconds)
	if raceenabled {
		maxSeconds *= simRaceSlowdown
	}
	if simTurnSeconds++; simTurnSeconds <= maxSeconds || host.Busy {
		return false
	}
	simReport("a goroutine that computes or spins without ever blocking (try a sleep in its loop)")
	return true
}

func simReport(what string) {
	host.Post(host.Refuse, host.Args{}, unsafe.Slice(unsafe.StringData(what), len(what)))
}

// simRefuse ends the run without a verdict, and prints the stack for the message.
//
//go:linkname simRefuse syscall.simRefuse
func simRefuse(what string) {
	systemstack(func() { simReport(what) })
	fatal("not supported in the simulator")
}

//go:nosplit
func exit(code int32) {
	systemstack(func() { host.Call(host.Exit, host.Args{uintptr(code)}, nil) })
}
