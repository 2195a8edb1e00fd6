// The instructions of each processor whose results would differ between runs.
#pragma once

#include <stdio.h>

#ifdef __aarch64__

#include <sys/auxv.h>

#define READ_REGISTER(name)                                                                        \
  ({                                                                                               \
    unsigned long long value;                                                                      \
    __asm__ volatile("mrs %0, " name : "=r"(value));                                               \
    value;                                                                                         \
  })

// A debugger can step over a call of this function, but not over its instruction.
static unsigned long long read_counter(void) {
  return READ_REGISTER("cntvct_el0");
}

// This is rndr, whose name an assembler knows only for newer processors.
static unsigned long long read_random(void) {
  return READ_REGISTER("s3_3_c2_c4_0");
}

static void pause_briefly(void) {
  __asm__ volatile("isb");
}

// Returns an address as pointer authentication signs it. The hint is pacia1716.
static unsigned long sign_address(unsigned long address) {
  register unsigned long signed_address __asm__("x17") = address;
  register unsigned long modifier __asm__("x16") = 0;
  __asm__ volatile("hint 8" : "+r"(signed_address) : "r"(modifier));
  return signed_address;
}

static void print_processor(void) {
  printf("model %llx, %llu Hz, capabilities %lx, signed %lx\n", READ_REGISTER("midr_el1"),
         READ_REGISTER("cntfrq_el0"), getauxval(AT_HWCAP), sign_address(0x1234));
}

#else

#include <cpuid.h>
#include <x86intrin.h>

#define read_counter __rdtsc
#define pause_briefly _mm_pause

__attribute__((target("rdrnd"))) static unsigned long long read_random(void) {
  unsigned long long value;
  _rdrand64_step(&value);
  return value;
}

static void print_processor(void) {
  unsigned registers[4];
  __cpuid(1, registers[0], registers[1], registers[2], registers[3]);
  printf("core %u, rdrand %u\n", registers[1] >> 24, registers[2] & bit_RDRND);
}

#endif
