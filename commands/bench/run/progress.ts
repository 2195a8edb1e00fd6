import type { BenchCell } from '../../../core/run/bench.ts';
import { describeSubjectCell } from '../../../reports/benchmark/cell-labels.ts';
import type { PlannedRound } from '../analysis/cells.ts';
import type { BenchProgressFile } from '../../../results/bench-progress.ts';
import { startProgressFile } from '../../../results/progress-file.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';

/**
 * The progress of a benchmark: the contents of `progress.json`, plus the time spent in the current
 * stage.
 */
export interface BenchStep extends Omit<BenchProgressFile, 'schema' | 'startedAt'> {
  readonly stageMs: number;
  /** Duration of the load in each round. */
  readonly roundMs: number;
}

/** Reports progress to the caller's callbacks and to `progress.json`. */
export interface BenchProgress extends AsyncDisposable {
  begin(planned: PlannedRound): void;
  stage(name: string): void;
  end(): void;
  /** Adds rounds to the expected number, and reports why. */
  extend(rounds: number, why: string): void;
  /** Reports that the current round could not be measured. */
  failed(why: string): void;
}

export interface BenchProgressOptions extends Pick<
  ProgressOptions<BenchStep>,
  'onProgress' | 'onNote'
> {
  /** The benchmark's directory. */
  readonly directory: string;
  readonly startedAt: string;
  /** The planned cells. A label omits what they have in common. */
  readonly cells: readonly BenchCell[];
  /** Expected number of rounds. A rate search may need fewer. */
  readonly rounds: number;
  /** Estimated time per round, used until a round has finished. */
  readonly expectedMs: number;
  readonly roundMs: number;
  readonly tally: () => { readonly ok: number; readonly errors: number };
}

const everyMs = 250;

/**
 * Creates the reporter of a benchmark's progress, which notifies the listener and writes the
 * progress file.
 */
export function createBenchProgress(options: BenchProgressOptions): BenchProgress {
  const { onProgress, onNote } = options;
  const startMs = performance.now();
  const now: ProgressState = {
    startMs,
    done: 0,
    rounds: options.rounds,
    planned: null,
    stage: '',
    stageMs: startMs,
    roundMs: startMs,
  };
  const report = (): void => {
    if (now.planned !== null) onProgress?.(currentStep(now, options));
  };
  const file = startProgressFile(options.directory, () => toProgressFile(now, options));
  const timer = setInterval(report, everyMs);
  const finishRound = (): void => {
    now.done++;
    now.planned = null;
  };
  return {
    begin(planned) {
      now.planned = planned;
      now.roundMs = performance.now();
      // The timer may report before the round announces its first stage.
      now.stage = 'starting';
      now.stageMs = now.roundMs;
    },
    stage(name) {
      now.stage = name;
      now.stageMs = performance.now();
      report();
    },
    end: finishRound,
    extend(rounds, why) {
      now.rounds += rounds;
      onNote?.(why);
    },
    failed(why) {
      const { planned } = now;
      if (planned !== null) {
        const label = describeSubjectCell(planned.cell, options.cells);
        onNote?.(`${label}, round ${planned.round} could not be measured: ${why}`);
      }
      finishRound();
    },
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await file[Symbol.asyncDispose]();
    },
  };
}

/** Times are from `performance.now()`. */
interface ProgressState {
  readonly startMs: number;
  done: number;
  rounds: number;
  planned: PlannedRound | null;
  stage: string;
  stageMs: number;
  roundMs: number;
}

function leftMs(now: ProgressState, { expectedMs }: BenchProgressOptions): number {
  const perRoundMs = now.done === 0 ? expectedMs : (now.roundMs - now.startMs) / now.done;
  return Math.max(0, (now.rounds - now.done) * perRoundMs - (performance.now() - now.roundMs));
}

function currentStep(now: ProgressState, options: BenchProgressOptions): BenchStep {
  const { ok, errors } = now.stage === 'measuring' ? options.tally() : { ok: 0, errors: 0 };
  return {
    done: now.done,
    rounds: now.rounds,
    cell: now.planned?.cell.id ?? '',
    cellLabel: now.planned === null ? '' : describeSubjectCell(now.planned.cell, options.cells),
    stage: now.planned === null ? '' : now.stage,
    ok,
    errors,
    leftMs: Math.round(leftMs(now, options)),
    stageMs: performance.now() - now.stageMs,
    roundMs: options.roundMs,
  };
}

function toProgressFile(now: ProgressState, options: BenchProgressOptions): BenchProgressFile {
  const { stageMs: _, roundMs: __, ...standing } = currentStep(now, options);
  return { schema: 1, startedAt: options.startedAt, ...standing };
}
