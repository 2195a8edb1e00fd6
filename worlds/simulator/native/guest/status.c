// A repeated fstat, without a round trip.
//
// Only the host changes files, and it runs only after a request. So its answer holds until the next
// one.
#include "guest.h"

#include <fcntl.h>
#include <sys/stat.h>

static struct {
  long request_count;
  int fd;
  struct stat status;
} latest;

// Returns NULL if the call names a path. glibc uses newfstatat for descriptors too.
static struct stat *find_buffer(const Call *call) {
  const Argument *args = call->args;
  if (call->number == SYS_fstat) return args[1].pointer;
  const bool has_no_path = args[3].integer == AT_EMPTY_PATH && args[1].value >= PAGE_BYTES &&
                           *(const char *)args[1].pointer == '\0';
  return has_no_path ? args[2].pointer : NULL;
}

long get_file_status(const Call *call) {
  const int fd = call->args[0].integer;
  struct stat *status = find_buffer(call);
  if (fd < 0 || (long)status < PAGE_BYTES || may_be_shared((long)status, sizeof *status))
    return forward_call(call);
  if (latest.request_count == request_count && latest.fd == fd) {
    *status = latest.status;
    return 0;
  }
  const long own_request = request_count + 1;
  const long result = forward_call(call);
  if (result != 0) return result;
  latest.request_count = own_request;
  latest.fd = fd;
  latest.status = *status;
  return 0;
}
