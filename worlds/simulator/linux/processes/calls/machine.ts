// The calls about the machine and its user. It has one processor, and the user has no privileges.
import { encodeIntegers, encodeLongs, userId } from '../../abi.ts';
import { errors } from '../../errors.ts';
import type { Arguments } from '../../protocol.ts';
import { maxThreadNameBytes } from '../lifecycle.ts';
import type { Call, Calls, PendingCall, Process } from '../state.ts';

const options = { setParentDeathSignal: 1, getDumpable: 3, setName: 15, getName: 16 } as const;
/** These concern core dumps, capabilities, timer slack, privileges, huge pages, debuggers and the names of mappings. */
const harmlessOptions = new Set([4, 8, 23, 29, 38, 41, 42, 0x59616d61, 0x53564d41]);

function controlProcess(
  process: Process,
  [option, value]: Arguments,
  { request: { thread } }: PendingCall,
): number {
  const { memory, threads } = process;
  switch (option) {
    case options.setParentDeathSignal:
      process.parentDeathSignal = value;
      return 0;
    case options.getDumpable:
      return 1;
    case options.setName:
      threads.set(thread, memory.loadPath(value).slice(0, maxThreadNameBytes));
      return 0;
    case options.getName:
      return memory.store(value, Buffer.from(`${threads.get(thread) ?? ''}\0`, 'latin1'));
    default:
      if (harmlessOptions.has(option)) return 0;
      process.noteGap(`prctl with the option ${option}`, 'prctl');
      return errors.EINVAL;
  }
}

/** Stores a value at each address that is not null. */
function fill({ memory }: Process, addresses: readonly number[], value: Buffer): number {
  for (const address of addresses) if (address !== 0) memory.store(address, value);
  return 0;
}

function keepIds(count: number): Call {
  return (_, args) =>
    args.slice(0, count).every((id) => id === userId || (id | 0) === -1) ? 0 : errors.EPERM;
}

const capabilityVersions = { first: 0x19980330, latest: 0x20080522 } as const;
const tickNs = 1e7;

export const machineCalls: Calls = {
  prctl: controlProcess,
  sched_getaffinity: ({ memory }, [, length, address]) =>
    memory.scatter([[address, length]], encodeLongs(1)),
  sched_getparam: (process, [, address]) => fill(process, [address], encodeIntegers(0)),
  getcpu: (process, args) => fill(process, args.slice(0, 2), encodeIntegers(0)),
  // The kernel returns 20 minus the nice value.
  getpriority: () => 20,
  // `ADDR_NO_RANDOMIZE`. A sanitizer that does not see it executes its program again.
  personality: () => 0x40000,
  clock_getres: (process, [, address]) => fill(process, [address], encodeLongs(0, 1)),
  times(process, [address]) {
    fill(process, [address], encodeLongs(0, 0, 0, 0));
    return Math.floor(process.kernel.nowNs / tickNs);
  },
  getresuid: (process, args) => fill(process, args.slice(0, 3), encodeIntegers(userId)),
  getresgid: (process, args) => fill(process, args.slice(0, 3), encodeIntegers(userId)),
  setuid: keepIds(1),
  setgid: keepIds(1),
  setreuid: keepIds(2),
  setregid: keepIds(2),
  setresuid: keepIds(3),
  setresgid: keepIds(3),
  setfsuid: () => userId,
  setfsgid: () => userId,
  setgroups: () => errors.EPERM,
  capget(process, [header, address]) {
    const isFirst = process.memory.load(header, 4).readUInt32LE() === capabilityVersions.first;
    if (!isFirst) process.memory.store(header, encodeIntegers(capabilityVersions.latest));
    return fill(process, [address], Buffer.alloc(isFirst ? 12 : 24));
  },
};
