// The messages between a guest and the machine. A guest reports each system call with its raw
// arguments, and the machine alone decides what it means. The reply is a list of commands, with which
// the machine reads and writes the guest's memory. go/guest/host/ and native/guest/ implement the other end.
import { noData } from './abi.ts';

/** The kinds of requests, in the order of their numbers. The comments name their arguments. */
const ops = [
  // The address of a page for the machine's use, which gets a seed, and the size of pages.
  // Then the address of a byte that says which of `stallPoints` to report, or 0.
  // The result is 1 for a random schedule.
  'start',
  // The length of the turn and the time until the next timer, in microseconds.
  'wait',
  // The exit code.
  'exit',
  // No reply. The data names what the guest does not support.
  'refuse',
  'call',
  // The data of `load`, or the result of `execute`.
  'answer',
  // No reply. A descriptor, and the number of bytes that the guest has read from its cache.
  'consumed',
  // No reply. A descriptor that was certain to accept the data.
  'written',
  // No reply. The data goes to the node's log.
  'printed',
  // A real signal and its address. The result is the signal to deliver, or 0 to try again.
  'fault',
  // A request that only one kind of guest makes.
  'own',
  // No reply. A call whose thread already waits for `resume`.
  'deferredCall',
] as const;

/** Each command has two numbers, and may have data. A message ends with one of `finish`, `load` and `execute`. */
const commands = {
  /** The result of the request. */
  finish: 0,
  /** An address, to which the data is copied. */
  store: 1,
  /** An address and a length. */
  load: 2,
  /** The number of a real system call. The data has its arguments. */
  execute: 3,
  /** A descriptor and its state. The data is the start of its input. */
  describe: 4,
  /** A blocked thread, which repeats its call. The native guest gets the call's result instead. */
  resume: 5,
  /** The monotonic time in nanoseconds, and the offset of the wall clock in microseconds. */
  setClock: 6,
  /** A signal. The native guest also gets a thread, or 0 for the process, and a `siginfo_t`. */
  raise: 7,
  /** A pending signal that has been read from a `signalfd`. */
  dropSignal: 8,
  /** Gives the real process back to the parent of a `vfork`. */
  endVfork: 9,
  /** A descriptor that was just opened, and the length of its `stat`. The data has that, and then the file. */
  preload: 10,
} as const;

export type Arguments = readonly [number, number, number, number, number, number];

export interface Request {
  readonly op: (typeof ops)[number];
  /** Of a system call. */
  readonly number: number;
  /** Identifies the caller, and is 0 if that cannot be blocked. */
  readonly thread: number;
  readonly args: Arguments;
  /** The data of a system call is a copy of the memory at this address, which saves a `load`. */
  readonly address: number;
  /** Valid only until the next request is read. */
  readonly data: Buffer;
}

/** The bits of a descriptor's state. Above them are the bytes that it is certain to accept. */
export const descriptorStates = {
  /** A read after the cached input gives `EAGAIN`. */
  drained: 1,
  pollable: 2,
  changed: 4,
  blocking: 8,
  /** It is open, and no call on it blocks. */
  file: 16,
  /** It is a socket. While it accepts bytes, it has no error to report. */
  socket: 32,
  writableByte: 256,
} as const;

/** The kinds of points at which the machine can hold a thread, by number. 0 stands for none. */
export const stallPoints = [undefined, 'lock', 'channel'] as const;

export const maxFds = 1 << 14;
/** The result that makes a thread wait for `resume`. */
export const blocked = -4094;
/** The result of an interrupted call that `SA_RESTART` repeats. */
export const restartable = -512;
export const requestHeaderBytes = 80;
/** A guest has fixed buffers, for which these limits suffice. */
export const maxDataBytes = 1 << 16;
export const maxEvents = 48;
export const maxEventBytes = 16_384;

/** Returns the request in this range, or null if it is incomplete. `view` shows the same bytes. */
export function decodeRequest(
  bytes: Buffer,
  view: DataView,
  from: number,
  to: number,
): Request | null {
  const dataAt = from + requestHeaderBytes;
  if (dataAt > to) return null;
  const end = dataAt + view.getInt32(from + 4, true);
  if (end > to) return null;
  const op = ops[view.getInt32(from, true)];
  if (op === undefined) throw new Error('expected a request from the program, got other data');
  const read = (index: number): number =>
    view.getInt32(from + 8 * index + 4, true) * 2 ** 32 + view.getUint32(from + 8 * index, true);
  const isCall = op === 'call' || op === 'deferredCall';
  return {
    op,
    number: isCall ? read(1) : 0,
    thread: isCall ? read(2) : 0,
    address: isCall ? read(3) : 0,
    args:
      isCall || op === 'own'
        ? [read(4), read(5), read(6), read(7), read(8), read(9)]
        : [read(4), read(5), read(6), 0, 0, 0],
    data: end === dataAt ? noData : bytes.subarray(dataAt, end),
  };
}

const lengthBytes = 4;
const commandHeaderBytes = 24;

/** The commands that have not been sent yet. */
export class Message {
  length = lengthBytes;
  #bytes = new Uint8Array(maxEventBytes);
  #view = new DataView(this.#bytes.buffer);

  add(command: keyof typeof commands, a: number, b = 0, data: Uint8Array = noData): void {
    const at = this.length;
    this.length += commandHeaderBytes + data.length;
    if (this.length > this.#bytes.length) {
      const larger = new Uint8Array(2 * this.length);
      larger.set(this.#bytes);
      this.#bytes = larger;
      this.#view = new DataView(this.#bytes.buffer);
    }
    this.#view.setInt32(at, commands[command], true);
    this.#view.setInt32(at + 4, data.length, true);
    this.#setLong(at + 8, a);
    this.#setLong(at + 16, b);
    if (data.length > 0) this.#bytes.set(data, at + commandHeaderBytes);
  }

  /** The result is valid until the next command is added. */
  take(): Uint8Array {
    const { length } = this;
    this.#view.setInt32(0, length, true);
    this.length = lengthBytes;
    return this.#bytes.subarray(0, length);
  }

  #setLong(at: number, value: number): void {
    this.#view.setInt32(at, value, true);
    this.#view.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
  }
}
