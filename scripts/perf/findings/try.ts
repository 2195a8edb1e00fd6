import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArguments } from '../../../plan/options/arguments.ts';
import { getBundledParts } from '../../../plan/registry/parts.ts';
import { executeIntoDirectory } from '../../../commands/shared/runs/execute-into-directory.ts';
import { runOptions } from '../../../plan/options.ts';
import { createPlan } from '../../../plan/plan.ts';
import { checkRun } from '../../../commands/shared/runs/saved-run.ts';
import { chooseWorld } from '../../../plan/worlds/worlds.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { createRunDirectory } from '../../../results/run-directory.ts';
import { formatExcerpt } from './excerpt.ts';

export interface TrialResult {
  /** Also `unknown` if the cluster did not start. */
  readonly valid: Validity;
  readonly reason: string;
  readonly seconds: number;
  /** The operations that the verdict refers to, one per line. */
  readonly excerpt: readonly string[];
  /** The run directory, which is kept if the verdict was unexpected. */
  readonly kept?: string;
}

/** Creates the plan for these `dtest run` arguments. The default world is `local`. */
export function planTrial(commandLine: string) {
  const [workload = '', ...rest] = commandLine.split(' ');
  const options = parseArguments(runOptions, rest);
  const parts = getBundledParts(workload, options.system);
  return {
    parts,
    plan: createPlan(parts, options.world === 'docker' ? 'docker' : 'local', options),
  };
}

/** Runs a test like `dtest run`, but without reports, which take longer than a short run. */
export async function runTrial(commandLine: string, expected: Validity): Promise<TrialResult> {
  const { plan, parts } = planTrial(commandLine);
  const { world } = await chooseWorld(plan.world, parts.system);
  const store = await mkdtemp(join(tmpdir(), 'dtest-finding-'));
  const directory = await createRunDirectory(store, `${plan.system}-${plan.seed}`, new Date());
  const beganMs = performance.now();
  const found = await executeIntoDirectory(directory, { plan, parts, world, keep: false }, {}).then(
    async (execution) => {
      const { valid, reason, verdict } = await checkRun(plan, execution, { directory, parts });
      return { valid, reason, excerpt: formatExcerpt(verdict, execution.history) };
    },
    (error: unknown) => ({ valid: 'unknown', reason: messageOf(error), excerpt: [] }) as const,
  );
  const seconds = Math.round((performance.now() - beganMs) / 1000);
  if (found.valid !== expected) return { ...found, seconds, kept: directory.path };
  await rm(store, { recursive: true });
  return { ...found, seconds };
}
