// Tries the workloads that have a procedure of their own, each by a run without faults.
import { messageOf } from '../../core/message-of.ts';
import { type Parts, listSupportedWorkloads, resolveParts } from '../../plan/registry/parts.ts';
import { prepareTest, resolveWithParts } from '../../plan/resolve-test.ts';
import { whyWorldUnsupported } from '../../plan/worlds/compatibility.ts';
import { type Trial, type TrialResult, getProcedure } from '../../runner/procedure.ts';
import { executeUnsaved } from '../shared/evaluate/execute-unsaved.ts';
import type { ClusterTrial } from './create-trial.ts';
import type { TryCheck } from './try-check.ts';
import type { FinalTrial } from './try-hypotheses.ts';

type TrialRequest = Omit<ClusterTrial, 'changes'>;

/** Each trial starts its own cluster. */
export async function tryProcedures(
  request: TrialRequest,
  { system, nodes, milestones }: FinalTrial,
): Promise<TryCheck[]> {
  if (!milestones.includes('ready')) return [];
  const checks: TryCheck[] = [];
  for (const workload of listSupportedWorkloads(system)) {
    const { trial } = getProcedure(workload);
    if (trial === undefined) continue;
    const result = await runTrial(trial, resolveParts(workload.name, system), {
      ...request,
      nodes,
    });
    checks.push({ did: trial.did, workload: workload.name, expected: trial.expected, ...result });
  }
  return checks;
}

async function runTrial(
  trial: Trial,
  parts: Parts,
  { world, nodes, flags, signal, onProgress }: TrialRequest,
): Promise<TrialResult> {
  const obstacle = whyWorldUnsupported(parts.system, world.name);
  if (obstacle !== null) return { came: obstacle, result: 'wrong' };
  onProgress?.(trial.doing);
  try {
    const { set, timeout } = flags;
    const test = await resolveWithParts(parts, { set, timeout, nodes, nemesis: 'none', seed: 1 });
    const plan = (await prepareTest(test, world.name, { signal })).createPlan();
    return trial.assess(await executeUnsaved(plan, parts, signal, trial.perform));
  } catch (error) {
    signal?.throwIfAborted();
    return { came: messageOf(error), result: 'wrong' };
  }
}
