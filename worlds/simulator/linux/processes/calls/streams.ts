// What blocking sockets and pipes add to the common calls: a write sends everything, a call can time
// out, and a broken pipe raises a signal.
import { encodeIntegers, hasFlag, openFlags } from '../../abi.ts';
import type { Wait } from '../../calls/context.ts';
import { makeCall } from '../../calls/index.ts';
import { getSocket, loadMessage, messageFlags } from '../../calls/sockets.ts';
import type { Description } from '../../descriptor-table.ts';
import { errors, fail } from '../../errors.ts';
import { type Span, countBytes, skipBytes } from '../../guest-memory.ts';
import { Socket, socketTypes } from '../../network/socket.ts';
import type { Arguments } from '../../protocol.ts';
import { sendSignal, signalNumbers } from '../signals.ts';
import type { Call, Calls, Outcome, Process, Sleep } from '../state.ts';
import { encodeDuration, loadTimeout, unitsNs } from '../time.ts';

type TimeoutName = 'SO_RCVTIMEO' | 'SO_SNDTIMEO';

const socketLevel = 1;
const timeoutNames: Readonly<Record<number, TimeoutName>> = {
  20: 'SO_RCVTIMEO',
  21: 'SO_SNDTIMEO',
};
const waitForAll = 0x100;
const waitForOne = 0x10000;

function getTimeoutNs({ target }: Description, name: TimeoutName): number | undefined {
  const timeoutNs = target instanceof Socket ? target.hints.get(name) : undefined;
  return timeoutNs === 0 ? undefined : timeoutNs;
}

/** Makes a common call, which gives up after the socket's timeout. */
function limitWait(
  name: string,
  timeout: TimeoutName,
  error: number = errors.EAGAIN,
): (process: Process, args: Arguments) => number | Wait | Sleep {
  return (process, args) => {
    const result = makeCall(process, name, args);
    if (typeof result === 'number') return result;
    const description = process.descriptors.get(args[0]);
    const timeoutNs = getTimeoutNs(description, timeout);
    return timeoutNs === undefined
      ? result
      : { on: [description.waiters], timeoutNs, onTimeout: () => error };
  };
}

function findBlockingStream(
  { descriptors }: Process,
  fd: number,
  flags: number,
): Description | undefined {
  const description = descriptors.get(fd);
  const waits =
    !hasFlag(description.flags, openFlags.nonBlocking) && !hasFlag(flags, messageFlags.dontWait);
  return waits && description.target.poll !== undefined ? description : undefined;
}

interface Transfer {
  readonly description: Description;
  readonly timeout: TimeoutName;
  readonly totalBytes: number;
  /** Moves some of the bytes from this position on, and returns their number or an error. */
  readonly move: (position: number) => number;
}

/** Continues a transfer until it is complete. An error, a timeout or a signal cuts it short. */
function complete(transfer: Transfer, movedBytes: number): Outcome {
  const { description, timeout, totalBytes, move } = transfer;
  let position = movedBytes;
  let result = 1;
  while (position < totalBytes && result > 0) {
    result = move(position);
    position += Math.max(0, result);
  }
  if (result !== errors.EAGAIN) return position;
  return {
    on: [description.waiters],
    timeoutNs: getTimeoutNs(description, timeout),
    onTimeout: () => position,
    interrupted: position,
    resume: () => complete(transfer, position),
  };
}

/** Makes a call that sends, and raises SIGPIPE if the stream is broken. */
function beginSend(name: string, flagsAt?: 2 | 3): Call {
  const begin = limitWait(name, 'SO_SNDTIMEO');
  return (process, args, { request: { thread } }) => {
    const flags = flagsAt === undefined ? 0 : args[flagsAt];
    const result = begin(process, args);
    if (result !== errors.EPIPE || hasFlag(flags, messageFlags.noSignal)) return result;
    const { target } = process.descriptors.get(args[0]);
    if (!(target instanceof Socket && target.type === socketTypes.datagram))
      sendSignal(process, { number: signalNumbers.pipe, thread, sender: process.pid });
    return result;
  };
}

type ListSpans = (process: Process, args: Arguments) => readonly Span[];

function createWrite(name: string, listSpans: ListSpans, flagsAt?: 2 | 3): Call {
  const begin = beginSend(name, flagsAt);
  return (process, args, call) => {
    const result = begin(process, args, call);
    if (typeof result !== 'number' || result <= 0) return result;
    const flags = flagsAt === undefined ? 0 : args[flagsAt];
    const description = findBlockingStream(process, args[0], flags);
    if (description === undefined) return result;
    const spans = listSpans(process, args);
    if (countBytes(spans) === result) return result;
    const bytes = process.memory.gather(spans);
    return complete(
      {
        description,
        timeout: 'SO_SNDTIMEO',
        totalBytes: bytes.length,
        move: (position) => description.target.write(bytes.subarray(position)),
      },
      result,
    );
  };
}

const beginSendFile = beginSend('sendfile');

const sendFile: Call = (process, args, call) => {
  const [to, from, offsetAddress, totalBytes] = args;
  const result = beginSendFile(process, args, call);
  if (typeof result !== 'number' || result <= 0) return result;
  const description = findBlockingStream(process, to, 0);
  if (description === undefined || !(description.target instanceof Socket)) return result;
  const move = (position: number): number => {
    const rest = [to, from, offsetAddress, totalBytes - position, 0, 0] as const;
    const moved = makeCall(process, 'sendfile', rest);
    return typeof moved === 'number' ? moved : errors.EAGAIN;
  };
  return complete({ description, timeout: 'SO_SNDTIMEO', totalBytes, move }, result);
};

/** Adds `MSG_WAITALL` to a call that receives. */
function createReceive(name: string, listSpans: ListSpans, flagsAt: 2 | 3): Call {
  const begin = limitWait(name, 'SO_RCVTIMEO');
  return (process, args) => {
    const [fd] = args;
    const flags = args[flagsAt];
    // A peek that waits for everything is refused.
    if (!hasFlag(flags, waitForAll) || hasFlag(flags, messageFlags.peek))
      return begin(process, args);
    const firstArgs: [...Arguments] = [...args];
    firstArgs[flagsAt] = flags & ~waitForAll;
    const result = begin(process, firstArgs);
    if (typeof result !== 'number' || result <= 0) return result;
    const socket = getSocket(process, fd);
    const description = findBlockingStream(process, fd, flags);
    if (description === undefined || socket.type !== socketTypes.stream) return result;
    const spans = listSpans(process, args);
    const totalBytes = countBytes(spans);
    const move = (position: number): number => {
      const bytes = socket.read(totalBytes - position);
      // The guest's cache of the input is out of date.
      socket.onChange?.();
      return typeof bytes === 'number'
        ? bytes
        : process.memory.scatter(skipBytes(spans, position), bytes);
    };
    return complete({ description, timeout: 'SO_RCVTIMEO', totalBytes, move }, result);
  };
}

/** The size of an `mmsghdr`, and the offset of its result. */
const batchEntry = { bytes: 64, lengthAt: 56 } as const;

/** Only the first message of a batch may block. */
function createBatch(transfer: Call): Call {
  return (process, [fd, address, count, flags], call) => {
    for (let index = 0; index < count; index++) {
      const entry = address + index * batchEntry.bytes;
      const result = transfer(
        process,
        [fd, entry, (flags & ~waitForOne) | (index === 0 ? 0 : messageFlags.dontWait), 0, 0, 0],
        call,
      );
      if (typeof result !== 'number' || result < 0) return index === 0 ? result : index;
      process.memory.store(entry + batchEntry.lengthAt, encodeIntegers(result));
    }
    return count;
  };
}

function listBuffer(_: Process, [, address, length]: Arguments): Span[] {
  return [[address, length]];
}

function listMessageSpans(process: Process, [, address]: Arguments): Span[] {
  return loadMessage(process, address).spans;
}

export const streamCalls: Calls = {
  read: limitWait('read', 'SO_RCVTIMEO'),
  readv: limitWait('readv', 'SO_RCVTIMEO'),
  recvfrom: createReceive('recvfrom', listBuffer, 3),
  recvmsg: createReceive('recvmsg', listMessageSpans, 2),
  recvmmsg: createBatch(limitWait('recvmsg', 'SO_RCVTIMEO')),
  accept: limitWait('accept', 'SO_RCVTIMEO'),
  accept4: limitWait('accept4', 'SO_RCVTIMEO'),
  connect: limitWait('connect', 'SO_SNDTIMEO', errors.EINPROGRESS),
  write: createWrite('write', listBuffer),
  writev: createWrite('writev', ({ memory }, [, address, count]) =>
    memory.loadSpans(address, count),
  ),
  sendto: createWrite('sendto', listBuffer, 3),
  sendmsg: createWrite('sendmsg', listMessageSpans, 2),
  sendfile: sendFile,
  sendmmsg: createBatch(limitWait('sendmsg', 'SO_SNDTIMEO')),
  setsockopt(process, args) {
    const [fd, level, number, address, length] = args;
    const name = level === socketLevel ? timeoutNames[number] : undefined;
    if (name === undefined) return makeCall(process, 'setsockopt', args);
    if (length < 16) fail('EINVAL');
    getSocket(process, fd).hints.set(name, loadTimeout(process, address, unitsNs.timeval));
    return 0;
  },
  getsockopt(process, args) {
    const [fd, level, number, address, lengthAddress] = args;
    const { memory } = process;
    const name = level === socketLevel ? timeoutNames[number] : undefined;
    if (name === undefined) return makeCall(process, 'getsockopt', args);
    const value = encodeDuration(getSocket(process, fd).hints.get(name) ?? 0, unitsNs.timeval);
    const length = memory.scatter([[address, memory.load(lengthAddress, 4).readUInt32LE()]], value);
    return memory.store(lengthAddress, encodeIntegers(length));
  },
};
