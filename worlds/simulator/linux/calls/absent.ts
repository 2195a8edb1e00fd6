// The features that the simulator lacks, and that fail as on a kernel without them, in every guest.
//
// Programs test for these and fall back to something else: a library that gets `ENOSYS` from
// `io_uring_setup` uses `epoll` and a thread pool instead. Each failure is noted as a gap, so that a
// program without a fallback is not blamed. Any other unknown call is refused, because a program
// would not expect it to fail.
import { Refusal, errors } from '../errors.ts';
import type { CallContext, Calls } from './context.ts';

/** C libraries try these in every process, and do without them. */
const routinelyTried = 'rseq clone3 pkey_alloc get_mempolicy set_mempolicy mbind'.split(' ');

const optional = `
  statx openat2 pidfd_open io_uring_setup io_uring_enter io_uring_register inotify_init inotify_init1
  perf_event_open sched_getattr sched_setattr name_to_handle_at adjtimex clock_adjtime seccomp
  landlock_create_ruleset process_vm_readv keyctl userfaultfd tee`
  .trim()
  .split(/\s+/);

function failWithGap(name: string): Calls[string] {
  return ({ noteGap }) => {
    // Go prints this text of `ENOSYS` in lower case, and C with a capital.
    noteGap(`the system call ${name}`, 'function not implemented');
    return errors.ENOSYS;
  };
}

export const absentCalls: Calls = Object.fromEntries([
  ...routinelyTried.map((name) => [name, () => errors.ENOSYS] as const),
  ...optional.map((name) => [name, failWithGap(name)] as const),
]);

/** The calls whose options programs probe, with the error of an older kernel and a part of its message. */
const probed: Readonly<Record<string, readonly [error: number, symptom: string]>> = {
  socket: [errors.EPROTONOSUPPORT, 'not supported'],
  getsockopt: [errors.ENOPROTOOPT, 'not available'],
  setsockopt: [errors.ENOPROTOOPT, 'not available'],
  ioctl: [errors.ENOTTY, 'ioctl'],
  fcntl: [errors.EINVAL, 'fcntl'],
};

/** If programs probe the options of a call, turns its refusal of an option into an error and a gap. */
export function allowProbes<Context extends CallContext, Rest extends unknown[], Result>(
  name: string,
  call: (context: Context, ...rest: Rest) => Result,
): (context: Context, ...rest: Rest) => Result | number {
  const probe = probed[name];
  if (probe === undefined) return call;
  const [result, symptom] = probe;
  return (context, ...rest) => {
    try {
      return call(context, ...rest);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      context.noteGap(error.message, symptom);
      return result;
    }
  };
}
