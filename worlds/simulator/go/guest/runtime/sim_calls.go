// The ways in which a system call reaches the host: from the package syscall, from the runtime,
// and from a program's own assembly, such as that of golang.org/x/sys.

package runtime

import (
	"internal/abi"
	"internal/runtime/host"
	"unsafe"
)

// simCall parks the goroutine for as long as the host blocks its call.
//
//go:linkname simCall syscall.simCall
//go:nosplit
func simCall(number uintptr, args host.Args) (result int, second uintptr) {
	gp := getg()
	for {
		systemstack(func() { result = host.SystemCall(number, args, host.Address(gp)) })
		if result != host.Blocked {
			break
		}
		old := gp.stack
		gopark(nil, nil, waitReasonIOWait, traceBlockGeneric, 1)
		// Parking can move the stack, and Go does not know which arguments are pointers.
		for i := range args {
			if old.lo <= args[i] && args[i] < old.hi {
				args[i] += gp.stack.hi - old.hi
			}
		}
	}
	if result == host.Refused {
		simRefuse("")
	}
	// A loop of calls must let time pass.
	simCountReading()
	return result, args[simSecondResult]
}

//go:nosplit
func simRuntimeCall(number, a0, a1, a2 uintptr) (result int32) {
	systemstack(func() { result = int32(host.SystemCall(number, host.Args{a0, a1, a2}, 0)) })
	return result
}

//go:nosplit
func simFcntl(fd, command, argument int32) (result, errno int32) {
	result = simRuntimeCall(host.SysFcntl, uintptr(fd), uintptr(command), uintptr(argument))
	return max(result, -1), max(-result, 0)
}

//go:nosplit
func simWrite(fd uintptr, p unsafe.Pointer, n int32) int32 {
	systemstack(func() {
		if fd == 2 {
			host.Print(unsafe.Slice((*byte)(p), n))
		} else {
			n = simRuntimeCall(host.SysWrite, fd, uintptr(p), uintptr(n))
		}
	})
	return n
}

// simTrapCalls traps the calls in all code after the runtime's assembly, which is linked before its users.
func simTrapCalls() {
	// This is more than the size of sys_linux_*.s. The packages that follow it make no calls of their own.
	const assemblyBytes = 8192
	host.TrapCalls(abi.FuncPCABI0(realExit)+assemblyBytes, firstmoduledata.etext)
	simTrapDetector()
}

// The kernel would place the system stack and mappings at random, and stack traces print addresses.
var (
	simSystemStack [1 << 17]byte
	simNextMapping uintptr = 1 << 44
)

//go:nosplit
func simPlaceMapping(length uintptr) unsafe.Pointer {
	address := simNextMapping
	simNextMapping += alignUp(length, 1<<16)
	return unsafe.Pointer(address)
}
