// Files are real, so that mmap and locks work. The host translates each path, and this file hides
// whatever else differs between runs: times, inode numbers, owners and free space.

package syscall

import "internal/runtime/host"

const (
	simCwd = ^uintptr(-_AT_FDCWD - 1)
	// A virtual modification time is stored this far ahead, which tells it from a real one.
	simTimeShiftSeconds = 1 << 32
	// The time of a directory, or of a file that the program has not written.
	simEpochSeconds = 1_800_000_000

	simOFDSetLock     = 37
	simOFDSetLockWait = 38
)

var simPaths [2][2 * PathMax]byte

func simFileCall(trap uintptr, a simArgs) int {
	if result := simTranslatePaths(trap, &a); result != 0 {
		return result
	}
	switch trap {
	case SYS_READ, SYS_READV, SYS_PREAD64, SYS_PREADV, SYS_LSEEK, SYS_CLOSE, SYS_DUP, SYS_GETDENTS64,
		SYS_MUNMAP, SYS_MREMAP, SYS_MADVISE, SYS_UMASK, SYS_FCHMOD, SYS_FCHMODAT, SYS_READLINKAT, SYS_FACCESSAT:
		return simKernel(trap, a)
	case SYS_MMAP, SYS_MPROTECT:
		return simMap(trap, a)
	case SYS_MKDIRAT, SYS_UNLINKAT, SYS_RENAMEAT, simRenameat2, SYS_LINKAT, SYS_SYMLINKAT:
		return simChangeName(trap, a)
	case SYS_OPENAT:
		return simOpen(a)
	case SYS_WRITE, SYS_WRITEV, SYS_PWRITE64, SYS_PWRITEV:
		if trap == SYS_WRITE && (a[0] == 1 || a[0] == 2) {
			host.Print(int32(a[0]), simBytes(a[1], a[2]))
			return int(a[2])
		}
		return simWriteFile(trap, a)
	case SYS_FTRUNCATE:
		return simResize(a[0], int64(a[1]))
	case SYS_TRUNCATE:
		fd := simOpen(simArgs{simCwd, a[0], O_WRONLY})
		if fd < 0 {
			return fd
		}
		result := simResize(uintptr(fd), int64(a[1]))
		simKernel(SYS_CLOSE, simArgs{uintptr(fd)})
		return result
	case SYS_FALLOCATE:
		return simAllocate(a)
	case SYS_FSYNC, SYS_FDATASYNC, SYS_MSYNC, SYS_SYNC:
		return simBeginSync(trap, a[0])
	case SYS_FLOCK, SYS_FCNTL:
		return simWithoutBlocking(trap, a)
	case SYS_FSTAT:
		return simStat(trap, a, simAt[Stat_t](a[1]))
	case simFstatat:
		return simStat(trap, a, simAt[Stat_t](a[2]))
	case SYS_UTIMENSAT:
		return simSetTimes(a)
	case SYS_STATFS, SYS_FSTATFS:
		const ext4, blocks = 0xef53, 1 << 24
		result := simKernel(trap, a)
		simStore(a[1], Statfs_t{Type: ext4, Bsize: 4096, Frsize: 4096, Namelen: 255,
			Blocks: blocks, Bfree: blocks, Bavail: blocks, Files: blocks, Ffree: blocks})
		return result
	case SYS_GETCWD:
		_, path := host.Call(host.Getcwd, 0, 0, 0, nil)
		return copy(simBytes(a[0], a[1]), path)
	case SYS_CHDIR:
		return simResult(host.Call(host.Chdir, 0, 0, 0, simString(a[0])))
	case SYS_GETSOCKOPT, SYS_GETSOCKNAME, SYS_GETPEERNAME:
		return -int(ENOTSOCK)
	}
	return simUnsupported("")
}

// The program is not to blame if the real machine runs out of something.
func simKernel(trap uintptr, a simArgs) int {
	result := host.Kernel(trap, a)
	switch Errno(-result) {
	case ENOSPC, EDQUOT, ENOMEM:
		return simUnsupported("more memory or space in /dev/shm than this machine has")
	case EMFILE, ENFILE:
		return simUnsupported("more open files than this machine allows")
	}
	return result
}

// simTranslatePaths returns 0, or the result of the whole call: an error, or an opened device.
func simTranslatePaths(trap uintptr, a *simArgs) int {
	switch trap {
	case SYS_OPENAT, SYS_UNLINKAT, simFstatat, SYS_MKDIRAT, SYS_READLINKAT, SYS_FACCESSAT, SYS_FCHMODAT, SYS_UTIMENSAT:
		return simTranslate(trap, a[0], &a[1], 0)
	case SYS_TRUNCATE, SYS_STATFS:
		return simTranslate(trap, simCwd, &a[0], 0)
	case SYS_RENAMEAT, simRenameat2, SYS_LINKAT:
		return min(simTranslate(trap, a[0], &a[1], 0), simTranslate(trap, a[2], &a[3], 1))
	case SYS_SYMLINKAT:
		if *simAt[byte](a[0]) == '/' {
			return simUnsupported("a symbolic link to an absolute path")
		}
		return simTranslate(trap, a[1], &a[2], 0)
	}
	return 0
}

func simTranslate(trap, directory uintptr, path *uintptr, slot int) int {
	name := simString(*path)
	if len(name) == 0 || name[0] != '/' && int32(directory) != _AT_FDCWD {
		return 0
	}
	if len(name) == PathMax {
		return -int(ENAMETOOLONG)
	}
	var opens int32
	if trap == SYS_OPENAT {
		opens = 1
	}
	result, translated := host.Call(host.Resolve, 0, opens, 0, name)
	copy(simPaths[slot][:], translated)
	*path = simAddress(&simPaths[slot])
	return simAdopt(result)
}

func simString(address uintptr) []byte {
	length := uintptr(0)
	for address != 0 && length < PathMax && *simAt[byte](address + length) != 0 {
		length++
	}
	return simBytes(address, length)
}

// The file stays sparse, since preallocated logs would fill the memory.
func simAllocate(a simArgs) int {
	const keepSize = 1
	if a[1]&^keepSize != 0 {
		simKeepWhole(a[0])
		return simKernel(SYS_FALLOCATE, a)
	}
	var stat Stat_t
	result := simKernel(SYS_FSTAT, simArgs{a[0], simAddress(&stat)})
	if result < 0 || a[1] == keepSize || stat.Size >= int64(a[2]+a[3]) {
		return result
	}
	return simResize(a[0], int64(a[2]+a[3]))
}

// A wait for a lock would block the only thread forever.
func simWithoutBlocking(trap uintptr, a simArgs) int {
	command := a[1]
	if trap == SYS_FLOCK {
		a[1] |= LOCK_NB
	} else if command == F_SETLKW {
		a[1] = F_SETLK
	} else if command == simOFDSetLockWait {
		a[1] = simOFDSetLock
	}
	result := simKernel(trap, a)
	if result == -int(EAGAIN) && a[1] != command {
		return simUnsupported("a blocking wait for a file lock")
	}
	return result
}

func simTouch(fd uintptr) {
	simSetTimes(simArgs{fd})
}

func simSetTimes(a simArgs) int {
	const utimeNow = 1<<30 - 1
	times := [2]Timespec{1: NsecToTimespec(simWallNs())}
	if a[2] != 0 && simAt[[2]Timespec](a[2])[1].Nsec != utimeNow {
		times = *simAt[[2]Timespec](a[2])
	}
	times[1].Sec += simTimeShiftSeconds
	a[2] = simAddress(&times)
	return host.Kernel(SYS_UTIMENSAT, a)
}

func simStat(trap uintptr, a simArgs, stat *Stat_t) int {
	if result := simKernel(trap, a); result < 0 {
		return result
	}
	stat.Ino = uint64(simResult(host.Call(host.Inode, 0, 0, 0, host.Bytes(&stat.Ino))))
	stat.Dev, stat.Uid, stat.Gid = 1, simUserID, simUserID
	if stat.Mode&S_IFMT == S_IFDIR {
		stat.Size = 4096
	}
	stat.Blksize, stat.Blocks = 4096, (stat.Size+511)/512
	if stat.Mtim.Sec -= simTimeShiftSeconds; stat.Mtim.Sec < 0 {
		stat.Mtim = Timespec{Sec: simEpochSeconds}
	}
	stat.Atim, stat.Ctim = stat.Mtim, stat.Mtim
	return 0
}
