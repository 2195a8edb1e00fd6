// Kernel AIO on files, which dqlite, Seastar and InnoDB use.
//
// A request is the ordinary call, so the disk and its faults treat both alike. As on Linux, a buffered
// transfer is made within `io_submit`. A direct one is in flight after it: a timer makes it at a moment
// that the seed chooses, with whatever the buffer holds then, and requests can overtake each other.
import { encodeLongs, hasFlag, pageBytes, readLong } from '../../abi.ts';
import { protections } from '../../address-space.ts';
import type { CallResult } from '../../calls/context.ts';
import { makeCall } from '../../calls/index.ts';
import { CallError, errors, fail, refuse } from '../../errors.ts';
import type { Arguments } from '../../protocol.ts';
import {
  type Call,
  type Calls,
  type Outcome,
  type Process,
  type Waiters,
  wakeAll,
} from '../state.ts';
import { clocks, loadTimeout } from '../time.ts';
import type { ProcessImage } from '../loader.ts';
import { type FileTransfer, type PreparedTransfer, prepareTransfer } from './flagged-transfers.ts';
import { memoryCalls } from './memory.ts';

interface AioContext {
  /** The `io_event`s that the program has yet to get. */
  readonly events: Buffer[];
  readonly waiters: Waiters;
  readonly maxRequests: number;
  runningRequests: number;
}

/** By their IDs. A context belongs to an address space, so neither a `fork` nor an `execve` keeps it. */
const contextsByImage = new WeakMap<ProcessImage, Map<number, AioContext>>();

/** The result of a request, or how long it waits before its next step. */
type Step = CallResult;

const commands = { read: 0, write: 1, sync: 2, dataSync: 3, poll: 5, readv: 7, writev: 8 } as const;
/** The size of an `iocb`, and the offsets of its fields. */
const request = {
  bytes: 64,
  transferFlags: 12,
  command: 16,
  fd: 20,
  buffer: 24,
  length: 32,
  offset: 40,
  flags: 56,
  eventFd: 60,
} as const;
const signalsEventFd = 1;
/** `fs.aio-max-nr` */
const maxEvents = 65_536;
/** Linux rounds the capacity of a context up to fill a page. */
const minCapacity = 127;
const sharedAnonymous = 0x21;

function getContext({ image }: Process, id: number): AioContext {
  return contextsByImage.get(image)?.get(id) ?? fail('EINVAL');
}

const setUp: Call = (process, [count, address], call) => {
  const { memory, image } = process;
  if (count <= 0 || readLong(memory.load(address, 8), 0) !== 0) fail('EINVAL');
  if (count > maxEvents) fail('EAGAIN');
  // The ID is the address of a ring of events. Libraries that find no signature there make system calls.
  const mapping: Arguments = [0, pageBytes, protections.read, sharedAnonymous, -1, 0];
  const id = (memoryCalls.mmap as Call)(process, mapping, call);
  if (typeof id !== 'number' || id < 0) return id;
  const contexts = contextsByImage.get(image) ?? new Map<number, AioContext>();
  contextsByImage.set(image, contexts);
  contexts.set(id, {
    events: [],
    waiters: [],
    maxRequests: Math.max(minCapacity, 2 * count),
    runningRequests: 0,
  });
  return memory.store(address, encodeLongs(id));
};

/** Throws the errors that `io_submit` itself reports, and returns a function that starts the request. */
function prepareRequest(process: Process, fields: Buffer): () => Step {
  const command = fields.readUInt16LE(request.command);
  const fd = fields.readInt32LE(request.fd);
  const [address, length] = [readLong(fields, request.buffer), readLong(fields, request.length)];
  process.descriptors.get(fd);
  if (command === commands.sync || command === commands.dataSync)
    return () =>
      makeCall(process, command === commands.sync ? 'fsync' : 'fdatasync', [fd, 0, 0, 0, 0, 0]);
  if (command === commands.poll) process.noteGap('polling with kernel AIO', 'Invalid argument');
  const isVector = command === commands.readv || command === commands.writev;
  if (!isVector && command !== commands.read && command !== commands.write) fail('EINVAL');
  const transfer: FileTransfer = {
    fd,
    isWrite: command === commands.write || command === commands.writev,
    spans: isVector ? process.memory.loadSpans(address, length) : [[address, length]],
    offset: readLong(fields, request.offset),
    flags: fields.readInt32LE(request.transferFlags),
  };
  const prepared = prepareTransfer(process, transfer);
  return prepared.isDirect ? () => sendToDevice(process, transfer, prepared) : prepared.perform;
}

/** Makes a direct transfer at some moment of the time that the device takes for it. */
function sendToDevice(
  process: Process,
  { isWrite, spans }: FileTransfer,
  { file, perform, finish }: PreparedTransfer,
): Step {
  const { memory, rng } = process;
  const durationMs = process.drawSyncMs() * rng.float();
  const delayMs = durationMs * rng.float();
  // The memory of a process that has been killed cannot be read.
  const submitted = isWrite ? memory.gather(spans) : undefined;
  // The request keeps the file, also if its descriptor is closed.
  file.retain();
  return {
    until: delayMs,
    resume() {
      // The data that came with the program's latest call is out of date.
      memory.call = undefined;
      const result = catchError(perform);
      file.release();
      return typeof result === 'number'
        ? { until: durationMs - delayMs, resume: () => result }
        : result;
    },
    // Linux does not let a process end before the device has finished its requests.
    onProcessEnd() {
      if (submitted !== undefined) finish?.(submitted);
      file.release();
    },
  };
}

function submitOne(process: Process, context: AioContext, address: number): number {
  const { memory, descriptors } = process;
  if (context.runningRequests + context.events.length >= context.maxRequests) fail('EAGAIN');
  const fields = memory.load(address, request.bytes);
  const counter = hasFlag(fields.readUInt32LE(request.flags), signalsEventFd)
    ? descriptors.get(fields.readInt32LE(request.eventFd)).target
    : undefined;
  const start = prepareRequest(process, fields);
  context.runningRequests++;
  advance(process, start, (result) => {
    context.runningRequests--;
    // The event begins with the program's own data from the request.
    context.events.push(Buffer.concat([fields.subarray(0, 8), encodeLongs(address, result, 0)]));
    counter?.write(encodeLongs(1));
    wakeAll(context.waiters);
  });
  return 0;
}

/** Takes the steps of a call until it has a result. The end of the process cancels the rest. */
function advance(process: Process, step: () => Step, finish: (result: number) => void): void {
  const { kernel, timers } = process;
  const outcome = catchError(step);
  if (typeof outcome === 'number') {
    finish(outcome);
    return;
  }
  const { until, resume = step, onProcessEnd } = outcome;
  if (typeof until !== 'number') refuse('a request of kernel AIO that blocks');
  const id = ++kernel.lastId;
  const fire = (): void => {
    timers.delete(id);
    advance(process, resume, finish);
  };
  const timer = {
    dueNs: kernel.nowNs + 1e6 * until,
    intervalNs: 0,
    clock: clocks.monotonic,
    fire,
    onProcessEnd,
  };
  timers.set(id, timer);
  kernel.armedTimers.add(timer);
}

function catchError<Result>(attempt: () => Result): Result | number {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof CallError) return error.result;
    throw error;
  }
}

/** Returns the number of requests before the first that is refused, or else the error of that one. */
function submit(process: Process, [id, count, list]: Arguments): number {
  const context = getContext(process, id);
  if (count < 0) fail('EINVAL');
  for (let index = 0; index < count; index++) {
    const result = catchError(() =>
      submitOne(process, context, readLong(process.memory.load(list + 8 * index, 8), 0)),
    );
    if (result < 0) return index === 0 ? result : index;
  }
  return count;
}

function getEvents(
  process: Process,
  [id, minCount, maxCount, address, timeout]: Arguments,
): Outcome {
  const { events, waiters } = getContext(process, id);
  if (minCount < 0 || minCount > maxCount) fail('EINVAL');
  const take = (): number => {
    const taken = events.splice(0, maxCount);
    process.memory.store(address, Buffer.concat(taken));
    return taken.length;
  };
  const timeoutNs = loadTimeout(process, timeout);
  return events.length >= minCount || timeoutNs === 0
    ? take()
    : { on: [waiters], timeoutNs, onTimeout: take };
}

export const aioCalls: Calls = {
  io_setup: setUp,
  io_submit: submit,
  io_getevents: getEvents,
  // The guest applies its signal mask. Since Debian 13, libaio always waits with this call.
  io_pgetevents: getEvents,
  // Requests on files cannot be canceled.
  io_cancel: () => errors.EINVAL,
  io_destroy(process, [id]) {
    const { runningRequests, waiters } = getContext(process, id);
    if (runningRequests > 0) return { until: waiters };
    contextsByImage.get(process.image)?.delete(id);
    // A thread in `io_getevents` now fails with `EINVAL`, which is how MariaDB ends its reader.
    wakeAll(waiters);
    return 0;
  },
};
