// Routes each system call as ../routes.ts says.
//
// A forwarded call usually gets its result at once. Otherwise its thread sleeps until the host
// completes the call at the start of a later turn. A call that is likely to block is deferred: it
// leaves with the end of the turn, which saves a round trip.
#include "guest.h"

#include <sched.h>
#include <sys/wait.h>

// `usualPathBytes` in ../../linux/guest-memory.ts.
enum { USUAL_PATH_BYTES = 256 };

static Route get_route(const Call *call) {
  return call->number >= 0 && call->number < MAX_CALLS ? setup.routes[call->number] : (Route){0};
}

// Adds the memory that the host would otherwise have to ask for.
static void attach_memory(Request *request, Route route) {
  if (route.address_argument == 0) return;
  const long address = request->args[route.address_argument - 1];
  const long count =
      route.count_argument == 0 ? 1 : (unsigned)request->args[route.count_argument - 1];
  if (address < PAGE_BYTES) return;
  request->address = address;
  if (route.flags & ROUTE_HAS_PATH) {
    request->length = (int)min(USUAL_PATH_BYTES, PAGE_BYTES - address % PAGE_BYTES);
  } else {
    request->length = (int)min(count * route.item_bytes, MAX_DATA_BYTES);
  }
}

static long await_completion(void) {
  current->result = BLOCKED;
  while (current->result == BLOCKED) {
    if (block(NEVER) != INTERRUPTED) continue;
    current->result = ask_own(OWN_INTERRUPT, current->id);
    // No signal interrupts a call such as fsync.
    while (current->result == BLOCKED) {
      current->wake_ns = NEVER;
      schedule();
    }
  }
  return current->result;
}

long forward_call(const Call *call) {
  const Route route = get_route(call);
  Request request = {.op = OP_CALL, .number = call->number, .thread = current->id};
  memcpy(request.args, call->args, sizeof request.args);
  attach_memory(&request, route);
  if ((route.flags & ROUTE_DEFERRED) ||
      ((route.flags & ROUTE_READS) && is_blocking_stream(call->args[0].integer))) {
    request.op = OP_DEFERRED_CALL;
    post(request, (void *)request.address);
    return await_completion();
  }
  const long result = ask(request, (void *)request.address);
  return result == BLOCKED ? await_completion() : result;
}

static long forward_with_mask(const Call *call, const SignalSet *mask) {
  mask_during_call(mask);
  return forward_call(call);
}

static long answer_in_process(const Call *call) {
  const Argument *args = call->args;
  switch (call->number) {
  case SYS_read:
  case SYS_readv:
  case SYS_recvfrom:
  case SYS_write:
  case SYS_writev:
  case SYS_sendto:
  case SYS_sendmsg:
    return transfer(call);
  case SYS_close:
    return close_descriptor(call);
  case SYS_fstat:
  case SYS_newfstatat:
    return get_file_status(call);
  case SYS_getsockopt:
    return get_socket_option(call);
  case SYS_futex:
    return call_futex(call);
  case SYS_brk:
  case SYS_mmap:
  case SYS_munmap:
  case SYS_mremap:
  case SYS_mprotect:
  case SYS_madvise:
  case SYS_mincore:
    return call_memory(call);
  case SYS_clock_gettime:
  case SYS_gettimeofday:
  case SYS_time:
  case SYS_nanosleep:
  case SYS_clock_nanosleep:
    return call_clock(call);
  case SYS_rt_sigaction:
  case SYS_rt_sigprocmask:
  case SYS_rt_sigpending:
  case SYS_rt_sigsuspend:
  case SYS_rt_sigtimedwait:
  case SYS_sigaltstack:
  case SYS_pause:
    return call_signals(call);
  case SYS_ppoll:
    return forward_with_mask(call, args[3].pointer);
  case SYS_epoll_pwait:
  case SYS_epoll_pwait2:
    return forward_with_mask(call, args[4].pointer);
  case SYS_pselect6:
  case SYS_io_pgetevents:
    return forward_with_mask(call, args[5].pointer == NULL ? NULL : *(SignalSet **)args[5].pointer);
  case SYS_clone:
    return clone_task(call);
  case SYS_fork:
    return clone_task(&(Call){SYS_clone, {{SIGCHLD}}});
  case SYS_vfork:
    return clone_task(&(Call){SYS_clone, {{CLONE_VM | CLONE_VFORK | SIGCHLD}}});
  case SYS_execve:
    return replace_program(call);
  case SYS_exit:
    exit_thread(W_EXITCODE(args[0].integer & 0xff, 0));
  case SYS_exit_group:
    exit_process(W_EXITCODE(args[0].integer & 0xff, 0));
  case SYS_getpid:
    return setup.pid;
  case SYS_gettid:
    return current->id;
  case SYS_set_tid_address:
    current->id_to_clear = args[0].pointer;
    return current->id;
  case SYS_set_robust_list:
    current->robust_list = args[0].pointer;
    return 0;
  case SYS_sched_yield:
    yield();
    return 0;
  default:
    return call_processor(call);
  }
}

long make_call(const Call *call) {
  switch (call->number) {
  case CALL_PREEMPT:
    stall(call->args[0].value);
    return 0;
  case CALL_STALL:
    stall_at_site(call->args[0].value);
    return 0;
  case CALL_HOLD:
    if (slow_point == POINT_EVERY) {
      report_point(call);
    } else {
      hold_at_slow_point();
    }
    return 0;
  default:
    break;
  }
  const Route route = get_route(call);
  if (slow_point == POINT_EVERY && (route.flags & ROUTE_IS_POINT)) report_point(call);
  if (route.flags & ROUTE_STALLS) stall_before_call(call);
  const long result = use_preloaded_file(call);
  if (result != UNANSWERED) return result;
  return route.flags & ROUTE_IN_PROCESS ? answer_in_process(call) : forward_call(call);
}
