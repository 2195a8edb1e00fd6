// The registers of a trapped thread.
#include "../guest.h"

Call get_call(const Frame *frame) {
  const long *registers = frame->registers;
  return (Call){
      .number = (int)registers[REG_RAX],
      .args = {{registers[REG_RDI]},
               {registers[REG_RSI]},
               {registers[REG_RDX]},
               {registers[REG_R10]},
               {registers[REG_R8]},
               {registers[REG_R9]}},
  };
}

CloneArguments get_clone_arguments(const Call *call) {
  return (CloneArguments){
      .flags = call->args[0].value,
      .stack = call->args[1].value,
      .parent_id = call->args[2].pointer,
      .child_id = call->args[3].pointer,
      .thread_pointer = call->args[4].value,
  };
}

void set_result(Frame *frame, long result) {
  frame->registers[REG_RAX] = result;
}

void repeat_call(Frame *frame, const Call *call) {
  enum { SYSCALL_BYTES = 2 };
  frame->registers[REG_RAX] = call->number;
  frame->registers[REG_RIP] -= SYSCALL_BYTES;
}

long get_program_counter(const Frame *frame) {
  return frame->registers[REG_RIP];
}

long get_stack_pointer(const Frame *frame) {
  return frame->registers[REG_RSP];
}

void set_stack_pointer(Frame *frame, long address) {
  frame->registers[REG_RSP] = address;
}

int measure_vector_state(const Frame *frame) {
  // `extended_size` in the kernel's `_fpx_sw_bytes`.
  enum { SIZE_OFFSET = 468 };
  return *(const int *)(frame->vector_state + SIZE_OFFSET);
}

// From `top` downward, the copy has the vector state, room for a siginfo, the frame and a return
// address.
static Frame *copy_frame(const Frame *frame, long top, long return_address) {
  const long vector_state = (top - measure_vector_state(frame)) & -64;
  Frame *copy = (Frame *)((vector_state - sizeof(siginfo_t) - sizeof(Frame)) & -16);
  *copy = *frame;
  copy->vector_state =
      memcpy((void *)vector_state, frame->vector_state, measure_vector_state(frame));
  ((long *)copy)[-1] = return_address;
  return copy;
}

Frame *start_coroutine(Coroutine *coroutine, const Frame *parent, stack_t stack) {
  // What `switch_coroutine` pops: six registers and the return address.
  enum { SAVED_BYTES = 7 * sizeof(long) };
  Frame *frame =
      copy_frame(parent, (long)stack.ss_sp + (long)stack.ss_size, (long)return_from_trap);
  frame->stack = stack;
  coroutine->stack_pointer = (long)frame - SAVED_BYTES;
  __asm__ volatile("rdfsbase %0" : "=r"(coroutine->thread_pointer));
  return frame;
}

Frame *push_signal_frame(Frame *frame, long top, const SignalAction *action,
                         const siginfo_t *info) {
  enum { DIRECTION_FLAG = 0x400 };
  Frame *saved = copy_frame(frame, top, action->restorer);
  long *registers = frame->registers;
  registers[REG_RIP] = action->handler;
  registers[REG_RSP] = (long)saved - (long)sizeof(long);
  registers[REG_RDI] = info->si_signo;
  registers[REG_RSI] = (long)memcpy(saved + 1, info, sizeof *info);
  registers[REG_RDX] = (long)saved;
  registers[REG_RAX] = 0;
  registers[REG_EFL] &= ~DIRECTION_FLAG;
  return saved;
}

const Frame *pop_signal_frame(Frame *frame) {
  const Frame *saved = (const Frame *)frame->registers[REG_RSP];
  memcpy(frame->registers, saved->registers, sizeof frame->registers);
  memcpy(frame->vector_state, saved->vector_state, measure_vector_state(frame));
  return saved;
}
