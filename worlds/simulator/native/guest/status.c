// A repeated fstat, without a round trip. The host's answer holds until `file_epoch` changes.
#include "guest.h"

#include <fcntl.h>
#include <sys/stat.h>

static struct {
  long file_epoch;
  int fd;
  struct stat status;
} latest;

// Returns 0 if the call names a path. glibc uses newfstatat for descriptors too.
Argument find_status_buffer(const Call *call) {
  const Argument *args = call->args;
  if (call->number == SYS_fstat) return args[1];
  const bool has_no_path = args[3].integer == AT_EMPTY_PATH && args[1].value >= PAGE_BYTES &&
                           *(const char *)args[1].pointer == '\0';
  return has_no_path ? args[2] : (Argument){0};
}

long get_file_status(const Call *call) {
  const int fd = call->args[0].integer;
  const Argument buffer = find_status_buffer(call);
  struct stat *status = buffer.pointer;
  if (fd < 0 || !can_store(buffer, sizeof *status)) return forward_call(call);
  if (latest.file_epoch == file_epoch && latest.fd == fd) {
    *status = latest.status;
    return 0;
  }
  const long own_epoch = file_epoch + 1;
  const long result = forward_call(call);
  if (result != 0) return result;
  latest.file_epoch = own_epoch;
  latest.fd = fd;
  latest.status = *status;
  return 0;
}
