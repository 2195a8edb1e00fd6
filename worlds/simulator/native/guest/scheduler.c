// The program's threads, as coroutines on one real thread.
//
// Threads switch only in a trap, which is a step. Each step takes a little virtual time, and
// computation takes none. A turn ends when no thread can run, or when it has lasted so long that
// the rest of the simulation must catch up.
#include "guest.h"

#include <sys/mman.h>

enum {
  TRAP_STACK_BYTES = 64 << 10,
  MAX_THREADS = (TRAP_STACKS_END - TRAP_STACKS_START) / TRAP_STACK_BYTES,
  STEP_NS = 500,
  STEPS_PER_SLICE = 200,
  MAX_TURN_NS = MILLISECOND,
};

Thread threads[MAX_THREADS];
Thread *threads_end = threads;
Thread *current;
// The thread whose stack a debugger shows while the guest waits.
Thread *shown_thread = threads;
long steps;

static long slice_end_step;
static long turn_end_ns;

Thread *find_live_thread(Thread *from) {
  for (Thread *thread = from; thread < threads_end; thread++) {
    if (thread->state == THREAD_LIVE) return thread;
  }
  return NULL;
}

Thread *find_thread(long id) {
  FOR_EACH_THREAD (thread) {
    if (thread->id == id) return thread;
  }
  return NULL;
}

stack_t get_trap_stack(const Thread *thread) {
  const long address = TRAP_STACKS_START + (thread - threads) * TRAP_STACK_BYTES;
  return (stack_t){.ss_sp = (void *)address, .ss_size = TRAP_STACK_BYTES};
}

Thread *add_thread(int id) {
  Thread *thread = threads;
  while (thread < threads_end && thread->state != THREAD_FREE) thread++;
  if (thread == threads + MAX_THREADS) refuse("more than 4,096 threads in a process");
  if (thread == threads_end) {
    const stack_t stack = get_trap_stack(threads_end++);
    if (KERNEL(mmap, stack.ss_sp, stack.ss_size, PROT_READ | PROT_WRITE,
               MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1) < 0) {
      refuse("more memory than this machine has");
    }
  }
  *thread = (Thread){.state = THREAD_LIVE, .id = id};
  return thread;
}

void begin_turn(void) {
  turn_end_ns = now_ns + MAX_TURN_NS;
}

// Lets the rest of the simulation run, until this time or an event.
void end_turn(long until_ns) {
  expire_stream_input();
  ask((Request){.op = OP_WAIT, .args = {now_ns, until_ns == NEVER ? -1 : until_ns}}, NULL);
}

// Returns a random thread that can run, or in a fixed order the next one. Also finds the earliest
// wake-up.
static Thread *choose_thread(long *wake_ns) {
  Thread *chosen = NULL;
  unsigned count = 0;
  FOR_EACH_THREAD (thread) {
    *wake_ns = min(*wake_ns, thread->wake_ns);
    if (thread->wake_ns > now_ns) continue;
    count++;
    if (chosen == NULL || (setup.steps_per_yield > 0 ? draw_random() % count == 0
                                                     : chosen <= current && thread > current)) {
      chosen = thread;
    }
  }
  return chosen;
}

// Returns when the current thread is chosen again.
void schedule(void) {
  if (refused_address != 0) end_report();
  for (;;) {
    exit_if_killed();
    long wake_ns = NEVER;
    Thread *next = choose_thread(&wake_ns);
    if (next == NULL || now_ns >= turn_end_ns) {
      end_turn(wake_ns);
      continue;
    }
    Thread *previous = current;
    current = next;
    slice_end_step = steps + STEPS_PER_SLICE;
    if (next != previous) switch_coroutine(&previous->coroutine, &next->coroutine);
    return;
  }
}

// Returns INTERRUPTED, -ETIMEDOUT, or 0 after any wake-up, so the caller must check its condition
// again.
long block(long deadline_ns) {
  if (has_signal()) return INTERRUPTED;
  if (deadline_ns <= now_ns) return -ETIMEDOUT;
  current->wake_ns = deadline_ns;
  current->yields = 0;
  current->pauses = 0;
  schedule();
  return 0;
}

// Takes the processor away from the thread, which no signal changes.
void stall(long duration_ns) {
  const long end_ns = now_ns + duration_ns;
  do {
    current->wake_ns = end_ns;
    schedule();
  } while (now_ns < end_ns);
}

// A thread that keeps yielding waits for something. It stalls for longer and longer, so that time
// passes.
void yield(void) {
  enum { FREE_YIELDS = 128, YIELDS_PER_DOUBLING = 32, MAX_DOUBLINGS = 10 };
  const int excess = ++current->yields - FREE_YIELDS;
  stall(excess < 0 ? 0 : MICROSECOND << min(excess / YIELDS_PER_DOUBLING, MAX_DOUBLINGS));
}

// Backoffs execute thousands of `pause` instructions before they block, which takes Linux less than
// a millisecond. So only a much longer series counts as a wait, or a backoff could expire a lease.
void pause_processor(void) {
  enum { FREE_PAUSES = 1 << 14 };
  if (current->pauses == FREE_PAUSES) {
    yield();
    return;
  }
  current->pauses++;
  stall(0);
}

void finish_step(void) {
  // No other thread may run during the report of a refused loop.
  if (refused_address != 0) return;
  now_ns += STEP_NS;
  steps++;
  if (steps >= slice_end_step ||
      (setup.steps_per_yield > 0 && draw_random() % setup.steps_per_yield == 0))
    schedule();
}
