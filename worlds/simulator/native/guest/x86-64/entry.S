// What C cannot express, and the three functions of the C library that the guest uses.
#include <sys/syscall.h>

.macro function name
  .globl \name
  .hidden \name
\name:
.endm

// Emits a DWARF expression of 9 bytes for the address of `(*rbx)->frame->registers[index]`.
.macro saved_register index
  .set .L_offset, 40 + 8 * \index
  // breg3 0, deref, plus_uconst 8, deref, and plus_uconst with the offset in two bytes.
  .cfi_escape 0x73, 0, 0x06, 0x23, 8, 0x06, 0x23, 0x80 | (.L_offset & 0x7f), .L_offset >> 7
.endm

// Runs an instruction, after which a debugger takes `shown_thread` for the caller.
.macro showing_thread instruction, label
  push %rbx
  lea shown_thread(%rip), %rbx
  .cfi_startproc simple
  .cfi_signal_frame
  // def_cfa_expression: the saved stack pointer.
  .cfi_escape 0x0f, 10
  saved_register 15
  .cfi_escape 0x06
  // The DWARF numbers of a frame's registers.
  .set .L_index, 0
  .irp number, 8, 9, 10, 11, 12, 13, 14, 15, 5, 4, 6, 3, 1, 0, 2, 7, 16
  .cfi_escape 0x10, \number, 9
  saved_register .L_index
  .set .L_index, .L_index + 1
  .endr
  \instruction
function \label
  pop %rbx
  .cfi_endproc
.endm

// The seccomp filter allows only the system calls in this section.
  .section .gate, "ax"

function call_kernel
  mov 0(%rdi), %rax
  mov 16(%rdi), %rsi
  mov 24(%rdi), %rdx
  mov 32(%rdi), %r10
  mov 40(%rdi), %r8
  mov 48(%rdi), %r9
  mov 8(%rdi), %rdi
  showing_thread syscall, wait_point
  ret

function return_from_trap
  mov $SYS_rt_sigreturn, %eax
  syscall

  .text

function _start
  mov %rsp, %rdi
  call start

function pass_crash_point
  showing_thread nop, crash_point
  ret

function enter_trap
  .cfi_startproc
  mov %rdi, %rax
  mov %rsi, %rdi
  syscall
  ret
  .cfi_endproc

function switch_coroutine
  .irp register, rbx, rbp, r12, r13, r14, r15
  push %\register
  .endr
  mov %rsp, 0(%rdi)
  rdfsbase %rax
  mov %rax, 8(%rdi)
  mov 0(%rsi), %rsp
  mov 8(%rsi), %rax
  wrfsbase %rax
  .irp register, r15, r14, r13, r12, rbp, rbx
  pop %\register
  .endr
  ret

// No register may keep an address that the real kernel has chosen.
function enter_program
  mov %rsi, %rsp
  .irp register, rax, rbx, rcx, rdx, rsi, rbp, r8, r9, r10, r11, r12, r13, r14, r15
  xor %\register, %\register
  .endr
  jmp *%rdi

function memcpy
  mov %rdi, %rax
  mov %rdx, %rcx
  rep movsb
  ret

function memset
  mov %rdi, %r8
  mov %esi, %eax
  mov %rdx, %rcx
  rep stosb
  mov %r8, %rax
  ret

function strlen
  mov $-1, %rax
1:
  inc %rax
  cmpb $0, (%rdi, %rax)
  jne 1b
  ret

  .section .note.GNU-stack, "", @progbits
