package host

import (
	"internal/abi"
	kernel "internal/runtime/syscall/linux"
)

// DetectorEnd is an address after the race detector, which is linked first, and before all calls of Go.
func DetectorEnd() uintptr {
	return abi.FuncPCABIInternal(kernel.Syscall6)
}

// TrapDetector traps the calls with which the race detector reports and exits. Its others manage its own
// memory, also before the runtime handles signals.
func TrapDetector() {
	filter := [...]instruction{
		{loadWord, 0, 0, highAddress},
		{jumpIfEqual, 0, 6, 0},
		{loadWord, 0, 0, lowAddress},
		{jumpIfAtLeast, 4, 0, uint32(DetectorEnd())},
		{loadWord, 0, 0, callNumber},
		{jumpIfEqual, 1, 0, SysWrite},
		{jumpIfEqual, 0, 1, sysExitGroup},
		{decide, 0, 0, trap},
		{decide, 0, 0, allow},
	}
	addFilter(filter[:])
}
