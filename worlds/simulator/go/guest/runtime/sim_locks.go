// Lets a goroutine lose the processor just before it takes a lock or after it reads a channel, as
// it can on a real machine. ../../lock-sites.ts chooses the calls at which that happens.

package runtime

import (
	"internal/runtime/host"
	_ "unsafe" // for go:linkname
)

const (
	// The nth visit of a call stalls with a probability of this over n, which favors rare code.
	simEagerVisits = 30
	// A stall is followed by this many times its length without one, so that the program still works.
	simRestFactor = 3
	// Without a stall, one in this many visits yields.
	simVisitsPerYield = 4
	// The longest stall between two locks that are also taken in the opposite order.
	simMaxInvertedStallUs = 100_000
)

// A simSite is a call of Lock or RLock, a receive, or a select.
type simSite struct {
	pc     uintptr
	visits uint32
	// Negative if goroutines never yield here.
	maxStallUs int32
	// See sim_lock_order.go.
	isInverted bool
}

var (
	simSites       [1 << 13]simSite
	simNextStallNs int64
)

//go:linkname simBeforeLock sync.simBeforeLock
func simBeforeLock(pc, address uintptr) {
	simCountPoll()
	simReportPoint(pc, host.AtLock)
	var site *simSite
	if randomizeScheduler {
		site = simFindOwnSite(pc)
	}
	simTrackLock(pc, address, site != nil)
	if site == nil {
		return
	}
	site.visits++
	maxStallUs := site.maxStallUs
	if simTrackOrder(site, address) && site.isInverted {
		maxStallUs = simMaxInvertedStallUs
	} else if randn(site.visits) >= simEagerVisits {
		maxStallUs = 0
	}
	if maxStallUs > 0 && host.NowNs >= simNextStallNs && host.WatchedPoints != host.Calm {
		stallNs := simMinSleepNs + 1e3*int64(randn(uint32(maxStallUs)))
		simNextStallNs = host.NowNs + (1+simRestFactor)*stallNs
		timeSleep(stallNs)
	} else if randn(simVisitsPerYield) == 0 {
		Gosched()
	}
}

// simAfterChannel runs after a receive or a select, when what the goroutine checked before may be old.
func simAfterChannel(pc uintptr) {
	simCountPoll()
	simReportPoint(pc, host.AtChannel)
}

// simReportPoint lets the host hold the goroutine, if it has asked for this kind of point.
func simReportPoint(pc uintptr, kind byte) {
	if host.WatchedPoints == kind && simFindOwnSite(pc) != nil {
		simCall(host.SysStallPoint, host.Args{uintptr(kind)})
	}
}

// simFindOwnSite returns nil unless the call is in the program's own code, and its goroutine can wait.
func simFindOwnSite(pc uintptr) *simSite {
	if gp := getg(); gp != gp.m.curg || !canPreemptM(gp.m) {
		return nil
	}
	if site := simFindSite(pc); site != nil && site.maxStallUs >= 0 {
		return site
	}
	return nil
}

// simFindSite asks the host about a new call. It returns nil if the table has no room.
func simFindSite(pc uintptr) *simSite {
	const maxProbes = 16
	for probe := range uintptr(maxProbes) {
		site := &simSites[(pc+probe)%uintptr(len(simSites))]
		if site.pc == 0 {
			systemstack(func() { *site = simSite{pc: pc, maxStallUs: simAskAboutSite(pc)} })
		}
		if site.pc == pc {
			return site
		}
	}
	return nil
}

// simAskAboutSite names a call by its function and its line in that, which most edits leave alone.
func simAskAboutSite(pc uintptr) int32 {
	unwinder, frame := newInlineUnwinder(findfunc(pc), pc-1)
	file, line := unwinder.fileLine(frame)
	function := unwinder.srcFunc(frame)
	fileLength := copy(host.Scratch[:], file)
	length := fileLength + copy(host.Scratch[fileLength:], function.name())
	args := host.Args{host.LockSite, uintptr(fileLength), uintptr(line - int(function.startLine)), uintptr(line), pc}
	return int32(host.Call(host.Own, args, host.Scratch[:length]))
}
