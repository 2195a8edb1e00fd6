// Package host is a simulated program's connection to dtest. It reports each system call, and carries
// out the commands in the reply. linux/protocol.ts describes the messages.
//
// Its functions run on the system stack, also before the heap exists, and never allocate.
package host

import (
	"internal/coverage/rtcov"
	kernel "internal/runtime/syscall/linux"
	"unsafe"
)

// An Op is a kind of request.
type Op int32

const (
	Start Op = iota
	wait
	Exit
	Refuse
	systemCall
	answer
	consumed
	written
	printed
	Fault
	// Own is a request that only the Go guest makes. Its first argument is one of the next constants.
	Own
)

// The order is that of ../../guest.ts.
const (
	LockSite = iota
	coverMetadata
	coverCounters
	LockOrder
)

// The kinds of points at which the host can hold a goroutine, which reports one as the call SysStallPoint.
const (
	AtLock        = 1
	AtChannel     = 2
	SysStallPoint = 1 << 20
)

// Calm is the value of WatchedPoints once goroutines must no longer stall at all.
const Calm = 255

// The kinds of commands.
const (
	finish = iota
	store
	load
	execute
	describe
	resume
	setClock
	raise
)

const (
	MaxFDs = 1 << 14
	// Refused is the result of a call that the simulator does not support.
	Refused = -4095
	// Blocked is the result of a call that its thread must repeat once it is resumed.
	Blocked = -4094
	// DumpStacks is a signal that only makes the program print its stacks.
	DumpStacks = -1

	maxData   = 1 << 16
	maxEvents = 48
	requestFD = 3
	replyFD   = 4
)

type Args = [6]uintptr

type request struct {
	op     Op
	length int32
	// The data of a system call is a copy of the memory at this address.
	number, thread, address uintptr
	args                    Args
}

type command struct {
	kind, length int32
	a, b         int
}

var (
	// Turn counts the times that the program has waited.
	Turn uint64
	// Busy is set while a signal handler must not send requests.
	Busy bool
	// Scratch is where the host puts the arguments of a real system call.
	Scratch [4096]byte
	// WatchedPoints is set by the host to the kind of point that goroutines must report, or to 0.
	WatchedPoints byte
	// Counters is the memory in which `go build -cover` marks the blocks that have run.
	Counters []byte

	NowNs, WallOffsetNs int64
	// Events is what has happened during Sleep.
	Events struct {
		Signal               int
		FDCount, ThreadCount int
		FDs                  [maxEvents]int
		Threads              [maxEvents]uintptr
	}

	outbox       [4 * maxData]byte
	outboxLength int
	inbox        [16 * maxData]byte
	// The reply to wait has the cached input, so it is kept for the whole turn.
	wakeUp [len(inbox)]byte
)

// Bytes returns the memory of a value.
func Bytes[T any](value *T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(value)), unsafe.Sizeof(*value))
}

func Address[T any](value *T) uintptr {
	return uintptr(unsafe.Pointer(value))
}

func at[T any](address uintptr) *T {
	return (*T)(unsafe.Pointer(address))
}

func memory(address, length uintptr) []byte {
	if address == 0 {
		return nil
	}
	return unsafe.Slice(at[byte](address), length)
}

// callKernel makes a real system call, and returns its result or the negated errno.
func callKernel(number uintptr, a Args) int {
	result, _, errno := kernel.Syscall6(number, a[0], a[1], a[2], a[3], a[4], a[5])
	if errno != 0 {
		return -int(errno)
	}
	return int(result)
}

// Post queues a request that needs no reply.
func Post(op Op, args Args, data []byte) {
	Busy = true
	enqueue(request{op: op, args: args}, data)
	Busy = false
}

// Call sends a request, and blocks the whole program until its result.
func Call(op Op, args Args, data []byte) int {
	return exchange(request{op: op, args: args}, data, inbox[:])
}

// Print appends to the node's log, even if the program has redirected its output.
func Print(text []byte) {
	postInParts(printed, Args{}, text)
}

func postInParts(op Op, args Args, data []byte) {
	for ; len(data) > 0; data = data[min(len(data), maxData):] {
		Post(op, args, data[:min(len(data), maxData)])
	}
}

// Sleep ends a turn that took busyUs. It returns at an event, or after timeoutUs unless that is negative.
func Sleep(busyUs, timeoutUs int64) {
	Turn++
	Events.Signal, Events.FDCount, Events.ThreadCount = 0, 0, 0
	exchange(request{op: wait, args: Args{uintptr(busyUs), uintptr(timeoutUs)}}, nil, wakeUp[:])
}

func enqueue(r request, data []byte) {
	r.length = int32(len(data))
	if outboxLength+int(unsafe.Sizeof(r))+len(data) > len(outbox) {
		flush()
	}
	// The data comes first, so that a bad pointer leaves no half of a request.
	copy(outbox[outboxLength+int(unsafe.Sizeof(r)):], data)
	outboxLength += copy(outbox[outboxLength:], Bytes(&r)) + len(data)
}

func flush() {
	for sent := 0; sent < outboxLength; {
		sent += transfer(SysWrite, requestFD, outbox[sent:outboxLength])
	}
	outboxLength = 0
}

func exchange(r request, data, buffer []byte) int {
	Busy = true
	enqueue(r, data)
	for {
		flush()
		for message := receive(buffer); len(message) > 0; {
			var c command
			message = message[copy(Bytes(&c), message):]
			if c.kind == finish {
				Busy = false
				return c.a
			}
			obey(c, message[:c.length])
			message = message[c.length:]
		}
	}
}

// receive reads a message, which begins with its length.
func receive(buffer []byte) []byte {
	const lengthBytes = 4
	var length int32
	for received := 0; received < max(lengthBytes, int(length)); {
		received += transfer(sysRead, replyFD, buffer[received:])
		copy(Bytes(&length), buffer)
	}
	return buffer[lengthBytes:length]
}

func obey(c command, data []byte) {
	switch c.kind {
	case store:
		copy(memory(uintptr(c.a), uintptr(len(data))), data)
	case load:
		enqueue(request{op: answer}, memory(uintptr(c.a), uintptr(c.b)))
	case execute:
		var args Args
		copy(Bytes(&args), data)
		enqueue(request{op: answer, args: Args{uintptr(callKernel(uintptr(c.a), args))}}, nil)
	case describe:
		updateDescriptor(c.a, c.b, data)
	case resume:
		Events.Threads[Events.ThreadCount] = uintptr(c.a)
		Events.ThreadCount++
	case setClock:
		NowNs, WallOffsetNs = max(NowNs, int64(c.a)), 1e3*int64(c.b)
	case raise:
		Events.Signal = c.a
	}
}

func sendCoverage() {
	for _, blob := range rtcov.Meta.List {
		postInParts(Own, Args{coverMetadata}, unsafe.Slice(blob.P, blob.Len))
	}
	postInParts(Own, Args{coverCounters}, Counters)
	flush()
}

// The host ends every program, also a killed one, by closing the pipe of the replies.
func transfer(number, fd uintptr, buffer []byte) int {
	const eintr = 4
	n := callKernel(number, Args{fd, Address(&buffer[0]), uintptr(len(buffer))})
	if n <= 0 && n != -eintr {
		if fd == replyFD {
			sendCoverage()
		}
		callKernel(sysExitGroup, Args{})
	}
	return max(n, 0)
}
