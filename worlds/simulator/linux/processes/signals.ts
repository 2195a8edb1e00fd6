// Sends signals. The guest has the handlers and masks, and so decides what a signal does.
import { encodeIntegers, noData, userId } from '../abi.ts';
import type { Process, Signal } from './state.ts';

export const signalNumbers = { abort: 6, pipe: 13, alarm: 14, child: 17 } as const;
export const signalCodes = {
  user: 0,
  timer: -2,
  thread: -6,
  exited: 1,
  killed: 2,
  kernel: 0x80,
} as const;
export const maxSignal = 64;
export const signalInfoBytes = 128;

export function sendSignal(process: Process, signal: Signal): void {
  if (process.status !== undefined || signal.number === 0) return;
  process.signals.push(signal);
  process.sentSignals.set(signal.number, signal);
  process.kernel.schedule();
}

export function toSignalBit(number: number): bigint {
  return 1n << BigInt(number - 1);
}

export function listHeldSignals({ sentSignals, heldSignals }: Process): Signal[] {
  return [...sentSignals.values()]
    .filter(({ number }) => (heldSignals & toSignalBit(number)) !== 0n)
    .sort((one, other) => one.number - other.number);
}

/** Returns a `siginfo_t`. */
export function encodeSignal({
  number,
  code = signalCodes.user,
  sender = 0,
  value = noData,
}: Signal): Buffer {
  return Buffer.concat(
    [encodeIntegers(number, 0, code, 0, sender, code === signalCodes.timer ? 0 : userId), value],
    signalInfoBytes,
  );
}

/** Splits a status of `wait4`. `signal` is 0 after a normal exit. */
export function decodeStatus(status: number): Record<'code' | 'signal', number> {
  return { code: status >> 8, signal: status & 0x7f };
}

/** Returns the SIGCHLD for a process that has ended. */
export function describeEnd({ pid, status = 0 }: Process): Signal {
  const { code, signal } = decodeStatus(status);
  return {
    number: signalNumbers.child,
    code: signal === 0 ? signalCodes.exited : signalCodes.killed,
    sender: pid,
    value: encodeIntegers(signal || code),
  };
}
