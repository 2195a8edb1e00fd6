// As in Linux, a change of a descriptor makes it a candidate, and a wait polls only the candidates. A
// level-triggered one stays a candidate for as long as it is ready.
import { epollEventBytes, fileTypes, hasFlag, openFlags, pollEvents } from '../../abi.ts';
import type { Description, Watcher } from '../../descriptor-table.ts';
import type { Descriptor } from '../../descriptor.ts';
import { errors, fail } from '../../errors.ts';
import { Inode } from '../../files/inodes.ts';
import type { Arguments } from '../../protocol.ts';
import type { Calls, Outcome, Process } from '../state.ts';
import { loadTimeout } from '../time.ts';
import { alwaysReported, finishPoll, toTimeoutNs } from './poll.ts';

const modes = { oneShot: 1 << 30, edge: 1 << 31 } as const;
const operations = { add: 1, remove: 2, change: 3 } as const;

interface Interest {
  readonly fd: number;
  readonly description: Description;
  readonly watcher: Watcher;
  events: number;
  /** The program's `epoll_event`, whose data each report repeats. */
  record: Buffer;
}

class Epoll implements Descriptor {
  readonly inode = new Inode(fileTypes.anonymous, 0o600);
  onChange: (() => void) | undefined;
  /** A closed descriptor stays while it has a duplicate, so a number can have several. */
  readonly #interests = new Map<number, readonly Interest[]>();
  readonly #candidates = new Set<Interest>();

  find(fd: number, description: Description): Interest | undefined {
    return this.#interests.get(fd)?.find((each) => each.description === description);
  }

  add(fd: number, description: Description, record: Buffer): void {
    const interest: Interest = {
      fd,
      description,
      record,
      events: 0,
      watcher: () => this.#notice(interest),
    };
    this.#interests.set(fd, [...(this.#interests.get(fd) ?? []), interest]);
    description.watchers.add(interest.watcher);
    this.change(interest, record);
  }

  change(interest: Interest, record: Buffer): void {
    interest.record = record;
    interest.events = record.readInt32LE() | alwaysReported;
    this.#notice(interest);
  }

  remove(interest: Interest): void {
    const { fd, description, watcher } = interest;
    description.watchers.delete(watcher);
    this.#candidates.delete(interest);
    this.#interests.set(fd, this.#interests.get(fd)?.filter((each) => each !== interest) ?? []);
  }

  /** Returns the interests that are ready, with their events in their records. */
  collect(maxCount: number): Interest[] {
    const ready: Interest[] = [];
    for (const interest of this.#candidates) {
      if (ready.length === maxCount) break;
      this.#candidates.delete(interest);
      const events = getEvents(interest);
      if (events === 0) continue;
      interest.record.writeInt32LE(events);
      ready.push(interest);
    }
    for (const interest of ready) {
      if (hasFlag(interest.events, modes.oneShot)) interest.events = 0;
      else if (!hasFlag(interest.events, modes.edge)) this.#candidates.add(interest);
    }
    return ready;
  }

  poll(): number {
    return [...this.#candidates].some((each) => getEvents(each) !== 0) ? pollEvents.input : 0;
  }

  read(): number {
    return errors.EINVAL;
  }

  write(): number {
    return errors.EINVAL;
  }

  close(): void {
    for (const interest of [...this.#interests.values()].flat()) this.remove(interest);
  }

  #notice(interest: Interest): void {
    if (interest.description.holders.size === 0) {
      this.remove(interest);
      return;
    }
    this.#candidates.add(interest);
    this.onChange?.();
  }
}

function getEvents({ description, events }: Interest): number {
  return (description.target.poll?.() ?? 0) & events;
}

function control(
  { descriptors, memory }: Process,
  [epollFd, operation, fd, address]: Arguments,
): number {
  const { target: epoll } = descriptors.find(epollFd) ?? fail('EBADF');
  const description = descriptors.find(fd) ?? fail('EBADF');
  if (description.target.poll === undefined) fail('EPERM');
  if (!(epoll instanceof Epoll) || description.target === epoll) fail('EINVAL');
  const interest = epoll.find(fd, description);
  switch (operation) {
    case operations.add:
      if (interest !== undefined) fail('EEXIST');
      epoll.add(fd, description, memory.load(address, epollEventBytes));
      return 0;
    case operations.change:
      epoll.change(interest ?? fail('ENOENT'), memory.load(address, epollEventBytes));
      return 0;
    case operations.remove:
      epoll.remove(interest ?? fail('ENOENT'));
      return 0;
    default:
      return errors.EINVAL;
  }
}

function wait(process: Process, [fd, address, maxCount]: Arguments, timeoutNs: number): Outcome {
  const { target, waiters } = process.descriptors.find(fd) ?? fail('EBADF');
  if (!(target instanceof Epoll) || (maxCount | 0) <= 0) fail('EINVAL');
  const ready = target.collect(maxCount | 0);
  for (const [index, { record }] of ready.entries())
    process.memory.store(address + index * epollEventBytes, record);
  return finishPoll(process, ready.length, { on: [waiters], timeoutNs });
}

export const epollCalls: Calls = {
  epoll_create: ({ descriptors }) => descriptors.add(new Epoll(), openFlags.readWrite),
  epoll_create1: ({ descriptors }, [flags]) =>
    descriptors.add(new Epoll(), openFlags.readWrite | flags),
  epoll_ctl: control,
  epoll_wait: (process, args) => wait(process, args, toTimeoutNs(args[3])),
  epoll_pwait: (process, args) => wait(process, args, toTimeoutNs(args[3])),
  epoll_pwait2: (process, args) => wait(process, args, loadTimeout(process, args[3])),
};
