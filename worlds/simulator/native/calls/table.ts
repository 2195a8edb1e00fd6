// Every system call of a native program is in one of these groups. Any other is refused by name.
import { commonCalls, makeCall } from '../../linux/calls/index.ts';
import { getCallName } from '../../linux/calls/numbers.ts';
import { Refusal, errors } from '../../linux/errors.ts';
import type { Call, Calls } from '../kernel/state.ts';
import { maxCalls, routeFlags } from '../protocol.ts';
import { epollEventBytes } from '../x86-64/layout.ts';
import { aioCalls } from './aio.ts';
import { epollCalls } from './epoll.ts';
import { eventCalls } from './event-counter.ts';
import { fileCalls } from './files.ts';
import { flaggedTransferCalls } from './flagged-transfers.ts';
import { interfaceCalls } from './interfaces.ts';
import { machineCalls } from './machine.ts';
import { memoryCalls } from './memory.ts';
import { pollCalls } from './poll.ts';
import { processCalls } from './processes.ts';
import { signalCalls } from './signals.ts';
import { streamCalls } from './streams.ts';
import { timerCalls } from './timers.ts';

const split = (names: string): string[] => names.trim().split(/\s+/);

/** Simulated by the guest, which passes on the cases that need the host. */
const inProcess = split(`
  read readv recvfrom write writev sendto sendmsg close ppoll pselect6 epoll_pwait epoll_pwait2
  getsockopt fstat newfstatat brk mmap munmap mremap mprotect madvise mincore
  clock_gettime gettimeofday time nanosleep clock_nanosleep
  rt_sigaction rt_sigprocmask rt_sigpending rt_sigsuspend rt_sigtimedwait rt_sigreturn sigaltstack pause
  clone fork vfork execve exit exit_group getpid gettid
  futex set_tid_address set_robust_list sched_yield arch_prctl`);

/** Simulated by the host. */
const simulated: Calls = {
  ...commonCalls,
  ...aioCalls,
  ...epollCalls,
  ...eventCalls,
  ...fileCalls,
  ...flaggedTransferCalls,
  ...interfaceCalls,
  ...machineCalls,
  ...memoryCalls,
  ...pollCalls,
  ...processCalls,
  ...signalCalls,
  ...streamCalls,
  ...timerCalls,
};

/** These return 0, since they change nothing on a machine with one processor and no swap. */
const harmless = split(`
  sched_setaffinity sched_setparam sched_setscheduler sched_getscheduler sched_get_priority_min
  sched_get_priority_max ioprio_set ioprio_get mlock2 membarrier`);

/** These fail with `ENOSYS`, as in many containers, and standard libraries do without them. */
const optional = split(`
  rseq clone3 statx openat2 pidfd_open pkey_alloc get_mempolicy set_mempolicy mbind`);

/** These fail with `ENOSYS` too, but a program that fails after one gets no verdict. */
const missing = split(`
  io_uring_setup inotify_init inotify_init1 perf_event_open sched_getattr sched_setattr
  name_to_handle_at adjtimex clock_adjtime seccomp landlock_create_ruleset process_vm_readv personality
  keyctl userfaultfd`);

/** Programs probe the options of these calls. An unknown one fails as on an older kernel, and counts like a missing call. */
const probed: Readonly<Record<string, readonly [error: number, symptom: string]>> = {
  socket: [errors.EPROTONOSUPPORT, 'not supported'],
  getsockopt: [errors.ENOPROTOOPT, 'not available'],
  setsockopt: [errors.ENOPROTOOPT, 'not available'],
  ioctl: [errors.ENOTTY, 'ioctl'],
  fcntl: [errors.EINVAL, 'fcntl'],
};

function allowProbes(call: Call, result: number, symptom: string): Call {
  return (process, args, pending) => {
    try {
      return call(process, args, pending);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      process.noteGap(error.message, symptom);
      return result;
    }
  };
}

function createCall(name: string): Call {
  const what = `the system call ${name}`;
  const failWithGap =
    (error: number, symptom: string): Call =>
    ({ noteGap }) => {
      noteGap(what, symptom);
      return error;
    };
  if (harmless.includes(name)) return () => 0;
  if (optional.includes(name)) return () => errors.ENOSYS;
  if (missing.includes(name)) return failWithGap(errors.ENOSYS, 'not implemented');
  const call = simulated[name] ?? ((process, args) => makeCall(process, name, args));
  const probe = probed[name];
  return probe === undefined ? call : allowProbes(call, ...probe);
}

const names = Array.from({ length: maxCalls }, (_, number) => getCallName(number));
const calls = names.map(createCall);

export function findCall(number: number): Call {
  return calls[number] ?? createCall(String(number));
}

const withFirstPath = split('open stat lstat access readlink mkdir unlink rename execve');
const withSecondPath = split('openat newfstatat faccessat faccessat2 readlinkat mkdirat unlinkat');

const routed: Readonly<Record<keyof typeof routeFlags, readonly string[]>> = {
  inProcess,
  // They usually block.
  deferred: split('poll ppoll select pselect6 epoll_wait epoll_pwait epoll_pwait2 fsync fdatasync'),
  // They are deferred if their descriptor is a blocking stream.
  reads: split('read readv recvfrom recvmsg accept accept4'),
  // Other threads and nodes can observe their order.
  stalls: split(
    'futex write writev pwrite64 pread64 sendto sendmsg fsync fdatasync msync rename unlink',
  ),
  hasPath: [...withFirstPath, ...withSecondPath],
};

/** The memory that the guest sends along with a call. Arguments are counted from 1, and 0 is none. */
const attachments: Readonly<
  Record<string, readonly [addressArgument: number, countArgument: number, itemBytes: number]>
> = {
  ...Object.fromEntries(withFirstPath.map((name) => [name, [1, 0, 0]])),
  ...Object.fromEntries(withSecondPath.map((name) => [name, [2, 0, 0]])),
  write: [2, 3, 1],
  pwrite64: [2, 3, 1],
  sendto: [2, 3, 1],
  connect: [2, 3, 1],
  setsockopt: [4, 5, 1],
  getsockopt: [5, 0, 4],
  getsockname: [3, 0, 4],
  getpeername: [3, 0, 4],
  accept4: [3, 0, 4],
  recvmsg: [2, 0, 56],
  readv: [2, 3, 16],
  writev: [2, 3, 16],
  poll: [1, 2, 8],
  ppoll: [1, 2, 8],
  epoll_ctl: [4, 0, epollEventBytes],
};

/** The `Route` of each call, for guest/calls.c. */
export const routes = Uint8Array.from(
  names.flatMap((name) => [
    Object.entries(routeFlags)
      .filter(([flag]) => routed[flag as keyof typeof routeFlags].includes(name))
      .reduce((all, [, bit]) => all | bit, 0),
    ...(attachments[name] ?? [0, 0, 0]),
  ]),
);
