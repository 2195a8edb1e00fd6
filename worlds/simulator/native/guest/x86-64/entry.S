// What C cannot express, and the three functions of the C library that the guest uses.
#include <sys/syscall.h>

.macro function name
  .globl \name
  .hidden \name
\name:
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
  syscall
  ret

function return_from_trap
  mov $SYS_rt_sigreturn, %eax
  syscall

  .text

function _start
  mov %rsp, %rdi
  call start

function enter_trap
  mov %rdi, %rax
  mov %rsi, %rdi
  syscall
  ret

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
