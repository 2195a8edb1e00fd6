// Lets a goroutine lose the processor just before it takes a lock, as it can on a real machine.
// ../../lock-sites.ts chooses the calls at which that happens.

package runtime

import (
	"internal/runtime/host"
	"unsafe"
)

const (
	// The nth visit of a call stalls with a probability of this over n, which favors rare code.
	simEagerVisits = 30
	// A stall is followed by this many times its length without one, so that the program still works.
	simRestFactor = 3
	// Without a stall, one in this many visits yields.
	simVisitsPerYield = 4
)

// A simLockSite is a call of Lock or RLock.
type simLockSite struct {
	pc     uintptr
	visits uint32
	// Negative if goroutines never yield here.
	maxStallUs int32
}

var (
	simLockSites   [1 << 13]simLockSite
	simNextStallNs int64
)

//go:linkname simBeforeLock sync.simBeforeLock
func simBeforeLock(pc uintptr) {
	gp := getg()
	if !randomizeScheduler || gp != gp.m.curg || !canPreemptM(gp.m) {
		return
	}
	site := simFindLockSite(pc)
	if site == nil || site.maxStallUs < 0 {
		return
	}
	site.visits++
	if site.maxStallUs > 0 && host.Machine.NowNs >= simNextStallNs && randn(site.visits) < simEagerVisits {
		stallNs := simMinSleepNs + 1e3*int64(randn(uint32(site.maxStallUs)))
		simNextStallNs = host.Machine.NowNs + (1+simRestFactor)*stallNs
		timeSleep(stallNs)
	} else if randn(simVisitsPerYield) == 0 {
		Gosched()
	}
}

// simFindLockSite asks the host about a new call. It returns nil if the table has no room.
func simFindLockSite(pc uintptr) *simLockSite {
	const maxProbes = 16
	for probe := range uintptr(maxProbes) {
		site := &simLockSites[(pc+probe)%uintptr(len(simLockSites))]
		if site.pc == 0 {
			file, line := funcline(findfunc(pc), pc-1)
			systemstack(func() {
				result, _ := host.Call(host.LockSite, 0, line, 0, unsafe.Slice(unsafe.StringData(file), len(file)))
				*site = simLockSite{pc: pc, maxStallUs: int32(result)}
			})
		}
		if site.pc == pc {
			return site
		}
	}
	return nil
}
