// The calls that block. The host attempts such a call again whenever it is woken, and the guest learns only its result.
import type { Simulation } from '../../virtual-time.ts';
import { closeIfUnused } from '../descriptor-table.ts';
import { errors } from '../errors.ts';
import { type Request, blocked, restartable } from '../protocol.ts';
import type { Outcome, PendingCall, Process, Sleep } from './state.ts';

export function createCall({ kernel }: Process, request: Request): PendingCall {
  const call: PendingCall = {
    request,
    isAwake: true,
    sleep: undefined,
    held: undefined,
    deadlineNs: undefined,
    wake() {
      call.isAwake = true;
      kernel.schedule();
    },
  };
  return call;
}

export function suspendCall(
  process: Process,
  call: PendingCall,
  outcome: Exclude<Outcome, number>,
  time: Simulation,
): void {
  let sleep: Sleep;
  if ('on' in outcome) {
    sleep = outcome;
  } else {
    const { until, resume, onProcessEnd } = outcome;
    // A call that has already had an effect cannot be interrupted.
    sleep = {
      on: typeof until === 'number' ? [] : [until],
      resume,
      onProcessEnd,
      interrupted: resume === undefined ? restartable : blocked,
    };
    if (typeof until === 'number') time.quietly.after(1e6 * until, call.wake);
  }
  stopWaiting(call);
  for (const waiters of sleep.on) waiters.push(call.wake);
  call.sleep = sleep;
  if (call.held === undefined) holdDescription(process, call, sleep);
  call.isAwake = false;
  process.pendingCalls.set(call.request.thread, call);
}

/** As on Linux, a call keeps its open file until it returns, even if another thread closes the descriptor. */
function holdDescription({ descriptors }: Process, call: PendingCall, sleep: Sleep): void {
  const [fd] = call.request.args;
  const description = descriptors.find(fd);
  if (description === undefined || !sleep.on.includes(description.waiters)) return;
  description.blockedCalls++;
  call.held = { fd, description };
}

export function forgetCall({ pendingCalls }: Process, call: PendingCall): void {
  stopWaiting(call);
  pendingCalls.delete(call.request.thread);
  if (call.held === undefined) return;
  call.held.description.blockedCalls--;
  closeIfUnused(call.held.description);
}

/** Returns the result for a blocked thread that has a signal to handle. */
export function interruptCall(process: Process, thread: number): number {
  const call = process.pendingCalls.get(thread);
  const result = process.results.get(thread) ?? call?.sleep?.interrupted ?? errors.EINTR;
  process.results.delete(thread);
  if (call !== undefined && result !== blocked) forgetCall(process, call);
  return result;
}

function stopWaiting({ sleep, wake }: PendingCall): void {
  if (sleep === undefined) return;
  for (const waiters of sleep.on) {
    const index = waiters.indexOf(wake);
    if (index >= 0) waiters.splice(index, 1);
  }
}
