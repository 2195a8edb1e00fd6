// Has the defect that its argument names, for the sanitizers.
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static volatile int counter;

static void *count(void *is_guarded) {
  if (is_guarded) pthread_mutex_lock(&mutex);
  counter++;
  if (is_guarded) pthread_mutex_unlock(&mutex);
  return NULL;
}

static void count_twice(void *is_guarded) {
  pthread_t threads[2];
  for (int i = 0; i < 2; i++) pthread_create(&threads[i], NULL, count, is_guarded);
  for (int i = 0; i < 2; i++) pthread_join(threads[i], NULL);
}

int main(int argc, char **argv) {
  count_twice(strcmp(argv[1], "race") == 0 ? NULL : &mutex);
  char *volatile text = strdup("text");
  if (strcmp(argv[1], "free") == 0) free(text);
  printf("%c\n", text[0]);
  if (strcmp(argv[1], "overflow") == 0) printf("%d\n", INT_MAX - 1 + argc);
  char *shared = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return shared[0];
}
