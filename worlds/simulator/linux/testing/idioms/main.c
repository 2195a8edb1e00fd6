// What the idioms share.
#include "idioms.h"

int fds[2];
char bytes[1 << 20];
int status;
volatile int flag;

static struct {
  const char *name;
  void (*run)(void);
} idioms[256];
static int idiom_count;

void offer(const char *name, void (*idiom)(void)) {
  idioms[idiom_count].name = name;
  idioms[idiom_count++].run = idiom;
}

void show(const char *expression, long result) {
  dprintf(1, "%s = %ld%s\n", expression, result, result == -1 ? strerror(errno) : "");
}

pthread_t start(void *(*function)(void *)) {
  pthread_t thread;
  pthread_create(&thread, NULL, function, NULL);
  return thread;
}

void show_child(void) {
  SHOW(wait(&status) > 0);
  SHOW(status);
}

void *read_byte(void *) {
  return (void *)read(fds[0], bytes, 1);
}

long take_count(int fd) {
  eventfd_t count = 0;
  return eventfd_read(fd, &count) < 0 ? -1 : (long)count;
}

int main(int, char **words) {
  for (int index = 0; index < idiom_count; index++) {
    if (strcmp(words[1], idioms[index].name) == 0) idioms[index].run();
  }
}
