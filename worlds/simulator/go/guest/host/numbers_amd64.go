package host

const (
	sysRead      = 0
	sysWrite     = 1
	sysPrctl     = 157
	sysExitGroup = 231
)
