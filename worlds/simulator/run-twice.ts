import { listenToDraws } from '../../core/math/rng.ts';
import type { Trace } from './trace.ts';
import {
  type Difference,
  type Transcript,
  findDifference,
  createTranscript,
} from './transcript.ts';

/** The result of a determinism check. */
export interface DeterminismResult {
  readonly events: number;
  readonly draws: number;
  /** The first difference, or null if the runs were identical. */
  readonly difference: Difference | null;
}

/**
 * Checks determinism: executes `run` twice and compares every event, random number, message, write,
 * log line and reply. `run` must report to the trace, and nothing else may use random streams
 * meanwhile.
 */
export async function runTwice(
  run: (trace: Trace) => Promise<unknown>,
): Promise<DeterminismResult> {
  const first = await recordRun(run);
  const second = await recordRun(run);
  return { events: first.events, draws: first.draws, difference: findDifference(first, second) };
}

async function recordRun(run: (trace: Trace) => Promise<unknown>): Promise<Transcript> {
  const recorded = createTranscript();
  using _listening = listenToDraws((stream, draw) => recorded.draw(stream, draw));
  await run(recorded);
  return recorded;
}

/**
 * Formats the first point at which two runs of the same seed diverged, with what happened in each.
 */
export function formatDifference({ event, timeNs, first, second }: Difference): string {
  const at = `${(timeNs / 1e9).toFixed(9)} s`;
  const done = (line: string | null): string => line ?? 'nothing more happens';
  return `after event ${event}, at ${at}: the first time ${done(first)}; the second time ${done(second)}`;
}
