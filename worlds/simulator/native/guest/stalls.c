// The places at which a thread can lose the processor for a while: before locks and system calls.
//
// The guest only counts the visits of each site. ../stalls.ts decides how long a visit stalls, and
// how many visits pass before the guest asks again.
#include "guest.h"

enum { SITES = 4093, LOCKS_PER_SLICE = 1000, LOCK_NS = 20 };

static long visits_to_skip[SITES];

// The host points the C library's symbols at `lock_hooks`, and stores their real addresses here.
LockFunction *lock_functions[LOCK_FUNCTIONS];

// The kind of place at which a fault holds some threads, or 0.
uint8_t slow_point;

void hold_at_slow_point(void) {
  stall(ask_own(OWN_HOLD, slow_point));
}

// Lets the host count a lock or a call, and hold the thread before it. See ../../linux/holds.ts.
void report_point(const Call *call) {
  const Request request = {.op = OP_OWN, .args = {OWN_POINT, call->number, current->id}};
  const long hold_ns = ask(request, NULL);
  if (hold_ns > 0) stall(hold_ns);
}

// Returns whether the host wants to hear of this visit.
static bool count_visit(long site) {
  return setup.steps_per_yield > 0 && threads_end > threads + 1 && visits_to_skip[site]-- <= 0;
}

void stall_at_site(long site) {
  const Request request = {.op = OP_OWN, .args = {OWN_STALL, site, (long)&visits_to_skip[site]}};
  stall(ask(request, NULL));
}

// All calls come from a few places in the C library, so the depth of the stack stands for the
// caller.
void stall_before_call(const Call *call) {
  // A sanitizer prints a report line by line. If a kill cut it short, it would pass for another
  // bug.
  enum { STANDARD_ERROR = 2 };
  if (setup.has_sanitizer && call->number == SYS_write && call->args[0].integer == STANDARD_ERROR)
    return;
  const long site =
      (call->number * PAGE_BYTES + get_stack_pointer(current->frame) % PAGE_BYTES) % SITES;
  // Channels and queues wake their receivers with a futex.
  if (slow_point == POINT_CHANNEL && call->number == SYS_futex) hold_at_slow_point();
  if (count_visit(site)) stall_at_site(site);
}

// Runs on the program's stack. A loop that polls a variable under a lock must let other threads
// run.
static int take_lock(int function, void *lock, const void *caller) {
  static unsigned long locks;
  const long site = (long)caller % SITES;
  if (slow_point == POINT_LOCK || slow_point == POINT_EVERY) enter_trap(CALL_HOLD, 0);
  if (count_visit(site)) {
    enter_trap(CALL_STALL, site);
  } else if (++locks % LOCKS_PER_SLICE == 0) {
    enter_trap(CALL_PREEMPT, (long)LOCKS_PER_SLICE * LOCK_NS);
  }
  return lock_functions[function](lock);
}

static int lock_mutex(void *lock) {
  return take_lock(0, lock, __builtin_return_address(0));
}

static int lock_for_reading(void *lock) {
  return take_lock(1, lock, __builtin_return_address(0));
}

static int lock_for_writing(void *lock) {
  return take_lock(2, lock, __builtin_return_address(0));
}

LockFunction *const lock_hooks[LOCK_FUNCTIONS] = {lock_mutex, lock_for_reading, lock_for_writing};
