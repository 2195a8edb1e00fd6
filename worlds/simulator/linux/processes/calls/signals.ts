// The calls that send signals, and `signalfd`.
import { encodeIntegers, fileTypes, noData, openFlags, pollEvents, userId } from '../../abi.ts';
import type { Descriptor } from '../../descriptor.ts';
import { errors, fail } from '../../errors.ts';
import { Inode } from '../../files/inodes.ts';
import {
  listHeldSignals,
  maxSignal,
  sendSignal,
  signalCodes,
  signalInfoBytes,
  signalNumbers,
  toSignalBit,
} from '../signals.ts';
import type { Calls, Kernel, Process, Signal } from '../state.ts';
import { selectProcesses } from './processes.ts';

/** It has the signals of whichever process reads it. */
class SignalFile implements Descriptor {
  readonly inode = new Inode(fileTypes.anonymous, 0o600);
  onChange: (() => void) | undefined;
  mask: bigint;
  readonly #kernel: Kernel;

  constructor(kernel: Kernel, mask: bigint) {
    this.#kernel = kernel;
    this.mask = mask;
  }

  read(maxBytes: number): Uint8Array | number {
    if (maxBytes < signalInfoBytes) return errors.EINVAL;
    const process = this.#kernel.current as Process;
    const taken = listHeldSignals(process)
      .filter(({ number }) => (this.mask & toSignalBit(number)) !== 0n)
      .slice(0, maxBytes / signalInfoBytes);
    for (const { number } of taken) {
      process.heldSignals &= ~toSignalBit(number);
      process.image.message.add('dropSignal', number);
    }
    return taken.length === 0 ? errors.EAGAIN : Buffer.concat(taken.map(encodeRecord));
  }

  write(): number {
    return errors.EINVAL;
  }

  poll(): number {
    return ((this.#kernel.current as Process).heldSignals & this.mask) === 0n
      ? 0
      : pollEvents.input;
  }

  close(): void {
    this.mask = 0n;
  }
}

/** Returns a `signalfd_siginfo`. */
function encodeRecord({
  number,
  code = signalCodes.user,
  sender = 0,
  value = noData,
}: Signal): Buffer {
  const offsets = { status: 40, integer: 44, pointer: 48 };
  const record = Buffer.concat([encodeIntegers(number, 0, code, sender, userId)], signalInfoBytes);
  for (const offset of code === signalCodes.timer
    ? [offsets.integer, offsets.pointer]
    : [offsets.status])
    record.set(value, offset);
  return record;
}

export function setHeldSignals(process: Process, held: bigint): void {
  process.heldSignals = held;
  for (const fd of process.descriptors.list()) {
    const target = process.descriptors.getCached(fd);
    if (target instanceof SignalFile) target.onChange?.();
  }
}

function watchSignals(
  { descriptors, memory, kernel }: Process,
  fd: number,
  address: number,
  flags: number,
): number {
  const mask = memory.load(address, 8).readBigUInt64LE();
  if ((fd | 0) === -1)
    return descriptors.add(new SignalFile(kernel, mask), openFlags.readWrite | flags);
  const { target } = descriptors.get(fd);
  if (!(target instanceof SignalFile)) fail('EINVAL');
  target.mask = mask;
  target.onChange?.();
  return fd;
}

function sendToAll(receivers: readonly Process[], signal: Signal): number {
  if (signal.number < 0 || signal.number > maxSignal) fail('EINVAL');
  for (const receiver of receivers) sendSignal(receiver, signal);
  return receivers.length === 0 ? errors.ESRCH : 0;
}

function sendToThread(process: Process, pid: number, thread: number, number: number): number {
  if (number === signalNumbers.abort && process.threads.has(thread))
    process.kernel.onAbort?.(process.pid);
  return sendToAll(
    selectProcesses(process, pid).filter(({ threads }) => threads.has(thread)),
    { number, thread, code: signalCodes.thread, sender: process.pid },
  );
}

export const signalCalls: Calls = {
  kill: (process, [pid, number]) =>
    sendToAll(
      selectProcesses(process, pid | 0).filter((other) => (pid | 0) !== -1 || other !== process),
      { number, sender: process.pid },
    ),
  tkill: (process, [thread, number]) => sendToThread(process, -1, thread, number),
  tgkill: (process, [pid, thread, number]) => sendToThread(process, pid, thread, number),
  signalfd: (process, [fd, address]) => watchSignals(process, fd, address, 0),
  signalfd4: (process, [fd, address, , flags]) => watchSignals(process, fd, address, flags),
};
