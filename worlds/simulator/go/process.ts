import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';
import { AddressSpace } from '../linux/address-space.ts';
import type { CallContext, Wait } from '../linux/calls/context.ts';
import { makeCall } from '../linux/calls/index.ts';
import { getCallName } from '../linux/calls/numbers.ts';
import { DescriptorTable } from '../linux/descriptor-table.ts';
import { CallError, Refusal, refuse } from '../linux/errors.ts';
import { drawBytes, openStandardStreams } from '../linux/files/devices.ts';
import { makeDirectories, virtualPaths } from '../linux/files/initial-files.ts';
import { RegularFile } from '../linux/files/inodes.ts';
import { Gaps } from '../linux/gaps.ts';
import { GuestMemory } from '../linux/guest-memory.ts';
import { type Program, type ProgramOptions, wakeUpNs } from '../linux/guest.ts';
import { pointCalls } from '../linux/holds.ts';
import type { Channel } from '../linux/launcher.ts';
import { Message, type Request, blocked, maxEvents, stallPoints } from '../linux/protocol.ts';
import { calmPoints, dumpSignal, refused, stallPointCall } from './protocol.ts';
import type { StackFrame, ThreadStack } from '../../../core/simulation/stacks.ts';
import type { Debugger } from '../trace.ts';
import { allowDebugger } from '../linux/debugging.ts';

/** The parts of a process that depend on how its program was built and is observed. */
export interface Runtime {
  /** Returns the result of a request of the kind `own`. */
  answer(request: Request): number;
  /** Receives what a process sends as it ends, such as its coverage. */
  collect(requests: Iterable<Request>): void;
  /** Returns the stack of a refused call, from what the program has printed since. */
  locateRefusal(output: string): string[];
  /** Reads what the program prints at `dumpSignal`. */
  parseStacks(output: string): ThreadStack[];
  /** `directory` is for temporary files. */
  prepareDebugger(pid: number, directory: string): Debugger;
}

export interface ProcessOptions extends ProgramOptions {
  readonly runtime: Runtime;
  readonly channel: Channel;
}

const seedBytes = 16;
const readCalls: ReadonlySet<string> = new Set(['read', 'pread64', 'readv', 'preadv']);

/** A Go program in virtual time. In each turn, it runs until all of its goroutines are blocked. */
export class GoProcess implements Program {
  readonly #options: ProcessOptions;
  readonly #context: CallContext;
  readonly #gaps: Gaps;
  readonly #message = new Message();
  /** The reasons why the process is paused. It runs only if there is none. */
  readonly #pauses = new Set<'fault' | 'ambush'>();
  #isHalted = false;
  /** One for each turn. The first turn has none, because the runtime cannot handle it yet. */
  readonly #signals: number[] = [0];
  /** By thread, its blocked call, if that is continued and not made again. */
  readonly #continuations = new Map<number, Wait>();
  readonly #resumedThreads: number[] = [];
  /** Where the guest looks up which stall points to report, and what is stored there. */
  readonly #watched = { address: 0, kind: 0 };
  #state: 'running' | 'waiting' | 'ended' = 'running';
  /** On the machine's clock: when the last turn is over, and when the next timer is due. */
  #busyUntilMs: number;
  #timerMs = Infinity;
  #nextTurn: { readonly atNs: number; readonly cancel: () => void } | undefined;
  #refusal: { readonly what: string; output: string } | undefined;

  constructor(options: ProcessOptions) {
    const { machine, channel, input } = options;
    const { files, rng } = machine;
    const memory = new GuestMemory(channel, this.#message);
    const pid = rng.int(100, 30_000);
    const descriptors = new DescriptorTable(pid, () => this.schedule());
    this.#options = options;
    this.#gaps = new Gaps(options.onGap);
    this.#context = {
      ...machine,
      pid,
      memory,
      addressSpace: new AddressSpace(memory, files.disk),
      descriptors,
      unixNames: new Map(),
      limits: new Map(),
      cwd: makeDirectories(files, virtualPaths.cwd),
      umask: 0o22,
      signal: (number) => this.signal(number),
      noteGap: (what, symptom) => this.#gaps.suspect(what, symptom),
    };
    openStandardStreams(descriptors, input, rng, (bytes, fd) => this.#print(bytes, fd));
    this.#busyUntilMs = options.clock.nowMs() + options.bootMs;
    // The guest waits before it runs any of the program.
    this.#serve();
  }

  signal(number: number): void {
    this.#signals.push(number);
    this.schedule();
  }

  setPaused(reason: 'fault' | 'ambush', isPaused: boolean): void {
    if (isPaused) this.#pauses.add(reason);
    else this.#pauses.delete(reason);
    this.schedule();
  }

  halt(): void {
    this.#isHalted = true;
  }

  dumpStacks(): ThreadStack[] {
    const { channel, runtime } = this.#options;
    if (this.#state !== 'waiting' || this.#signals[0] === 0) return [];
    this.#message.add('raise', dumpSignal);
    this.#finish(0);
    let text = '';
    for (let request = channel.read(); request?.op === 'printed'; request = channel.read())
      text += request.data.toString();
    return runtime.parseStacks(text);
  }

  /** A program whose call is refused prints the stack of that call first, and exits. */
  readCallStack(): readonly StackFrame[] {
    const { channel, runtime } = this.#options;
    if (this.#state !== 'running') return [];
    this.#finish(refused);
    let text = '';
    for (const { op, data } of readAll(channel)) {
      if (op === 'printed') text += data.toString();
      else if (op !== 'refuse') break;
    }
    return runtime.parseStacks(text).find(({ id }) => id !== '0')?.frames ?? [];
  }

  /** A dump does not say which goroutine a thread is. But a blocked call is the only wait for I/O that is not for the poller or a signal. */
  readHeldStack(): readonly StackFrame[] {
    const [held, ...others] = this.dumpStacks().filter(
      ({ state, frames }) =>
        state === 'IO wait' &&
        !frames.some(({ name }) => /(?:runtime_pollWait|signal_recv)$/.test(name)),
    );
    return others.length === 0 ? (held?.frames ?? []) : [];
  }

  prepareDebugger(): Debugger {
    const { runtime, launcher } = this.#options;
    return runtime.prepareDebugger(allowDebugger(this.#context.memory), launcher.directory);
  }

  kill(): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    const { channel, runtime } = this.#options;
    channel.hangUp();
    runtime.collect(readAll(channel));
    channel.close();
    for (const { onProcessEnd } of this.#continuations.values()) onProcessEnd?.();
    this.#context.descriptors.closeAll();
    this.#context.addressSpace.clear();
  }

  schedule(): void {
    if (!this.#isRunnable()) return;
    const { time, clock } = this.#options;
    const hasWork =
      this.#signals.length + this.#resumedThreads.length > 0 ||
      this.#context.descriptors.hasEvents();
    const dueMs = hasWork ? this.#busyUntilMs : this.#timerMs;
    const delayNs = Math.max(wakeUpNs, clock.trueNs(dueMs - clock.nowMs()));
    const atNs = time.nowNs() + delayNs;
    if (atNs >= (this.#nextTurn?.atNs ?? Infinity)) return;
    this.#nextTurn?.cancel();
    this.#nextTurn = { atNs, cancel: time.quietly.timer(delayNs, () => this.#takeTurn()) };
  }

  #isRunnable(): boolean {
    return this.#state === 'waiting' && this.#pauses.size === 0;
  }

  #takeTurn(): void {
    const { clock, getWallOffsetMs, afterTurn } = this.#options;
    const { addressSpace, descriptors } = this.#context;
    const message = this.#message;
    this.#nextTurn = undefined;
    if (!this.#isRunnable()) return;
    this.#state = 'running';
    addressSpace.protectCleanPages();
    message.add('setClock', Math.ceil(clock.nowMs() * 1e6), Math.round(getWallOffsetMs() * 1e3));
    if (this.#signals.length > 0) message.add('raise', this.#signals.shift() as number);
    for (const thread of this.#resumedThreads.splice(0, maxEvents)) message.add('resume', thread);
    descriptors.describeChanged(message);
    this.#finish(0);
    this.#serve();
    afterTurn?.();
  }

  #watchStallPoints(): void {
    const { slowParts, holds, memory } = this.#context;
    const part = holds?.isWatching() === true ? 'lock' : slowParts?.current;
    const noPoints = slowParts?.isCalm === true ? calmPoints : 0;
    const kind = part === 'lock' || part === 'channel' ? stallPoints.indexOf(part) : noPoints;
    if (kind === this.#watched.kind || this.#watched.address === 0) return;
    this.#watched.kind = kind;
    memory.store(this.#watched.address, Uint8Array.of(kind));
  }

  #holdAtPoint({ thread, args: [kind] }: Request): number {
    if (this.#continuations.delete(thread)) return 0;
    const { slowParts, holds } = this.#context;
    const holdMs =
      holds?.isWatching() === true
        ? holds.visit('lock', thread)
        : (slowParts?.drawHoldMs(stallPoints[kind] ?? 'lock') ?? 0);
    return holdMs === 0 ? 0 : this.#block(thread, { until: holdMs, resume: () => 0 });
  }

  #finish(result: number): void {
    this.#watchStallPoints();
    this.#context.addressSpace.protectCleanPages();
    this.#context.descriptors.describeUsed(this.#message);
    this.#message.add('finish', result);
    this.#options.channel.write(this.#message.take());
  }

  #serve(): void {
    const { machine, channel, clock } = this.#options;
    let request = channel.read();
    while (request !== null && request.op !== 'wait' && !isExit(request)) {
      const result = this.#tryAnswer(request);
      this.#gaps.finishCall(result);
      if (result !== undefined && this.#isHalted && this.#refusal === undefined) return;
      if (result !== undefined) this.#finish(result);
      request = channel.read();
    }
    if (this.#refusal !== undefined) throw this.#createRefusal(this.#refusal);
    if (request === null) {
      throw new Error(
        `the process of ${machine.hostname} ended outside the simulation, with status ${channel.close()}; the machine may be out of memory`,
      );
    }
    if (request.op !== 'wait') {
      this.#exit(request.args[0] & 0xff);
      return;
    }
    const [busyUs, timeoutUs] = request.args;
    this.#busyUntilMs = Math.max(this.#busyUntilMs, clock.nowMs()) + busyUs / 1000;
    this.#timerMs = timeoutUs < 0 ? Infinity : this.#busyUntilMs + timeoutUs / 1000;
    this.#state = 'waiting';
    this.schedule();
  }

  #exit(code: number): void {
    if (code !== 0) this.#gaps.noteFailure();
    this.kill();
    this.#options.onExit(code);
  }

  #tryAnswer(request: Request): number | undefined {
    try {
      return this.#answer(request);
    } catch (error) {
      if (error instanceof CallError) return error.result;
      if (!(error instanceof Refusal)) throw error;
      this.#refusal ??= { what: error.message, output: '' };
      return refused;
    }
  }

  /** Returns undefined for a request without a reply. */
  #answer(request: Request): number | undefined {
    const { op, args, data } = request;
    const { memory, descriptors, addressSpace, rng } = this.#context;
    switch (op) {
      case 'call':
        return request.number === stallPointCall ? this.#holdAtPoint(request) : this.#call(request);
      case 'consumed':
        descriptors.getCached(args[0]).read(args[1]);
        return undefined;
      case 'written':
        descriptors.getCached(args[0]).write(data);
        return undefined;
      case 'printed':
        this.#print(data, 2);
        return undefined;
      case 'refuse':
        this.#refusal ??= { what: data.toString(), output: '' };
        return undefined;
      case 'fault':
        return addressSpace.handleFault(args[0], args[1]);
      case 'start':
        [memory.scratch, memory.pageBytes, this.#watched.address] = args;
        memory.store(memory.scratch, drawBytes(seedBytes, rng));
        return Number(this.#options.hasRandomSchedule);
      default:
        return this.#options.runtime.answer(request);
    }
  }

  #call(request: Request): number {
    const { number, thread, args } = request;
    const name = getCallName(number);
    const continuation = this.#continuations.get(thread);
    if (continuation !== undefined) this.#continuations.delete(thread);
    const isPoint = continuation === undefined && thread !== 0 && pointCalls.has(name);
    const holdMs = isPoint ? (this.#context.holds?.visit(name, thread) ?? 0) : 0;
    if (holdMs > 0) return this.#block(thread, { until: holdMs });
    this.#context.memory.call = request;
    let result = continuation?.resume?.() ?? makeCall(this.#context, name, args);
    // A caller that cannot be blocked takes no time.
    while (typeof result !== 'number' && thread === 0)
      result = result.resume?.() ?? refuse(`a blocking ${name} in assembly`);
    if (typeof result !== 'number') return this.#block(thread, result);
    const isFileRead = continuation === undefined && result > 0 && this.#readsData(name, args[0]);
    const stallMs = isFileRead && thread !== 0 ? (this.#context.drawReadStallMs?.() ?? 0) : 0;
    const length = result;
    // The buffer is filled, so another goroutine that shares it can now overwrite it.
    return stallMs === 0 ? result : this.#block(thread, { until: stallMs, resume: () => length });
  }

  #readsData(name: string, fd: number): boolean {
    if (!readCalls.has(name)) return false;
    const { descriptors, files } = this.#context;
    const { inode } = descriptors.get(fd).target;
    return inode instanceof RegularFile && inode.modified !== undefined && files.disk.holds(inode);
  }

  #block(thread: number, wait: Wait): number {
    const { until, resume } = wait;
    const wake = (): void => {
      this.#resumedThreads.push(thread);
      this.schedule();
    };
    if (resume !== undefined) this.#continuations.set(thread, wait);
    if (typeof until === 'number') this.#options.time.quietly.after(1e6 * until, wake);
    else until.push(wake);
    return blocked;
  }

  #print(bytes: Uint8Array, fd: 1 | 2): void {
    if (this.#refusal !== undefined) {
      this.#refusal.output += Buffer.from(bytes).toString();
      return;
    }
    this.#gaps.recordOutput(bytes);
    this.#options.onOutput(bytes, fd);
  }

  #createRefusal({ what, output }: Readonly<Record<'what' | 'output', string>>): UnsupportedUse {
    const { machine, runtime } = this.#options;
    const stack = runtime.locateRefusal(output).map((frame) => `\n    at ${frame}`);
    return new UnsupportedUse(
      `the simulator does not support ${what}, which ${machine.hostname} needs; use --world local${stack.join('')}`,
    );
  }
}

function isExit({ op, number }: Request): boolean {
  return op === 'exit' || (op === 'call' && getCallName(number) === 'exit_group');
}

function* readAll(channel: Channel): Generator<Request> {
  for (let request = channel.read(); request !== null; request = channel.read()) yield request;
}
