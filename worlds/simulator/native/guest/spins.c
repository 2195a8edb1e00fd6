// Takes the processor from a thread that spins on memory, at a point that does not depend on real
// time.
//
// Threads switch only in a trap, so a loop such as `while (slot == NULL) continue;` would never
// end. A timer of real CPU time notices that no trap has occurred, but it fires at an arbitrary
// instruction. So it only starts a probe, which steps through the program and changes nothing.
//
// If the registers recur, and all memory that was touched in between is as it was, then the thread
// is in a cycle of states that it cannot leave by itself. It makes no difference how often it has
// gone round. The probe continues to the state with the lowest registers, which is the same
// wherever the probe has entered the cycle. There the thread waits until that memory changes.
//
// A loop that counts its rounds has no such cycle. Its count would record the real time, so it
// cannot be preempted, and the run ends after MAX_SPIN_SECONDS.
#include "guest.h"

#include <sys/resource.h>

enum {
  // A spin costs a few ticks of real time. The kernel rounds this up to its own tick.
  TICK_US = 2000,
  // A step costs microseconds, so a probe begins only if a tick finds the registers of an earlier
  // one, which hardly happens in a computation. That must happen 1, 2, 4… times, and each time
  // allows this many more steps.
  STEPS_PER_RECURRENCE = 256,
  MAX_SAMPLES = 256,
  MAX_STEPS = 4096,
  MAX_SPIN_SECONDS = 10,
  LINE_BYTES = 64,
  MAX_LINES = 128,
};

// The memory that a thread has touched, with a hash of what each line held before.
typedef struct {
  int count;
  struct {
    unsigned long address;
    uint64_t hash;
  } lines[MAX_LINES];
} Footprint;

// Any other trap ends a probe, so there is at most one.
static struct {
  enum { PROBE_IDLE, PROBE_SEARCHING, PROBE_APPROACHING } phase;
  long length;
  long max_length;
  Registers first;
  uint64_t first_vectors;
  Registers lowest;
  // Otherwise two states differ only in memory or vectors, and the lowest is ambiguous.
  bool is_lowest_unique;
  Footprint footprint;
} probe;

// A debugger sets this, because it would take the traps of a probe for its own.
bool is_debugged;

static uint64_t hash_range(Range range) {
  uint64_t hash = 1;
  for (unsigned long at = range.from; at + sizeof hash <= range.to; at += sizeof hash)
    hash = mix_bits(hash + *(const uint64_t *)at);
  return hash;
}

static uint64_t hash_line(unsigned long address) {
  return can_load(address) ? hash_range((Range){address, address + LINE_BYTES}) : 0;
}

static bool has_changed(const Footprint *footprint) {
  for (int index = 0; index < footprint->count; index++) {
    if (hash_line(footprint->lines[index].address) != footprint->lines[index].hash) return true;
  }
  return false;
}

// Returns false if the footprint is full.
static bool add_line(Footprint *footprint, unsigned long address) {
  for (int index = 0; index < footprint->count; index++) {
    if (footprint->lines[index].address == address) return true;
  }
  if (footprint->count == MAX_LINES) return false;
  footprint->lines[footprint->count].address = address;
  footprint->lines[footprint->count++].hash = hash_line(address);
  return true;
}

// Returns false if the probe cannot follow the next instruction.
static bool add_next_instruction(const Frame *frame) {
  Range ranges[MAX_ACCESSES];
  const int count = list_accesses(frame, ranges);
  for (int index = 0; index < count; index++) {
    const Range range = ranges[index];
    for (unsigned long line = range.from & -LINE_BYTES; line < range.to; line += LINE_BYTES) {
      if (!add_line(&probe.footprint, line)) return false;
    }
  }
  return count > 0;
}

static int compare(const Registers *one, const Registers *other) {
  for (size_t index = 0; index < sizeof one->values / sizeof one->values[0]; index++) {
    if (one->values[index] != other->values[index])
      return one->values[index] < other->values[index] ? -1 : 1;
  }
  return 0;
}

void end_probe(Frame *frame) {
  if (probe.phase == PROBE_IDLE) return;
  probe.phase = PROBE_IDLE;
  set_stepping(frame, false);
}

static void begin_probe(Frame *frame, long max_length) {
  probe.footprint.count = 0;
  if (is_debugged || !add_next_instruction(frame)) return;
  probe.phase = PROBE_SEARCHING;
  probe.length = 0;
  probe.max_length = max_length;
  set_stepping(frame, true);
}

static void search(Frame *frame, const Registers *registers) {
  if (probe.length == 0) {
    probe.first = *registers;
    probe.first_vectors = hash_range(get_vector_state(frame));
    probe.footprint.count = 0;
  } else if (compare(registers, &probe.first) == 0 &&
             hash_range(get_vector_state(frame)) == probe.first_vectors &&
             !has_changed(&probe.footprint)) {
    probe.phase = PROBE_APPROACHING;
    if (!probe.is_lowest_unique) end_probe(frame);
    return;
  }
  const int order = probe.length == 0 ? -1 : compare(registers, &probe.lowest);
  if (order < 0) probe.lowest = *registers;
  if (order <= 0) probe.is_lowest_unique = order < 0;
  if (++probe.length > probe.max_length || !add_next_instruction(frame)) end_probe(frame);
}

static void await_change(Frame *frame) {
  // Other threads can have probes meanwhile. The probe's hashes are those of another state.
  Footprint footprint = {0};
  for (int index = 0; index < probe.footprint.count; index++)
    add_line(&footprint, probe.footprint.lines[index].address);
  end_probe(frame);
  hide_latest_trap(frame);
  current->frame = frame;
  current->latest_call = CALL_SPIN;
  do {
    yield();
  } while (!has_signal() && !has_changed(&footprint));
  finish_step();
  deliver_signal(NULL);
}

// Handles the trap after one instruction. Returns false if no probe has asked for it.
bool continue_probe(Frame *frame) {
  if (probe.phase == PROBE_IDLE) return false;
  const Registers registers = get_registers(frame);
  if (probe.phase == PROBE_SEARCHING) search(frame, &registers);
  if (probe.phase == PROBE_APPROACHING && compare(&registers, &probe.lowest) == 0)
    await_change(frame);
  return true;
}

static long read_cpu_seconds(void) {
  struct rusage usage = {0};
  KERNEL(getrusage, RUSAGE_SELF, &usage);
  return usage.ru_utime.tv_sec;
}

static bool is_power_of_two(long count) {
  return (count & (count - 1)) == 0;
}

// What the ticks have seen since the latest trap.
static struct {
  long steps;
  long ticks;
  long since_seconds;
  long recurrences;
  uint64_t samples[MAX_SAMPLES];
} quiet;

// Remembers the registers, and returns whether a recent tick has found the same.
static bool add_sample(const Frame *frame) {
  const Registers registers = get_registers(frame);
  uint64_t sample = 1;
  for (size_t index = 0; index < sizeof registers.values / sizeof registers.values[0]; index++)
    sample = mix_bits(sample + registers.values[index]);
  bool is_known = false;
  for (long index = 0; index < min(quiet.ticks, MAX_SAMPLES); index++)
    is_known |= quiet.samples[index] == sample;
  quiet.samples[quiet.ticks++ % MAX_SAMPLES] = sample;
  return is_known;
}

// Real time decides when this runs, so it may end the run but must not change it.
void on_cpu_tick(int, siginfo_t *, Frame *frame) {
  if (probe.phase != PROBE_IDLE) return;
  exit_if_abandoned();
  if (steps != quiet.steps || quiet.ticks == 0) {
    quiet.steps = steps;
    quiet.ticks = 0;
    quiet.recurrences = 0;
    quiet.since_seconds = read_cpu_seconds();
  }
  if (read_cpu_seconds() - quiet.since_seconds > MAX_SPIN_SECONDS) {
    quiet.ticks = 0;
    refuse_spin(frame);
  } else if (add_sample(frame) && is_power_of_two(++quiet.recurrences)) {
    begin_probe(frame, min(quiet.recurrences * STEPS_PER_RECURRENCE, MAX_STEPS));
  }
}

void start_spin_timer(void) {
  const struct timeval tick = {.tv_usec = TICK_US};
  const struct itimerval each_tick = {.it_interval = tick, .it_value = tick};
  // The child of a fork has neither its parent's timer nor its debugger.
  is_debugged = false;
  KERNEL(setitimer, ITIMER_VIRTUAL, &each_tick);
}
