import { errors, refuse } from '../errors.ts';
import type { Arguments } from '../protocol.ts';
import { absentCalls, allowProbes } from './absent.ts';
import { attributeCalls } from './attributes.ts';
import type { CallContext, CallResult, Calls } from './context.ts';
import { descriptorCalls } from './descriptors.ts';
import { fileCalls } from './files.ts';
import { memoryCalls } from './memory.ts';
import { metadataCalls } from './metadata.ts';
import { isNewerCall } from './numbers.ts';
import { atFlags, pathCalls, workingDirectory as cwd } from './paths.ts';
import { processCalls } from './process.ts';
import { optionCalls } from './socket-options.ts';
import { socketCalls } from './sockets.ts';
import { transferCalls } from './transfers.ts';

const calls = new Map(
  [
    absentCalls,
    attributeCalls,
    descriptorCalls,
    fileCalls,
    memoryCalls,
    metadataCalls,
    optionCalls,
    pathCalls,
    processCalls,
    socketCalls,
    transferCalls,
  ].flatMap((table: Calls) =>
    Object.entries(table).map(([name, call]) => [name, allowProbes(name, call)] as const),
  ),
);

/** Older calls, as special cases of their successors. */
const successors: Readonly<Record<string, (args: Arguments) => readonly [string, ...number[]]>> = {
  accept: ([fd, address, length]) => ['accept4', fd, address, length],
  access: ([path, mode]) => ['faccessat2', cwd, path, mode],
  faccessat: ([at, path, mode]) => ['faccessat2', at, path, mode],
  chmod: ([path, mode]) => ['fchmodat2', cwd, path, mode],
  fchmodat: ([at, path, mode]) => ['fchmodat2', at, path, mode],
  getrlimit: ([resource, old]) => ['prlimit64', 0, resource, 0, old],
  setrlimit: ([resource, limit]) => ['prlimit64', 0, resource, limit],
  link: ([from, to]) => ['linkat', cwd, from, cwd, to],
  lstat: ([path, stat]) => ['newfstatat', cwd, path, stat, atFlags.noFollow],
  stat: ([path, stat]) => ['newfstatat', cwd, path, stat],
  mkdir: ([path, mode]) => ['mkdirat', cwd, path, mode],
  open: ([path, flags, mode]) => ['openat', cwd, path, flags, mode],
  pipe: ([fds]) => ['pipe2', fds],
  readlink: ([path, buffer, length]) => ['readlinkat', cwd, path, buffer, length],
  rename: ([from, to]) => ['renameat2', cwd, from, cwd, to],
  renameat: ([fromAt, from, toAt, to]) => ['renameat2', fromAt, from, toAt, to],
  rmdir: ([path]) => ['unlinkat', cwd, path, atFlags.removeDirectory],
  symlink: ([target, path]) => ['symlinkat', target, cwd, path],
  unlink: ([path]) => ['unlinkat', cwd, path],
};

for (const [name, convert] of Object.entries(successors)) {
  calls.set(name, (context, args) => {
    const [successor, a = 0, b = 0, c = 0, d = 0] = convert(args);
    return makeCall(context, successor, [a, b, c, d, 0, 0]);
  });
}

/** The calls that are the same for every guest. */
export const commonCalls: Calls = Object.fromEntries(calls);

/** Makes a system call, or refuses it by name. */
export function makeCall(context: CallContext, name: string, args: Arguments): CallResult {
  const call = calls.get(name);
  if (call !== undefined) return call(context, args);
  return isNewerCall(name) ? errors.ENOSYS : refuse(`the system call ${name}`);
}
