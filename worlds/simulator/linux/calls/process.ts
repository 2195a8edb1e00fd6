// The calls about the process and its machine.
import { encodeLongs, isArm64, readLong, userId } from '../abi.ts';
import { errors, fail, refuse } from '../errors.ts';
import { drawBytes } from '../files/devices.ts';
import { memoryBytes } from '../files/constant-files.ts';
import { maxFds } from '../protocol.ts';
import type { CallContext, Calls } from './context.ts';

const openFilesLimit = 7;
const maxSignal = 64;
const defaultAction = 0;
/** Four processors, of which a guest uses one at a time. */
const processorMask = 0b1111;

function sendSignal({ pid, signal }: CallContext, to: number, number: number): number {
  if (to !== 0 && Math.abs(to) !== pid) fail('ESRCH');
  if (number < 0 || number > maxSignal) fail('EINVAL');
  if (number > 0) signal(number);
  return 0;
}

export const processCalls: Calls = {
  getpid: ({ pid }) => pid,
  gettid: ({ pid }) => pid,
  getpgid: ({ pid }) => pid,
  getpgrp: ({ pid }) => pid,
  getppid: () => 1,
  getuid: () => userId,
  geteuid: () => userId,
  getgid: () => userId,
  getegid: () => userId,
  getgroups: () => 0,
  setpriority: () => 0,
  sched_yield: () => 0,
  sched_getaffinity: ({ memory }, [, length, address]) =>
    memory.scatter([[address, length]], encodeLongs(processorMask)),
  wait4: () => errors.ECHILD,
  waitid: () => errors.ECHILD,
  kill: (context, [to, number]) => sendSignal(context, to, number),
  tgkill: (context, [to, , number]) => sendSignal(context, to, number),
  rt_sigaction({ memory }, [, action, old]) {
    // A program may restore the default action after its runtime has, where it already applies.
    if (action === 0 || readLong(memory.load(action, 8), 0) !== defaultAction)
      refuse('the system call rt_sigaction');
    return old === 0 ? 0 : memory.store(old, Buffer.alloc(32));
  },
  umask(context, [mask]) {
    const old = context.umask;
    context.umask = mask & 0o777;
    return old;
  },
  uname({ memory, hostname }, [address]) {
    const fields = ['Linux', hostname, '6.1.0', '#1', isArm64 ? 'aarch64' : 'x86_64', '(none)'];
    return memory.store(
      address,
      Buffer.from(fields.map((field) => field.padEnd(65, '\0')).join('')),
    );
  },
  prlimit64({ memory, limits }, [, resource, wanted, address]) {
    const initial = resource === openFilesLimit ? maxFds : -1;
    const old = limits.get(resource) ?? encodeLongs(initial, initial);
    if (wanted !== 0) limits.set(resource, memory.load(wanted, 16));
    return address === 0 ? 0 : memory.store(address, old);
  },
  getrusage: ({ memory }, [, address]) => memory.store(address, Buffer.alloc(144)),
  sysinfo({ memory }, [address]) {
    const info = Buffer.alloc(112);
    info.set(encodeLongs(memoryBytes, memoryBytes / 2), 32);
    // The unit of those sizes.
    info.writeInt32LE(1, 104);
    return memory.store(address, info);
  },
  getrandom: ({ memory, rng }, [address, length]) =>
    memory.scatter([[address, length]], drawBytes(length, rng)),
  nanosleep({ memory }, [address]) {
    const time = memory.load(address, 16);
    const until = 1000 * readLong(time, 0) + readLong(time, 8) / 1e6;
    return until < 0 ? errors.EINVAL : { until, resume: () => 0 };
  },
};
