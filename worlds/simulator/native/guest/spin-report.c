// Ends the run for a loop that spins.c cannot preempt.
//
// An address in generated code tells a user nothing, but a JVM prints its Java frames when it
// crashes. If the host wants such a report, the thread gets SIGILL. Nothing may act after a
// refusal, so from then on no other thread runs, and no system call reaches the simulated kernel.
#include "guest.h"

#include <fcntl.h>

// Where the thread was when it was refused, or 0.
long refused_address;

void end_report(void) {
  refuse("the end of a report");
}

void refuse_spin(Frame *frame) {
  if (refused_address != 0) end_report();
  refused_address = get_program_counter(frame);
  ask_own(OWN_SPIN, refused_address);
  current->frame = frame;
  deliver_fault(&(siginfo_t){.si_signo = SIGILL, .si_code = ILL_ILLOPC});
}

// Answers a system call of the crash handler. Whatever it writes goes to the host.
long call_during_report(const Call *call) {
  enum { REPORT_FD = MAX_FDS };
  const Argument *args = call->args;
  switch (call->number) {
  case SYS_write: {
    const int length = (int)min(args[2].value, MAX_DATA_BYTES);
    post((Request){.op = OP_PRINTED, .length = length}, args[1].pointer);
    return length;
  }
  case SYS_openat:
    return args[2].integer & O_CREAT ? REPORT_FD : -ENOENT;
  case SYS_rt_sigaction:
  case SYS_rt_sigprocmask:
    return call_signals(call);
  case SYS_getpid:
    return setup.pid;
  case SYS_gettid:
    return current->id;
  // The handler is done, or waits for another thread.
  case SYS_tgkill:
  case SYS_exit_group:
  case SYS_futex:
  case SYS_clock_nanosleep:
    end_report();
  default:
    return -ENOSYS;
  }
}
