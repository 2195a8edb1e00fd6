// Usage: idioms NAME. Each idiom prints the same on Linux and in the simulator.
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

static int fds[2];
static char bytes[1 << 20];
static int status;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static volatile int flag;

static void show(const char *expression, long result) {
  dprintf(1, "%s = %ld%s\n", expression, result, result == -1 ? strerror(errno) : "");
}

static pthread_t start(void *(*function)(void *)) {
  pthread_t thread;
  pthread_create(&thread, NULL, function, NULL);
  return thread;
}

static void show_child(void) {
  SHOW(wait(&status) > 0);
  SHOW(status);
}

static void spawn(void) {
  char *words[] = {"sh", "-c", "exit $CODE", NULL};
  char *variables[] = {"CODE=3", NULL};
  pid_t child;
  SHOW(posix_spawn(&child, "./missing", NULL, NULL, words, NULL));
  SHOW(posix_spawn(&child, "/bin/sh", NULL, NULL, words, variables));
  siginfo_t info;
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  SHOW(info.si_status);
  show_child();
  SHOW(wait(NULL));
}

static void child_signals(void) {
  const pid_t child = fork();
  if (child == 0) pause();
  SHOW(waitpid(child, NULL, WNOHANG));
  SHOW(setpgid(child, child));
  SHOW(kill(-child, SIGKILL));
  show_child();
  pipe(fds);
  close(fds[0]);
  if (fork() == 0) _exit(write(fds[1], "a", 1));
  show_child();
}

static void *take_mutex(void *) {
  pthread_mutex_lock(&mutex);
  return NULL;
}

static void robust_mutex(void) {
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&mutex, &kind);
  pthread_join(start(take_mutex), NULL);
  SHOW(pthread_mutex_trylock(&mutex));
}

static void priority_mutex(void) {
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

static void *read_byte(void *) {
  return (void *)read(fds[0], bytes, 1);
}

static void cancellation(void) {
  void *result;
  pipe(fds);
  const pthread_t thread = start(read_byte);
  usleep(1000);
  pthread_cancel(thread);
  pthread_join(thread, &result);
  SHOW(result == PTHREAD_CANCELED);
}

static void write_after_flag(int) {
  if (flag) write(fds[1], "a", 1);
}

static void interruption(void) {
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

static void blocked_signals(void) {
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

static void fault(void) {
  int *volatile invalid = (int *)8;
  sigaltstack(&(stack_t){.ss_sp = bytes, .ss_size = sizeof bytes}, NULL);
  sigaction(SIGSEGV,
            &(struct sigaction){.sa_sigaction = recover, .sa_flags = SA_SIGINFO | SA_ONSTACK},
            NULL);
  if (sigsetjmp(recovery, 1) == 0) *invalid = 1;
}

static void polling(void) {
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

static void blocking_socket(void) {
  socketpair(AF_UNIX, SOCK_STREAM, 0, fds);
  if (fork() == 0) _exit(write(fds[1], bytes, sizeof bytes) != sizeof bytes);
  SHOW(recv(fds[0], bytes, sizeof bytes, MSG_WAITALL));
  show_child();
  setsockopt(fds[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  SHOW(read(fds[0], bytes, 1));
}

static void passed_descriptor(void) {
  int ends[2];
  pipe(ends);
  socketpair(AF_UNIX, SOCK_STREAM, 0, fds);
  long control[3];
  struct msghdr message = {.msg_iov = &(struct iovec){bytes, 1},
                           .msg_iovlen = 1,
                           .msg_control = control,
                           .msg_controllen = sizeof control};
  *CMSG_FIRSTHDR(&message) = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
  control[2] = ends[1];
  SHOW(sendmsg(fds[1], &message, 0));
  close(ends[1]);
  SHOW(recvmsg(fds[0], &message, 0));
  SHOW(write(control[2], "abc", 3));
  close(control[2]);
  SHOW(read(ends[0], bytes, 9));
  SHOW(read(ends[0], bytes, 9));
}

static void shared_memory(void) {
  sem_t *semaphore =
      mmap(NULL, sizeof *semaphore, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  const int segment = shmget(IPC_PRIVATE, 64, 0600);
  int *value = shmat(segment, NULL, 0);
  SHOW(shmctl(segment, IPC_RMID, NULL));
  sem_init(semaphore, 1, 0);
  if (fork() == 0) {
    usleep(1000);
    *value = 7;
    _exit(sem_post(semaphore));
  }
  SHOW(sem_wait(semaphore));
  SHOW(*value);
}

static void lock_owner(void) {
  const int file = fileno(tmpfile());
  struct flock lock = {.l_type = F_WRLCK};
  SHOW(fcntl(file, F_SETLK, &lock));
  if (fork() == 0) _exit(fcntl(file, F_GETLK, &lock) == 0 && lock.l_pid == getppid());
  show_child();
}

static void unnamed_file(void) {
  const int file = open("/dev/shm", O_TMPFILE | O_RDWR, 0600);
  char name[64];
  snprintf(name, sizeof name, "/dev/shm/dtest-idiom-%d", getpid());
  snprintf(bytes, sizeof bytes, "/proc/self/fd/%d", file);
  SHOW(write(file, "abc", 3));
  SHOW(linkat(AT_FDCWD, bytes, AT_FDCWD, name, AT_SYMLINK_FOLLOW));
  close(file);
  SHOW(read(open(name, O_RDONLY), bytes, 9));
  SHOW(unlink(name));
}

static long get_size(int fd) {
  struct stat file;
  return fstat(fd, &file) < 0 ? -1 : file.st_size;
}

static void repeated_status(void) {
  const int fd = memfd_create("changed", 0);
  const int empty = memfd_create("empty", 0);
  for (int round = 0; round < 2; round++) {
    SHOW(write(fd, bytes, 3));
    SHOW(get_size(fd));
    SHOW(get_size(empty));
    SHOW(get_size(fd) + get_size(fd));
  }
  close(fd);
  SHOW(get_size(fd));
}

// The first calls on a small file of the real machine need no round trip.
static void small_file(void) {
  const int fd = open(__FILE__, O_RDONLY);
  SHOW(get_size(fd));
  SHOW(isatty(fd) - 1);
  SHOW(read(fd, bytes, 7) + bytes[6]);
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(read(dup(fd), bytes, 5) + bytes[4]);
  SHOW(lseek(fd, 0, SEEK_CUR));
  const int whole = open(__FILE__, O_RDONLY);
  SHOW(read(whole, bytes, sizeof bytes));
  SHOW(read(whole, bytes, sizeof bytes));
  close(whole);
  SHOW(get_size(whole));
  SHOW(read(open(__FILE__, O_PATH), bytes, 1));
}

static long take_count(int fd) {
  eventfd_t count = 0;
  return eventfd_read(fd, &count) < 0 ? -1 : (long)count;
}

// After each poll, the guest knows the count, and its own writes make that outdated.
static void event_counts(void) {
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

static int get_error(int fd) {
  int error = -1;
  socklen_t length = sizeof error;
  return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &length) < 0 ? -1 : error;
}

static struct sockaddr_in address = {.sin_family = AF_INET};

// Binds a socket to the port of the previous one, or to a new port if it is the first.
static int bind_shared_port(int type) {
  socklen_t length = sizeof address;
  const int fd = socket(AF_INET, type, 0);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &(int){1}, sizeof(int));
  SHOW(bind(fd, (struct sockaddr *)&address, length));
  getsockname(fd, (struct sockaddr *)&address, &length);
  listen(fd, 64);
  return fd;
}

static int dial(int type) {
  const int fd = socket(AF_INET, type, 0);
  return connect(fd, (struct sockaddr *)&address, sizeof address) < 0 ? -1 : fd;
}

static void socket_error(void) {
  const int listener = bind_shared_port(SOCK_STREAM);
  const int client = dial(SOCK_STREAM);
  const int server = accept(listener, NULL, NULL);
  SHOW(get_error(client));
  SHOW(get_error(eventfd(0, 0)));
  // Closing a socket with unread input resets its connection.
  SHOW(write(client, bytes, 1));
  poll(&(struct pollfd){.fd = server, .events = POLLIN}, 1, -1);
  close(server);
  poll(&(struct pollfd){.fd = client, .events = POLLIN}, 1, -1);
  SHOW(get_error(client));
  SHOW(get_error(client));
}

// As in Tokio, a short write is followed by a wait for an edge, and not by another write.
static void large_write(void) {
  const int listener = bind_shared_port(SOCK_STREAM);
  const int client = dial(SOCK_STREAM);
  const int server = accept(listener, NULL, NULL);
  const int epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLOUT | EPOLLET};
  enum { TOTAL_BYTES = 700000 };
  if (fork() == 0) _exit(recv(server, bytes, TOTAL_BYTES, MSG_WAITALL) != TOTAL_BYTES);
  epoll_ctl(epoll, EPOLL_CTL_ADD, client, &event);
  long sent = 0;
  while (sent < TOTAL_BYTES && epoll_wait(epoll, &event, 1, 60000) == 1) {
    const long length = send(client, bytes, TOTAL_BYTES - sent, MSG_DONTWAIT);
    if (length > 0) sent += length;
  }
  SHOW(sent);
  close(client);
  show_child();
}

static void large_copy(void) {
  const int source = memfd_create("source", 0);
  bytes[sizeof bytes - 1] = 7;
  for (int part = 0; part < 3; part++) write(source, bytes, sizeof bytes);
  SHOW(sendfile(memfd_create("sent", 0), source, &(off_t){0}, 1 << 30));
  SHOW(copy_file_range(source, &(off_t){5}, memfd_create("copied", 0), NULL, 1 << 30, 0));
  const int listener = bind_shared_port(SOCK_STREAM);
  const int client = dial(SOCK_STREAM);
  if (fork() == 0) {
    const int server = accept(listener, NULL, NULL);
    struct iovec halves[] = {{bytes, 9}, {bytes + 9, sizeof bytes - 9}};
    struct msghdr message = {.msg_iov = halves, .msg_iovlen = 2};
    int sum = 0;
    for (int part = 0; part < 3; part++) {
      bytes[sizeof bytes - 1] = 0;
      recvmsg(server, &message, MSG_WAITALL);
      sum += bytes[sizeof bytes - 1];
    }
    _exit(sum);
  }
  off_t offset = 0;
  SHOW(sendfile(client, source, &offset, 1 << 30));
  SHOW(offset);
  show_child();
}

static void shared_port(void) {
  const int listeners[] = {bind_shared_port(SOCK_STREAM | SOCK_NONBLOCK),
                           bind_shared_port(SOCK_STREAM | SOCK_NONBLOCK)};
  for (int count = 0; count < 50; count++) dial(SOCK_STREAM);
  SHOW(accept(listeners[0], NULL, NULL) > 0);
  SHOW(accept(listeners[1], NULL, NULL) > 0);
}

static void forked_workers(void) {
  const int listener = bind_shared_port(SOCK_STREAM);
  for (char worker = 1; worker <= 2; worker++) {
    if (fork() != 0) continue;
    for (int fd; (fd = accept(listener, NULL, NULL)) > 0; close(fd)) write(fd, &worker, 1);
    _exit(0);
  }
  int workers = 0;
  for (int count = 0; count < 10000 && workers != 3; count++) {
    usleep(1000);
    const int client = dial(SOCK_STREAM);
    read(client, bytes, 1);
    workers |= bytes[0];
    close(client);
  }
  SHOW(workers);
  shutdown(listener, SHUT_RD);
}

// Returns once another task sleeps in a system call, which the simulator's /proc does not show.
static void wait_until_asleep(pid_t task) {
  char text[256];
  do {
    usleep(1000);
    snprintf(text, sizeof text, "/proc/%d/wchan", task);
    const int fd = open(text, O_RDONLY);
    if (fd < 0) return;
    read(fd, text, 1);
    close(fd);
  } while (text[0] == '0');
}

static void *announce_and_read(void *) {
  flag = gettid();
  return read_byte(NULL);
}

static void closed_while_reading(void) {
  void *result;
  socketpair(AF_UNIX, SOCK_STREAM, 0, fds);
  const pthread_t thread = start(announce_and_read);
  while (flag == 0) usleep(1000);
  wait_until_asleep(flag);
  close(fds[0]);
  SHOW(open("/dev/null", O_RDONLY) == fds[0]);
  SHOW(send(fds[1], "a", 1, MSG_NOSIGNAL));
  pthread_join(thread, &result);
  SHOW(result);
  SHOW(read(fds[1], bytes, 1));
}

static void datagram_shutdown(void) {
  const int server = bind_shared_port(SOCK_DGRAM);
  const int client = dial(SOCK_DGRAM);
  SHOW(send(client, "ab", 2, MSG_CONFIRM));
  SHOW(read(server, bytes, 9));
  SHOW(shutdown(server, SHUT_RD));
  SHOW(read(server, bytes, 9));
  SHOW(recv(server, bytes, 9, MSG_DONTWAIT));
  SHOW(shutdown(client, SHUT_RDWR));
  SHOW(write(client, "a", 1));
  struct pollfd polled = {.fd = client, .events = POLLIN | POLLOUT | POLLRDHUP};
  poll(&polled, 1, 0);
  SHOW(polled.revents);
}

static int lock_byte(int file, off_t byte) {
  return fcntl(file, F_SETLKW, &(struct flock){.l_type = F_WRLCK, .l_start = byte, .l_len = 1});
}

// Whichever process waits second gets the error, and its exit frees the other.
static void lock_deadlock(void) {
  const int file = fileno(tmpfile());
  socketpair(AF_UNIX, SOCK_STREAM, 0, fds);
  for (int own = 0; own < 2; own++) {
    if (fork() != 0) continue;
    lock_byte(file, own);
    write(fds[own], "a", 1);
    read(fds[own], bytes, 1);
    _exit(lock_byte(file, 1 - own) == 0 ? 0 : errno);
  }
  int sum = 0;
  while (wait(&status) > 0) sum += WEXITSTATUS(status);
  SHOW(sum);
}

static void extended_attributes(void) {
  const int file = fileno(tmpfile());
  SHOW(flistxattr(file, bytes, sizeof bytes) >= 0);
  SHOW(fgetxattr(file, "user.absent", bytes, sizeof bytes));
  SHOW(llistxattr("missing", bytes, sizeof bytes));
  SHOW(syscall(1000));
}

static void kernel_aio(void) {
  aio_context_t context = 0;
  const int file = open(".", O_TMPFILE | O_RDWR, 0600);
  const int counter = eventfd(0, 0);
  struct iovec parts[] = {{"de", 2}, {"fgh", 3}};
  struct iocb requests[] = {
      {.aio_lio_opcode = IOCB_CMD_PWRITE,
       .aio_buf = (long)"abc",
       .aio_nbytes = 3,
       .aio_rw_flags = RWF_DSYNC},
      {.aio_lio_opcode = IOCB_CMD_PWRITEV,
       .aio_buf = (long)parts,
       .aio_nbytes = 2,
       .aio_offset = 3},
      {.aio_lio_opcode = IOCB_CMD_FDSYNC},
      {.aio_lio_opcode = IOCB_CMD_PREAD, .aio_buf = (long)bytes, .aio_nbytes = 20, .aio_offset = 1},
  };
  struct io_event event;
  SHOW(syscall(SYS_io_setup, 4, &context));
  for (int index = 0; index < 4; index++) {
    struct iocb *request = &requests[index];
    request->aio_data = -index;
    request->aio_fildes = file;
    request->aio_flags = IOCB_FLAG_RESFD;
    request->aio_resfd = counter;
    SHOW(syscall(SYS_io_submit, context, 1, &request));
    SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
    SHOW(take_count(counter));
    dprintf(1, "%llx %lld %d\n", event.data, event.res, event.obj == (size_t)request);
  }
  dprintf(1, "%s\n", bytes);
  requests[1].aio_fildes = 999;
  SHOW(syscall(SYS_io_submit, context, 1, (struct iocb *[]){&requests[1]}));
  SHOW(syscall(SYS_io_submit, context, 2, (struct iocb *[]){&requests[3], &requests[1]}));
  SHOW(syscall(SYS_io_getevents, context, 2, 2, bytes, &(struct timespec){0, 1000}));
  SHOW(syscall(SYS_io_destroy, context));
  SHOW(syscall(SYS_io_destroy, context));
}

static void transfer_flags(void) {
  const int file = open(".", O_TMPFILE | O_RDWR, 0600);
  const struct iovec part = {"abc", 3};
  SHOW(pwritev2(file, &part, 1, -1, RWF_DSYNC));
  SHOW(pwritev2(file, &part, 1, 0, RWF_SYNC | RWF_APPEND));
  SHOW(pwritev2(file, &part, 1, 0, 1 << 20));
  SHOW(preadv2(file, &(struct iovec){bytes, 9}, 1, -1, RWF_HIPRI));
  SHOW(lseek(file, 0, SEEK_CUR));
}

static void listed_sockets(void) {
  const int listener = bind_shared_port(SOCK_STREAM);
  const int client = dial(SOCK_STREAM);
  const int server = accept(listener, NULL, NULL);
  fcntl(client, F_SETFD, FD_CLOEXEC);
  fcntl(server, F_SETFD, FD_CLOEXEC);
  snprintf(bytes, sizeof bytes,
           "ss -Htanp 2>/dev/null | grep ':%d ' | grep -o '^[A-Z]*\\|\"idioms\"' | sort",
           ntohs(address.sin_port));
  SHOW(system(bytes));
}

static void unusual_mappings(void) {
  const int flags = MAP_PRIVATE | MAP_ANONYMOUS;
  SHOW((long)mmap(NULL, 1, PROT_READ, flags | MAP_32BIT, -1, 0) >> 31);
  SHOW(mmap(NULL, 9L << 40, PROT_NONE, flags, -1, 0) == MAP_FAILED);
  char *pages = mmap(NULL, 3 << 12, PROT_READ, flags, -1, 0);
  munmap(pages, 1 << 12);
  SHOW(mremap(pages + (1 << 12), 1 << 12, 2 << 12, 0));
  SHOW(mremap(pages, 1 << 12, 2 << 12, 0));
}

static void *count_slowly(void *) {
  while (flag < 3) {
    usleep(1000);
    flag++;
  }
  return NULL;
}

static void spins(void) {
  start(count_slowly);
  while (flag < 1) __builtin_ia32_pause();
  while (flag < 2) time(NULL);
  while (flag < 3) {
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
  }
  SHOW(flag);
}

static void introspection(void) {
  struct ifaddrs *interfaces;
  pthread_attr_t attributes;
  SHOW(getifaddrs(&interfaces));
  SHOW(strcmp(interfaces->ifa_name, "lo"));
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
  SHOW(access("/proc/self/status", R_OK));
}

int main(int, char **words) {
#define IDIOM(name)                                                                                \
  if (strcmp(words[1], #name) == 0) name()
  IDIOM(spawn);
  IDIOM(child_signals);
  IDIOM(robust_mutex);
  IDIOM(priority_mutex);
  IDIOM(cancellation);
  IDIOM(interruption);
  IDIOM(blocked_signals);
  IDIOM(fault);
  IDIOM(polling);
  IDIOM(blocking_socket);
  IDIOM(passed_descriptor);
  IDIOM(shared_memory);
  IDIOM(lock_owner);
  IDIOM(unnamed_file);
  IDIOM(repeated_status);
  IDIOM(small_file);
  IDIOM(event_counts);
  IDIOM(socket_error);
  IDIOM(large_write);
  IDIOM(large_copy);
  IDIOM(shared_port);
  IDIOM(forked_workers);
  IDIOM(closed_while_reading);
  IDIOM(datagram_shutdown);
  IDIOM(lock_deadlock);
  IDIOM(extended_attributes);
  IDIOM(kernel_aio);
  IDIOM(transfer_flags);
  IDIOM(listed_sockets);
  IDIOM(unusual_mappings);
  IDIOM(spins);
  IDIOM(introspection);
}
