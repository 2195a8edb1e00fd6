// Futexes within one process. A waiting thread notes the address and draws a ticket, and the oldest
// ticket is woken first. The host has the futexes in memory that processes share.
#include "guest.h"

#include <linux/futex.h>

static long wait_at(int *word, int expected, long deadline_ns, unsigned bits) {
  static long tickets;
  if (*word != expected) return -EAGAIN;
  current->futex = word;
  current->futex_bits = bits;
  current->futex_ticket = tickets++;
  if (deadline_ns <= now_ns) yield();
  long result = 0;
  while (current->futex != NULL && result == 0) result = block(deadline_ns);
  current->futex = NULL;
  return result == INTERRUPTED && deadline_ns != NEVER ? -EINTR : result;
}

static Thread *find_oldest_waiter(const int *word, unsigned bits) {
  Thread *oldest = NULL;
  FOR_EACH_THREAD (thread) {
    if (thread->futex != word || (thread->futex_bits & bits) == 0) continue;
    if (oldest == NULL || thread->futex_ticket < oldest->futex_ticket) oldest = thread;
  }
  return oldest;
}

// Moves waiters to another futex, or wakes them if that is NULL. Returns their number.
static long move_waiters(const int *word, int *target, long max_count, unsigned bits) {
  long count = 0;
  for (; count < max_count && word != target; count++) {
    Thread *thread = find_oldest_waiter(word, bits);
    if (thread == NULL) break;
    thread->futex = target;
    if (target == NULL) thread->wake_ns = 0;
  }
  return count;
}

static long requeue(const Argument *args) {
  const long woken = move_waiters(args[0].pointer, NULL, args[2].integer, FUTEX_BITSET_MATCH_ANY);
  return woken +
         move_waiters(args[0].pointer, args[4].pointer, args[3].integer, FUTEX_BITSET_MATCH_ANY);
}

static long wait_or_wake(const Call *call) {
  const Argument *args = call->args;
  int *word = args[0].pointer;
  const int operation = args[1].integer;
  const int value = args[2].integer;
  const struct timespec *timeout = args[3].pointer;
  const int clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  if (!(operation & FUTEX_PRIVATE_FLAG) && may_be_shared((long)word, sizeof *word))
    return forward_call(call);
  switch (operation & FUTEX_CMD_MASK) {
  case FUTEX_WAIT:
    if (!is_valid_time(timeout)) return -EINVAL;
    return wait_at(word, value, to_deadline(timeout), FUTEX_BITSET_MATCH_ANY);
  case FUTEX_WAIT_BITSET:
    if (!is_valid_time(timeout)) return -EINVAL;
    return wait_at(word, value, to_absolute_deadline(clock, timeout), args[5].integer);
  case FUTEX_WAKE:
    return move_waiters(word, NULL, max(value, 1), FUTEX_BITSET_MATCH_ANY);
  case FUTEX_WAKE_BITSET:
    return move_waiters(word, NULL, max(value, 1), args[5].integer);
  case FUTEX_REQUEUE:
    return requeue(args);
  case FUTEX_CMP_REQUEUE:
    return *word == args[5].integer ? requeue(args) : -EAGAIN;
  default:
    return forward_call(call);
  }
}

static void store(int *word, int value) {
  // The page may be write-protected, and the guest cannot handle a fault of its own.
  if (may_be_shared((long)word, sizeof *word))
    ask((Request){.op = OP_FAULT, .args = {SIGSEGV, (long)word}}, NULL);
  *word = value;
}

static void store_and_wake(int *word, int value) {
  store(word, value);
  wait_or_wake(&(Call){SYS_futex, {{.pointer = word}, {FUTEX_WAKE}, {1}}});
}

// Threads have no priorities, so a priority-inheriting futex is an ordinary lock that holds its
// owner's ID.
static long lock(int *word, void *deadline) {
  while ((*word & FUTEX_TID_MASK) != 0) {
    if ((*word & FUTEX_TID_MASK) == current->id) return -EDEADLK;
    store(word, (int)(*word | FUTEX_WAITERS));
    const Call wait = {SYS_futex,
                       {{.pointer = word},
                        {FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME},
                        {*word},
                        {.pointer = deadline},
                        {0},
                        {FUTEX_BITSET_MATCH_ANY}}};
    const long result = wait_or_wake(&wait);
    if (result == -EINTR || result == INTERRUPTED) return ALWAYS_REPEATED;
    if (result != 0) return result;
  }
  store(word, (int)(*word | FUTEX_WAITERS) | current->id);
  return 0;
}

long call_futex(const Call *call) {
  int *word = call->args[0].pointer;
  switch (call->args[1].integer & FUTEX_CMD_MASK) {
  case FUTEX_LOCK_PI:
    return lock(word, call->args[3].pointer);
  case FUTEX_UNLOCK_PI:
    if ((*word & FUTEX_TID_MASK) != current->id) return -EPERM;
    store_and_wake(word, 0);
    return 0;
  default:
    return wait_or_wake(call);
  }
}

// The lowest bit of a link marks a priority-inheriting mutex.
static const struct robust_list *get_next(const struct robust_list *entry) {
  return (const struct robust_list *)((long)entry->next & ~1L);
}

static bool is_mapped(const void *address) {
  return KERNEL(msync, (long)address & -page_bytes, 1, 0) == 0;
}

// Tells those who wait for an ending thread, or for one of its robust mutexes.
void release_futexes(const Thread *thread) {
  const struct robust_list_head *head = thread->robust_list;
  if (head != NULL && is_mapped(head)) {
    const struct robust_list *entry = get_next(&head->list);
    for (int count = 0; entry != &head->list && count < ROBUST_LIST_LIMIT && is_mapped(entry);
         count++) {
      int *word = (int *)((char *)entry + head->futex_offset);
      if ((*word & FUTEX_TID_MASK) == thread->id)
        store_and_wake(word, (int)(*word & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
      entry = get_next(entry);
    }
  }
  if (thread->id_to_clear != NULL && is_mapped(thread->id_to_clear))
    store_and_wake(thread->id_to_clear, 0);
}
