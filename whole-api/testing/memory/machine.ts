// The machine of a service in memory: its processes, its disk, and the points at which a request can be held.
import type { ApiAnswer } from '../../../core/api/description.ts';
import type { Incarnation, NodeExit } from '../../../core/cluster/incarnation.ts';
import type { Json, JsonObject } from '../../../core/json.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type {
  PointHold,
  PointWatch,
  StorageCrash,
  StorageWatch,
} from '../../../core/simulation/programs.ts';
import type { StackFrame } from '../../../core/simulation/stacks.ts';
import type { Clock } from '../../../core/time/clock.ts';

export interface Request {
  readonly node: string;
  readonly method: string;
  /** The segments of the path. */
  readonly path: readonly string[];
  readonly ifMatch: string | undefined;
  readonly body: JsonObject;
}

/** One process of a service. */
export interface Program {
  respond(request: Request): ApiAnswer | Promise<ApiAnswer>;
  /** Called before a graceful stop. */
  onStop?(): void;
}

export type StartProgram = (machine: Machine) => Program;

/** Unwinds the request of a process that has ended. */
class ProcessEnded extends Error {}

interface Lifetime {
  readonly startMs: number;
  endMs?: number;
  exit?: NodeExit;
}

/** A point takes some time, so that requests which begin together meet there. */
const pointMs = 1;

const runtimeFrame = { name: 'sync.Lock', location: 'sync/mutex.go:9', origin: 'runtime' } as const;

/** The stack at each point. A lock is in the service's own code, and a call in a program without debug information. */
const stacks: Readonly<Record<string, readonly StackFrame[]>> = {
  lock: [
    runtimeFrame,
    { name: 'example.com/pool.Take', location: '/mod/pool/pool.go:3', origin: 'library' },
    { name: 'main.raise', location: '/src/counters/main.go:24', origin: 'own' },
    { name: 'main.handle', location: '/src/counters/main.go:12', origin: 'own' },
  ],
  stat: [
    runtimeFrame,
    { name: 'example.com/pool.Take', location: '/mod/pool@v1/pool.go:3', origin: 'library' },
    { name: 'main.handle', location: '/src/counters/main.go:12', origin: 'library' },
  ],
};

export class Machine {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly #startProgram: StartProgram;
  readonly #lifetimes: Lifetime[] = [];
  #program: Program | undefined;
  #written: Json | undefined;
  #synced: Json | undefined;
  #onStorageCall: ((isSync: boolean) => void) | undefined;
  #onPoint: ((point: string) => number) | undefined;

  constructor(startProgram: StartProgram, clock: Clock, rng: Rng) {
    this.#startProgram = startProgram;
    this.clock = clock;
    this.rng = rng;
  }

  nowMs(): number {
    return this.clock.nowNs() / 1e6;
  }

  /** Returns a new identifier, as a UUID is. */
  drawId(): string {
    const digits = Array.from({ length: 32 }, () => this.rng.int(0, 15).toString(16));
    return digits.join('');
  }

  /** Returns what the disk has. */
  load(): Json | undefined {
    return structuredClone(this.#written);
  }

  /** Replaces what the disk has. A power loss undoes that until `sync` is called. */
  write(state: object): void {
    this.#onStorageCall?.(false);
    this.#written = structuredClone(state) as Json;
  }

  sync(): void {
    this.#onStorageCall?.(true);
    this.#synced = this.#written;
  }

  /** Lets other requests run. */
  async pass(point: string): Promise<void> {
    await this.clock.sleep(pointMs + (this.#onPoint?.(point) ?? 0));
  }

  /** Ends the process from within a request. */
  exit(code: number, log = ''): never {
    this.end({ code, signal: null, log });
    throw new ProcessEnded();
  }

  isRunning(): boolean {
    return this.#program !== undefined;
  }

  start(): void {
    if (this.isRunning()) return;
    this.#lifetimes.push({ startMs: this.nowMs() });
    this.#program = this.#startProgram(this);
  }

  stop(): void {
    this.#program?.onStop?.();
    this.end();
  }

  /** `exit` is absent if dtest ends the process. */
  end(exit?: NodeExit): void {
    if (!this.isRunning()) return;
    this.#program = undefined;
    Object.assign(this.#lifetimes.at(-1)!, { endMs: this.nowMs(), exit });
  }

  losePower(): void {
    this.end();
    this.#written = this.#synced;
  }

  /** Resolves with undefined if the process that got the request has ended. */
  async respond(request: Request): Promise<ApiAnswer | undefined> {
    const program = this.#program;
    try {
      const answer = structuredClone(await program?.respond(request));
      return program === this.#program ? answer : undefined;
    } catch (error) {
      if (error instanceof ProcessEnded) return undefined;
      throw error;
    }
  }

  listIncarnations(): Incarnation[] {
    return this.#lifetimes.map(({ startMs, endMs, exit }) => ({
      startedAgoMs: this.nowMs() - startMs,
      respondedAgoMs: this.nowMs() - startMs,
      ...(endMs !== undefined && { endedAgoMs: this.nowMs() - endMs }),
      ...(exit !== undefined && { exit }),
    }));
  }

  watchStorage(planned?: StorageCrash): StorageWatch {
    const calls: boolean[] = [];
    const crash = (when: string): void => {
      if (planned?.losesPower === true) this.losePower();
      else this.end();
      planned?.onCrash(`n1 crashed ${when}`);
      this.#onStorageCall = undefined;
      this.start();
    };
    this.#onStorageCall = (isSync) => {
      if (calls.push(isSync) !== planned?.atCall) return;
      crash(`at its storage call ${calls.length}`);
      throw new ProcessEnded();
    };
    return {
      countCalls: () => calls.length,
      endsInSync: () => calls.at(-1) ?? true,
      crash,
      [Symbol.dispose]: () => (this.#onStorageCall = undefined),
    };
  }

  watchPoints(hold?: PointHold): PointWatch {
    let points = 0;
    this.#onPoint = (point) => {
      if (++points !== hold?.atPoint) return 0;
      hold.onHold({ point, readStack: () => stacks[point] ?? [] });
      return hold.durationMs;
    };
    return { countPoints: () => points, [Symbol.dispose]: () => (this.#onPoint = undefined) };
  }
}
