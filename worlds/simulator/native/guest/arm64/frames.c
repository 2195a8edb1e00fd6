// The registers of a trapped thread.
#include "../guest.h"

Call get_call(const Frame *frame) {
  enum { NUMBER_REGISTER = 8 };
  Call call = {.number = (int)frame->registers[NUMBER_REGISTER]};
  memcpy(call.args, frame->registers, sizeof call.args);
  return call;
}

CloneArguments get_clone_arguments(const Call *call) {
  return (CloneArguments){
      .flags = call->args[0].value,
      .stack = call->args[1].value,
      .parent_id = call->args[2].pointer,
      .thread_pointer = call->args[3].value,
      .child_id = call->args[4].pointer,
  };
}

void set_result(Frame *frame, long result) {
  frame->registers[0] = result;
}

// The result has replaced the first argument.
void repeat_call(Frame *frame, const Call *call) {
  frame->registers[0] = call->args[0].value;
  frame->registers[REG_PC] -= INSTRUCTION_BYTES;
}

long get_program_counter(const Frame *frame) {
  return frame->registers[REG_PC];
}

long get_stack_pointer(const Frame *frame) {
  return frame->registers[REG_SP];
}

void set_stack_pointer(Frame *frame, long address) {
  frame->registers[REG_SP] = address;
}

// Sets the register that the lowest bits of `field` name.
void set_register(Frame *frame, unsigned field, long value) {
  const unsigned index = field & ZERO_REGISTER;
  if (index != ZERO_REGISTER) frame->registers[index] = value;
}

// The kernel does not clear the bytes after the last record, which would show earlier traps.
static long measure_records(const Frame *frame) {
  enum { END_KIND = 0, END_BYTES = 16 };
  for (long at = 0;;) {
    const struct _aarch64_ctx *record = (const struct _aarch64_ctx *)(frame->records + at);
    if (record->magic == END_KIND) return at + END_BYTES;
    // Such a record points to further ones outside the frame.
    if (record->magic == EXTRA_MAGIC) refuse("the large registers of SVE or SME");
    at += record->size;
  }
}

// From `top` downward, the copy has a link in the chain of frame pointers, the frame, and room for
// a siginfo.
static Frame *copy_frame(const Frame *frame, long top) {
  enum { LINK_BYTES = 2 * sizeof(long) };
  Frame *copy = (Frame *)((top - LINK_BYTES - sizeof(Frame)) & -16);
  memcpy(copy, frame, offsetof(Frame, records) + measure_records(frame));
  memcpy(copy + 1, &frame->registers[REG_FP], LINK_BYTES);
  return copy;
}

Frame *start_coroutine(Coroutine *coroutine, const Frame *parent, stack_t stack) {
  // What `switch_coroutine` loads. The last register is the return address.
  enum { SAVED_REGISTERS = 12 };
  Frame *frame = copy_frame(parent, (long)stack.ss_sp + (long)stack.ss_size);
  frame->stack = stack;
  long *saved = (long *)((siginfo_t *)frame - 1) - SAVED_REGISTERS;
  saved[SAVED_REGISTERS - 1] = (long)return_from_trap;
  coroutine->stack_pointer = (long)saved;
  __asm__ volatile("mrs %0, tpidr_el0" : "=r"(coroutine->thread_pointer));
  return frame;
}

Frame *push_signal_frame(Frame *frame, long top, const SignalAction *action,
                         const siginfo_t *info) {
  Frame *saved = copy_frame(frame, top);
  const siginfo_t *saved_info = memcpy((siginfo_t *)saved - 1, info, sizeof *info);
  long *registers = frame->registers;
  registers[0] = info->si_signo;
  registers[1] = (long)saved_info;
  registers[2] = (long)saved;
  registers[REG_FP] = (long)(saved + 1);
  registers[REG_LR] =
      action->flags & HAS_RESTORER ? action->restorer : (long)return_from_program_handler;
  registers[REG_SP] = (long)saved_info;
  registers[REG_PC] = action->handler;
  return saved;
}

const Frame *pop_signal_frame(Frame *frame) {
  const Frame *saved = (const Frame *)(frame->registers[REG_SP] + sizeof(siginfo_t));
  memcpy(frame->registers, saved->registers, sizeof frame->registers);
  memcpy(frame->records, saved->records, measure_records(saved));
  return saved;
}
