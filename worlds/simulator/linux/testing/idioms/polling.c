// epoll, select, and the descriptors of counters and timers.
#include "idioms.h"

IDIOM(polling) {
  const int epoll = epoll_create1(0);
  const int counter = eventfd(0, 0);
  const int modes[] = {0, EPOLLET, EPOLLONESHOT};
  struct epoll_event event;
  for (int mode = 0; mode < 3; mode++) {
    SHOW(epoll_ctl(epoll, mode == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD, counter,
                   &(struct epoll_event){EPOLLIN | modes[mode], {.u64 = -7}}));
    for (int round = 0; round < 4; round++) {
      if (round % 2 == 0) eventfd_write(counter, 2);
      SHOW(epoll_wait(epoll, &event, 1, 1));
    }
  }
  SHOW(event.data.u64);
  SHOW(read(counter, bytes, 8) + bytes[0]);
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  epoll_ctl(epoll, EPOLL_CTL_ADD, timer, &(struct epoll_event){.events = EPOLLIN});
  timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL);
  fd_set set = {0};
  FD_SET(epoll, &set);
  SHOW(select(epoll + 1, &set, NULL, NULL, NULL));
  close(timer);
  SHOW(select(epoll + 1, &set, NULL, NULL, &(struct timeval){0, 1000}));
  SHOW(FD_ISSET(epoll, &set));
}

// After each poll, the guest knows the count, and its own writes make that outdated.
IDIOM(event_counts) {
  for (int flags = 0; flags <= EFD_SEMAPHORE; flags++) {
    const int fd = eventfd(0, EFD_NONBLOCK | flags);
    for (int round = 0; round < 4; round++) {
      if (round > 0) eventfd_write(fd, 2);
      poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 0);
      if (round == 1) SHOW(read(fd, bytes, 4));
      if (round == 1) SHOW(ioctl(fd, FIONREAD, &status));
      if (round == 2) eventfd_write(fd, 3);
      SHOW(take_count(fd));
      SHOW(take_count(fd));
    }
  }
}
