package sync

import "unsafe"

// Provided by the runtime.
func simBeforeLock(pc, address uintptr)
func simBeforeUnlock(address uintptr)

func (m *Mutex) simAddress() uintptr    { return uintptr(unsafe.Pointer(m)) }
func (rw *RWMutex) simAddress() uintptr { return uintptr(unsafe.Pointer(&rw.readerCount)) }
