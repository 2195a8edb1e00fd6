package runtime

import (
	"internal/runtime/host"
	"unsafe"
)

// The register of a call's second result keeps this argument.
const simSecondResult = 2

func simTrapDetector() {
	if raceenabled {
		host.TrapDetector()
	}
}

// simTrappedCall makes the system call in the registers.
func simTrappedCall(c *sigctxt) int {
	args := host.Args{uintptr(c.rdi()), uintptr(c.rsi()), uintptr(c.rdx()), uintptr(c.r10()), uintptr(c.r8()), uintptr(c.r9())}
	if raceenabled && c.rax() == host.SysWrite && c.sigpc() < host.DetectorEnd() {
		// A report must reach the node's log, also if the program has redirected its output.
		host.Print(unsafe.Slice((*byte)(unsafe.Pointer(args[1])), args[2]))
		c.regs().rax = uint64(args[2])
		return 0
	}
	result := host.SystemCall(uintptr(c.rax()), args, 0)
	c.regs().rax = uint64(result)
	return result
}
