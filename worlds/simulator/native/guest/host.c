// The pipes to the host.
//
// Requests without a reply collect in an outbox, and leave with the next one that needs a reply. A
// reply is a series of commands, the last of which has the result. The host ends a process by
// closing the pipes.
#include "guest.h"

#include <poll.h>

static char outbox[4 * MAX_DATA_BYTES];
static long outbox_length;

// Changes whenever the host may have changed a file or a descriptor: at a reply, and at a close
// that needs none.
long file_epoch;

// The host attempts a deferred call only at the next call that needs a reply, or when the turn
// ends.
bool has_deferred_call;

static struct {
  // Includes this field.
  int length;
  char commands[32 * MAX_DATA_BYTES];
} inbox;

static _Noreturn void quit(void) {
  for (;;) KERNEL(exit_group, 0);
}

// Returns the number of bytes that a read or write has moved.
static long check_transfer(long result) {
  if (result == -EINTR) return 0;
  if (result <= 0) quit();
  return result;
}

static void flush(void) {
  for (long sent = 0; sent < outbox_length;) {
    sent += check_transfer(KERNEL(write, REQUEST_FD, outbox + sent, outbox_length - sent));
  }
  outbox_length = 0;
}

static void receive(void) {
  long length = 0;
  file_epoch++;
  while (length < (long)sizeof inbox.length || length < inbox.length) {
    length +=
        check_transfer(KERNEL(read, REPLY_FD, (char *)&inbox + length, sizeof inbox - length));
  }
}

void post(Request request, const void *data) {
  const long length = (long)sizeof request + request.length;
  if (outbox_length + length > (long)sizeof outbox) flush();
  memcpy(outbox + outbox_length, &request, sizeof request);
  if (data != NULL) memcpy(outbox + outbox_length + sizeof request, data, request.length);
  outbox_length += length;
  if (request.op == OP_DEFERRED_CALL) has_deferred_call = true;
  if (request.op == OP_CALL || request.op == OP_WAIT) has_deferred_call = false;
}

static void execute(const Command *command) {
  Call call = {.number = command->first};
  memcpy(call.args, command->data, command->length);
  post((Request){.op = OP_ANSWER, .args = {call_kernel(&call)}}, NULL);
}

static void resume(Thread *thread, long result) {
  thread->result = result;
  thread->wake_ns = 0;
}

static void carry_out(const Command *command) {
  switch (command->kind) {
  case COMMAND_FINISH:
    break;
  case COMMAND_STORE:
    memcpy((void *)command->first, command->data, command->length);
    break;
  case COMMAND_LOAD:
    post((Request){.op = OP_ANSWER, .length = (int)command->second}, (void *)command->first);
    break;
  case COMMAND_EXECUTE:
    execute(command);
    break;
  case COMMAND_DESCRIBE:
    describe_stream(command->first, command->second, command->data, command->length);
    break;
  case COMMAND_RESUME:
    resume(find_thread(command->first), command->second);
    break;
  case COMMAND_SET_CLOCK:
    set_clock(command->first, command->second * MICROSECOND);
    begin_turn();
    break;
  case COMMAND_RAISE:
    raise_signal(find_thread(command->second), (const siginfo_t *)command->data);
    break;
  case COMMAND_DROP_SIGNAL:
    drop_signal((int)command->first);
    break;
  case COMMAND_END_VFORK:
    end_vfork();
    break;
  case COMMAND_PRELOAD:
    preload_file((int)command->first, command->second, command->data, command->length);
    break;
  }
}

long await_reply(void) {
  for (;;) {
    flush();
    receive();
    for (const char *next = inbox.commands; next < (char *)&inbox + inbox.length;) {
      const Command *command = (const Command *)next;
      if (command->kind == COMMAND_FINISH) return command->first;
      carry_out(command);
      next = command->data + command->length;
    }
  }
}

long ask(Request request, const void *data) {
  report_held_signals();
  post(request, data);
  return await_reply();
}

long ask_own(OwnRequest kind, long argument) {
  return ask((Request){.op = OP_OWN, .args = {kind, argument}}, NULL);
}

void refuse(const char *what) {
  ask((Request){.op = OP_REFUSE, .length = (int)strlen(what)}, what);
  quit();
}

void exit_if_abandoned(void) {
  struct pollfd replies = {.fd = REPLY_FD};
  const struct timespec no_wait = {0};
  if (KERNEL(ppoll, &replies, 1, &no_wait) > 0) quit();
}
