import type { RangeMs } from '../../../core/conditions.ts';
import type { NodeId } from '../../../core/node-id.ts';
import { UnsupportedUse } from '../../../core/unsupported-use.ts';
import type { LocalClock } from '../local-clock.ts';
import type { Simulation } from '../virtual-time.ts';
import { DescriptorTable } from './descriptor-table.ts';
import { virtualPaths } from './file-tree.ts';
import type { Channel } from './launcher.ts';
import {
  type Reply,
  type Request,
  encodeIntegers,
  encodeReply,
  encodeWakeUp,
  refused,
} from './protocol.ts';
import { type CallContext, drawBytes, handleCall } from './system-calls.ts';

export interface ProcessOptions extends Pick<CallContext, 'host' | 'files' | 'rng'> {
  readonly id: NodeId;
  readonly time: Simulation;
  readonly channel: Channel;
  readonly clock: LocalClock;
  /** The delay before its first turn. */
  readonly bootMs: number;
  readonly syncMs: RangeMs;
  readonly getWallOffsetMs: () => number;
  readonly onOutput: (bytes: Uint8Array) => void;
  /** Called if the program exits by itself. As in a shell, a signal adds its number to 128. */
  readonly onExit: (code: number) => void;
}

/** The CPU time after which a program that has not blocked is refused. */
const maxTurnSeconds = 10;
/** The time from an event to the turn that handles it. Events within it share the turn. */
const wakeUpNs = 20_000;

/** A Go program in virtual time. In each turn, it runs until all of its goroutines are blocked. */
export class GoProcess {
  readonly #options: ProcessOptions;
  readonly #context: CallContext;
  /** One for each turn. The first turn has none, because the runtime cannot handle it yet. */
  readonly #signals: number[] = [0];
  #state: 'running' | 'waiting' | 'paused' | 'ended' = 'running';
  /** On the machine's clock: when the last turn is over, and when the next timer is due. */
  #busyUntilMs: number;
  #timerMs = Infinity;
  #nextTurn: { readonly atNs: number; readonly cancel: () => void } | undefined;
  #refusal: { readonly what: string; output: string } | undefined;

  constructor(options: ProcessOptions) {
    const { host, files, rng } = options;
    this.#options = options;
    this.#context = {
      host,
      files,
      rng,
      cwd: virtualPaths.cwd,
      descriptors: new DescriptorTable(() => this.schedule()),
      print: (bytes) => {
        if (this.#refusal === undefined) options.onOutput(bytes);
        else this.#refusal.output += Buffer.from(bytes).toString();
        return bytes.length;
      },
      refuse: (what) => {
        this.#refusal ??= { what, output: '' };
        return refused;
      },
    };
    this.#busyUntilMs = options.clock.nowMs() + options.bootMs;
    // The runtime waits before it runs any of the program.
    this.#serve();
  }

  signal(number: number): void {
    this.#signals.push(number);
    this.schedule();
  }

  setPaused(isPaused: boolean): void {
    this.#state = isPaused ? 'paused' : 'waiting';
    this.schedule();
  }

  kill(): void {
    this.#state = 'ended';
    this.#options.channel.close();
    this.#context.descriptors.closeAll();
  }

  /** Brings the next turn forward if necessary. It must be called when the machine's clock changes. */
  schedule(): void {
    if (this.#state !== 'waiting') return;
    const { time, clock } = this.#options;
    const hasWork = this.#signals.length > 0 || this.#context.descriptors.hasEvents();
    const dueMs = hasWork ? this.#busyUntilMs : this.#timerMs;
    const delayNs = Math.max(wakeUpNs, clock.trueNs(dueMs - clock.nowMs()));
    const atNs = time.nowNs() + delayNs;
    if (atNs >= (this.#nextTurn?.atNs ?? Infinity)) return;
    this.#nextTurn?.cancel();
    this.#nextTurn = { atNs, cancel: time.quietly.timer(delayNs, () => this.#takeTurn()) };
  }

  #takeTurn(): void {
    const { channel, clock, getWallOffsetMs } = this.#options;
    this.#nextTurn = undefined;
    if (this.#state !== 'waiting') return;
    this.#state = 'running';
    channel.write(
      encodeWakeUp({
        nowMs: clock.nowMs(),
        wallOffsetMs: getWallOffsetMs(),
        signal: this.#signals.shift() ?? 0,
        events: this.#context.descriptors.takeEvents(),
      }),
    );
    this.#serve();
  }

  #serve(): void {
    const { id, channel, clock, onExit } = this.#options;
    let request = channel.read();
    while (request !== null && request.op !== 'wait' && request.op !== 'exit') {
      const reply = this.#answer(request);
      if (request.wantsReply)
        channel.write(encodeReply(reply, this.#context.descriptors.getReadiness(request.fd)));
      request = channel.read();
    }
    if (this.#refusal !== undefined)
      throw createRefusal(id, this.#refusal.what, this.#refusal.output);
    if (request === null) {
      throw new Error(
        `the process of ${id} ended outside the simulation, with status ${channel.close()}; the machine may be out of memory`,
      );
    }
    if (request.op === 'exit') {
      this.kill();
      onExit(request.a & 0xff);
      return;
    }
    const { a: busyUs, b: timeoutUs } = request;
    this.#busyUntilMs = Math.max(this.#busyUntilMs, clock.nowMs()) + busyUs / 1000;
    this.#timerMs = timeoutUs < 0 ? Infinity : this.#busyUntilMs + timeoutUs / 1000;
    this.#state = 'waiting';
    this.schedule();
  }

  #answer(request: Request): Reply {
    const { rng, syncMs } = this.#options;
    switch (request.op) {
      case 'start': {
        const pid = rng.int(100, 30_000);
        const config = encodeIntegers(pid, syncMs[0] * 1000, syncMs[1] * 1000, maxTurnSeconds);
        return [0, Buffer.concat([drawBytes(16, rng), config])];
      }
      case 'refuse':
        return this.#context.refuse(request.data.toString() || `system call ${request.a}`);
      case 'raise':
        this.signal(request.a);
        return 0;
      default:
        return handleCall(request, this.#context);
    }
  }
}

const maxFrames = 12;

/** `output` has the stacks that the runtime printed, of which the first is the culprit's. */
function createRefusal(id: NodeId, what: string, output: string): UnsupportedUse {
  const stack = output.split('\n\n').find((block) => /^goroutine [1-9]/.test(block)) ?? '';
  const frames = [...stack.matchAll(/^(\S+)\(.*\)\n\t(\S+)/gm)]
    .filter(([, name = '']) => !/^(?:runtime\.|syscall\.(?:[sS]im|\w*Syscall))/.test(name))
    .slice(0, maxFrames)
    .map(([, name, place]) => `\n    at ${String(name)} (${String(place)})`);
  return new UnsupportedUse(
    `the simulator does not support ${what}, which ${id} needs; use --world local${frames.join('')}`,
  );
}
