// The start of a process. The guest tells the host where its parts are, the host loads the program,
// and the first turn enters it.
#include "guest.h"

#include <elf.h>

Setup setup;
char scratch[PAGE_BYTES];
long page_bytes;

// Pairs of a type and a value, from the real kernel.
static const long *auxiliary_vector;

// Returns 0 if the kernel has no such entry.
long get_auxiliary_value(long type) {
  for (const long *entry = auxiliary_vector; entry[0] != AT_NULL; entry += 2) {
    if (entry[0] == type) return entry[1];
  }
  return 0;
}

// It follows the arguments and the environment.
static const long *find_auxiliary_vector(const long *initial_stack) {
  const long *variable = initial_stack + initial_stack[0] + 2;
  while (*variable != 0) variable++;
  return variable + 1;
}

uint64_t mix_bits(uint64_t bits) {
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
  return bits ^ (bits >> 31);
}

// SplitMix64.
uint64_t draw_random(void) {
  setup.seed += 0x9e3779b97f4a7c15;
  return mix_bits(setup.seed);
}

_Noreturn void start(const long *initial_stack) {
  auxiliary_vector = find_auxiliary_vector(initial_stack);
  page_bytes = get_auxiliary_value(AT_PAGESZ);
  if (page_bytes > 4 * PAGE_BYTES) refuse("a kernel with pages of more than 16 KiB");
  prepare_processor();
  current = add_thread(0);
  install_traps();

  // The order is that of `symbolNames` in ../protocol.ts.
  const void *symbols[] = {
      scratch,
      &setup,
      &now_ns,
      vdso_clock_gettime,
      vdso_gettimeofday,
      vdso_time,
      lock_hooks,
      lock_functions,
      &slow_point,
      threads,
      &threads_end,
      (void *)sizeof(Thread),
      &shown_thread,
      wait_point,
      crash_point,
      &is_debugged,
      (void *)page_bytes,
  };
  ask((Request){.op = OP_START, .length = sizeof symbols}, symbols);
  current->id = (int)setup.pid;
  current->mask = setup.mask;
  ignore_signals(setup.ignored);

  end_turn(0);
  exit_if_killed();
  enter_program(setup.entry, setup.stack_pointer);
}
