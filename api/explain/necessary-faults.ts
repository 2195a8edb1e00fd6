import type { Run } from '../../core/run.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { Necessity, Scene } from '../../reports/explanation/scene.ts';
import { getFailureSignature } from '../../runner/shrink/signature.ts';
import type { Parts } from '../registry/parts.ts';
import { simulate } from '../plan/simulate.ts';

/** The limits of the repeated runs. Simulated events are counted, so that the result is deterministic. */
const maxRuns = 5;
const maxEvents = 1_000_000;

interface SearchContext {
  readonly scene: Scene;
  /** The length of the run. */
  readonly events: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Repeats a simulated run without any fault, and then without each of the last faults before the
 * violation. Returns null if there is nothing to find out.
 */
export async function findNecessaryFaults(
  { plan, results }: Run,
  parts: Parts,
  { scene, events, signal }: SearchContext,
): Promise<Necessity | null> {
  const begun = scene.faults.flatMap(({ begin }) =>
    begin.timeNs <= scene.toNs ? begin.faultId : [],
  );
  const ids = begun.filter((id) => id < plan.faults.length);
  const runs = Math.min(maxRuns, Math.floor(maxEvents / events));
  if (ids.length === 0 || runs === 0) return null;
  const signature = getFailureSignature(results.verdict);
  // Later faults are left out too, such as the final restart, because they may trigger the same bug again.
  const { fullRestart: _, ...withoutRestart } = plan;
  const followsRestart = begun.length > ids.length;
  const repeat = async (kept: readonly number[]): Promise<Verdict | null> => {
    if (signal?.aborted === true) return null;
    const faults = plan.faults.filter((_fault, id) => kept.includes(id));
    const repeated = await simulate(
      { ...(followsRestart ? plan : withoutRestart), faults },
      { parts },
    ).catch(() => null);
    return repeated?.results.verdict ?? null;
  };
  const calm = await repeat([]);
  if (calm === null) return null;
  const failsWithoutFaults = getFailureSignature(calm) === signature;
  const isNeeded = new Map<number, boolean>();
  for (const id of failsWithoutFaults ? [] : ids.toReversed().slice(0, runs - 1)) {
    const verdict = ids.length === 1 ? calm : await repeat(ids.filter((other) => other !== id));
    if (verdict === null) continue;
    if (verdict.valid !== 'invalid') isNeeded.set(id, true);
    else if (getFailureSignature(verdict) === signature) isNeeded.set(id, false);
  }
  return { failsWithoutFaults, isNeeded };
}
