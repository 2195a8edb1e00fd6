// Unix, TCP and UDP sockets.
#include "idioms.h"

IDIOM(blocking_socket) {
  socketpair(AF_UNIX, SOCK_STREAM, 0, fds);
  if (fork() == 0) _exit(write(fds[1], bytes, sizeof bytes) != sizeof bytes);
  SHOW(recv(fds[0], bytes, sizeof bytes, MSG_WAITALL));
  show_child();
  setsockopt(fds[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  SHOW(read(fds[0], bytes, 1));
}

IDIOM(passed_descriptor) {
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

IDIOM(socket_error) {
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
IDIOM(large_write) {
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

IDIOM(large_copy) {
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

IDIOM(shared_port) {
  const int listeners[] = {bind_shared_port(SOCK_STREAM | SOCK_NONBLOCK),
                           bind_shared_port(SOCK_STREAM | SOCK_NONBLOCK)};
  for (int count = 0; count < 50; count++) dial(SOCK_STREAM);
  SHOW(accept(listeners[0], NULL, NULL) > 0);
  SHOW(accept(listeners[1], NULL, NULL) > 0);
}

IDIOM(forked_workers) {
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

IDIOM(closed_while_reading) {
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

IDIOM(datagram_shutdown) {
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

IDIOM(listed_sockets) {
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
