package host

// DieWithParent makes the kernel end the program with dtest, even if it never waits again.
func DieWithParent() {
	const setParentDeathSignal, sigkill = 1, 9
	callKernel(sysPrctl, Args{setParentDeathSignal, sigkill})
}

type instruction struct {
	code            uint16
	ifTrue, ifFalse uint8
	value           uint32
}

const loadWord, jumpIfEqual, jumpIfAtLeast, decide = 0x20, 0x15, 0x35, 0x06
const callNumber, lowAddress, highAddress = 0, 8, 12
const trap, allow = 0x30000, 0x7fff0000

// TrapCalls turns each system call that is made in a range of the program's code into SIGSYS. An
// emulator may lack seccomp. Such calls then reach the kernel, and a run that depends on one does not repeat.
func TrapCalls(from, to uintptr) {
	filter := [...]instruction{
		{loadWord, 0, 0, highAddress},
		{jumpIfEqual, 0, 4, 0},
		{loadWord, 0, 0, lowAddress},
		{jumpIfAtLeast, 0, 2, uint32(from)},
		{jumpIfAtLeast, 1, 0, uint32(to)},
		{decide, 0, 0, trap},
		{decide, 0, 0, allow},
	}
	addFilter(filter[:])
}

func addFilter(filter []instruction) {
	const noNewPrivileges, setFilter, allowSpeculation = 38, 1, 4
	program := struct {
		length int
		first  *instruction
	}{len(filter), &filter[0]}
	callKernel(sysPrctl, Args{noNewPrivileges, 1})
	callKernel(sysSeccomp, Args{setFilter, allowSpeculation, Address(&program)})
}
