import { join } from 'node:path';
import type {
  Bench,
  BenchCell,
  BenchRound,
  BenchSubject,
  FailedRound,
  ObjectiveFound,
} from '../../../core/run/bench.ts';
import type { Json } from '../../../core/json.ts';
import { maskData } from '../../../core/secrets/mask.ts';
import type { World } from '../../../core/cluster/world.ts';
import { warmUpRule } from '../analysis/warm-up.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { benchFile, writeJson } from '../../../results/run-directory.ts';
import type { Pinner } from './pinner.ts';
import type { BenchProgress } from './progress.ts';
import type { LoadGenerator } from '../load/generator.ts';
import { applyEvidence } from '../../../core/verdict/obligations.ts';
import { listDeclarationsOfRuns } from '../../../plan/obligations.ts';
import type { BenchRequest } from './request.ts';

/** The fixed inputs of a benchmark. */
export interface BenchContext {
  readonly request: BenchRequest;
  readonly world: World;
  readonly generator: LoadGenerator;
  readonly pinner: Pinner;
  readonly directory: string;
  readonly name: string;
  readonly runId: string;
  readonly startedAt: string;
  readonly command: string;
  readonly facts: Readonly<Record<string, Json>>;
  readonly journal: boolean;
  readonly signal: AbortSignal;
  readonly progress: BenchProgress;
  readonly onNote: ((line: string) => void) | undefined;
  /** Compares the rounds so far, to decide whether more are needed. */
  readonly compare: (bench: Bench) => Comparison | null;
}

/** The results collected so far. */
export interface BenchState {
  readonly subjects: BenchSubject[];
  readonly cells: BenchCell[];
  readonly rounds: BenchRound[];
  readonly failures: FailedRound[];
  readonly objectives: ObjectiveFound[];
  readonly clusters: Record<string, Json>;
  clustersStarted: number;
  isFinished: boolean;
}

/** Creates the state of a benchmark before its first round. */
export function emptyState(): BenchState {
  return {
    subjects: [],
    cells: [],
    rounds: [],
    failures: [],
    objectives: [],
    clusters: {},
    clustersStarted: 0,
    isFinished: false,
  };
}

/** Builds the benchmark result from the rounds measured so far. */
export function buildBench(context: BenchContext, state: BenchState): Bench {
  const { name, startedAt, command, request, facts } = context;
  const { subjects, cells, rounds, objectives, failures, clusters } = state;
  return maskData({
    schema: 2,
    name,
    startedAt,
    command,
    seed: request.seed,
    warmUpRule,
    ...(request.budgetMs !== null && { isStaged: true }),
    ...(!state.isFinished && { isUnfinished: true }),
    pinning: context.pinner.getPinning(),
    subjects,
    cells,
    rounds,
    objectives,
    failures,
    obligations: applyEvidence(
      [],
      request.subjects
        .flatMap(({ system }) => request.known[system] ?? [])
        .flatMap(listDeclarationsOfRuns),
    ),
    facts: { ...facts, clusters },
  });
}

/** Writes `bench.json` atomically, so that it is readable whenever dtest exits. */
export async function saveBenchState(context: BenchContext, state: BenchState): Promise<void> {
  await writeJson(join(context.directory, benchFile), buildBench(context, state));
}
