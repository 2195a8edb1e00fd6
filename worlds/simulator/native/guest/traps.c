// The ways from the program into the guest, all of which are real signals.
//
// A seccomp filter turns each system call into SIGSYS. Instructions with unpredictable results
// fault. Each thread handles its traps on a stack of its own, so a handler blocks by switching
// stacks.
#include "guest.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

static void on_system_call(int, siginfo_t *info, Frame *frame) {
  if (info->si_arch != CALL_ARCHITECTURE) refuse("32-bit system calls");
  const Call call = get_call(frame);
  hide_latest_trap(frame);
  current->frame = frame;
  current->latest_call = call.number;
  if (refused_address != 0 && call.number != SYS_rt_sigreturn) {
    set_result(frame, call_during_report(&call));
    return;
  }
  long result = 0;
  if (call.number == SYS_rt_sigreturn) {
    return_from_handler();
  } else {
    result = make_call(&call);
    set_result(frame, result);
    if (result == ALWAYS_REPEATED) repeat_call(frame, &call);
  }
  finish_step();
  deliver_signal(result == INTERRUPTED ? &call : NULL);
}

static void on_fault(int number, siginfo_t *info, Frame *frame) {
  if (handle_step(info, frame)) return;
  end_probe(frame);
  const long stack_pointer = get_stack_pointer(frame);
  if (stack_pointer >= TRAP_STACKS_START && stack_pointer < TRAP_STACKS_END)
    ask_own(OWN_BAD_POINTER, current->latest_call);
  current->frame = frame;
  if (emulate_instruction(number, frame)) {
    finish_step();
    deliver_signal(NULL);
    return;
  }
  // The host protects the clean pages of shared mappings, to learn of the first store.
  const long address = (long)info->si_addr;
  if (may_be_shared(address, 1) &&
      ask((Request){.op = OP_FAULT, .args = {number, address}}, NULL) == 0)
    return;
  deliver_fault(info);
}

static void handle(int number, void (*handler)(int, siginfo_t *, Frame *)) {
  const SignalAction action = {
      .handler = (long)handler,
      .flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | HAS_RESTORER,
      .restorer = (long)return_from_trap,
      .mask = 1UL << (SIGVTALRM - 1),
  };
  KERNEL(rt_sigaction, number, &action, NULL, sizeof(SignalSet));
}

// Only the first page of the guest can reach the kernel.
static void filter_system_calls(void) {
  enum { LOW_HALF = offsetof(struct seccomp_data, instruction_pointer), HIGH_HALF = LOW_HALF + 4 };
  struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_ABS, HIGH_HALF), BPF_JUMP(BPF_JMP | BPF_JEQ, GUEST_START >> 32, 0, 3),
      BPF_STMT(BPF_LD | BPF_ABS, LOW_HALF),  BPF_JUMP(BPF_JMP | BPF_JGE, PAGE_BYTES, 1, 0),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),  BPF_STMT(BPF_RET, SECCOMP_RET_TRAP),
  };
  const struct sock_fprog filter = {.len = sizeof code / sizeof code[0], .filter = code};
  if (KERNEL(prctl, PR_SET_NO_NEW_PRIVS, 1) < 0 ||
      KERNEL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter) < 0) {
    refuse("a kernel without seccomp filters");
  }
}

void install_traps(void) {
  const stack_t stack = get_trap_stack(current);
  const SignalSet none = 0;
  KERNEL(sigaltstack, &stack);
  handle(SIGSYS, on_system_call);
  handle(SIGSEGV, on_fault);
  handle(SIGBUS, on_fault);
  handle(SIGILL, on_fault);
  handle(SIGFPE, on_fault);
  handle(SIGTRAP, on_fault);
  handle(SIGVTALRM, on_cpu_tick);
  KERNEL(rt_sigprocmask, SIG_SETMASK, &none, NULL, sizeof none);
  start_spin_timer();
  trap_cycle_counter();
  filter_system_calls();
}
