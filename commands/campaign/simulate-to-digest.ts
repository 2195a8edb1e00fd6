import type { CallKindCoverage } from '../../core/simulation/storage-calls.ts';
import type { Plan } from '../../core/run/run.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { UnsupportedUse } from '../../core/simulation/unsupported-use.ts';
import { messageOf } from '../../core/failure.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { addUncontrolled, verifyPlan } from '../shared/runs/verify.ts';
import { findFocus, needsTimeline } from '../../diagnosis/focus.ts';
import { formatDifference } from '../../worlds/simulator/run-twice.ts';
import {
  type Digest,
  createCrashDigest,
  createDigest,
  createHarnessErrorDigest,
  createNondeterminismDigest,
  createSuspicionDigest,
} from './digest.ts';

/**
 * Simulates one run of a campaign. A user's code may not be deterministic, so its failure counts only if
 * the seed repeats it. A program is costly to repeat, so `confirmation.ts` decides when to do that.
 * `report` receives whatever has yet to be confirmed.
 */
export async function simulateToDigest(
  plan: Plan,
  report?: (seen: Digest) => void,
): Promise<Digest> {
  const digest = await simulateOnce(plan, (summary) => report?.(createSuspicionDigest(summary)));
  const hasFailed = digest.outcome === 'invalid' || digest.outcome === 'crashed';
  if (!hasFailed || plan.systemFile === undefined || digest.firstRun !== undefined) return digest;
  report?.(digest);
  return repeatFailure(plan, digest);
}

/** Resolves with the same digest if another run has it too, and otherwise with one that says so. */
export async function repeatFailure(plan: Plan, digest: Digest): Promise<Digest> {
  return sameData(digest, await simulateOnce(plan)) ? digest : retractFailure(plan, digest);
}

/** Creates the digest of a failure that did not repeat. */
export async function retractFailure(plan: Plan, digest: Digest): Promise<Digest> {
  return createNondeterminismDigest(digest, addUncontrolled(await findDivergence(plan), plan));
}

async function findDivergence(plan: Plan): Promise<string> {
  try {
    const { difference } = await verifyPlan(plan);
    if (difference !== null) return formatDifference(difference);
    return 'later runs agree with each other, so some state outlives a run';
  } catch (error) {
    return messageOf(error);
  }
}

/** A node's exception becomes the outcome `crashed`, even if the cluster survives it. */
async function simulateOnce(plan: Plan, onSuspicion?: (summary: string) => void): Promise<Digest> {
  let threw: string | undefined;
  try {
    const run = await simulate(plan, {
      onThrow: ({ stack }) => void (threw ??= stack),
      onSuspicion,
    });
    const ended = { ...run, history: run.execution.history };
    const { checksum, sparedFiles, storageCalls } = run.execution.facts;
    const digest = createDigest(ended, threw ?? null);
    return {
      ...digest,
      ...(typeof checksum === 'string' && { checksum }),
      ...(typeof checksum === 'string' &&
        needsTimeline(run.results) && {
          firstRun: { checksum, focus: findFocus(ended), originNs: run.originNs },
        }),
      ...(Array.isArray(sparedFiles) && { sparedFiles: sparedFiles.map(String) }),
      ...(Array.isArray(storageCalls) && {
        storageCalls: storageCalls as unknown as CallKindCoverage[],
      }),
      ...(run.covered && { covered: run.covered }),
      ...(Object.keys(run.goals).length > 0 && { goals: run.goals }),
    };
  } catch (error) {
    if (error instanceof UnsupportedUse)
      return { ...createHarnessErrorDigest(error), endsCampaign: error.message };
    return threw === undefined ? createHarnessErrorDigest(error) : createCrashDigest(threw);
  }
}
