// Writes one block to /data/log, and makes it durable as its argument says.
// With "aio", it exits while the write is in flight.
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static _Alignas(4096) char block[4096];

static int submit(int file) {
  aio_context_t context = 0;
  struct iocb request = {.aio_lio_opcode = IOCB_CMD_PWRITE,
                         .aio_fildes = file,
                         .aio_buf = (unsigned long)block,
                         .aio_nbytes = sizeof block};
  struct iocb *requests[] = {&request};
  return syscall(SYS_io_setup, 1, &context) < 0 ||
         syscall(SYS_io_submit, context, 1, requests) != 1;
}

int main(int argc, char **argv) {
  if (argc != 2) return 2;
  int flags = O_WRONLY | O_CREAT;
  if (strcmp(argv[1], "O_SYNC") == 0) flags |= O_SYNC;
  if (strcmp(argv[1], "O_DSYNC") == 0) flags |= O_DSYNC;
  if (strcmp(argv[1], "aio") == 0) flags |= O_DSYNC | O_DIRECT;
  int file = open("/data/log", flags, 0600);
  memset(block, 'x', sizeof block);
  if (flags & O_DIRECT) return submit(file);
  return write(file, block, sizeof block) < 0 || fdatasync(file) < 0;
}
