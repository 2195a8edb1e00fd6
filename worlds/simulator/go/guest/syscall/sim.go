package syscall

import "internal/runtime/host"

// Provided by the runtime.
func simCall(number uintptr, args host.Args) (result int, second uintptr)
func simRefuse(what string)

// SimRefuse lets other packages of the standard library end the run.
func SimRefuse(what string) { simRefuse(what) }

// SimIsPollable reports whether the runtime can wait for a descriptor.
func SimIsPollable(fd int) bool { return host.IsPollable(uintptr(fd)) }

// The arguments may point into the goroutine's stack, which must not move before the runtime has them.
//
//go:nosplit
func simSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	result, second := simCall(trap, host.Args{a1, a2, a3, a4, a5, a6})
	if result < 0 {
		return ^uintptr(0), 0, Errno(-result)
	}
	return uintptr(result), second, 0
}

func simSyscallNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, _ = simSyscall(trap, a1, a2, a3, 0, 0, 0)
	return
}

func simGettimeofday(tv *Timeval) Errno {
	*tv = NsecToTimeval(host.NowNs + host.WallOffsetNs)
	return 0
}
