package host

const (
	sysRead      = 63
	sysWrite     = 64
	sysPrctl     = 167
	sysExitGroup = 94
)
