// A program with one defect for each sanitizer. Its argument chooses which one it shows.
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int total;
static char *volatile cache;

static void *count(void *unused) {
  total++;
  return unused;
}

int main(int argc, char **argv) {
  if (strcmp(argv[1], "overflow") == 0) {
    fputs("PUT /keys/7: ", stderr);
    total = INT_MAX;
    total += argc;
  } else if (strcmp(argv[1], "race") == 0) {
    pthread_t thread;
    pthread_create(&thread, NULL, count, NULL);
    count(NULL);
    pthread_join(thread, NULL);
  } else if (strcmp(argv[1], "leak") == 0) {
    cache = malloc(7);
    cache = NULL;
  } else if (strcmp(argv[1], "stale") == 0) {
    cache = malloc(7);
    free(cache);
    total = *cache;
  } else {
    cache = malloc((size_t)1 << 44);
    free(cache);
  }
}
