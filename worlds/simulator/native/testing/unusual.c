// Usage: unusual NAME. Does what the simulator must make repeatable, or refuse.
#include "instructions.h"

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

static void print_entropy(void) {
  unsigned long long drawn[2];
  struct timespec now;
  drawn[0] = read_random();
  getrandom(&drawn[1], sizeof drawn[1], 0);
  clock_gettime(CLOCK_REALTIME, &now);
  printf("%llx %llx %llx %lx\n", drawn[0], drawn[1], read_counter(), *(long *)getauxval(AT_RANDOM));
  printf("%p %p %p %d %ld\n", (void *)&now, malloc(1), malloc(1 << 24), getpid(), now.tv_nsec);
  print_processor();
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int counter;

static void *increment_in_two_steps(void *) {
  for (int round = 0; round < 20; round++) {
    pthread_mutex_lock(&mutex);
    const int seen = counter;
    pthread_mutex_unlock(&mutex);
    pthread_mutex_lock(&mutex);
    counter = seen + 1;
    pthread_mutex_unlock(&mutex);
  }
  return NULL;
}

static void race(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, increment_in_two_steps, NULL);
  increment_in_two_steps(NULL);
  pthread_join(thread, NULL);
  printf("%d\n", counter);
}

static void print_cycles(void) {
  const int length = printf("cycles:\n");
  printf("%llu\n", read_counter() + length);
}

static void wait_with_lock(void) {
  pthread_t thread;
  pthread_mutex_lock(&mutex);
  pthread_create(&thread, NULL, increment_in_two_steps, NULL);
  sleep(2);
  print_cycles();
  abort();
}

static void spin_forever(void) {
  for (;;) counter++;
}

static void print_backoff_ms(void) {
  struct timespec times[2];
  clock_gettime(CLOCK_MONOTONIC, &times[0]);
  for (int round = 0; round < 5000; round++) pause_briefly();
  clock_gettime(CLOCK_MONOTONIC, &times[1]);
  printf("%ld\n", (times[1].tv_sec - times[0].tv_sec) * 1000 +
                      (times[1].tv_nsec - times[0].tv_nsec) / 1000000);
}

static void fill_shared_memory(size_t pages) {
  size_t size = pages * getpagesize();
  memset(mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0), 1, size);
  sleep(2);
}

static void free_page(void) {
  void *page = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  printf(madvise(page, 1, MADV_FREE) == 0 ? "freed\n" : "%m\n");
}

static void report_and_abort(int) {
  abort();
}

static size_t measure_name(const char *name) {
  return strlen(name);
}

// The fault is in the C library, in a thread other than the main one.
static void *crash_in_library(void *name) {
  return (void *)measure_name(name);
}

static void crash_thread(const char *handler) {
  pthread_t thread;
  if (handler != NULL) signal(SIGSEGV, report_and_abort);
  pthread_create(&thread, NULL, crash_in_library, NULL);
  pthread_join(thread, NULL);
}

int main(int, char **words) {
  if (strcmp(words[1], "entropy") == 0) print_entropy();
  if (strcmp(words[1], "race") == 0) race();
  if (strcmp(words[1], "wait") == 0) wait_with_lock();
  if (strcmp(words[1], "spin") == 0) spin_forever();
  if (strcmp(words[1], "backoff") == 0) print_backoff_ms();
  if (strcmp(words[1], "share") == 0) fill_shared_memory(atoi(words[2]));
  if (strcmp(words[1], "free") == 0) free_page();
  if (strcmp(words[1], "queue") == 0) msgget(IPC_PRIVATE, 0);
  if (strcmp(words[1], "watch") == 0 && inotify_init() < 0) abort();
  if (strcmp(words[1], "ring") == 0 && syscall(SYS_io_uring_setup, 8, NULL) < 0) printf("%m\n");
  if (strcmp(words[1], "crash") == 0) __builtin_trap();
  if (strcmp(words[1], "null") == 0) crash_thread(words[2]);
}
