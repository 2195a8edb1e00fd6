package syscall

const (
	simFstatat       = SYS_FSTATAT
	simRenameat2     = 276
	simGetrandom     = 278
	simCopyFileRange = 285
	simStatx         = 291
)

func simModernize(trap uintptr, a simArgs) (uintptr, simArgs) {
	return trap, a
}
