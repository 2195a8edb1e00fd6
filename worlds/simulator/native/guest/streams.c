// Reads and writes of sockets and eventfds, and the closing of files, without a round trip.
//
// The host describes each descriptor that has changed: its new input, whether that is all, and how
// many bytes it is certain to accept. A call whose result follows from that is only reported.
#include "guest.h"

#include <sys/socket.h>
#include <sys/uio.h>

typedef struct {
  const char *input;
  long input_length;
  // The input is valid only while this is the current generation.
  long generation;
  long writable_bytes;
  // Whether a read after the input gives EAGAIN.
  bool is_drained;
  bool is_blocking;
  bool is_file;
  bool is_socket;
} Stream;

static Stream streams[MAX_FDS];
static long stream_count;
static char inputs[16 * MAX_DATA_BYTES];
static long inputs_length;
static long generation;

void describe_stream(long fd, long state, const char *input, long length) {
  Stream *stream = &streams[fd];
  stream_count = max(stream_count, fd + 1);
  *stream = (Stream){.writable_bytes = state / STREAM_WRITABLE_BYTE,
                     .is_blocking = state & STREAM_BLOCKING,
                     .is_file = state & STREAM_FILE,
                     .is_socket = state & STREAM_SOCKET};
  if (inputs_length + length > (long)sizeof inputs) return;
  stream->input = memcpy(inputs + inputs_length, input, length);
  stream->input_length = length;
  stream->generation = generation;
  stream->is_drained = state & STREAM_DRAINED;
  inputs_length += length;
}

void expire_stream_input(void) {
  if (inputs_length < MAX_DATA_BYTES) return;
  inputs_length = 0;
  generation++;
}

void forget_streams(void) {
  memset(streams, 0, stream_count * sizeof(Stream));
}

bool is_blocking_stream(int fd) {
  return fd >= 0 && fd < stream_count && streams[fd].is_blocking;
}

long close_descriptor(const Call *call) {
  const int fd = call->args[0].integer;
  if (fd < 0 || fd >= stream_count || !streams[fd].is_file) return forward_call(call);
  // The earlier call may use this descriptor.
  if (has_deferred_call) return forward_call(call);
  streams[fd].is_file = false;
  file_epoch++;
  post((Request){.op = OP_OWN, .args = {OWN_CLOSE, fd}}, NULL);
  return 0;
}

// Some event loops ask for the error of a socket before each read and write.
long get_socket_option(const Call *call) {
  const Argument *args = call->args;
  const int fd = args[0].integer;
  const bool is_healthy =
      fd >= 0 && fd < stream_count && streams[fd].is_socket && streams[fd].writable_bytes > 0;
  const bool asks_for_error = args[1].integer == SOL_SOCKET && args[2].integer == SO_ERROR &&
                              can_store(args[3], sizeof(int)) && can_store(args[4], sizeof(int)) &&
                              *(int *)args[4].pointer == sizeof(int);
  if (!is_healthy || !asks_for_error) return forward_call(call);
  *(int *)args[3].pointer = 0;
  return 0;
}

// Returns the total length of some buffers, or 0 if the host must handle them.
static long measure(const struct iovec *parts, long count) {
  long total = 0;
  if (parts == NULL || count > UIO_MAXIOV) return 0;
  for (long index = 0; index < count; index++) {
    const long address = (long)parts[index].iov_base;
    const size_t length = parts[index].iov_len;
    if (length > INT_MAX || (length > 0 && address < PAGE_BYTES) ||
        may_be_shared(address, (long)length))
      return 0;
    total += (long)length;
  }
  return total;
}

static long read_stream(const Call *call, const struct iovec *parts, long count) {
  const int fd = call->args[0].integer;
  Stream *stream = &streams[fd];
  const long wanted = measure(parts, count);
  const bool has_expired = stream->input_length > 0 && stream->generation != generation;
  // Programs conclude from a short read that nothing is left.
  if (wanted == 0 || has_expired || (wanted > stream->input_length && !stream->is_drained))
    return forward_call(call);
  // An eventfd is read whole.
  if (!stream->is_socket && wanted < (long)sizeof(uint64_t)) return forward_call(call);
  if (stream->input_length == 0) return -EAGAIN;
  const long total = min(wanted, stream->input_length);
  for (long index = 0; index < count; index++) {
    const long length = min((long)parts[index].iov_len, stream->input_length);
    memcpy(parts[index].iov_base, stream->input, length);
    stream->input += length;
    stream->input_length -= length;
  }
  post((Request){.op = OP_CONSUMED, .args = {fd, total}}, NULL);
  return total;
}

static long write_stream(const Call *call, const struct iovec *parts, long count) {
  static char joined[MAX_DATA_BYTES];
  const int fd = call->args[0].integer;
  const long total = measure(parts, count);
  if (total == 0 || total > min(streams[fd].writable_bytes, sizeof joined))
    return forward_call(call);
  char *end = joined;
  for (long index = 0; index < count; index++) {
    memcpy(end, parts[index].iov_base, parts[index].iov_len);
    end += parts[index].iov_len;
  }
  streams[fd].writable_bytes -= total;
  // A write to an eventfd changes its input.
  if (!streams[fd].is_socket) {
    streams[fd].input_length = 0;
    streams[fd].is_drained = false;
  }
  post((Request){.op = OP_WRITTEN, .length = (int)total, .args = {fd}}, joined);
  return total;
}

static bool is_plain(int flags, const void *address) {
  return (flags & ~(MSG_DONTWAIT | MSG_NOSIGNAL)) == 0 && address == NULL;
}

long transfer(const Call *call) {
  const Argument *args = call->args;
  const struct iovec buffer = {.iov_base = args[1].pointer, .iov_len = args[2].value};
  const struct msghdr *message = args[1].pointer;
  if (args[0].integer < 0 || args[0].integer >= stream_count) return forward_call(call);
  switch (call->number) {
  case SYS_read:
    return read_stream(call, &buffer, 1);
  case SYS_readv:
    return read_stream(call, args[1].pointer, args[2].integer);
  case SYS_recvfrom:
    return is_plain(args[3].integer, args[4].pointer) ? read_stream(call, &buffer, 1)
                                                      : forward_call(call);
  case SYS_write:
    return write_stream(call, &buffer, 1);
  case SYS_writev:
    return write_stream(call, args[1].pointer, args[2].integer);
  case SYS_sendto:
    return is_plain(args[3].integer, args[4].pointer) ? write_stream(call, &buffer, 1)
                                                      : forward_call(call);
  default:
    if (message == NULL || message->msg_controllen > 0 ||
        !is_plain(args[2].integer, message->msg_name))
      return forward_call(call);
    return write_stream(call, message->msg_iov, (long)message->msg_iovlen);
  }
}
