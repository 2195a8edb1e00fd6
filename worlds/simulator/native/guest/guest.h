// The part of the simulated Linux that must run inside a program's process.
//
// The guest is a static executable without a C library. The host (dtest) maps the program into it.
// Every system call of the program then traps into the guest, which answers those on threads,
// signal handlers, clocks and private memory, and reports all others to the host.
//
// A process has one real thread, and runs only while the host waits for it. So nothing needs a
// lock.
#pragma once

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

#pragma GCC visibility push(hidden)

// An argument of a system call.
typedef union {
  long value;
  int integer;
  void *pointer;
} Argument;

typedef struct {
  long number;
  Argument args[6];
} Call;

// The addresses from `from` up to, and without, `to`.
typedef struct {
  unsigned long from;
  unsigned long to;
} Range;

// Signal n is bit n - 1.
typedef uint64_t SignalSet;

#include "processor.h"
#include "protocol.h"

// The smallest page of any kernel. `page_bytes` is that of the real one.
#define PAGE_BYTES 4096L

// The address space, which has 47 bits. ../loader/layout.ts has the parts that the host maps.
// ThreadSanitizer accepts a program's memory only from SHARED_START to PRIVATE_END, and the shadow
// memory of every sanitizer ends below LARGE_SHARED_START. The large ranges take what does not fit
// into the others.
#define LOWEST_ADDRESS 0x10000L
#define LARGE_SHARED_START 0x390000000000L
#define LARGE_SHARED_END 0x500000000000L
#define SHARED_START 0x550000000000L
#define SHARED_END 0x560000000000L
#define GUEST_START 0x561000000000L
// For a processor that steps through copies of instructions.
#define STEP_PAGE 0x5610f0000000L
#define TRAP_STACKS_START 0x561100000000L
#define TRAP_STACKS_END 0x561110000000L
#define HEAP_START 0x562000000000L
#define PRIVATE_START 0x563000000000L
#define PRIVATE_END 0x5a0000000000L
#define LARGE_PRIVATE_END 0x6f0000000000L

#define MICROSECOND 1000L
#define MILLISECOND 1000000L
#define SECOND 1000000000L
#define NEVER LONG_MAX

// Makes a real system call, and returns its result or a negated error number.
#define KERNEL(name, ...) KERNEL_PADDED(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define KERNEL_PADDED(number, a, b, c, d, e, f, ...)                                               \
  call_kernel(&(Call){                                                                             \
      number, {{(long)(a)}, {(long)(b)}, {(long)(c)}, {(long)(d)}, {(long)(e)}, {(long)(f)}}})

static inline long min(long one, long other) {
  return one < other ? one : other;
}

static inline long max(long one, long other) {
  return one > other ? one : other;
}

// Calls that the guest itself makes from the program's stack, in order to enter a trap.
enum { CALL_PREEMPT = MAX_CALLS, CALL_STALL, CALL_HOLD };
// Stands for the latest call of a thread that spins.
enum { CALL_SPIN = CALL_HOLD + 1 };

// Debuggers read the first five fields: see ../debugging/gdb.ts and each entry.S.
typedef struct {
  // The threads of a parent are frozen while its child of vfork uses the memory.
  enum { THREAD_FREE, THREAD_LIVE, THREAD_FROZEN } state;
  int id;
  // The program's registers.
  Frame *frame;
  long latest_call;
  int *futex;
  // It can run from this time on.
  long wake_ns;
  // How often it has yielded since it last blocked.
  int yields;
  int pauses;
  // The guest's registers while another thread runs.
  Coroutine coroutine;

  // BLOCKED until the host has completed its call.
  long result;

  unsigned futex_bits;
  long futex_ticket;
  int *id_to_clear;
  struct robust_list_head *robust_list;

  SignalSet mask;
  SignalSet pending;
  // The mask to restore after a call such as ppoll.
  SignalSet saved_mask;
  bool has_saved_mask;
  stack_t signal_stack;
  // Whether it runs the program's handler of a signal such as SIGSEGV or SIGABRT.
  bool is_handling_crash;
} Thread;

// start.c
extern Setup setup;
extern char scratch[PAGE_BYTES];
extern long page_bytes;
long get_auxiliary_value(long type);
uint64_t mix_bits(uint64_t bits);
uint64_t draw_random(void);

// traps.c
void install_traps(void);

// spins.c
extern bool is_debugged;
void start_spin_timer(void);
void on_cpu_tick(int number, siginfo_t *info, Frame *frame);
bool continue_probe(Frame *frame);
void end_probe(Frame *frame);

// spin-report.c
extern long refused_address;
_Noreturn void end_report(void);
void refuse_spin(Frame *frame);
long call_during_report(const Call *call);

// calls.c
long make_call(const Call *call);
long forward_call(const Call *call);

// host.c
extern long file_epoch;
extern bool has_deferred_call;
void post(Request request, const void *data);
long ask(Request request, const void *data);
long ask_own(OwnRequest kind, long argument);
long await_reply(void);
_Noreturn void refuse(const char *what);
void exit_if_abandoned(void);

// streams.c
void describe_stream(long fd, long state, const char *input, long length);
void expire_stream_input(void);
void forget_streams(void);
bool is_blocking_stream(int fd);
long transfer(const Call *call);
long get_socket_option(const Call *call);
long close_descriptor(const Call *call);

// status.c
Argument find_status_buffer(const Call *call);
long get_file_status(const Call *call);

// preloaded-file.c
void preload_file(int fd, long status_length, const char *data, long length);
long use_preloaded_file(const Call *call);

// scheduler.c
extern Thread threads[];
extern Thread *threads_end;
extern Thread *current;
extern Thread *shown_thread;
extern long steps;
#define FOR_EACH_THREAD(thread)                                                                    \
  for (Thread *thread = find_live_thread(threads); (thread) != NULL;                               \
       (thread) = find_live_thread((thread) + 1))
Thread *find_live_thread(Thread *from);
Thread *find_thread(long id);
Thread *add_thread(int id);
stack_t get_trap_stack(const Thread *thread);
void begin_turn(void);
void end_turn(long until_ns);
void schedule(void);
long block(long deadline_ns);
void stall(long duration_ns);
void yield(void);
void pause_processor(void);
void finish_step(void);

// stalls.c
extern LockFunction *const lock_hooks[LOCK_FUNCTIONS];
extern LockFunction *lock_functions[LOCK_FUNCTIONS];
extern uint8_t slow_point;
void hold_at_slow_point(void);
void report_point(const Call *call);
void stall_at_site(long site);
void stall_before_call(const Call *call);

// futex.c
long call_futex(const Call *call);
void release_futexes(const Thread *thread);

// lifecycle.c
long clone_task(const Call *call);
long replace_program(const Call *call);
void end_vfork(void);
_Noreturn void exit_thread(int status);
_Noreturn void exit_process(int status);

// signals.c
void ignore_signals(SignalSet set);
SignalSet get_ignored_signals(void);
void fork_signals(void);
void restore_parent_signals(void);
void raise_signal(Thread *thread, const siginfo_t *info);
void drop_signal(int number);
void report_held_signals(void);
void exit_if_killed(void);
bool has_signal(void);
void mask_during_call(const SignalSet *mask);
void deliver_signal(const Call *interrupted);
void deliver_fault(const siginfo_t *info);
void return_from_handler(void);
long call_signals(const Call *call);

// clock.c
extern long now_ns;
void set_clock(long monotonic_ns, long offset_ns);
long read_clock(int clock);
bool is_valid_time(const struct timespec *time);
long to_deadline(const struct timespec *duration);
long to_absolute_deadline(int clock, const struct timespec *time);
long vdso_clock_gettime(int clock, struct timespec *time);
long vdso_gettimeofday(struct timeval *time, struct timezone *zone);
long vdso_time(long *seconds);
long call_clock(const Call *call);

// memory.c
bool may_be_shared(long address, long length);
bool can_load(unsigned long address);
bool can_store(Argument address, long length);
long call_memory(const Call *call);
