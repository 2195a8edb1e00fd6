// The constants and types of arm64 for ../processor.h.
#pragma once

#include <linux/audit.h>

#define CALL_ARCHITECTURE AUDIT_ARCH_AARCH64

enum { RED_ZONE_BYTES = 0, MAX_ACCESSES = 3 };

// Some arm64 kernels lost data after MADV_FREE and a fork. Redis therefore refuses to start unless
// the kernel either lacks that advice, or lists dirty pages in /proc, which the simulator cannot.
enum { HAS_MADV_FREE = false };

// arm64 has none of these, so they get values that no program can ask for.
enum { SYS_time = -1, SYS_pause = -2, SYS_fork = -3, SYS_vfork = -4, MAP_32BIT = 0 };

// The indexes in `registers` that have a name. The lower ones are x0 to x28.
enum { REG_FP = 29, REG_LR, REG_SP, REG_PC, REG_STATE, REGISTER_COUNT };

// The kernel's `ucontext`. Its `siginfo_t` comes just before it.
typedef struct {
  long flags;
  long link;
  stack_t stack;
  SignalSet mask;
  long reserved[16];
  long fault_address;
  long registers[REGISTER_COUNT];
  // Each record begins with its kind and its length. The first one has the vector registers.
  _Alignas(16) char records[4096];
} Frame;

typedef struct {
  long values[REGISTER_COUNT];
} Registers;

// Only the files of this directory use these.
#define CONDITION_FLAGS 0xf0000000L
#define BREAKPOINT 0xd4200000U
// In the field of a register, 31 stands for the stack pointer in an address, and otherwise for 0.
enum { INSTRUCTION_BYTES = 4, REGISTER_BITS = 5, ZERO_REGISTER = 31 };
void set_register(Frame *frame, unsigned field, long value);
void return_from_program_handler(void);
