import type { CallKindCoverage } from '../core/simulation/storage-calls.ts';
import type { Plan } from '../core/run/run.ts';
import { sameData } from '../core/collections/same-data.ts';
import { UnsupportedUse } from '../core/simulation/unsupported-use.ts';
import { messageOf } from '../core/failure.ts';
import { simulate } from '../api/plan/simulate.ts';
import { verifyPlan } from '../api/run/verify.ts';
import { formatDifference } from '../worlds/simulator/run-twice.ts';
import {
  type Digest,
  createCrashDigest,
  createDigest,
  createHarnessErrorDigest,
  createNondeterminismDigest,
} from './digest.ts';

/**
 * Simulates one run of a campaign. A user's code may not be deterministic, so its failure counts only if
 * the seed repeats it.
 */
export async function simulateToDigest(plan: Plan): Promise<Digest> {
  const digest = await simulateOnce(plan);
  const hasFailed = digest.outcome === 'invalid' || digest.outcome === 'crashed';
  if (!hasFailed || plan.systemFile === undefined) return digest;
  if (sameData(digest, await simulateOnce(plan))) return digest;
  return createNondeterminismDigest(digest, await findDivergence(plan));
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
async function simulateOnce(plan: Plan): Promise<Digest> {
  let threw: string | undefined;
  try {
    const run = await simulate(plan, { onThrow: ({ stack }) => void (threw ??= stack) });
    const ended = { ...run, history: run.execution.history };
    const { checksum, sparedFiles, storageCalls } = run.execution.facts;
    const digest = createDigest(ended, threw ?? null);
    return {
      ...digest,
      ...(typeof checksum === 'string' && { checksum }),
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
