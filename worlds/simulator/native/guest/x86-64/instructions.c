// The instructions whose results would differ between runs.
//
// The kernel makes rdtsc fault. It cannot do so for rdrand, rdseed, rdpid, cpuid and pause, so
// ../../x86-64/patches.ts replaces their opcodes with invalid ones.
#include "../guest.h"

#include <asm/hwcap2.h>
#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <sys/prctl.h>

// Each opcode follows the escape byte.
enum { ESCAPE = 0x0f, PATCHED_RANDOM = 0x04, PATCHED_CPUID = 0x0a, PATCHED_PAUSE = 0x0c };

typedef struct {
  unsigned leaf;
  unsigned subleaf;
  unsigned eax;
  unsigned ebx;
  unsigned ecx;
  unsigned edx;
} Identification;

// While it steps, a debugger puts a breakpoint on the first byte of an instruction that faults.
enum { BREAKPOINT = 0xcc };

static bool is_escape(uint8_t first_byte) {
  return first_byte == ESCAPE || first_byte == BREAKPOINT;
}

void prepare_processor(void) {
  if (!(get_auxiliary_value(AT_HWCAP2) & HWCAP2_FSGSBASE))
    refuse("a machine without FSGSBASE (a kernel before Linux 5.9, or an emulator of x86-64)");
}

void trap_cycle_counter(void) {
  if (KERNEL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV) < 0) refuse("a kernel without PR_SET_TSC");
}

long call_processor(const Call *call) {
  if (call->number != SYS_arch_prctl) return forward_call(call);
  const int request = call->args[0].integer;
  if (request == ARCH_SET_GS) refuse("arch_prctl with ARCH_SET_GS");
  return request == ARCH_SET_FS || request == ARCH_GET_FS ? call_kernel(call) : -EINVAL;
}

// Hides which core this is, and the features whose results are random.
static Identification identify(unsigned leaf, unsigned subleaf) {
  enum { FEATURES = 1, MORE_FEATURES = 7, TOPOLOGY = 0xb, NEW_TOPOLOGY = 0x1f };
  const unsigned amd_topology = 0x8000001e;
  const unsigned core_id_bits = 0xff000000;
  Identification result = {.leaf = leaf, .subleaf = subleaf};
  if (leaf == amd_topology) return result;
  __cpuid_count(leaf, subleaf, result.eax, result.ebx, result.ecx, result.edx);
  if (leaf == FEATURES) {
    result.ebx &= ~core_id_bits;
    result.ecx &= ~bit_RDRND;
  } else if (leaf == MORE_FEATURES && subleaf == 0) {
    result.ebx &= ~(bit_RDSEED | bit_RTM | bit_HLE);
    result.ecx &= ~(bit_RDPID | bit_WAITPKG);
  } else if (leaf == TOPOLOGY || leaf == NEW_TOPOLOGY) {
    result.edx = 0;
  }
  return result;
}

static void emulate_cpuid(long *registers) {
  // The instruction is slow in a virtual machine, and glibc repeats it hundreds of times.
  enum { CACHED = 61 };
  static Identification cache[CACHED];
  const unsigned leaf = registers[REG_RAX];
  const unsigned subleaf = registers[REG_RCX];
  Identification *entry = &cache[(8 * leaf + subleaf) % CACHED];
  if (leaf == 0 || entry->leaf != leaf || entry->subleaf != subleaf)
    *entry = identify(leaf, subleaf);
  registers[REG_RAX] = entry->eax;
  registers[REG_RBX] = entry->ebx;
  registers[REG_RCX] = entry->ecx;
  registers[REG_RDX] = entry->edx;
}

static bool emulate_random(long *registers, const uint8_t *code) {
  enum { SHORT_PREFIX = 0x66, RDPID_PREFIX = 0xf3, REX = 0x40, REX_WIDE = 8, REX_HIGH = 1 };
  enum { CARRY_FLAG = 1, STATUS_FLAGS = 0x8d5 };
  if (code[0] == BREAKPOINT && code[1] == ESCAPE) refuse("a debugger's step over rdrand");
  const int prefix = *code == SHORT_PREFIX || *code == RDPID_PREFIX ? *code++ : 0;
  const int rex = (*code & 0xf0) == REX ? *code++ : 0;
  if (!is_escape(code[0]) || code[1] != PATCHED_RANDOM) return false;
  long *target = &registers[registers_by_encoding[(rex & REX_HIGH ? 8 : 0) + (code[2] & 7)]];
  registers[REG_RIP] = (long)code + 3;
  if (prefix == RDPID_PREFIX) {
    *target = 0;
    return true;
  }
  if (rex & REX_WIDE) {
    *target = (long)draw_random();
  } else if (prefix == SHORT_PREFIX) {
    *(uint16_t *)target = draw_random();
  } else {
    *target = (uint32_t)draw_random();
  }
  registers[REG_EFL] = (registers[REG_EFL] & ~STATUS_FLAGS) | CARRY_FLAG;
  return true;
}

// The counter runs at 1 GHz.
static bool emulate_cycle_counter(long *registers, const uint8_t *code) {
  const bool is_rdtsc = is_escape(code[0]) && code[1] == 0x31;
  const bool is_rdtscp = is_escape(code[0]) && code[1] == 0x01 && code[2] == 0xf9;
  if (!is_rdtsc && !is_rdtscp) return false;
  const long cycles = read_clock(CLOCK_MONOTONIC);
  registers[REG_RAX] = (uint32_t)cycles;
  registers[REG_RDX] = cycles >> 32;
  if (is_rdtscp) registers[REG_RCX] = 0;
  registers[REG_RIP] += is_rdtsc ? 2 : 3;
  return true;
}

bool emulate_instruction(int signal_number, Frame *frame) {
  enum { PROTECTION_FAULT = 13 };
  long *registers = frame->registers;
  const uint8_t *code = (const uint8_t *)registers[REG_RIP];
  if (signal_number == SIGSEGV)
    return registers[REG_TRAPNO] == PROTECTION_FAULT && emulate_cycle_counter(registers, code);
  if (signal_number != SIGILL) return false;
  if (is_escape(code[0]) && code[1] == PATCHED_CPUID) {
    emulate_cpuid(registers);
  } else if (is_escape(code[0]) && code[1] == PATCHED_PAUSE) {
    pause_processor();
  } else {
    return emulate_random(registers, code);
  }
  registers[REG_RIP] += 2;
  return true;
}
