// Private memory is real, but the guest chooses its addresses, so that they are the same in every
// run. It reuses one only after all others. The host maps files, and handles every call on memory
// that may be shared.
// cspell:ignore NOHUGEPAGE
#include "guest.h"

#include <sys/mman.h>

// No mapping can be larger, which leaves addresses for others.
#define MAX_MAPPING_BYTES (1UL << 44)

// A larger one would leave too few of the addresses that ThreadSanitizer accepts.
#define MAX_USUAL_BYTES (1L << 40)

typedef struct {
  long start;
  long end;
  long next;
} Pool;

static Pool usual_pool = {PRIVATE_START, PRIVATE_END, PRIVATE_START};
static Pool large_pool = {PRIVATE_END, LARGE_PRIVATE_END, PRIVATE_END};
static long heap_end = HEAP_START;

// Encloses the shared mappings that the program has put at addresses of its own choice.
static long fixed_shared_start = LONG_MAX;
static long fixed_shared_end;

static long align_up(long length) {
  return (length + page_bytes - 1) & -page_bytes;
}

static bool is_in_shared_range(long address, long length) {
  return (address < SHARED_END && address + length > SHARED_START) ||
         (address < LARGE_SHARED_END && address + length > LARGE_SHARED_START);
}

bool may_be_shared(long address, long length) {
  return is_in_shared_range(address, length) ||
         (address < fixed_shared_end && address + length > fixed_shared_start);
}

// The host must make any other store, or report the bad address.
bool can_store(Argument address, long length) {
  return address.value >= PAGE_BYTES && length >= 0 && !may_be_shared(address.value, length);
}

// The program is not to blame if the real machine runs out of memory.
static long check_memory(long result) {
  if (result == -ENOMEM) refuse("more memory than this machine has");
  return result;
}

static long map_at(Call call, long address, int added_flags) {
  call.args[0].value = address;
  call.args[3].value =
      (call.args[3].integer | added_flags | MAP_NORESERVE) & ~(MAP_LOCKED | MAP_POPULATE);
  const bool is_own =
      (call.args[3].integer & MAP_ANONYMOUS) && !may_be_shared(address, call.args[1].value);
  return is_own ? check_memory(call_kernel(&call)) : forward_call(&call);
}

// Returns -EEXIST if it finds no room.
static long map_in_pool(const Call *call, Pool *pool) {
  const long max_stride = 1L << 34;
  const long length = align_up(call->args[1].value);
  for (int pass = 0; pass < 2; pass++) {
    // The stride grows, because the mapping in the way may be far larger than this one.
    for (long stride = length; pool->next + length <= pool->end;
         stride = min(2 * stride, max_stride)) {
      const long result = map_at(*call, pool->next, MAP_FIXED_NOREPLACE);
      pool->next += result == -EEXIST ? stride : length;
      if (result != -EEXIST) return result;
    }
    pool->next = pool->start;
  }
  return -EEXIST;
}

static long map_anywhere(const Call *call) {
  long result = call->args[1].value < MAX_USUAL_BYTES ? map_in_pool(call, &usual_pool) : -EEXIST;
  if (result == -EEXIST) result = map_in_pool(call, &large_pool);
  if (result == -EEXIST) refuse("more than 21 TiB of private mappings in one process");
  return result;
}

// The second GiB is small, so its addresses are used again.
static long map_low(const Call *call) {
  enum { LOW_START = 1 << 30, LOW_BYTES = 1 << 30, STRIDE_BYTES = 1 << 16 };
  static long offset;
  const long length = align_up(call->args[1].value);
  for (int tries = 0; tries < LOW_BYTES / STRIDE_BYTES && length <= LOW_BYTES; tries++) {
    if (offset + length > LOW_BYTES) offset = 0;
    const long result = map_at(*call, LOW_START + offset, MAP_FIXED_NOREPLACE);
    offset += result == -EEXIST ? STRIDE_BYTES : length;
    if (result != -EEXIST) return result;
  }
  return -ENOMEM;
}

static long map(const Call *call) {
  const long wanted = call->args[0].value;
  const long length = call->args[1].value;
  const int flags = call->args[3].integer;
  const bool is_fixed = flags & (MAP_FIXED | MAP_FIXED_NOREPLACE);
  if (is_fixed && wanted + length > GUEST_START && wanted < TRAP_STACKS_END)
    refuse("a mapping at the simulator's own addresses");
  if ((flags & MAP_HUGETLB) || (!is_fixed && (size_t)length > MAX_MAPPING_BYTES)) return -ENOMEM;
  if (flags & MAP_SHARED) {
    if (is_fixed && !is_in_shared_range(wanted, 1)) {
      fixed_shared_start = min(fixed_shared_start, wanted);
      fixed_shared_end = max(fixed_shared_end, wanted + align_up(length));
    }
    return forward_call(call);
  }
  if (is_fixed) return map_at(*call, wanted, 0);
  if (flags & MAP_32BIT) return map_low(call);
  const bool is_usable = wanted < PRIVATE_START
                             ? wanted >= LOWEST_ADDRESS && wanted + length <= LARGE_SHARED_START
                             : wanted <= LARGE_PRIVATE_END - length;
  const long result =
      is_usable ? map_at(*call, wanted & -page_bytes, MAP_FIXED_NOREPLACE) : -EEXIST;
  return result == -EEXIST ? map_anywhere(call) : result;
}

static long remap(const Call *call) {
  const Argument *args = call->args;
  const long length = args[2].value;
  const int flags = args[3].integer;
  if ((flags & MREMAP_FIXED) || (length <= args[1].value && flags <= MREMAP_MAYMOVE))
    return call_kernel(call);
  // musl finds the end of the main stack by the first page that gives this error.
  if (KERNEL(msync, args[0].value, args[1].value, MS_ASYNC) == -ENOMEM) return -EFAULT;
  if (!(flags & MREMAP_MAYMOVE) || (size_t)length > MAX_MAPPING_BYTES) return -ENOMEM;
  // The move replaces whatever is at its target, so that must be reserved first.
  const Call reservation = {SYS_mmap,
                            {{0}, {length}, {PROT_NONE}, {MAP_PRIVATE | MAP_ANONYMOUS}, {-1}}};
  const long target = map_anywhere(&reservation);
  if (target < 0) return target;
  return check_memory(
      KERNEL(mremap, args[0].value, args[1].value, length, flags | MREMAP_FIXED, target));
}

static long move_break(long end) {
  if (end < HEAP_START || end >= PRIVATE_START) return heap_end;
  const long old_limit = align_up(heap_end);
  const long limit = align_up(end);
  if (limit < old_limit) KERNEL(munmap, limit, old_limit - limit);
  if (limit > old_limit) {
    check_memory(KERNEL(mmap, old_limit, limit - old_limit, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1));
  }
  heap_end = end;
  return end;
}

static long advise(const Call *call) {
  switch (call->args[2].integer) {
  // After a real MADV_FREE, the content would depend on the pressure on the real machine.
  case MADV_FREE:
    if (!HAS_MADV_FREE) return -EINVAL;
    return KERNEL(madvise, call->args[0].value, call->args[1].value, MADV_DONTNEED);
  case MADV_DONTNEED:
  case MADV_REMOVE:
  case MADV_DONTFORK:
  case MADV_DOFORK:
  case MADV_WIPEONFORK:
  case MADV_KEEPONFORK:
    return call_kernel(call);
  // With huge pages, the sparse shadow memory of a sanitizer would fill the real machine.
  case MADV_NOHUGEPAGE:
    call_kernel(call);
    return 0;
  default: {
    // The other advice of Linux 6.1 leaves the content alone.
    enum { LAST_ADVICE = 25 };
    return (unsigned)call->args[2].integer <= LAST_ADVICE ? 0 : -EINVAL;
  }
  }
}

// The machine has no swap, so every mapped page is resident.
static long list_resident_pages(const Call *call) {
  const long result = call_kernel(call);
  if (result == 0) memset(call->args[2].pointer, 1, align_up(call->args[1].value) / page_bytes);
  return result;
}

// Whether the 8 bytes around an address are readable. The kernel reads a set of signals before it
// rejects the invalid operation.
bool can_load(unsigned long address) {
  return KERNEL(rt_sigprocmask, -1, address & -sizeof(SignalSet), NULL, sizeof(SignalSet)) ==
         -EINVAL;
}

long call_memory(const Call *call) {
  if (call->number == SYS_mmap) return map(call);
  if (call->number == SYS_brk) return move_break(call->args[0].value);
  if (call->number == SYS_mincore) return list_resident_pages(call);
  if (may_be_shared(call->args[0].value, call->args[1].value)) return forward_call(call);
  if (call->number == SYS_mremap) return remap(call);
  if (call->number == SYS_madvise) return advise(call);
  return call_kernel(call);
}
