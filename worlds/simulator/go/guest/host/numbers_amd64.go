package host

const (
	sysRead         = 0
	SysWrite        = 1
	sysPwrite       = 18
	sysWritev       = 20
	sysConnect      = 42
	sysSendto       = 44
	sysSetsockopt   = 54
	SysFcntl        = 72
	sysGettimeofday = 96
	sysClockGettime = 228
	sysPrctl        = 157
	sysExitGroup    = 231
	sysOpenat       = 257
	sysMkdirat      = 258
	sysFstatat      = 262
	sysUnlinkat     = 263
	sysSeccomp      = 317
)
