// Everything that the rest of the guest knows about the processor. Each processor has a directory
// that implements it, and ../processor.ts is the host's counterpart.
//
// A processor's layout.h defines these:
//   CALL_ARCHITECTURE   the `AUDIT_ARCH_` value of its system calls
//   RED_ZONE_BYTES      how much a function may use below the stack pointer
//   MAX_ACCESSES        the most ranges that `list_accesses` returns
//   HAS_MADV_FREE       whether `madvise` accepts that advice
//   Frame               the kernel's `ucontext`, with at least `stack` and `mask`
//   Registers           the general registers, the program counter and the flags, as `values`
#pragma once

#ifdef __aarch64__
#include "arm64/layout.h"
#else
#include "x86-64/layout.h"
#endif

// The kernel's `sigaction`.
typedef struct {
  long handler;
  long flags;
  long restorer;
  SignalSet mask;
} SignalAction;
enum { HAS_RESTORER = 0x04000000 };

typedef struct {
  long stack_pointer;
  long thread_pointer;
} Coroutine;

typedef struct {
  long flags;
  long stack;
  int *parent_id;
  int *child_id;
  long thread_pointer;
} CloneArguments;

// entry.S: what C cannot express.
long call_kernel(const Call *call);
void pass_crash_point(void);
// Where a debugger finds a guest that waits for the host, and one whose program has crashed.
extern const char wait_point[];
extern const char crash_point[];
void return_from_trap(void);
void enter_trap(long number, long argument);
void switch_coroutine(Coroutine *from, const Coroutine *to);
_Noreturn void enter_program(long entry, long stack_pointer);

// frames.c: the registers of a trapped thread. The kernel saves them in a signal frame, and loads
// them from it when the trap returns. A copy of that frame starts a thread, or suspends one for a
// signal handler.
Call get_call(const Frame *frame);
CloneArguments get_clone_arguments(const Call *call);
void set_result(Frame *frame, long result);
void repeat_call(Frame *frame, const Call *call);
long get_program_counter(const Frame *frame);
long get_stack_pointer(const Frame *frame);
void set_stack_pointer(Frame *frame, long address);
// The coroutine begins by returning from the trap, which also makes `stack` the real signal stack.
Frame *start_coroutine(Coroutine *coroutine, const Frame *parent, stack_t stack);
// Makes the trap return into a handler. Returns the saved registers, which are on the program's
// stack.
Frame *push_signal_frame(Frame *frame, long top, const SignalAction *action, const siginfo_t *info);
const Frame *pop_signal_frame(Frame *frame);

// operands.c: what spins.c needs to follow a thread step by step.
// Lists what the next instruction can touch. Returns the number of ranges, or 0 if it is unknown.
int list_accesses(const Frame *frame, Range ranges[MAX_ACCESSES]);
// While it is set, the thread gets SIGTRAP after each instruction.
void set_stepping(Frame *frame, bool is_stepping);
// Calls `continue_probe` if this is the trap after a step, and otherwise returns false.
bool handle_step(const siginfo_t *info, Frame *frame);
// Removes what would tell a program's signal handler whether the thread has been stepped, which
// depends on real time.
void hide_latest_trap(Frame *frame);
Registers get_registers(const Frame *frame);
Range get_vector_state(const Frame *frame);

// instructions.c: the instructions whose results would differ between runs.
// Refuses a machine that lacks something.
void prepare_processor(void);
void trap_cycle_counter(void);
// Returns false if the fault is the program's own.
bool emulate_instruction(int signal_number, Frame *frame);
// Answers a system call that only this processor has.
long call_processor(const Call *call);
