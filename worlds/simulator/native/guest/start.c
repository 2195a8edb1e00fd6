// The start of a process. The guest tells the host where its parts are, the host loads the program,
// and the first turn enters it.
#include "guest.h"

Setup setup;
char scratch[PAGE_BYTES];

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
  check_processor(initial_stack);
  current = add_thread(0);
  install_traps();

  // The order is that of `symbolNames` in ../protocol.ts.
  const void *symbols[] = {
      scratch,           &setup,     &now_ns,      vdso_clock_gettime,
      vdso_gettimeofday, vdso_time,  lock_hooks,   lock_functions,
      &slow_point,       threads,    &threads_end, (void *)sizeof(Thread),
      &shown_thread,     wait_point, crash_point,  &is_debugged,
  };
  ask((Request){.op = OP_START, .length = sizeof symbols}, symbols);
  current->id = (int)setup.pid;
  current->mask = setup.mask;
  ignore_signals(setup.ignored);

  end_turn(0);
  exit_if_killed();
  enter_program(setup.entry, setup.stack_pointer);
}
