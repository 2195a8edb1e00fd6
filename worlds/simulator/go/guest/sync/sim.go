package sync

// Provided by the runtime.
func simBeforeLock(pc uintptr)
