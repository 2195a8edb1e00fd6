// Finds two locks that goroutines take in opposite orders. That alone is no deadlock, because a third
// lock may keep them apart. So goroutines stall between the two, which gives a real one its chance.

package runtime

import (
	"internal/runtime/host"
	_ "unsafe" // for go:linkname
)

// A simHeldLock is a lock that a goroutine holds, or waits for.
type simHeldLock struct {
	address, pc uintptr
	goroutine   uint64
	// Whether the call is one at which goroutines may stall. Only those take part in orders.
	isOwn bool
}

// A simLockOrder says that the call at pc took the inner lock while its goroutine held the outer one.
type simLockOrder struct {
	outer, inner, pc uintptr
	// After a collection, an address may belong to another lock.
	collections uint32
}

var (
	simHeldLocks  [256]simHeldLock
	simHeldCount  int
	simLockOrders [4093]simLockOrder
)

// simTrackOrder reports whether the goroutine holds another lock.
func simTrackOrder(site *simSite, address uintptr) (isNested bool) {
	goroutine := getg().goid
	for _, held := range simHeldLocks[:simHeldCount] {
		if held.isOwn && held.goroutine == goroutine && held.address != address {
			isNested = true
			simRecordOrder(site, held.address, address)
		}
	}
	return isNested
}

func simTrackLock(pc, address uintptr, isOwn bool) {
	// Goroutines queue without end behind a lock that is never released. Its holder is among the oldest.
	if simHeldCount == len(simHeldLocks) {
		simHeldCount /= 2
	}
	simHeldLocks[simHeldCount] = simHeldLock{address, pc, getg().goid, isOwn}
	simHeldCount++
}

// simPrintLocks prints what ../../lock-holders.ts reads.
func simPrintLocks() {
	for _, held := range simHeldLocks[:simHeldCount] {
		file, line := funcline(findfunc(held.pc), held.pc-1)
		print("\nlock ", hex(held.address), " of goroutine ", held.goroutine, " at ", file, ":", line, "\n")
	}
}

// simBeforeUnlock forgets the lock. Go lets any goroutine release it, as when one begins a transaction
// and another commits it. The first would otherwise seem to hold the lock during all its later work.
//
//go:linkname simBeforeUnlock sync.simBeforeUnlock
func simBeforeUnlock(address uintptr) {
	holder := -1
	for i, held := range simHeldLocks[:simHeldCount] {
		// Among other goroutines, the first to arrive holds the lock, and the rest wait for it.
		if held.address == address && (holder < 0 || held.goroutine == getg().goid) {
			holder = i
		}
	}
	if holder >= 0 {
		simHeldCount--
		for i := holder; i < simHeldCount; i++ {
			simHeldLocks[i] = simHeldLocks[i+1]
		}
	}
}

func simFindOrder(outer, inner uintptr) *simLockOrder {
	return &simLockOrders[(31*outer+inner)%uintptr(len(simLockOrders))]
}

func simRecordOrder(site *simSite, outer, inner uintptr) {
	opposite := *simFindOrder(inner, outer)
	*simFindOrder(outer, inner) = simLockOrder{outer, inner, site.pc, memstats.numgc}
	if site.isInverted || opposite != (simLockOrder{inner, outer, opposite.pc, memstats.numgc}) {
		return
	}
	site.isInverted = true
	simFindSite(opposite.pc).isInverted = true
	systemstack(func() { host.Call(host.Own, host.Args{host.LockOrder, site.pc, opposite.pc}, nil) })
}
