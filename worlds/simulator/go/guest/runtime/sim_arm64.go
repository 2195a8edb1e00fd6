package runtime

import "internal/runtime/host"

// The register of a call's second result keeps this argument.
const simSecondResult = 1

// The simulator has no race detector on this processor.
func simTrapDetector() {}

// simTrappedCall makes the system call in the registers.
func simTrappedCall(c *sigctxt) int {
	args := host.Args{uintptr(c.r0()), uintptr(c.r1()), uintptr(c.r2()), uintptr(c.r3()), uintptr(c.r4()), uintptr(c.r5())}
	result := host.SystemCall(uintptr(c.r8()), args, 0)
	c.regs().regs[0] = uint64(result)
	return result
}
