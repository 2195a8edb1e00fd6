// The calls that wait for a list of descriptors.
import { alignUp, hasFlag, pollEvents } from '../../abi.ts';
import type { Description } from '../../descriptor-table.ts';
import { fail } from '../../errors.ts';
import { type Arguments, maxFds } from '../../protocol.ts';
import type { Calls, Outcome, PendingCall, Process, Sleep, Waiters } from '../state.ts';
import { encodeDuration, loadTimeout, unitsNs } from '../time.ts';

const { input, output, error, hangUp, invalid } = pollEvents;
export const alwaysReported = error | hangUp;

const freePolls = 64;
const busyPollNs = 1e6;

export function toTimeoutNs(timeoutMs: number): number {
  return (timeoutMs | 0) < 0 ? Infinity : 1e6 * (timeoutMs | 0);
}

/** Returns the number of ready descriptors, or waits. A process that polls in a busy loop also waits a little, so that time passes. */
export function finishPoll(process: Process, count: number, sleep: Sleep): Outcome {
  process.emptyPolls = count === 0 && sleep.timeoutNs === 0 ? process.emptyPolls + 1 : 0;
  if (count > 0) return count;
  if (sleep.timeoutNs !== 0) return sleep;
  return process.emptyPolls > freePolls
    ? { ...sleep, timeoutNs: busyPollNs }
    : (sleep.onTimeout?.() ?? 0);
}

function getEvents({ target }: Description): number {
  return target.poll?.() ?? input | output;
}

const entryBytes = 8;

function poll(process: Process, [address, length]: Arguments, timeoutNs: number): Outcome {
  const { memory, descriptors } = process;
  if (length > maxFds) fail('EINVAL');
  const entries = memory.load(address, entryBytes * length);
  const on: Waiters[] = [];
  let count = 0;
  for (let at = 0; at < entries.length; at += entryBytes) {
    const fd = entries.readInt32LE(at);
    const description = descriptors.find(fd);
    let events = fd < 0 ? 0 : invalid;
    if (description !== undefined) {
      events = getEvents(description) & (entries.readUInt16LE(at + 4) | alwaysReported);
      on.push(description.waiters);
    }
    entries.writeUInt16LE(events, at + 6);
    if (events !== 0) count++;
  }
  memory.store(address, entries);
  return finishPoll(process, count, { on, timeoutNs });
}

/** What makes a descriptor ready in each of the three sets. No socket has urgent data. */
const selectedEvents = [input | hangUp | error, output | error, 0];

function select(process: Process, args: Arguments, call: PendingCall, unitNs: number): Outcome {
  const { memory, descriptors, kernel } = process;
  const limit = Math.min(args[0] | 0, maxFds);
  const timeoutAddress = args[4];
  if (limit < 0) fail('EINVAL');
  const timeoutNs = loadTimeout(process, timeoutAddress, unitNs);
  const on: Waiters[] = [];
  let count = 0;
  const sets = selectedEvents.map((events, index) => {
    const address = args[index + 1] as number;
    const bits = memory.load(address, address === 0 ? 0 : alignUp(limit, 64) / 8);
    const ready = Buffer.alloc(bits.length);
    for (let fd = 0; fd < limit; fd++) {
      const bit = 1 << (fd & 7);
      if (!hasFlag(bits[fd >> 3] ?? 0, bit)) continue;
      const description = descriptors.find(fd) ?? fail('EBADF');
      on.push(description.waiters);
      if (!hasFlag(getEvents(description), events)) continue;
      ready[fd >> 3] = ready.readUInt8(fd >> 3) | bit;
      count++;
    }
    return { address, ready };
  });
  const storeResults = (): number => {
    for (const { address, ready } of sets) memory.store(address, ready);
    if (timeoutAddress !== 0 && timeoutNs > 0 && call.deadlineNs !== undefined)
      memory.store(
        timeoutAddress,
        encodeDuration(Math.max(0, call.deadlineNs - kernel.nowNs), unitNs),
      );
    return count;
  };
  if (count > 0) storeResults();
  return finishPoll(process, count, { on, timeoutNs, onTimeout: storeResults });
}

export const pollCalls: Calls = {
  poll: (process, args) => poll(process, args, toTimeoutNs(args[2])),
  ppoll: (process, args) => poll(process, args, loadTimeout(process, args[2])),
  select: (process, args, call) => select(process, args, call, unitsNs.timeval),
  pselect6: (process, args, call) => select(process, args, call, unitsNs.timespec),
};
