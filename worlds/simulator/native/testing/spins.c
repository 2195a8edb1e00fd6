// Usage: spins NAME. One thread spins without a system call, until another lets it continue.
// The output has the virtual time after each wait, which must not depend on real time.
// cspell:ignore cmpq
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { ROUNDS = 5 };

static atomic_int turn;
static atomic_int lock;
static __thread volatile int *volatile own_turn;
static int *volatile shared_turn;

static void load(int round) {
  while (turn < round) continue;
}

static void call(int round) {
  static volatile int latest;
  // Each round stores to the stack and to a variable, which ends as it began.
  while (strcmp((const char *)&turn, (char[]){(char)round, 0}) < 0) {
    latest = 1;
    latest = 0;
  }
  (void)latest;
}

static void exchange(int round) {
  lock = 1;
  while (turn < round && atomic_exchange(&lock, 1) == 1) atomic_thread_fence(memory_order_seq_cst);
}

// The cycle has several rounds, and the program can see in which of them it was preempted.
static void rotate(int round) {
  static volatile unsigned phase;
  while (turn < round) phase = (phase + 1) % 7;
  printf("phase %u\n", phase);
}

// The registers recur in each round, but the memory does not.
static void count_in_memory(int) {
  static long count;
  count = 0;
#ifdef __aarch64__
  __asm__ volatile("1: ldr x9, %0; add x9, x9, 1; str x9, %0; cmp x9, %1; mov x9, 0; b.ne 1b"
                   : "+Q"(count)
                   : "r"(30000000L)
                   : "x9", "cc");
#else
  __asm__ volatile("1: incq %0; cmpq $30000000, %0; jne 1b" : "+m"(count));
#endif
}

static void load_thread_local(int round) {
  own_turn = (volatile int *)&turn;
  while (*own_turn < round) continue;
}

static void await_process(int round) {
  while (*(volatile int *)shared_turn < round) continue;
}

static void on_alarm(int) {
  turn++;
}

static void *pass_turns(void *variable) {
  for (int round = 1; round <= ROUNDS; round++) {
    usleep(3000);
    *(volatile int *)variable = round;
  }
  return NULL;
}

int main(int, char **words) {
  const struct {
    const char *name;
    void (*wait)(int round);
  } loops[] = {{"load", load},
               {"call", call},
               {"exchange", exchange},
               {"rotate", rotate},
               {"signal", load},
               {"process", await_process},
               {"count", count_in_memory},
               {"thread-local", load_thread_local}};
  pthread_t thread;
  if (strcmp(words[1], "signal") == 0) {
    signal(SIGALRM, on_alarm);
    ualarm(3000, 3000);
  } else if (strcmp(words[1], "process") == 0) {
    shared_turn = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (fork() == 0) _exit(pass_turns(shared_turn) != NULL);
  } else {
    pthread_create(&thread, NULL, pass_turns, &turn);
  }
  for (size_t index = 0; index < sizeof loops / sizeof loops[0]; index++) {
    if (strcmp(words[1], loops[index].name) != 0) continue;
    for (int round = 1; round <= ROUNDS; round++) {
      struct timespec now;
      loops[index].wait(round);
      clock_gettime(CLOCK_MONOTONIC, &now);
      printf("round %d at %ld\n", round, now.tv_nsec);
    }
  }
}
