// How the guest treats each system call: whether it answers the call itself, and what it sends to the kernel otherwise.
import { epollEventBytes } from '../linux/abi.ts';
import { getCallName } from '../linux/calls/numbers.ts';
import { pointCalls } from '../linux/holds.ts';
import { processor } from './processors.ts';
import { maxCalls, routeFlags } from './protocol.ts';

const split = (names: string): string[] => names.trim().split(/\s+/);
const names = Array.from({ length: maxCalls }, (_, number) => getCallName(number));

/** Simulated by the guest, which passes on the cases that need the host. */
const inProcess = split(`
  read readv recvfrom write writev sendto sendmsg close ppoll pselect6 epoll_pwait epoll_pwait2
  io_pgetevents getsockopt fstat newfstatat brk mmap munmap mremap mprotect madvise mincore
  clock_gettime gettimeofday time nanosleep clock_nanosleep
  rt_sigaction rt_sigprocmask rt_sigpending rt_sigsuspend rt_sigtimedwait rt_sigreturn sigaltstack pause
  clone fork vfork execve exit exit_group getpid gettid
  futex set_tid_address set_robust_list sched_yield arch_prctl`);

const withFirstPath = split('open stat lstat access readlink mkdir unlink rename execve');
const withSecondPath = split('openat newfstatat faccessat faccessat2 readlinkat mkdirat unlinkat');

const routed: Readonly<Record<keyof typeof routeFlags, readonly string[]>> = {
  inProcess,
  // They usually block.
  deferred: split('poll ppoll select pselect6 epoll_wait epoll_pwait epoll_pwait2 fsync fdatasync'),
  // They are deferred if their descriptor is a blocking stream.
  reads: split('read readv recvfrom recvmsg accept accept4'),
  // Other threads and nodes can observe their order.
  stalls: [
    ...split('futex write writev pwrite64 pread64 sendto sendmsg fsync fdatasync msync'),
    ...processor.renameAndUnlink,
  ],
  hasPath: [...withFirstPath, ...withSecondPath],
  isPoint: [...pointCalls],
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
