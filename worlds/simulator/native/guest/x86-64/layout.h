// The constants and types of x86-64 for ../processor.h.
#pragma once

#include <linux/audit.h>

#define CALL_ARCHITECTURE AUDIT_ARCH_X86_64

enum { RED_ZONE_BYTES = 128, MAX_ACCESSES = 9, HAS_MADV_FREE = true };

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

typedef struct {
  long values[REG_EFL + 1];
} Registers;

// Only the files of this directory use these.
extern const uint8_t registers_by_encoding[];
int measure_vector_state(const Frame *frame);
