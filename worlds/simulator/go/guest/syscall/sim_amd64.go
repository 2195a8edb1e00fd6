package syscall

const (
	simFstatat       = SYS_NEWFSTATAT
	simRenameat2     = 316
	simGetrandom     = 318
	simCopyFileRange = 326
	simStatx         = 332
)

// simModernize converts the old calls that only this architecture has.
func simModernize(trap uintptr, a simArgs) (uintptr, simArgs) {
	switch trap {
	case SYS_OPEN:
		return SYS_OPENAT, simArgs{simCwd, a[0], a[1], a[2]}
	case SYS_STAT:
		return simFstatat, simArgs{simCwd, a[0], a[1]}
	case SYS_LSTAT:
		return simFstatat, simArgs{simCwd, a[0], a[1], _AT_SYMLINK_NOFOLLOW}
	case SYS_ACCESS:
		return SYS_FACCESSAT, simArgs{simCwd, a[0], a[1]}
	case SYS_MKDIR:
		return SYS_MKDIRAT, simArgs{simCwd, a[0], a[1]}
	case SYS_UNLINK:
		return SYS_UNLINKAT, simArgs{simCwd, a[0]}
	case SYS_RENAME:
		return SYS_RENAMEAT, simArgs{simCwd, a[0], simCwd, a[1]}
	}
	return trap, a
}

func simGettimeofday(tv *Timeval) Errno {
	*tv = NsecToTimeval(simWallNs())
	return 0
}
