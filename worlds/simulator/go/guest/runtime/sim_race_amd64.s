// The functions of the C library to which Go's race detector refers. With these it links without cgo,
// so the program has the same source files as without the detector, and needs no C compiler.
// They follow the calling convention of C.

//go:build race

#include "textflag.h"

GLOBL runtime·simErrno(SB), NOPTR, $8

TEXT __errno_location(SB), NOSPLIT|NOFRAME, $0
	LEAQ runtime·simErrno(SB), AX
	RET

TEXT __popcountdi2(SB), NOSPLIT|NOFRAME, $0
	POPCNTQ DI, AX
	RET

TEXT pthread_self(SB), NOSPLIT|NOFRAME, $0
	MOVL $1, AX
	RET

// These only turn off core dumps, choose colors, and time or describe the detector itself.
#define SUCCEED(name) TEXT name(SB), NOSPLIT|NOFRAME, $0; XORL AX, AX; RET

SUCCEED(clock_gettime)
SUCCEED(dl_iterate_phdr)
SUCCEED(getrlimit)
SUCCEED(isatty)
SUCCEED(sched_yield)
SUCCEED(setrlimit)

// The other sanitizers share its code, and only they call these.
#define FAULT(name) TEXT name(SB), NOSPLIT|NOFRAME, $0; UD2

FAULT(__sched_cpucount)
FAULT(abort)
FAULT(exit)
FAULT(getrusage)
FAULT(getuid)
FAULT(mkdir)
FAULT(pipe)
FAULT(pthread_attr_destroy)
FAULT(pthread_attr_getstack)
FAULT(pthread_attr_init)
FAULT(pthread_getattr_np)
FAULT(sched_getaffinity)
FAULT(sigaction)
FAULT(sysconf)
FAULT(syslog)
