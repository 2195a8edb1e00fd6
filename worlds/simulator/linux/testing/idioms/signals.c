// Handlers, masks, timers and faults.
#include "idioms.h"

static void write_after_flag(int) {
  if (flag) write(fds[1], "a", 1);
}

IDIOM(interruption) {
  pipe(fds);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = write_after_flag}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 5000}, {0, 5000}}, NULL);
  SHOW(read(fds[0], bytes, 1));
  signal(SIGALRM, write_after_flag);
  SHOW(poll(NULL, 0, -1));
  SHOW(usleep(100000000));
  flag = 1;
  SHOW(read(fds[0], bytes, 1));
}

IDIOM(blocked_signals) {
  sigset_t set;
  sigset_t old;
  sigemptyset(&set);
  sigaddset(&set, SIGALRM);
  sigprocmask(SIG_BLOCK, &set, &old);
  timer_t timer;
  timer_create(CLOCK_MONOTONIC, NULL, &timer);
  timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL);
  SHOW(read(signalfd(-1, &set, 0), bytes, 256));
  SHOW(bytes[0]);
  SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 1000}));
  kill(getpid(), SIGALRM);
  SHOW(sigwaitinfo(&set, NULL));
  signal(SIGALRM, write_after_flag);
  raise(SIGALRM);
  SHOW(ppoll(NULL, 0, NULL, &old));
}

static sigjmp_buf recovery;

static void recover(int number, siginfo_t *info, void *) {
  SHOW(info->si_addr);
  SHOW((char *)&number > bytes && (char *)&number < bytes + sizeof bytes);
  siglongjmp(recovery, 1);
}

IDIOM(fault) {
  int *volatile invalid = (int *)8;
  sigaltstack(&(stack_t){.ss_sp = bytes, .ss_size = sizeof bytes}, NULL);
  sigaction(SIGSEGV,
            &(struct sigaction){.sa_sigaction = recover, .sa_flags = SA_SIGINFO | SA_ONSTACK},
            NULL);
  if (sigsetjmp(recovery, 1) == 0) *invalid = 1;
}
