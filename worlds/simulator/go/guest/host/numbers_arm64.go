package host

const (
	sysRead         = 63
	SysWrite        = 64
	sysPwrite       = 68
	sysWritev       = 66
	sysConnect      = 203
	sysSendto       = 206
	sysSetsockopt   = 208
	SysFcntl        = 25
	sysGettimeofday = 169
	sysClockGettime = 113
	sysPrctl        = 167
	sysExitGroup    = 94
	sysOpenat       = 56
	sysMkdirat      = 34
	sysFstatat      = 79
	sysUnlinkat     = 35
	sysSeccomp      = 277
)
