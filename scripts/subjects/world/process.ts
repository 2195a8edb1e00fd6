import type { Incarnation, NodeExit } from '../../../core/cluster/incarnation.ts';
import { IncarnationStart, type StartKind } from '../../../core/cluster/incarnation-start.ts';
import type { ConnectionEvents } from '../../../core/simulation/virtual-network.ts';

/** One process of a node, as its operating system sees it. */
export class Process {
  readonly start: IncarnationStart;
  readonly startedMs: number;
  /** The clients' ends of its open connections. */
  readonly connections = new Set<ConnectionEvents>();
  isListening = false;
  readonly #nowMs: () => number;
  /** What the process would have done during its pause. Undefined unless it is paused. */
  #postponed: (() => void)[] | undefined;
  #endedMs: number | undefined;
  #exit: NodeExit | undefined;

  constructor(kind: StartKind, nowMs: () => number) {
    this.#nowMs = nowMs;
    this.start = new IncarnationStart(kind, nowMs);
    this.startedMs = nowMs();
  }

  get isRunning(): boolean {
    return this.#endedMs === undefined;
  }

  /** Whether it serves clients and talks to its peers now. */
  get isActive(): boolean {
    return this.isListening && this.#postponed === undefined;
  }

  /** Performs a step of the process: now, after its pause, or never if it has ended. */
  perform(step: () => void): void {
    if (!this.isRunning) return;
    if (this.#postponed === undefined) step();
    else this.#postponed.push(step);
  }

  pause(): void {
    this.#postponed ??= [];
  }

  /** Ends the pause, and returns the steps that it has postponed. */
  resume(): readonly (() => void)[] {
    const steps = this.#postponed ?? [];
    this.#postponed = undefined;
    return steps;
  }

  /** `exit` is absent if dtest has ended the process. */
  end(exit?: NodeExit): void {
    this.#endedMs = this.#nowMs();
    this.#exit = exit;
    this.isListening = false;
  }

  describe(): Incarnation {
    const nowMs = this.#nowMs();
    const { respondedMs } = this.start;
    return {
      startedAgoMs: nowMs - this.startedMs,
      ...(respondedMs !== undefined && { respondedAgoMs: nowMs - respondedMs }),
      ...(this.#endedMs !== undefined && { endedAgoMs: nowMs - this.#endedMs }),
      ...(this.#exit !== undefined && { exit: this.#exit }),
    };
  }
}
