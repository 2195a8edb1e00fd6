// The record of a machine's processes, from which the verdict learns of crashes and gaps.
import type { Incarnation, NodeExit } from '../../../core/cluster/incarnation.ts';
import { IncarnationStart, getNextStartKind } from '../../../core/cluster/incarnation-start.ts';
import { WorkAfterFailedCall } from './failed-calls.ts';
import type { NodeEvent } from './node-event.ts';
import type { NodeLog } from './node-log.ts';

export interface ProcessEnd extends Pick<NodeExit, 'stack'> {
  readonly code: number;
}

interface ChildCrash extends ProcessEnd {
  readonly atMs: number;
  readonly failedCall: string | undefined;
  /** The position in the node's log at that time. */
  readonly logEnd: number;
}

/** Enough for the last words of a process, and for the stacks that follow them. */
const maxShutdownLines = 20;

/** One run of the machine's program, from its start until its first process ends. */
export class IncarnationState {
  readonly start: IncarnationStart;
  /** When it first met each gap of the simulator. */
  readonly gapsMs = new Map<string, number>();
  readonly ended = new AbortController();
  /** Whether dtest has asked it to stop. */
  isStopping = false;
  #endlessShutdown: Incarnation['endlessShutdown'];
  /** How it ended, unless it was killed. */
  exit: NodeExit | undefined;
  readonly #log: NodeLog;
  readonly #nowMs: () => number;
  readonly #startedMs: number;
  readonly #logStart: number;
  readonly #childCrashes: ChildCrash[] = [];
  readonly #work = new WorkAfterFailedCall();
  #endedMs: number | undefined;

  constructor(start: IncarnationStart, log: NodeLog, nowMs: () => number) {
    this.start = start;
    this.#log = log;
    this.#nowMs = nowMs;
    this.#startedMs = nowMs();
    this.#logStart = log.getPosition();
  }

  recordGap(what: string): void {
    if (!this.gapsMs.has(what)) this.gapsMs.set(what, this.#nowMs());
  }

  recordFailedCall(description: string): void {
    this.start.recordFailedCall(description);
    this.#work.recordFailure(description);
  }

  recordEvent(event: NodeEvent): void {
    this.#work.recordEvent(event, this.#nowMs());
  }

  recordAbort(pid: number): void {
    this.#work.recordAbort(pid, this.#nowMs());
  }

  /** Keeps every crash, since only the verdict can tell a defect from the routine aborts before it. */
  recordChildCrash(end: ProcessEnd): void {
    const { failedCall } = this.start;
    this.#childCrashes.push({
      atMs: this.#nowMs(),
      ...end,
      failedCall,
      logEnd: this.#log.getPosition(),
    });
  }

  recordEndlessShutdown(waitedMs: number): void {
    const log = this.#log.getTail(this.#logStart).trimEnd().split('\n').slice(-maxShutdownLines);
    this.#endlessShutdown = { waitedMs, log };
  }

  hasEndlessShutdown(): boolean {
    return this.#endlessShutdown !== undefined;
  }

  /** `end` is absent if the process was killed. */
  recordEnd(end?: ProcessEnd): void {
    const { failedCall } = this.start;
    this.#endedMs = this.#nowMs();
    if (end === undefined) return;
    const log = this.#log.getTail(this.#logStart);
    const workAfterFailedCall = this.#work.describeExit(end.code, this.#endedMs);
    this.exit = { ...end, signal: null, log, failedCall, workAfterFailedCall };
  }

  describe(): Incarnation {
    const {
      exit,
      start: { respondedMs },
    } = this;
    const nowMs = this.#nowMs();
    return {
      startedAgoMs: nowMs - this.#startedMs,
      ...(respondedMs === undefined ? {} : { respondedAgoMs: nowMs - respondedMs }),
      ...(this.#endedMs === undefined ? {} : { endedAgoMs: nowMs - this.#endedMs }),
      ...(exit && (this.isStopping ? { exitAfterStop: exit } : { exit })),
      ...(this.#endlessShutdown && { endlessShutdown: this.#endlessShutdown }),
      childCrashes: this.#childCrashes.map((crash, index) => ({
        agoMs: nowMs - crash.atMs,
        exit: this.#describeChildCrash(crash, this.#childCrashes[index - 1]),
      })),
      gaps: [...this.gapsMs].map(([what, atMs]) => ({ what, agoMs: nowMs - atMs })),
    };
  }

  /**
   * A crash gets only the output since the previous one. A supervisor may restart a crashing child
   * thousands of times, and the verdict then still reads each line once.
   */
  #describeChildCrash(
    { code, stack, failedCall, logEnd }: ChildCrash,
    previous?: ChildCrash,
  ): NodeExit {
    const log = this.#log.getTail(previous?.logEnd ?? this.#logStart, logEnd);
    return { code, signal: null, log, failedCall, stack };
  }
}

export class Incarnations {
  readonly all: IncarnationState[] = [];
  readonly #log: NodeLog;
  readonly #nowMs: () => number;
  /** Undefined until the first wipe. */
  #countBeforeWipe: number | undefined;
  #isFirstAgain = false;

  constructor(log: NodeLog, nowMs: () => number) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  begin(): IncarnationState {
    const kind = this.#isFirstAgain ? 'first' : getNextStartKind(this.all, this.#countBeforeWipe);
    this.#isFirstAgain = false;
    const start = new IncarnationStart(kind, this.#nowMs);
    const incarnation = new IncarnationState(start, this.#log, this.#nowMs);
    this.all.push(incarnation);
    return incarnation;
  }

  getLatest(): IncarnationState | undefined {
    return this.all.at(-1);
  }

  /** Makes the next start a first one too, because this one will not be completed. */
  repeatFirstStart(): void {
    this.#isFirstAgain = true;
  }

  recordWipe(): void {
    this.#countBeforeWipe = this.all.length;
  }

  listGaps(): string[] {
    return [...new Set(this.all.flatMap(({ gapsMs }) => [...gapsMs.keys()]))];
  }
}
