// The calls that start, group and wait for threads and processes.
import { encodeIntegers, hasFlag, pageBytes, readLong } from '../../abi.ts';
import { fail, refuse } from '../../errors.ts';
import type { GuestMemory } from '../../guest-memory.ts';
import type { Arguments } from '../../protocol.ts';
import { forkProcess, replaceProgram } from '../lifecycle.ts';
import { describeEnd, encodeSignal, signalInfoBytes, signalNumbers } from '../signals.ts';
import type { Calls, Outcome, Process } from '../state.ts';

const cloneFlags = {
  /** `CLONE_VM`, `CLONE_FS`, `CLONE_FILES`, `CLONE_SIGHAND` and `CLONE_THREAD` */
  thread: 0x10f00,
  /** `CLONE_VM` and `CLONE_VFORK` */
  vfork: 0x4100,
  /** Those on IDs and thread-local storage, which the guest handles, and two without an effect. */
  other: 0x17c0000,
} as const;
const maxProcesses = 512;

function clone(process: Process, [given]: Arguments): number {
  const { kernel, threads } = process;
  const flags = given & ~cloneFlags.other;
  if (process.parent?.borrower === process) refuse('a clone in the child of a vfork');
  if (flags === cloneFlags.thread) {
    threads.set(++kernel.lastId, threads.get(process.pid) ?? '');
    return kernel.lastId;
  }
  const isVfork = flags === (cloneFlags.vfork | signalNumbers.child);
  if (!isVfork && flags !== signalNumbers.child)
    refuse(`clone with the flags 0x${given.toString(16)}`);
  if (kernel.processes.size >= maxProcesses) refuse(`more than ${maxProcesses} processes`);
  return forkProcess(process, isVfork).pid;
}

const maxStringBytes = 32 * pageBytes;

function loadString(memory: GuestMemory, address: number): string {
  for (let text = ''; text.length < maxStringBytes;) {
    const at = address + text.length;
    // The next page may not be mapped.
    text += memory.load(at, pageBytes - (at % pageBytes)).toString('latin1');
    if (text.includes('\0')) return text.slice(0, text.indexOf('\0'));
  }
  return fail('E2BIG');
}

function loadStrings(memory: GuestMemory, address: number): string[] {
  const strings: string[] = [];
  if (address === 0) return strings;
  for (;;) {
    const pointer = readLong(memory.load(address + 8 * strings.length, 8), 0);
    if (pointer === 0) return strings;
    strings.push(loadString(memory, pointer));
  }
}

/** The guest adds the fourth argument. */
function execute(process: Process, [path, args, environment, signalSets]: Arguments): number {
  const { kernel, memory } = process;
  replaceProgram(process, {
    executable: kernel.loader.findExecutable(
      process,
      memory.loadPath(path),
      loadStrings(memory, args),
    ),
    environment: loadStrings(memory, environment),
    signalSets: memory.load(signalSets, 16),
  });
  return 0;
}

/** Interprets the first argument of `kill` and `wait4`. */
export function selectProcesses(caller: Process, id: number): Process[] {
  return [...caller.kernel.processes.values()].filter(({ pid, group }) =>
    id > 0 ? pid === id : id === -1 || group === (-id || caller.group),
  );
}

const waitFlags = { noHang: 1, keep: 0x1000000 } as const;
const usageBytes = 144;

function waitForChild(
  process: Process,
  { id, flags, usage }: Readonly<Record<'id' | 'flags' | 'usage', number>>,
  report: (child: Process | undefined) => number,
): Outcome {
  const children = selectProcesses(process, id).filter(({ parent }) => parent === process);
  if (children.length === 0) fail('ECHILD');
  const child = children.find(({ status }) => status !== undefined);
  if (child === undefined && !hasFlag(flags, waitFlags.noHang))
    return { until: process.childWaiters };
  if (child !== undefined && !hasFlag(flags, waitFlags.keep))
    process.kernel.processes.delete(child.pid);
  if (usage !== 0) process.memory.store(usage, Buffer.alloc(usageBytes));
  return report(child);
}

function findProcess(caller: Process, pid: number): Process {
  return pid === 0 ? caller : (caller.kernel.processes.get(pid) ?? fail('ESRCH'));
}

export const processCalls: Calls = {
  clone,
  execve: execute,
  wait4: (process, [id, address, flags, usage]) =>
    waitForChild(process, { id: id | 0, flags, usage }, (child) => {
      if (child?.status !== undefined && address !== 0)
        process.memory.store(address, encodeIntegers(child.status));
      return child?.pid ?? 0;
    }),
  waitid: (process, [kind, id, address, flags, usage]) =>
    waitForChild(process, { id: [-1, id, -id][kind] ?? fail('EINVAL'), flags, usage }, (child) =>
      address === 0
        ? 0
        : process.memory.store(
            address,
            child === undefined ? Buffer.alloc(signalInfoBytes) : encodeSignal(describeEnd(child)),
          ),
    ),
  getppid: ({ parent }) => parent?.pid ?? 1,
  getpgrp: ({ group }) => group,
  getpgid: (process, [pid]) => findProcess(process, pid).group,
  getsid: (process, [pid]) => findProcess(process, pid).session,
  setpgid(caller, [pid, group]) {
    const process = findProcess(caller, pid);
    if (process.session === process.pid) fail('EPERM');
    process.group = group || process.pid;
    return 0;
  },
  setsid(process) {
    if (process.group === process.pid) fail('EPERM');
    process.group = process.pid;
    process.session = process.pid;
    return process.pid;
  },
};
