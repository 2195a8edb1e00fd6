import type { Plan } from '../core/run.ts';
import { simulate } from '../api/run/simulate.ts';
import { type Digest, createCrashDigest, createDigest } from './digest.ts';

/** Simulates one run of a campaign. An exception becomes the outcome `crashed`. */
export async function simulateToDigest(plan: Plan): Promise<Digest> {
  const thrown: string[] = [];
  const onLog = (_: string, log: string): Promise<void> => {
    thrown.push(...findExceptions(log));
    return Promise.resolve();
  };
  try {
    const run = await simulate(plan, { watcher: { onLog } });
    const ended = { ...run, history: run.execution.history };
    return createDigest(ended, thrown[0] ?? null);
  } catch (error) {
    return createCrashDigest(thrown[0] ?? error);
  }
}

/**
 * Extracts exceptions from a node's log. The cluster may survive a crashed node, so the log is the
 * only evidence.
 */
function findExceptions(log: string): readonly string[] {
  const [, message] = /the protocol threw: ([^]*?)(?:; input: |\n\d+\.\d+ |$)/u.exec(log) ?? [];
  return message === undefined ? [] : [message];
}
