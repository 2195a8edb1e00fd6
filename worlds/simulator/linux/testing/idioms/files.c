// Files, their locks and attributes, and kernel AIO.
#include "idioms.h"

IDIOM(lock_owner) {
  const int file = fileno(tmpfile());
  struct flock lock = {.l_type = F_WRLCK};
  SHOW(fcntl(file, F_SETLK, &lock));
  if (fork() == 0) _exit(fcntl(file, F_GETLK, &lock) == 0 && lock.l_pid == getppid());
  show_child();
}

IDIOM(unnamed_file) {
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

IDIOM(descriptor_links) {
  const int file = open("/dev/shm", O_TMPFILE | O_RDWR, 0600);
  const int descriptors = open("/proc/self/fd", O_RDONLY);
  char name[64];
  char number[16];
  struct stat status = {0};
  snprintf(name, sizeof name, "/dev/shm/dtest-idiom-%d", getpid());
  snprintf(number, sizeof number, "%d", file);
  SHOW(write(file, "abc", 3));
  SHOW(fstatat(descriptors, number, &status, 0));
  SHOW(status.st_size);
  SHOW(read(openat(descriptors, number, O_RDONLY), bytes, 9));
  SHOW(linkat(descriptors, number, AT_FDCWD, name, AT_SYMLINK_FOLLOW));
  SHOW(read(open(name, O_RDONLY), bytes, 9));
  SHOW(unlink(name));
  snprintf(number, sizeof number, "%d", memfd_create("memory", 0));
  SHOW(linkat(descriptors, number, AT_FDCWD, name, AT_SYMLINK_FOLLOW));
}

static long get_size(int fd) {
  struct stat file;
  return fstat(fd, &file) < 0 ? -1 : file.st_size;
}

IDIOM(repeated_status) {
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
IDIOM(small_file) {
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

static int lock_byte(int file, off_t byte) {
  return fcntl(file, F_SETLKW, &(struct flock){.l_type = F_WRLCK, .l_start = byte, .l_len = 1});
}

// Whichever process waits second gets the error, and its exit frees the other.
IDIOM(lock_deadlock) {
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

IDIOM(extended_attributes) {
  const int file = fileno(tmpfile());
  SHOW(flistxattr(file, bytes, sizeof bytes) >= 0);
  SHOW(fgetxattr(file, "user.absent", bytes, sizeof bytes));
  SHOW(llistxattr("missing", bytes, sizeof bytes));
  SHOW(syscall(1000));
}

IDIOM(kernel_aio) {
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

IDIOM(direct_aio) {
  static _Alignas(4096) char blocks[2][4096] = {"written"};
  aio_context_t context = 0;
  struct io_event event;
  sigset_t none;
  sigemptyset(&none);
  const struct {
    const sigset_t *set;
    size_t size;
  } mask = {&none, 8};
  const int file = open(".", O_TMPFILE | O_RDWR | O_DIRECT, 0600);
  SHOW(syscall(SYS_io_setup, 4, &context));
  for (int index = 0; index < 2; index++) {
    struct iocb request = {.aio_lio_opcode = index == 0 ? IOCB_CMD_PWRITE : IOCB_CMD_PREAD,
                           .aio_fildes = file,
                           .aio_buf = (long)blocks[index],
                           .aio_nbytes = sizeof blocks[index]};
    SHOW(syscall(SYS_io_submit, context, 1, (struct iocb *[]){&request}));
    // A request keeps its file.
    if (index == 1) close(file);
    SHOW(syscall(SYS_io_pgetevents, context, 1, 1, &event, NULL, index == 0 ? NULL : &mask));
    SHOW(event.res);
  }
  dprintf(1, "%s\n", blocks[1]);
}

static aio_context_t awaited_context;

static void *await_event(void *) {
  SHOW(syscall(SYS_io_getevents, awaited_context, 1, 1, bytes, NULL));
  return NULL;
}

IDIOM(aio_destroyed_while_waiting) {
  syscall(SYS_io_setup, 4, &awaited_context);
  const pthread_t thread = start(await_event);
  usleep(1000);
  syscall(SYS_io_destroy, awaited_context);
  pthread_join(thread, NULL);
}

IDIOM(transfer_flags) {
  const int file = open(".", O_TMPFILE | O_RDWR, 0600);
  const struct iovec part = {"abc", 3};
  SHOW(pwritev2(file, &part, 1, -1, RWF_DSYNC));
  SHOW(pwritev2(file, &part, 1, 0, RWF_SYNC | RWF_APPEND));
  SHOW(pwritev2(file, &part, 1, 0, 1 << 20));
  SHOW(preadv2(file, &(struct iovec){bytes, 9}, 1, -1, RWF_HIPRI));
  SHOW(lseek(file, 0, SEEK_CUR));
}
