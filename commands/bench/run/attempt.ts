import type { BenchCell, BenchRound } from '../../../core/run/bench.ts';
import { UnreachablePodsError } from '../../../core/system/kubernetes.ts';
import { type PlannedRound } from '../analysis/cells.ts';
import { computeRoundMs } from '../analysis/warm-up.ts';
import { DockerFailed } from '../../shared/runs/local-fallback.ts';
import { messageOf } from '../../../core/failure.ts';
import { lookUp } from '../../../core/collections/lookup.ts';
import { describeSubject } from './describe-subject.ts';
import { planRoundFault } from './fault-choices.ts';
import { worldForSystem } from './null-systems.ts';
import { BenchInterruptedError, measureRound } from './measure.ts';
import { type BenchContext, type BenchState, saveBenchState } from './bench-state.ts';

/**
 * A cell is skipped after this many consecutive failures, because further rounds would probably
 * fail too.
 */
const maxCellFailures = 2;
/** The benchmark is aborted if this many rounds fail before any succeeds. */
const maxInitialFailures = 5;

/**
 * Measures one round and saves the benchmark. Returns `null` if the round failed (the failure is
 * recorded) or its cell is skipped. Rejects with `BenchInterruptedError` on Ctrl-C, and with
 * another error if no round can be measured.
 */
export async function attemptRound(
  planned: PlannedRound,
  context: BenchContext,
  state: BenchState,
): Promise<BenchRound | null> {
  if (isSkipped(planned.cell, state)) return null;
  const startedAt = new Date().toISOString();
  try {
    const measured = await measureOne(planned, context, state);
    state.rounds.push(measured);
    await saveBenchState(context, state);
    return measured;
  } catch (error) {
    const fatal = [BenchInterruptedError, UnreachablePodsError, DockerFailed];
    if (fatal.some((kind) => error instanceof kind)) throw error;
    const { cell, round } = planned;
    const why = messageOf(error);
    state.failures.push({ cell: cell.id, round, startedAt, why });
    await saveBenchState(context, state);
    const isLast = isSkipped(cell, state);
    context.progress.failed(`${why}${isLast ? '; the rest of this cell is skipped' : ''}`);
    if (state.rounds.length === 0 && state.failures.length >= maxInitialFailures) {
      const message = `expected to measure something, but all of ${maxInitialFailures} rounds failed`;
      throw new Error(message, { cause: error });
    }
    await context.generator.renew();
    return null;
  }
}

/**
 * Returns whether a benchmark cell (parameter combination) should be skipped, because too many of
 * its rounds have failed since its last successful one.
 */
export function isSkipped({ id }: BenchCell, { rounds, failures }: BenchState): boolean {
  const measured = rounds.filter(({ cell }) => cell === id).map(({ startedAt }) => startedAt);
  const last = measured.at(-1) ?? '';
  const since = failures.filter(({ cell, startedAt }) => cell === id && startedAt > last);
  return since.length >= maxCellFailures;
}

async function measureOne(
  planned: PlannedRound,
  context: BenchContext,
  state: BenchState,
): Promise<BenchRound> {
  const { request, progress, signal } = context;
  if (signal.aborted) throw new BenchInterruptedError('interrupted by the user');
  const { cell, round } = planned;
  const roundMs = computeRoundMs(request.timeMs);
  const choice = request.faults.find((each) => each?.name === cell.fault) ?? null;
  const fault =
    choice === null ? null : planRoundFault(choice, { seed: request.seed, round, roundMs });
  const earlier = state.rounds.find((each) => each.cell === cell.id);
  const system = lookUp('system', request.known, cell.system);
  progress.begin(planned);
  const measured = await measureRound(planned, fault, {
    ...context,
    system,
    runId: `${context.runId}-${++state.clustersStarted}`,
    roundMs,
    hasIntegerValues: earlier === undefined ? undefined : (earlier.hasIntegerValues ?? false),
    // A system that has started before is just slow, and need not be explained in every round.
    onSlowStart: earlier === undefined ? context.onNote : undefined,
    world: await worldForSystem(cell.system, context.world),
    async onReady(cluster) {
      state.clusters[cell.system] = cluster.facts;
      if (state.subjects.some(({ name }) => name === cell.subject)) return;
      state.subjects.push(await describeSubject(system, cell, cluster, request.test));
    },
  });
  progress.end();
  return measured;
}
