// Runs the turn of one process: it wakes the guest, and answers requests until all threads are blocked.
import type { Simulation } from '../virtual-time.ts';
import { encodeLongs } from '../linux/abi.ts';
import { getCallName } from '../linux/calls/numbers.ts';
import { CallError, refuse } from '../linux/errors.ts';
import { type Request, blocked, stallPoints } from '../linux/protocol.ts';
import { setHeldSignals } from '../linux/processes/calls/signals.ts';
import { findCall } from '../linux/processes/calls/index.ts';
import type { Gaps } from '../linux/gaps.ts';
import { endProcess } from '../linux/processes/lifecycle.ts';
import {
  createCall,
  forgetCall,
  interruptCall,
  suspendCall,
} from '../linux/processes/pending-calls.ts';
import { encodeSignal } from '../linux/processes/signals.ts';
import type { Outcome, PendingCall, Process } from '../linux/processes/state.ts';
import { getImage } from './loader/image.ts';
import { everyPoint, maxCalls, ownRequests } from './protocol.ts';
import { describeSpin } from './spin-report.ts';
import type { Stalls } from './stalls.ts';

export interface TurnOptions {
  readonly time: Simulation;
  readonly gaps: Gaps;
  readonly stalls: Stalls;
  /** Adds a line to the node's log. */
  readonly note: (message: string) => void;
  /** Called just before a process ends, while its memory can still be read. */
  readonly beforeExit: (process: Process, status: number, isInHandler: boolean) => void;
}

/** Returns when a process has something to do. */
export function getDueNs(process: Process): number {
  if (process.status !== undefined || process.borrower !== undefined) return Infinity;
  let dueNs = hasNews(process) ? 0 : process.wakeNs;
  for (const { isAwake, deadlineNs = Infinity } of process.pendingCalls.values())
    dueNs = Math.min(dueNs, isAwake ? 0 : deadlineNs);
  return dueNs;
}

function hasNews({ results, signals }: Process): boolean {
  return results.size + signals.length > 0;
}

export class Turns {
  /** Once it is set, no request is answered. */
  isHalted = false;
  requestCount = 0;
  readonly #options: TurnOptions;

  constructor(options: TurnOptions) {
    this.#options = options;
  }

  /** The guest stays asleep if the calls that were woken block again. */
  take(process: Process): void {
    const { kernel } = process;
    const image = getImage(process);
    kernel.current = process;
    this.#advanceCalls(process);
    if (this.isHalted || (!hasNews(process) && process.wakeNs > kernel.nowNs)) return;
    process.turnCount++;
    image.message.add('setClock', kernel.nowNs, Math.round(kernel.getWallOffsetMs() * 1e3));
    this.#reply(process, 0);
    this.#serve(process);
  }

  #serve(process: Process): void {
    const { kernel } = process;
    const image = getImage(process);
    let request = image.channel.read();
    while (request !== null && request.op !== 'wait' && request.op !== 'exit') {
      const result = this.#answer(process, request);
      // After an `execve`, the new image waits for its first turn.
      if (this.isHalted || process.image !== image) return;
      if (result !== undefined) this.#reply(process, result);
      request = image.channel.read();
    }
    if (request === null)
      throw new Error(
        `a process of ${process.hostname} ended outside the simulation; the machine may be out of memory`,
      );
    if (request.op === 'exit') {
      const [status, isInHandler] = request.args;
      this.#options.beforeExit(process, status, isInHandler !== 0);
      endProcess(process, status);
      return;
    }
    const [nowNs, wakeNs] = request.args;
    kernel.nowNs = nowNs;
    process.wakeNs = wakeNs < 0 ? Infinity : wakeNs;
    this.#advanceCalls(process);
    for (const call of process.pendingCalls.values())
      call.deadlineNs ??= nowNs + (call.sleep?.timeoutNs ?? Infinity);
  }

  #reply(process: Process, result: number): void {
    const { descriptors, results, signals, slowParts, holds } = process;
    const image = getImage(process);
    const { message } = image;
    const part = slowParts?.current;
    const slowPoint = part === 'lock' || part === 'channel' ? stallPoints.indexOf(part) : 0;
    image.setSlowPoint(holds?.isWatching() === true ? everyPoint : slowPoint);
    if (results.size > 0) {
      for (const [thread, value] of results) message.add('resume', thread, value);
      results.clear();
    }
    for (let signal = signals.shift(); signal !== undefined; signal = signals.shift())
      message.add('raise', signal.number, signal.thread, encodeSignal(signal));
    descriptors.describeUsed(message);
    while (descriptors.hasEvents()) {
      descriptors.describeChanged(message);
      if (descriptors.hasEvents()) image.memory.flush();
    }
    image.reply(result);
  }

  /** Returns undefined for a request without a reply. */
  #answer(process: Process, request: Request): number | undefined {
    const { op, args, data } = request;
    this.requestCount++;
    switch (op) {
      case 'call': {
        const call = createCall(process, keep(request));
        // Earlier calls come first, since this one may close their descriptors.
        this.#advanceCalls(process);
        return this.isHalted ? blocked : this.#attempt(process, call);
      }
      case 'deferredCall':
        process.pendingCalls.set(request.thread, createCall(process, keep(request)));
        return undefined;
      case 'consumed':
        process.descriptors.getCached(args[0]).read(args[1]);
        return undefined;
      case 'written':
        if (process.descriptors.getCached(args[0]).write(data) !== data.length)
          refuse('a write to an eventfd that fails or blocks');
        return undefined;
      case 'fault':
        return process.addressSpace.handleFault(args[0], args[1]);
      case 'own':
        return this.#answerOwn(process, request);
      default:
        return refuse(data.toString());
    }
  }

  #answerOwn(process: Process, { args: [kind, first, second], data }: Request): number | undefined {
    switch (ownRequests[kind] as (typeof ownRequests)[number]) {
      case 'interrupt':
        this.#advanceCalls(process);
        return interruptCall(process, first);
      case 'stall': {
        const { stallNs, visitsToSkip } = this.#options.stalls(first);
        process.memory.store(second, encodeLongs(visitsToSkip));
        return stallNs;
      }
      case 'hold':
        return Math.ceil(1e6 * (process.slowParts?.drawHoldMs(stallPoints[first] ?? 'lock') ?? 0));
      case 'point': {
        const point = first < maxCalls ? getCallName(first) : 'lock';
        return Math.ceil(1e6 * (process.holds?.visit(point, second) ?? 0));
      }
      case 'heldSignals':
        setHeldSignals(process, data.readBigUInt64LE());
        break;
      case 'close':
        process.descriptors.close(first);
        break;
      case 'threadExit':
        process.threads.delete(first);
        break;
      case 'ignoresChildren':
        process.ignoresChildren = first !== 0;
        break;
      case 'crash':
        this.#options.note(`signal ${second} in ${getImage(process).locate(first)}`);
        break;
      case 'spin': {
        const { what, frames } = describeSpin(getImage(process), first);
        return refuse(what, frames);
      }
      case 'badPointer':
        return refuse(`an invalid pointer or stack, during or after ${getCallName(first)}`);
    }
    return undefined;
  }

  /** Attempts the calls that were deferred or woken, and ends those that have timed out. */
  #advanceCalls(process: Process): void {
    for (const call of process.pendingCalls.values()) {
      if (this.isHalted) return;
      let result = call.isAwake ? this.#attempt(process, call) : blocked;
      if (result === blocked && (call.deadlineNs ?? Infinity) <= process.kernel.nowNs)
        result = call.sleep?.onTimeout?.() ?? 0;
      if (result === blocked) continue;
      forgetCall(process, call);
      process.results.set(call.request.thread, result);
    }
  }

  #attempt(process: Process, call: PendingCall): number {
    const { request, sleep } = call;
    let outcome: Outcome;
    process.memory.call = request;
    process.descriptors.held = call.held;
    try {
      outcome = sleep?.resume?.() ?? findCall(request.number)(process, request.args, call);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      outcome = error.result;
    } finally {
      process.descriptors.held = undefined;
    }
    this.#options.gaps.finishCall(outcome);
    if (typeof outcome === 'number') return outcome;
    suspendCall(process, call, outcome, this.#options.time);
    return blocked;
  }
}

/** The channel reuses the memory of a request's data. */
function keep(request: Request): Request {
  const { op, number, thread, address, args, data } = request;
  return data.length === 0
    ? request
    : { op, number, thread, address, args, data: Buffer.from(data) };
}
