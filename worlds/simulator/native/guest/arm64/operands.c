// What a thread's next instruction can touch, and a way to run only that instruction, so that
// ../spins.c can follow the thread step by step.
//
// A program cannot set the processor's flag for single steps. So a copy of the instruction runs in
// STEP_PAGE, where two breakpoints follow it: the first for the next instruction, and the second
// for the target of a branch. Whatever depends on the instruction's address is done here.
#include "../guest.h"

// A class of instructions, from chapter C4 of Arm's reference manual.
typedef struct {
  uint32_t mask;
  uint32_t bits;
} Encoding;

static const Encoding direct_branch = {0x7c000000, 0x14000000};
static const Encoding register_branch = {0xff9ffc1f, 0xd61f0000};
static const Encoding conditional_branch = {0xff000000, 0x54000000};
static const Encoding compare_and_branch = {0x7e000000, 0x34000000};
static const Encoding test_and_branch = {0x7e000000, 0x36000000};

static const Encoding immediate_arithmetic = {0x1c000000, 0x10000000};
static const Encoding register_or_vector_arithmetic = {0x0a000000, 0x0a000000};
// `adr` and `adrp`, which are among the immediate arithmetic.
static const Encoding relative_address = {0x1f000000, 0x10000000};
static const Encoding hint_or_barrier = {0xffffe01f, 0xd503201f};
static const Encoding read_thread_pointer = {0xffffffe0, 0xd53bd040};

// All further classes are among these.
static const Encoding load_or_store = {0x0a000000, 0x08000000};
static const Encoding pair = {0x3a000000, 0x28000000};
static const Encoding scaled_offset = {0x3b000000, 0x39000000};
static const Encoding unscaled_offset = {0x3b200000, 0x38000000};
static const Encoding ordered_unscaled_offset = {0x3f200c00, 0x19000000};
static const Encoding register_offset = {0x3b200c00, 0x38200800};
static const Encoding exclusive_store = {0x3fe00000, 0x08000000};
// The probe cannot follow these three.
static const Encoding literal_load = {0x3b000000, 0x18000000};
static const Encoding exclusive_pair = {0xbfa00000, 0x88200000};
static const Encoding copy_of_memory = {0x3b200c00, 0x19000400};

// The step that is in progress.
static struct {
  bool is_on;
  // Where the copy is from, and where it leads if it branches.
  long origin;
  long target;
} step;

static bool matches(uint32_t code, Encoding encoding) {
  return (code & encoding.mask) == encoding.bits;
}

static long get_bits(uint32_t code, int from, int count) {
  return code >> from & ((1L << count) - 1);
}

static long get_signed(uint32_t code, int from, int count) {
  return (long)((unsigned long)code << (64 - from - count)) >> (64 - count);
}

static bool is_without_memory(uint32_t code) {
  return matches(code, direct_branch) || matches(code, register_branch) ||
         matches(code, conditional_branch) || matches(code, compare_and_branch) ||
         matches(code, test_and_branch) || matches(code, immediate_arithmetic) ||
         matches(code, register_or_vector_arithmetic) || matches(code, hint_or_barrier) ||
         matches(code, read_thread_pointer);
}

static long read_index(uint32_t code, const long *registers) {
  const long field = get_bits(code, 16, REGISTER_BITS);
  const long index = field == ZERO_REGISTER ? 0 : registers[field];
  const bool is_wide = get_bits(code, 13, 1);
  const bool is_signed = get_bits(code, 15, 1);
  if (is_wide) return index;
  return is_signed ? (int)index : (long)(unsigned)index;
}

// What a load or store adds to its base register.
static long compute_offset(uint32_t code, const long *registers) {
  const bool is_vector = get_bits(code, 26, 1);
  const long item_bytes = is_vector && get_bits(code, 23, 1) ? 16 : 1L << get_bits(code, 30, 2);
  if (matches(code, pair))
    return get_signed(code, 15, 7) * (4L << (is_vector ? code >> 30 : code >> 31));
  if (matches(code, scaled_offset)) return get_bits(code, 10, 12) * item_bytes;
  if (matches(code, unscaled_offset) || matches(code, ordered_unscaled_offset))
    return get_signed(code, 12, 9);
  if (matches(code, register_offset))
    return read_index(code, registers) * (get_bits(code, 12, 1) ? item_bytes : 1);
  return 0;
}

int list_accesses(const Frame *frame, Range ranges[MAX_ACCESSES]) {
  // The widest operand is four vectors.
  enum { MAX_OPERAND_BYTES = 64 };
  const unsigned long address = get_program_counter(frame);
  if (!can_load(address)) return 0;
  const uint32_t code = *(const uint32_t *)address;
  ranges[0] = (Range){address, address + INSTRUCTION_BYTES};
  if (is_without_memory(code)) return 1;
  if (!matches(code, load_or_store) || matches(code, literal_load) ||
      matches(code, exclusive_pair) || matches(code, copy_of_memory))
    return 0;
  // Some instructions add their offset only after the access.
  const unsigned long base = frame->registers[get_bits(code, 5, REGISTER_BITS)];
  const unsigned long moved = base + compute_offset(code, frame->registers);
  ranges[1] = (Range){base, base + MAX_OPERAND_BYTES};
  ranges[2] = (Range){moved, moved + MAX_OPERAND_BYTES};
  return 3;
}

// Points the field with a branch's distance at the second breakpoint.
static uint32_t redirect(uint32_t code, int from, int count) {
  const uint32_t field = ((1U << count) - 1) << from;
  step.target = step.origin + INSTRUCTION_BYTES * get_signed(code, from, count);
  return (code & ~field) | 2U << from;
}

static uint32_t relocate_jump(Frame *frame, long target, bool is_call) {
  const uint32_t jump_to_second_breakpoint = direct_branch.bits | 2;
  step.target = target;
  if (is_call) frame->registers[REG_LR] = step.origin + INSTRUCTION_BYTES;
  return jump_to_second_breakpoint;
}

static long compute_relative_address(uint32_t code) {
  const long offset = get_signed(code, 5, 19) * 4 + get_bits(code, 29, 2);
  const bool counts_pages = get_bits(code, 31, 1);
  return counts_pages ? (step.origin & -PAGE_BYTES) + offset * PAGE_BYTES : step.origin + offset;
}

// Returns an instruction that has the same effect in STEP_PAGE.
static uint32_t relocate(uint32_t code, Frame *frame) {
  const uint32_t nop = 0xd503201f;
  const uint32_t store_release = 0x089ffc00;
  const uint32_t size_and_registers = 0xc00003ff;
  if (matches(code, conditional_branch) || matches(code, compare_and_branch))
    return redirect(code, 5, 19);
  if (matches(code, test_and_branch)) return redirect(code, 5, 14);
  if (matches(code, direct_branch)) {
    const long target = step.origin + INSTRUCTION_BYTES * get_signed(code, 0, 26);
    return relocate_jump(frame, target, get_bits(code, 31, 1));
  }
  if (matches(code, register_branch)) {
    const long target = frame->registers[get_bits(code, 5, REGISTER_BITS)];
    return relocate_jump(frame, target, get_bits(code, 21, 1));
  }
  if (matches(code, relative_address)) {
    set_register(frame, code, compute_relative_address(code));
    return nop;
  }
  // The trap of each step would make it fail, and its retries would look like a cycle. No other
  // thread has run since its load, so it may succeed.
  if (matches(code, exclusive_store)) {
    set_register(frame, code >> 16, 0);
    return store_release | (code & size_and_registers);
  }
  return code;
}

void set_stepping(Frame *frame, bool is_stepping) {
  long *counter = &frame->registers[REG_PC];
  uint32_t *copy = (uint32_t *)STEP_PAGE;
  step.is_on = is_stepping;
  if (!is_stepping) {
    // The copy has faulted.
    if (*counter == STEP_PAGE) *counter = step.origin;
    return;
  }
  step.origin = *counter;
  copy[0] = relocate(*(const uint32_t *)step.origin, frame);
  copy[1] = BREAKPOINT;
  copy[2] = BREAKPOINT;
  // The cache of instructions does not follow stores by itself. The three are in one line of it.
  __asm__ volatile("dc cvau, %0; dsb ish; ic ivau, %0; dsb ish; isb" : : "r"(copy) : "memory");
  *counter = STEP_PAGE;
}

bool handle_step(const siginfo_t *info, Frame *frame) {
  long *counter = &frame->registers[REG_PC];
  if (info->si_signo != SIGTRAP || (*counter & -PAGE_BYTES) != STEP_PAGE) return false;
  const bool has_branched = *counter != STEP_PAGE + INSTRUCTION_BYTES;
  *counter = has_branched ? step.target : step.origin + INSTRUCTION_BYTES;
  continue_probe(frame);
  if (step.is_on) set_stepping(frame, true);
  return true;
}

// The kernel repeats the address of the latest fault in every frame.
void hide_latest_trap(Frame *frame) {
  frame->fault_address = 0;
}

Registers get_registers(const Frame *frame) {
  Registers registers;
  memcpy(registers.values, frame->registers, sizeof registers.values);
  registers.values[REG_STATE] &= CONDITION_FLAGS;
  return registers;
}

Range get_vector_state(const Frame *frame) {
  const unsigned long from = (unsigned long)frame->records;
  return (Range){from, from + sizeof(struct fpsimd_context)};
}
