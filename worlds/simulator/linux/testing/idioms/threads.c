// Mutexes, cancellation, and loops that wait for another thread.
#include "idioms.h"

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void *take_mutex(void *) {
  pthread_mutex_lock(&mutex);
  return NULL;
}

IDIOM(robust_mutex) {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&mutex, &kind);
  pthread_join(start(take_mutex), NULL);
  SHOW(pthread_mutex_trylock(&mutex));
}

IDIOM(priority_mutex) {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setprotocol(&kind, PTHREAD_PRIO_INHERIT);
  SHOW(pthread_mutex_init(&mutex, &kind));
  SHOW(pthread_mutex_lock(&mutex));
  const pthread_t thread = start(take_mutex);
  usleep(5000);
  SHOW(pthread_tryjoin_np(thread, NULL));
  SHOW(pthread_mutex_unlock(&mutex));
  pthread_join(thread, NULL);
  SHOW(pthread_mutex_lock(&mutex));
}

IDIOM(cancellation) {
  void *result;
  pipe(fds);
  const pthread_t thread = start(read_byte);
  usleep(1000);
  pthread_cancel(thread);
  pthread_join(thread, &result);
  SHOW(result == PTHREAD_CANCELED);
}

static void *count_slowly(void *) {
  while (flag < 3) {
    usleep(1000);
    flag++;
  }
  return NULL;
}

IDIOM(spins) {
  start(count_slowly);
#ifdef __aarch64__
  while (flag < 1) __asm__ volatile("yield");
#else
  while (flag < 1) __builtin_ia32_pause();
#endif
  while (flag < 2) time(NULL);
  while (flag < 3) {
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
  }
  SHOW(flag);
}
