// Usage: idioms NAME. Each idiom prints the same on Linux and in the simulator.
// Each file of this directory has the idioms of one family of calls.
#pragma once

#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/aio_abi.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#define SHOW(expression) show(#expression, (long)(expression))

// Defines a function that runs if the program's argument is its name.
#define IDIOM(name)                                                                                \
  static void name(void);                                                                          \
  __attribute__((constructor)) static void offer_##name(void) {                                    \
    offer(#name, name);                                                                            \
  }                                                                                                \
  static void name(void)

extern int fds[2];
extern char bytes[1 << 20];
extern int status;
extern volatile int flag;

void offer(const char *name, void (*idiom)(void));
void show(const char *expression, long result);
pthread_t start(void *(*function)(void *));
void show_child(void);
void *read_byte(void *);
long take_count(int fd);
