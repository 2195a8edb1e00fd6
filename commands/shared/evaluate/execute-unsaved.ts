import { randomBytes } from 'node:crypto';
import type { Plan } from '../../../core/run/run.ts';
import { createTest } from '../../../plan/create-test.ts';
import type { Parts } from '../../../plan/registry/parts.ts';
import { renewParts } from '../../../plan/registry/renew-parts.ts';
import { loadWorld } from '../../../plan/worlds/worlds.ts';
import { executeTest } from '../../../runner/execute.ts';
import type { Execution } from '../../../runner/execution.ts';
import { noSink } from '../../../runner/recorder.ts';
import { openTemporaryWorkDirectory } from '../work-directory.ts';
import { type Procedure, getProcedure } from '../../../runner/procedure.ts';

/** Executes a plan in a new world of its kind, and keeps nothing of it. `perform` replaces that of its procedure. */
export async function executeUnsaved(
  plan: Plan,
  parts: Parts,
  signal: AbortSignal | undefined,
  perform?: Procedure['perform'],
): Promise<Execution> {
  const world = await loadWorld(plan.world);
  const renewed = await renewParts(plan, parts);
  const procedure = perform && { ...getProcedure(renewed.workload), perform };
  const workload = procedure ? { ...renewed.workload, procedure } : renewed.workload;
  const request = { plan, parts: { ...renewed, workload }, world, keep: false };
  if (world.time !== undefined) {
    const test = createTest(request, { runId: 'simulated', workDir: '' });
    return world.time.run(() => executeTest(test, noSink, { signal }));
  }
  await using directory = await openTemporaryWorkDirectory(plan.workload, parts.system, world.name);
  const workDir = directory.path;
  const test = createTest(request, {
    runId: `${plan.workload}-${randomBytes(4).toString('hex')}`,
    workDir,
  });
  return await executeTest(test, noSink, { signal });
}
