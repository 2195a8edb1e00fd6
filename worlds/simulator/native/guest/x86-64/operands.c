// What a thread's next instruction can touch, so that ../spins.c can follow it step by step.
//
// Only common instructions are known. Each of them accesses at most the top of the stack and one
// operand in memory, and cannot see that it is being stepped, as `pushf` and `syscall` could.
// cspell:ignore pushf
#include "../guest.h"

// A map has a letter for each opcode (Intel's manual, volume 2, appendix A):
//   .  no operand in memory       m  a ModRM byte       x  unknown
//   r  known only if its ModRM names a register         f  known only as a fence
//   c  known only as cmpxchg8b or cmpxchg16b
// cspell:disable
static const char one_byte_map[] = "mmmm..xxmmmm..xx"
                                   "mmmm..xxmmmm..xx"
                                   "mmmm..xxmmmm..xx"
                                   "mmmm..xxmmmm..xx"
                                   "xxxxxxxxxxxxxxxx"
                                   "................"
                                   "xxxmxxxx.m.mxxxx"
                                   "................"
                                   "mmxmmmmmmmmmx.xx"
                                   "..........xxxx.."
                                   "xxxxxxxx..xxxxxx"
                                   "................"
                                   "mm..xxmmx.xxxxxx"
                                   "mmmmxxxxxxxxxxxx"
                                   "....xxxx..x.xxxx"
                                   "xxxxx.mm..xx..mm";

static const char two_byte_map[] = "xxxxxxxxxxxxx.xx"
                                   "mmmmmmmm........"
                                   "xxxxxxxxmmmmmmmm"
                                   "xxxxxxxxxxxxxxxx"
                                   "mmmmmmmmmmmmmmmm"
                                   "mmmmmmmmmmmmmmmm"
                                   "mmmmmmmmmmmmmmmm"
                                   "mmmmmmm.xxxxmmmm"
                                   "................"
                                   "mmmmmmmmmmmmmmmm"
                                   "xxxrmmxxxxxrmmfm"
                                   "mmxrxxmmmxmrmmmm"
                                   "mmmmmmmc........"
                                   "mmmmmmmmmmmmmmmm"
                                   "mmmmmmmmmmmmmmmm"
                                   "mmmmmmmxmmmmmmmx";
// cspell:enable

enum { MAX_INSTRUCTION_BYTES = 15, MAX_PREFIXES = 6, REX_BASE = 1, REX_INDEX = 2 };
enum { REGISTER_MODE = 3, STEP_FLAG = 0x100 };

const uint8_t registers_by_encoding[] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP,
                                         REG_RSI, REG_RDI, REG_R8,  REG_R9,  REG_R10, REG_R11,
                                         REG_R12, REG_R13, REG_R14, REG_R15};

typedef struct {
  char form;
  int rex;
  bool is_thread_local;
  // AVX-512 multiplies a displacement of one byte by a size that depends on the instruction.
  bool has_scaled_displacement;
  const uint8_t *modrm;
} Opcode;

static bool is_prefix(uint8_t byte) {
  return byte == 0x2e || byte == 0x3e || byte == 0x64 || byte == 0x66 || byte == 0xf0 ||
         byte == 0xf2 || byte == 0xf3;
}

// Maps are numbered as in a VEX prefix. All opcodes of the two long maps have a ModRM byte.
static char find_form(int map, uint8_t opcode) {
  if (map == 0) return one_byte_map[opcode];
  if (map == 1) return two_byte_map[opcode];
  // These gather, scatter, move tiles, or store to an address in a register.
  const bool has_other_operands = (opcode & 0xfc) == 0x90 || (opcode & 0xfc) == 0xa0 ||
                                  (opcode & 0xfc) == 0x48 || (opcode & 0xfe) == 0xc6 ||
                                  opcode == 0xf8;
  return map == 3 || (map == 2 && !has_other_operands) ? 'm' : 'x';
}

static Opcode read_opcode(const uint8_t *code) {
  enum { ESCAPE = 0x0f, EVEX = 0x62, FS_PREFIX = 0x64, LONG_VEX = 0xc4, SHORT_VEX = 0xc5 };
  Opcode opcode = {0};
  for (int count = 0; count < MAX_PREFIXES && is_prefix(*code); count++) {
    if (*code++ == FS_PREFIX) opcode.is_thread_local = true;
  }
  if ((*code & 0xf0) == 0x40) opcode.rex = *code++;
  int map = 0;
  if (*code == ESCAPE) {
    map = 1 + (code[1] == 0x38) + 2 * (code[1] == 0x3a);
    code += map == 1 ? 1 : 2;
  } else if (*code == SHORT_VEX) {
    map = 1;
    code += 2;
  } else if ((*code == LONG_VEX || *code == EVEX) && (code[1] & 0x1f) != 0) {
    map = code[1] & (*code == EVEX ? 0xf : 0x1f);
    opcode.rex = ~code[1] >> 5;
    opcode.has_scaled_displacement = *code == EVEX;
    code += *code == EVEX ? 4 : 3;
  }
  opcode.form = find_form(map, *code);
  opcode.modrm = code + 1;
  return opcode;
}

static bool is_known(const Opcode *opcode) {
  enum { FIRST_FENCE = 0xe8 };
  switch (opcode->form) {
  case 'r':
    return *opcode->modrm >> 6 == REGISTER_MODE;
  case 'f':
    return *opcode->modrm >= FIRST_FENCE;
  case 'c':
    return (*opcode->modrm >> 3 & 7) == 1;
  default:
    return opcode->form != 'x';
  }
}

// An address that is relative to the next instruction is too low by the length of any immediate.
static unsigned long compute_address(const Opcode *opcode, const long *registers, long scale) {
  enum { HAS_SIB = 4, NO_INDEX = 4, NO_BASE = 5 };
  const uint8_t *next = opcode->modrm;
  const int mode = *next >> 6;
  int base = *next++ & 7;
  const bool has_sib = base == HAS_SIB;
  unsigned long address = 0;
  if (opcode->is_thread_local) __asm__ volatile("rdfsbase %0" : "=r"(address));
  if (has_sib) {
    const int index = (opcode->rex & REX_INDEX ? 8 : 0) + (*next >> 3 & 7);
    if (index != NO_INDEX)
      address += (unsigned long)registers[registers_by_encoding[index]] << (*next >> 6);
    base = *next++ & 7;
  }
  if (mode == 0 && base == NO_BASE)
    return address + *(const int *)next + (has_sib ? 0 : (long)next + sizeof(int));
  address += registers[registers_by_encoding[(opcode->rex & REX_BASE ? 8 : 0) + base]];
  if (mode == 0) return address;
  return address + (mode == 1 ? scale * *(const int8_t *)next : *(const int *)next);
}

int list_accesses(const Frame *frame, Range ranges[MAX_ACCESSES]) {
  // The widest operand is a vector of AVX-512. The longest immediate adds 4 bytes of uncertainty.
  enum { MAX_OPERAND_BYTES = 64 + 4, STACK_MARGIN_BYTES = 16 };
  const unsigned long code = get_program_counter(frame);
  const unsigned long top = get_stack_pointer(frame);
  if (!can_load(code) || !can_load(code + MAX_INSTRUCTION_BYTES)) return 0;
  const Opcode opcode = read_opcode((const uint8_t *)code);
  if (!is_known(&opcode)) return 0;
  ranges[0] = (Range){code, code + MAX_INSTRUCTION_BYTES};
  ranges[1] = (Range){top - STACK_MARGIN_BYTES, top + STACK_MARGIN_BYTES};
  if (opcode.form == '.' || *opcode.modrm >> 6 == REGISTER_MODE) return 2;
  const long max_scale = opcode.has_scaled_displacement ? 64 : 1;
  int count = 2;
  for (long scale = 1; scale <= max_scale; scale *= 2) {
    const unsigned long address = compute_address(&opcode, frame->registers, scale);
    ranges[count++] = (Range){address, address + MAX_OPERAND_BYTES};
  }
  return count;
}

void set_stepping(Frame *frame, bool is_stepping) {
  frame->registers[REG_EFL] &= ~STEP_FLAG;
  if (is_stepping) frame->registers[REG_EFL] |= STEP_FLAG;
}

bool handle_step(const siginfo_t *info, Frame *frame) {
  return info->si_signo == SIGTRAP && info->si_code == TRAP_TRACE && continue_probe(frame);
}

// The kernel repeats the number of the latest trap in every frame.
void hide_latest_trap(Frame *frame) {
  frame->registers[REG_TRAPNO] = 0;
  frame->registers[REG_ERR] = 0;
}

Registers get_registers(const Frame *frame) {
  enum { STATUS_AND_DIRECTION_FLAGS = 0xcd5 };
  Registers registers;
  memcpy(registers.values, frame->registers, sizeof registers.values);
  registers.values[REG_EFL] &= STATUS_AND_DIRECTION_FLAGS;
  return registers;
}

Range get_vector_state(const Frame *frame) {
  const unsigned long from = (unsigned long)frame->vector_state;
  return (Range){from, from + measure_vector_state(frame)};
}
