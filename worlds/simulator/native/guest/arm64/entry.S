// What C cannot express, and the three functions of the C library that the guest uses.
#include <sys/syscall.h>

.macro function name
  .globl \name
  .hidden \name
\name:
.endm

// Emits a DWARF expression of 9 bytes for the address of `(*x19)->frame->registers[index]`.
.macro saved_register index
  .set .L_offset, 184 + 8 * \index
  // breg19 0, deref, plus_uconst 8, deref, and plus_uconst with the offset in two bytes.
  .cfi_escape 0x83, 0, 0x06, 0x23, 8, 0x06, 0x23, 0x80 | (.L_offset & 0x7f), .L_offset >> 7
.endm

// Runs an instruction, at which a debugger takes `shown_thread` for the caller. The label precedes
// it, because the kernel moves an interrupted system call back before a debugger sees it.
.macro showing_thread label, instruction:vararg
  str x19, [sp, -16]!
  adrp x19, shown_thread
  add x19, x19, :lo12:shown_thread
  .cfi_startproc simple
  .cfi_signal_frame
  .cfi_return_column 32
  // def_cfa_expression: 16 less than the saved stack pointer. A call does not move that pointer, so
  // GDB would otherwise take a leaf function without a symbol for this same frame, and stop.
  .cfi_escape 0x0f, 12
  saved_register 31
  .cfi_escape 0x06, 0x40, 0x1c
  // DWARF numbers the registers as a frame does, up to the program counter.
  .set .L_index, 0
  .rept 33
  .cfi_escape 0x10, .L_index, 9
  saved_register .L_index
  .set .L_index, .L_index + 1
  .endr
function \label
  \instruction
  ldr x19, [sp], 16
  .cfi_endproc
.endm

// Stores or loads the registers that a function must preserve. The guest uses no vector register.
.macro preserved_registers instruction
  \instruction x19, x20, [sp, 0]
  \instruction x21, x22, [sp, 16]
  \instruction x23, x24, [sp, 32]
  \instruction x25, x26, [sp, 48]
  \instruction x27, x28, [sp, 64]
  \instruction x29, x30, [sp, 80]
.endm

// The seccomp filter allows only the system calls in this section.
  .section .gate, "ax"

function call_kernel
  ldr x8, [x0]
  ldp x4, x5, [x0, 40]
  ldp x2, x3, [x0, 24]
  ldp x0, x1, [x0, 8]
  showing_thread wait_point, svc 0
  ret

function return_from_trap
  mov x8, SYS_rt_sigreturn
  svc 0

  .text

function _start
  mov x0, sp
  bl start

// glibc gives a handler no restorer, because Linux has this one in its vDSO. Unwinders recognize
// its two instructions, if the address before them belongs to no function.
  nop
function return_from_program_handler
  mov x8, SYS_rt_sigreturn
  svc 0

function pass_crash_point
  showing_thread crash_point, nop
  ret

function enter_trap
  .cfi_startproc
  mov x8, x0
  mov x0, x1
  svc 0
  ret
  .cfi_endproc

function switch_coroutine
  sub sp, sp, 96
  preserved_registers stp
  mov x2, sp
  mrs x3, tpidr_el0
  stp x2, x3, [x0]
  ldp x2, x3, [x1]
  mov sp, x2
  msr tpidr_el0, x3
  preserved_registers ldp
  add sp, sp, 96
  ret

// No register may keep an address that the real kernel has chosen.
function enter_program
  mov sp, x1
  mov x17, x0
  .irp number, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16
  mov x\number, 0
  .endr
  .irp number, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30
  mov x\number, 0
  .endr
  br x17

function memcpy
  mov x3, x0
1:
  cmp x2, 16
  b.lo 2f
  ldp x4, x5, [x1], 16
  stp x4, x5, [x3], 16
  sub x2, x2, 16
  b 1b
2:
  cbz x2, 3f
  ldrb w4, [x1], 1
  strb w4, [x3], 1
  sub x2, x2, 1
  b 2b
3:
  ret

function memset
  cbz x2, 1f
  sub x2, x2, 1
  strb w1, [x0, x2]
  b memset
1:
  ret

function strlen
  mov x1, x0
  mov x0, -1
1:
  add x0, x0, 1
  ldrb w2, [x1, x0]
  cbnz w2, 1b
  ret

  .section .note.GNU-stack, "", %progbits
