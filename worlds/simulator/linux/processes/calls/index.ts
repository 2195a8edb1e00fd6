// The system calls of a process. These add to ../../calls/, and replace the calls that need to know
// about threads, signals or other processes. A call that is in none of the groups is refused by name.
import { commonCalls, makeCall } from '../../calls/index.ts';
import { getCallName } from '../../calls/numbers.ts';
import { Refusal, errors } from '../../errors.ts';
import type { Call, Calls } from '../state.ts';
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

const calls = new Map<number, Call>();

export function findCall(number: number): Call {
  let call = calls.get(number);
  if (call === undefined) {
    call = createCall(getCallName(number));
    calls.set(number, call);
  }
  return call;
}
