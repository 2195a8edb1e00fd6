// Virtual time. The host sets the clock at the start of each turn. Within a turn, each step and
// each reading advances it, because programs divide by durations and use times as IDs.
#include "guest.h"

enum { READING_NS = 50, READINGS_PER_SLICE = 2000 };

long now_ns;
static long wall_offset_ns;

void set_clock(long monotonic_ns, long offset_ns) {
  now_ns = monotonic_ns;
  wall_offset_ns = offset_ns;
}

static long get_offset(int clock) {
  const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
                       clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
  return is_wall ? wall_offset_ns : 0;
}

long read_clock(int clock) {
  static long readings;
  now_ns += READING_NS;
  readings++;
  const bool is_cpu_time =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return is_cpu_time ? (steps + readings) * READING_NS : now_ns + get_offset(clock);
}

// NULL stands for no timeout.
bool is_valid_time(const struct timespec *time) {
  return time == NULL || (time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < SECOND);
}

// Saturates after the year 2240, so that sums cannot overflow.
static long to_ns(const struct timespec *time) {
  return min(time->tv_sec, 1L << 33) * SECOND + time->tv_nsec;
}

static struct timespec to_timespec(long time_ns) {
  return (struct timespec){.tv_sec = time_ns / SECOND, .tv_nsec = time_ns % SECOND};
}

long to_deadline(const struct timespec *duration) {
  return duration == NULL ? NEVER : now_ns + to_ns(duration);
}

long to_absolute_deadline(int clock, const struct timespec *time) {
  return time == NULL ? NEVER : to_ns(time) - get_offset(clock);
}

static long get_time(int clock, struct timespec *time) {
  if (clock > CLOCK_TAI) return -EINVAL;
  *time = to_timespec(read_clock(clock));
  return 0;
}

static long get_time_of_day(struct timeval *time, struct timezone *zone) {
  const struct timespec now = to_timespec(read_clock(CLOCK_REALTIME));
  if (time != NULL)
    *time = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / MICROSECOND};
  if (zone != NULL) *zone = (struct timezone){0};
  return 0;
}

static long get_seconds(long *seconds) {
  const long now = read_clock(CLOCK_REALTIME) / SECOND;
  if (seconds != NULL) *seconds = now;
  return now;
}

// The functions of the vDSO run on the program's stack. A thread that polls the clock must let
// others run.
static void count_reading(void) {
  static unsigned long readings;
  if (++readings % READINGS_PER_SLICE == 0) enter_trap(SYS_sched_yield, 0);
}

long vdso_clock_gettime(int clock, struct timespec *time) {
  count_reading();
  return get_time(clock, time);
}

long vdso_gettimeofday(struct timeval *time, struct timezone *zone) {
  count_reading();
  return get_time_of_day(time, zone);
}

long vdso_time(long *seconds) {
  count_reading();
  return get_seconds(seconds);
}

static long sleep_on(int clock, int flags, const struct timespec *time, struct timespec *rest) {
  if (time == NULL) return -EFAULT;
  if (!is_valid_time(time)) return -EINVAL;
  const bool is_absolute = flags & TIMER_ABSTIME;
  const long deadline_ns = is_absolute ? to_absolute_deadline(clock, time) : to_deadline(time);
  if (deadline_ns <= now_ns) yield();
  long result = 0;
  while (result == 0) result = block(deadline_ns);
  if (result == -ETIMEDOUT) return 0;
  if (rest != NULL && !is_absolute) *rest = to_timespec(max(deadline_ns - now_ns, 0));
  return -EINTR;
}

long call_clock(const Call *call) {
  const Argument *args = call->args;
  switch (call->number) {
  case SYS_clock_gettime:
    return get_time(args[0].integer, args[1].pointer);
  case SYS_gettimeofday:
    return get_time_of_day(args[0].pointer, args[1].pointer);
  case SYS_time:
    return get_seconds(args[0].pointer);
  case SYS_nanosleep:
    return sleep_on(CLOCK_MONOTONIC, 0, args[0].pointer, args[1].pointer);
  default:
    return sleep_on(args[0].integer, args[1].integer, args[2].pointer, args[3].pointer);
  }
}
