import { fileTypes, hasFlag, noData, openFlags } from './abi.ts';
import type { Descriptor } from './descriptor.ts';
import { fail } from './errors.ts';
import { type Message, descriptorStates, maxEventBytes, maxEvents, maxFds } from './protocol.ts';

/** An open file description, which the duplicates of a descriptor share. */
export interface Description {
  readonly target: Descriptor;
  /** The access mode and the status flags. */
  flags: number;
  /** The descriptors of all processes, and the messages in transit. The last one closes it. */
  readonly holders: Set<Watcher>;
  /** The blocked calls that use it. They keep it open too. */
  blockedCalls: number;
  /** These do not keep it open. */
  readonly watchers: Set<Watcher>;
  /** Wake the threads that are blocked on it. */
  readonly waiters: (() => void)[];
}

/** Is called when a description has changed. */
export type Watcher = () => void;

/** The description that a descriptor had when a call began to wait on it. */
export interface HeldDescription {
  readonly fd: number;
  readonly description: Description;
}

export function releaseDescription(description: Description, holder: Watcher): void {
  description.holders.delete(holder);
  closeIfUnused(description);
}

export function closeIfUnused({ target, holders, blockedCalls, watchers }: Description): void {
  if (holders.size > 0 || blockedCalls > 0) return;
  target.onChange = undefined;
  target.close();
  for (const notify of watchers) notify();
}

/** The descriptors of one process, and what its guest has yet to learn about them. */
export class DescriptorTable {
  readonly pid: number;
  readonly closedOnExec = new Set<number>();
  /** Set while a blocked call continues, because another thread may have closed or reused its number. */
  held: HeldDescription | undefined;
  readonly #open: (Description | undefined)[] = [];
  readonly #holders: Watcher[] = [];
  readonly #changed = new Set<number>();
  /** The current call may have changed these. */
  readonly #used: number[] = [];
  readonly #onChange: (() => void) | undefined;

  constructor(pid: number, onChange?: () => void) {
    this.pid = pid;
    this.#onChange = onChange;
  }

  add(target: Descriptor, flags: number): number {
    const description: Description = {
      target,
      flags: flags & ~openFlags.closeOnExec,
      holders: new Set(),
      blockedCalls: 0,
      watchers: new Set(),
      waiters: [],
    };
    target.onChange = () => {
      for (const notify of description.holders) notify();
      for (const notify of description.watchers) notify();
      while (description.waiters.length > 0) description.waiters.shift()?.();
    };
    return this.duplicate(description, 0, hasFlag(flags, openFlags.closeOnExec));
  }

  /** Gives a description the lowest free number from `minFd` on. */
  duplicate(description: Description, minFd: number, closesOnExec: boolean): number {
    let fd = minFd;
    while (this.has(fd)) fd++;
    if (fd >= maxFds) {
      if (description.holders.size === 0) description.target.close();
      fail('EMFILE');
    }
    this.#open[fd] = description;
    const holder = (): void => {
      this.#changed.add(fd);
      this.#onChange?.();
    };
    this.#holders[fd] = holder;
    description.holders.add(holder);
    if (closesOnExec) this.closedOnExec.add(fd);
    this.#used.push(fd);
    return fd;
  }

  has(fd: number): boolean {
    return this.#open[fd] !== undefined;
  }

  list(): number[] {
    return [...this.#open.keys()].filter((fd) => this.has(fd));
  }

  /** Returns the description for a call that does not change it. */
  find(fd: number): Description | undefined {
    return this.held?.fd === fd ? this.held.description : this.#open[fd];
  }

  /** Creates the table of a child process. */
  copy(pid: number): DescriptorTable {
    const table = new DescriptorTable(pid);
    for (const fd of this.list()) table.duplicate(this.get(fd), fd, this.closedOnExec.has(fd));
    return table;
  }

  /** Returns the description for a system call, after which the guest's cache of it is replaced. */
  get(fd: number): Description {
    const description = this.find(fd) ?? fail('EBADF');
    this.#used.push(fd);
    return description;
  }

  /** Returns the target of a call that the guest has answered from its cache. */
  getCached(fd: number): Descriptor {
    return (this.#open[fd] as Description).target;
  }

  close(fd: number): void {
    const description = this.get(fd);
    this.#open[fd] = undefined;
    this.#changed.delete(fd);
    this.closedOnExec.delete(fd);
    description.target.inode.locks?.release(this);
    releaseDescription(description, this.#holders[fd] as Watcher);
  }

  closeAll(): void {
    for (const fd of this.#open.keys()) if (this.has(fd)) this.close(fd);
  }

  hasEvents(): boolean {
    return this.#changed.size > 0;
  }

  describeUsed(message: Message): void {
    for (let fd = this.#used.pop(); fd !== undefined; fd = this.#used.pop())
      message.add('describe', fd, this.#getState(fd, 0));
  }

  describeChanged(message: Message): void {
    let count = 0;
    for (const fd of this.#changed) {
      this.#changed.delete(fd);
      const { target, holders } = this.#open[fd] as Description;
      const isCached = holders.size === 1 && target.isReadable !== undefined;
      const input = (isCached ? target.peek?.(maxEventBytes) : undefined) ?? noData;
      message.add(
        'describe',
        fd,
        descriptorStates.changed + this.#getState(fd, input.length),
        input,
      );
      if (++count === maxEvents) break;
    }
  }

  #getState(fd: number, cachedBytes: number): number {
    const description = this.#open[fd];
    if (description === undefined) return 0;
    const { target, flags, holders } = description;
    const { drained, pollable, blocking, socket, writableByte } = descriptorStates;
    if (target.poll === undefined) return descriptorStates.file;
    const kind = pollable + (hasFlag(flags, openFlags.nonBlocking) ? 0 : blocking);
    // The caches of duplicates would contradict each other.
    if (holders.size > 1) return kind;
    const isDrained =
      hasFlag(flags, openFlags.nonBlocking) && target.isReadable?.(cachedBytes) === false;
    return (
      kind +
      (isDrained ? drained : 0) +
      (target.inode.type === fileTypes.socket ? socket : 0) +
      writableByte * (target.countWritableBytes?.() ?? 0)
    );
  }
}
