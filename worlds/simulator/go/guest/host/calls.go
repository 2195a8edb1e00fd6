// Reports system calls. Nothing here decides what a call means: it only saves round trips, by
// using what the host has said about a descriptor, and by attaching the memory that it will ask for.

package host

import "unsafe"

// The state of a descriptor has these bits, and above them the bytes that it is certain to accept.
const (
	isDrained = 1 << iota
	isPollable
	hasChanged
	writableShift = 8
)

const eagain = 11

type descriptor struct {
	state int
	// The cached input is valid only during the turn in which it arrived.
	input, inputLength uintptr
	turn               uint64
}

var (
	descriptors [MaxFDs]descriptor
	joined      [maxData]byte
)

func updateDescriptor(fd, state int, input []byte) {
	descriptors[fd] = descriptor{state, Address(unsafe.SliceData(input)), uintptr(len(input)), Turn}
	if state&hasChanged != 0 {
		Events.FDs[Events.FDCount] = fd
		Events.FDCount++
	}
}

// IsPollable reports whether the host sends the events of a descriptor.
func IsPollable(fd uintptr) bool {
	return fd < MaxFDs && descriptors[fd].state&isPollable != 0
}

// SystemCall returns a result or a negated errno. The thread is 0 if the caller cannot be blocked.
func SystemCall(number uintptr, a Args, thread uintptr) int {
	if readClock(number, a) {
		return 0
	}
	if a[0] < MaxFDs {
		if result := descriptors[a[0]].useCache(number, a); result != 0 {
			return result
		}
	}
	data := findInput(number, a)
	r := request{op: systemCall, number: number, thread: thread, address: Address(unsafe.SliceData(data)), args: a}
	return exchange(r, data, inbox[:])
}

// readClock does the work of Linux's vDSO, because the clock advances during a turn.
func readClock(number uintptr, a Args) bool {
	const wallClocks, monotonicClocks = 1<<0 | 1<<5, 1<<1 | 1<<4 | 1<<6 | 1<<7
	wallNs := NowNs + WallOffsetNs
	switch {
	case number == sysGettimeofday && a[0] != 0:
		*at[[2]int64](a[0]) = [2]int64{wallNs / 1e9, wallNs % 1e9 / 1e3}
	case number == sysClockGettime && 1<<a[0]&wallClocks != 0:
		*at[[2]int64](a[1]) = [2]int64{wallNs / 1e9, wallNs % 1e9}
	case number == sysClockGettime && 1<<a[0]&monotonicClocks != 0:
		*at[[2]int64](a[1]) = [2]int64{NowNs / 1e9, NowNs % 1e9}
	default:
		return false
	}
	NowNs += ReadingNs
	return true
}

// ReadingNs is how far a reading advances the clock, since programs divide by durations and use times as IDs.
const ReadingNs = 10

// useCache returns 0 if only the host knows the result.
func (d *descriptor) useCache(number uintptr, a Args) int {
	switch number {
	case sysRead:
		if d.inputLength == 0 && d.state&isDrained != 0 && a[2] > 0 {
			return -eagain
		}
		if d.inputLength > 0 && d.turn == Turn {
			n := uintptr(copy(memory(a[1], a[2]), memory(d.input, d.inputLength)))
			d.input += n
			d.inputLength -= n
			Post(consumed, Args{a[0], n}, nil)
			return int(n)
		}
	case SysWrite:
		return d.write(a[0], memory(a[1], a[2]))
	case sysWritev:
		length := 0
		for _, part := range unsafe.Slice(at[[2]uintptr](a[1]), a[2]) {
			length += copy(joined[length:], memory(part[0], part[1]))
		}
		return d.write(a[0], joined[:length])
	}
	return 0
}

func (d *descriptor) write(fd uintptr, data []byte) int {
	if len(data) == 0 || len(data) >= min(maxData, d.state>>writableShift) {
		return 0
	}
	d.state -= len(data) << writableShift
	Post(written, Args{fd}, data)
	return len(data)
}

func findInput(number uintptr, a Args) []byte {
	switch number {
	case SysWrite, sysPwrite, sysSendto, sysConnect:
		return memory(a[1], min(a[2], maxData))
	case sysSetsockopt:
		return memory(a[3], min(a[4], maxData))
	case sysOpenat, sysMkdirat, sysFstatat, sysUnlinkat:
		// The next page may not be mapped.
		const usualPathBytes, pageBytes = 256, 4096
		return memory(a[1], min(usualPathBytes, pageBytes-a[1]%pageBytes))
	}
	return nil
}
