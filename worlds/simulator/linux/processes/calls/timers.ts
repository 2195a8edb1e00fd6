// The three kinds of timers: the alarm, POSIX timers and `timerfd`.
import {
  encodeIntegers,
  encodeLongs,
  fileTypes,
  hasFlag,
  openFlags,
  pollEvents,
} from '../../abi.ts';
import type { Descriptor } from '../../descriptor.ts';
import { errors, fail } from '../../errors.ts';
import { Inode } from '../../files/inodes.ts';
import type { Arguments } from '../../protocol.ts';
import { sendSignal, signalCodes, signalNumbers } from '../signals.ts';
import type { Calls, Kernel, Process, Timer } from '../state.ts';
import {
  clocks,
  decodeDuration,
  encodeDuration,
  readNowNs,
  toMonotonicNs,
  unitsNs,
} from '../time.ts';

const absoluteFlag = 1;
const notifications = { signal: 0, none: 1, thread: 4 } as const;
const cpuClock = 2;

function createTimer(clock: number, fire: Timer['fire']): Timer {
  return { clock, fire, dueNs: 0, intervalNs: 0 };
}

class TimerFile implements Descriptor {
  readonly inode = new Inode(fileTypes.anonymous, 0o600);
  readonly timer: Timer;
  onChange: (() => void) | undefined;
  expirations = 0;
  readonly #kernel: Kernel;

  constructor(kernel: Kernel, clock: number) {
    this.#kernel = kernel;
    this.timer = createTimer(clock, (expirations) => {
      this.expirations += expirations;
      this.onChange?.();
    });
  }

  read(maxBytes: number): Uint8Array | number {
    const { expirations } = this;
    if (maxBytes < 8) return errors.EINVAL;
    this.expirations = 0;
    return expirations === 0 ? errors.EAGAIN : encodeLongs(expirations);
  }

  write(): number {
    return errors.EINVAL;
  }

  poll(): number {
    return this.expirations > 0 ? pollEvents.input : 0;
  }

  close(): void {
    this.#kernel.armedTimers.delete(this.timer);
  }
}

function getRestNs(process: Process, timer: Timer): number {
  return process.kernel.armedTimers.has(timer)
    ? Math.max(unitsNs.timeval, timer.dueNs - readNowNs(process))
    : 0;
}

/** A time of 0 disarms the timer. */
function arm(process: Process, timer: Timer, timeNs: number, isAbsolute: boolean): void {
  const { kernel } = process;
  kernel.armedTimers.delete(timer);
  if (timeNs === 0) return;
  // Such timers limit or profile computation, which takes no virtual time.
  if (!Object.values<number>(clocks).includes(timer.clock)) {
    process.noteGap(
      `a timer on the clock ${Math.max(timer.clock | 0, cpuClock)}, which never expires`,
      'timer',
    );
    return;
  }
  timer.dueNs = isAbsolute
    ? toMonotonicNs(kernel, timer.clock, timeNs)
    : readNowNs(process) + timeNs;
  kernel.armedTimers.add(timer);
}

/** The addresses of the new and the old setting, each of which may be missing. */
type Exchange = Partial<Record<'wanted' | 'old' | 'flags' | 'unitNs', number>>;

function exchange(
  process: Process,
  timer: Timer,
  { wanted = 0, old = 0, flags = 0, unitNs = unitsNs.timespec }: Exchange,
): number {
  const setting = wanted === 0 ? undefined : process.memory.load(wanted, 32);
  if (old !== 0)
    process.memory.store(
      old,
      Buffer.concat([
        encodeDuration(timer.intervalNs, unitNs),
        encodeDuration(getRestNs(process, timer), unitNs),
      ]),
    );
  if (setting === undefined) return 0;
  timer.intervalNs = decodeDuration(setting, unitNs);
  arm(process, timer, decodeDuration(setting.subarray(16), unitNs), hasFlag(flags, absoluteFlag));
  return 0;
}

function getAlarm(process: Process): Timer {
  const timer =
    process.timers.get(0) ??
    createTimer(clocks.monotonic, () =>
      sendSignal(process, { number: signalNumbers.alarm, code: signalCodes.kernel }),
    );
  process.timers.set(0, timer);
  return timer;
}

function exchangeInterval(process: Process, which: number, wanted: number, old: number): number {
  const timer = which === 0 ? getAlarm(process) : createTimer(cpuClock, () => undefined);
  return exchange(process, timer, { wanted, old, unitNs: unitsNs.timeval });
}

function createPosixTimer(process: Process, [clock, eventAddress, idAddress]: Arguments): number {
  const id = ++process.kernel.lastId;
  const event =
    eventAddress === 0
      ? encodeIntegers(id, 0, signalNumbers.alarm, notifications.signal)
      : process.memory.load(eventAddress, 20);
  const notification = event.readInt32LE(12);
  const signal = {
    number: notification === notifications.none ? 0 : event.readInt32LE(8),
    thread: notification === notifications.thread ? event.readInt32LE(16) : undefined,
    code: signalCodes.timer,
    sender: id,
    value: event.subarray(0, 8),
  };
  process.timers.set(
    id,
    createTimer(clock, () => sendSignal(process, signal)),
  );
  return process.memory.store(idAddress, encodeIntegers(id));
}

function getPosixTimer({ timers }: Process, id: number): Timer {
  return timers.get(id) ?? fail('EINVAL');
}

function getTimerFile({ descriptors }: Process, fd: number): TimerFile {
  const { target } = descriptors.get(fd);
  return target instanceof TimerFile ? target : fail('EINVAL');
}

export const timerCalls: Calls = {
  alarm(process, [seconds]) {
    const timer = getAlarm(process);
    const restNs = getRestNs(process, timer);
    timer.intervalNs = 0;
    arm(process, timer, 1e9 * (seconds >>> 0), false);
    return Math.ceil(restNs / 1e9);
  },
  setitimer: (process, [which, wanted, old]) => exchangeInterval(process, which, wanted, old),
  getitimer: (process, [which, old]) => exchangeInterval(process, which, 0, old),
  timer_create: createPosixTimer,
  timer_settime: (process, [id, flags, wanted, old]) =>
    exchange(process, getPosixTimer(process, id), { flags, wanted, old }),
  timer_gettime: (process, [id, old]) => exchange(process, getPosixTimer(process, id), { old }),
  timer_delete(process, [id]) {
    process.kernel.armedTimers.delete(getPosixTimer(process, id));
    process.timers.delete(id);
    return 0;
  },
  timerfd_create: ({ descriptors, kernel }, [clock, flags]) =>
    descriptors.add(new TimerFile(kernel, clock), openFlags.readWrite | flags),
  timerfd_settime(process, [fd, flags, wanted, old]) {
    const file = getTimerFile(process, fd);
    file.expirations = 0;
    return exchange(process, file.timer, { flags, wanted, old });
  },
  timerfd_gettime: (process, [fd, old]) =>
    exchange(process, getTimerFile(process, fd).timer, { old }),
};
