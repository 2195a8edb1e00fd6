// The instructions whose results would differ between runs.
//
// ../../arm64/patches.ts replaces them with `udf`, which is undefined. Since Linux 6.12, the kernel
// also makes the counter fault, which covers generated code.
#include "../guest.h"

#include <asm/hwcap.h>
#include <elf.h>
#include <sys/mman.h>
#include <sys/prctl.h>

// The operand of `udf` is one of these, followed by the field of the register.
enum { PATCHED_COUNTER = 0x540, PATCHED_FREQUENCY, PATCHED_RANDOM, PATCHED_MODEL, PATCHED_PAUSE };

// Its keys are random, and would show in every return address that a program saves.
static void disable_pointer_authentication(void) {
  enum { SET_ENABLED_KEYS = 60, ADDRESS_KEYS = 15 };
  if (!(get_auxiliary_value(AT_HWCAP) & HWCAP_PACA)) return;
  if (KERNEL(prctl, SET_ENABLED_KEYS, ADDRESS_KEYS, 0) < 0)
    refuse("a kernel that cannot turn off pointer authentication (before Linux 5.13)");
}

void prepare_processor(void) {
  disable_pointer_authentication();
  if (KERNEL(mmap, STEP_PAGE, PAGE_BYTES, PROT_READ | PROT_WRITE | PROT_EXEC,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1) < 0) {
    refuse("a kernel that forbids memory that is both writable and executable");
  }
}

// An older kernel rejects this. The patches then still cover all code that comes from a file.
void trap_cycle_counter(void) {
  KERNEL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
}

long call_processor(const Call *call) {
  return forward_call(call);
}

// Returns one of the patched kinds, or another value if the fault is the program's own.
static unsigned classify_fault(int signal_number, uint32_t code) {
  // `mrs` of cntvct_el0, cntvctss_el0 and cntfrq_el0.
  const uint32_t read_counter = 0xd53be040;
  const uint32_t read_synchronized_counter = 0xd53be0c0;
  const uint32_t read_frequency = 0xd53be000;
  if (signal_number == SIGILL) {
    // While it steps, a debugger replaces an instruction that faults with a breakpoint.
    if (code == BREAKPOINT) refuse("a debugger's step over an instruction that dtest emulates");
    return code >> REGISTER_BITS;
  }
  if (signal_number != SIGSEGV) return 0;
  const uint32_t operation = code & ~ZERO_REGISTER;
  if (operation == read_counter || operation == read_synchronized_counter) return PATCHED_COUNTER;
  return operation == read_frequency ? PATCHED_FREQUENCY : 0;
}

bool emulate_instruction(int signal_number, Frame *frame) {
  // A model without a maker. Real cores of one machine can be of different models.
  enum { GENERIC_MODEL = 0xf0000 };
  const long address = get_program_counter(frame);
  if (!can_load(address)) return false;
  const uint32_t code = *(const uint32_t *)address;
  switch (classify_fault(signal_number, code)) {
  case PATCHED_COUNTER:
    set_register(frame, code, read_clock(CLOCK_MONOTONIC));
    break;
  case PATCHED_FREQUENCY:
    set_register(frame, code, SECOND);
    break;
  case PATCHED_RANDOM:
    set_register(frame, code, (long)draw_random());
    // Clear flags report a success.
    frame->registers[REG_STATE] &= ~CONDITION_FLAGS;
    break;
  case PATCHED_MODEL:
    set_register(frame, code, GENERIC_MODEL);
    break;
  case PATCHED_PAUSE:
    pause_processor();
    break;
  default:
    return false;
  }
  frame->registers[REG_PC] += INSTRUCTION_BYTES;
  return true;
}
