// Routes every system call: to the host, to a constant, or to the real kernel if the result is
// deterministic. Any other call ends the run.

package syscall

import (
	"internal/runtime/host"
	"unsafe"
)

// Provided by the runtime.
func simOnSystemStack(func())
func simSleep(minNs, maxNs int64)
func simRefuse(what string)

// SimRefuse lets other packages of the standard library end the run.
func SimRefuse(what string) { simRefuse(what) }

type simArgs = [6]uintptr

// The call in progress. There is one thread, and it cannot switch goroutines on the system stack.
var simCall struct {
	trap                   uintptr
	args                   simArgs
	result                 int
	minSleepNs, maxSleepNs int64
	// The number of the sync that the call has begun, or 0.
	sync int32
}

// Numbers that are the same on all architectures.
const (
	simPidfdOpen  = 434
	simOpenat2    = 437
	simFaccessat2 = 439
	simFchmodat2  = 452
)

const simUserID = 1000

// The arguments may point into the goroutine's stack, which must not move until they have been used.
//
//go:nosplit
func simSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	simCall.trap = trap
	simCall.args = simArgs{a1, a2, a3, a4, a5, a6}
	simCall.maxSleepNs, simCall.sync = 0, 0
	simOnSystemStack(simDispatch)
	result, sync := simCall.result, simCall.sync
	if result == host.Refused {
		simRefuse("")
	}
	if simCall.maxSleepNs > 0 {
		simSleep(simCall.minSleepNs, simCall.maxSleepNs)
	}
	if sync != 0 {
		simCall.result, simCall.sync = result, sync
		simOnSystemStack(simEndSync)
		result = simCall.result
	}
	if result < 0 {
		return ^uintptr(0), 0, Errno(-result)
	}
	return uintptr(result), 0, 0
}

func simSyscallNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, _ = simSyscall(trap, a1, a2, a3, 0, 0, 0)
	return
}

func simDispatch() {
	simCall.result = simRoute(simModernize(simCall.trap, simCall.args))
}

func simRoute(trap uintptr, a simArgs) int {
	switch trap {
	case SYS_READ, SYS_WRITE, SYS_WRITEV, SYS_CLOSE, SYS_FCNTL, SYS_FSTAT, SYS_FSYNC, SYS_LSEEK,
		SYS_BIND, SYS_LISTEN, SYS_ACCEPT4, SYS_CONNECT, SYS_SHUTDOWN, SYS_GETSOCKNAME, SYS_GETPEERNAME,
		SYS_SETSOCKOPT, SYS_GETSOCKOPT, SYS_SENDTO, SYS_RECVFROM, SYS_SENDMSG, SYS_RECVMSG:
		if a[0] >= host.FirstFD && a[0] < host.FirstFD+host.MaxFDs {
			return simSocketCall(trap, int32(a[0]), a)
		}
	case SYS_SOCKET:
		return simAdopt(simResult(host.Call(host.Socket, int32(a[0]), int32(a[1]), int32(a[2]), nil)))
	case SYS_PIPE2:
		_, data := host.Call(host.Pipe, 0, 0, 0, nil)
		copy(simBytes(a[0], 8), data)
		for _, fd := range simAt[[2]int32](a[0]) {
			simAdopt(int(fd))
		}
		return 0
	case simGetrandom:
		_, data := host.Call(host.Random, 0, int32(min(a[1], host.MaxData)), 0, nil)
		return copy(simBytes(a[0], a[1]), data)

	case SYS_GETPID, SYS_GETTID, SYS_GETPGID:
		return int(host.Config.PID)
	case SYS_GETPPID:
		return 1
	case SYS_GETUID, SYS_GETEUID, SYS_GETGID, SYS_GETEGID:
		return simUserID
	case SYS_KILL:
		if a[0] != uintptr(host.Config.PID) {
			return -int(ESRCH)
		}
		return simResult(host.Call(host.Raise, 0, int32(a[1]), 0, nil))
	case SYS_RT_SIGACTION:
		// A program may restore the default action after signal.Stop, where it already applies.
		const defaultAction = 0
		if a[1] != 0 && *simAt[uintptr](a[1]) == defaultAction {
			return simStore(a[2], [4]uintptr{})
		}
	case SYS_UNAME:
		_, hostname := host.Call(host.Hostname, 0, 0, 0, nil)
		name := simAt[Utsname](a[0])
		*name = Utsname{}
		copy(host.Bytes(&name.Sysname), "Linux")
		copy(host.Bytes(&name.Release), "6.1.0")
		copy(host.Bytes(&name.Nodename), hostname)
		return 0
	case SYS_GETRLIMIT:
		return simStore(a[1], Rlimit{Cur: host.MaxFDs, Max: host.MaxFDs})
	case SYS_PRLIMIT64:
		if a[1] != RLIMIT_NOFILE {
			return simStore(a[3], Rlimit{Cur: ^uint64(0), Max: ^uint64(0)})
		}
		return simStore(a[3], Rlimit{Cur: host.MaxFDs, Max: host.MaxFDs})
	case SYS_GETRUSAGE:
		return simStore(a[1], Rusage{})
	case SYS_SYSINFO:
		return simStore(a[0], Sysinfo_t{Totalram: 8 << 30, Freeram: 4 << 30, Unit: 1})

	case SYS_GETTIMEOFDAY:
		return simStore(a[0], NsecToTimeval(simWallNs()))
	case SYS_CLOCK_GETTIME:
		const realtime, realtimeCoarse = 0, 5
		if a[0] == realtime || a[0] == realtimeCoarse {
			return simStore(a[1], NsecToTimespec(simWallNs()))
		}
		return simStore(a[1], NsecToTimespec(host.Machine.NowNs))
	case SYS_NANOSLEEP:
		simCall.minSleepNs = simAt[Timespec](a[0]).Nano()
		simCall.maxSleepNs = simCall.minSleepNs
		return 0

	// These have no effect that a program could depend on.
	case SYS_SETRLIMIT, SYS_GETGROUPS, SYS_SETPRIORITY, SYS_SCHED_YIELD, SYS_FADVISE64, SYS_READAHEAD,
		SYS_MLOCK, SYS_MUNLOCK, SYS_MLOCKALL, SYS_MUNLOCKALL, SYS_FCHOWN, SYS_FCHOWNAT, SYS_SYNC_FILE_RANGE:
		return 0
	// Callers fall back to simpler calls, as on an old kernel.
	case simPidfdOpen, simOpenat2, simFaccessat2, simFchmodat2, simStatx, simCopyFileRange:
		return -int(ENOSYS)
	case SYS_SENDFILE, SYS_SPLICE:
		return -int(EINVAL)
	case SYS_IOCTL:
		return -int(ENOTTY)
	}
	return simFileCall(trap, a)
}

// simUnsupported reports the call in progress, with a description if its number does not say enough.
func simUnsupported(what string) int {
	host.Post(host.Refuse, 0, int32(simCall.trap), 0, unsafe.Slice(unsafe.StringData(what), len(what)))
	return host.Refused
}

func simWallNs() int64 {
	return host.Machine.NowNs + host.Machine.WallOffsetNs
}

func simResult(result int, _ []byte) int {
	return result
}

func simAt[T any](address uintptr) *T {
	return (*T)(unsafe.Pointer(address))
}

func simAddress[T any](value *T) uintptr {
	return uintptr(unsafe.Pointer(value))
}

func simBytes(address, length uintptr) []byte {
	return unsafe.Slice(simAt[byte](address), length)
}

// simStore writes an optional result, and returns success.
func simStore[T any](address uintptr, value T) int {
	if address != 0 {
		*simAt[T](address) = value
	}
	return 0
}
