// Everything that the rest of the guest knows about the processor.
#pragma once

#include <linux/audit.h>

#define CALL_ARCHITECTURE AUDIT_ARCH_X86_64
#define PAGE_BYTES 4096L

// The address space. ../../x86-64/layout.ts has the parts that the host maps.
#define LOWEST_ADDRESS 0x10000L
#define SHARED_START 0x200000000000L
#define SHARED_END 0x3f0000000000L
#define GUEST_START 0x400000000000L
#define TRAP_STACKS_START 0x400100000000L
#define TRAP_STACKS_END 0x400110000000L
#define HEAP_START 0x401000000000L
#define PRIVATE_START 0x410000000000L
#define PRIVATE_END 0x6f0000000000L

enum { RED_ZONE_BYTES = 128, HAS_RESTORER = 0x04000000 };

// The kernel's `ucontext`, which is shorter than the C library's.
typedef struct {
  long flags;
  long link;
  stack_t stack;
  long registers[NGREG];
  char *vector_state;
  long reserved[8];
  SignalSet mask;
} Frame;

// The kernel's `sigaction`.
typedef struct {
  long handler;
  long flags;
  long restorer;
  SignalSet mask;
} SignalAction;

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

// The general registers, the program counter and the flags.
typedef struct {
  long values[REG_EFL + 1];
} Registers;

// entry.S
long call_kernel(const Call *call);
void pass_crash_point(void);
extern const char wait_point[];
extern const char crash_point[];
void return_from_trap(void);
void enter_trap(long number, long argument);
void switch_coroutine(Coroutine *from, const Coroutine *to);
_Noreturn void enter_program(long entry, long stack_pointer);

// frames.c
Call get_call(const Frame *frame);
CloneArguments get_clone_arguments(const Call *call);
void set_result(Frame *frame, long result);
void repeat_call(Frame *frame, const Call *call);
long get_program_counter(const Frame *frame);
long get_stack_pointer(const Frame *frame);
void set_stack_pointer(Frame *frame, long address);
int measure_vector_state(const Frame *frame);
Frame *start_coroutine(Coroutine *coroutine, const Frame *parent, stack_t stack);
Frame *push_signal_frame(Frame *frame, long top, const SignalAction *action, const siginfo_t *info);
const Frame *pop_signal_frame(Frame *frame);

// operands.c
enum { MAX_ACCESSES = 9 };
extern const uint8_t registers_by_encoding[];
int list_accesses(const Frame *frame, Range ranges[MAX_ACCESSES]);
void set_stepping(Frame *frame, bool is_stepping);
void hide_latest_trap(Frame *frame);
Registers get_registers(const Frame *frame);
Range get_vector_state(const Frame *frame);

// instructions.c
void check_processor(const long *initial_stack);
void trap_cycle_counter(void);
bool emulate_instruction(int signal_number, Frame *frame);
long call_processor(const Call *call);
