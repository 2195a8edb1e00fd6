// The calls with which a program reads a small file, without a round trip.
//
// An interpreter opens hundreds of files at its start. The host sends the status and the content of
// such a file with the result of the open. Both hold until `file_epoch` changes.
#include "guest.h"

#include <fcntl.h>
#include <sys/ioctl.h>

static struct {
  long file_epoch;
  int fd;
  const char *status;
  long status_length;
  const char *content;
  long length;
  long position;
} file;

// The data stays in the inbox until the next reply replaces it.
void preload_file(int fd, long status_length, const char *data, long length) {
  file.file_epoch = file_epoch;
  file.fd = fd;
  file.status = data;
  file.status_length = status_length;
  file.content = data + status_length;
  file.length = length - status_length;
  file.position = 0;
}

static long get_status(Argument buffer) {
  if (!can_store(buffer, file.status_length)) return UNANSWERED;
  memcpy(buffer.pointer, file.status, file.status_length);
  return 0;
}

static long read_content(Argument buffer, long wanted) {
  const long length = min(wanted, file.length - file.position);
  if (!can_store(buffer, length)) return UNANSWERED;
  if (length == 0) return 0;
  memcpy(buffer.pointer, file.content + file.position, length);
  file.position += length;
  post((Request){.op = OP_CONSUMED, .args = {file.fd, length}}, NULL);
  return length;
}

long use_preloaded_file(const Call *call) {
  const Argument *args = call->args;
  if (file.file_epoch != file_epoch || file.fd != args[0].integer) return UNANSWERED;
  switch (call->number) {
  case SYS_fstat:
  case SYS_newfstatat:
    return get_status(find_status_buffer(call));
  case SYS_read:
    return read_content(args[1], args[2].value);
  case SYS_lseek:
    return args[1].value == 0 && args[2].integer == SEEK_CUR ? file.position : UNANSWERED;
  case SYS_ioctl:
    return args[1].integer == TCGETS ? -ENOTTY : UNANSWERED;
  default:
    return UNANSWERED;
  }
}
