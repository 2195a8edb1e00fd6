// The reader of a run's `test.json`.
import { join } from 'node:path';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { readStored, upgradeCommand, upgradePlan, upgradeValue } from '../../../results/format.ts';
import { planFile } from '../../../results/run-directory.ts';
import { quoteSavedCommand } from '../saved-data/saved-command.ts';
import type { PortablePlan } from '../saved-data/saved-paths.ts';

/** The content of `test.json`. */
export interface SavedTest extends PortablePlan {
  readonly schema: 2;
  readonly name: string;
  readonly startedAt: string;
  readonly command: string;
  readonly facts: Readonly<Record<string, Json>>;
}

/** Reads the test of the run in a directory. Throws `UsageError` if it is missing or invalid. */
export async function readTest(directory: string): Promise<SavedTest> {
  const { hasRecoveryCheck: _, ...saved } = await readStored(join(directory, planFile), isTest);
  const plan = upgradePlan(saved.plan as JsonObject);
  return {
    facts: {},
    ...saved,
    schema: 2,
    command: upgradeCommand(quoteSavedCommand(saved.command)),
    // A damaged plan may lack these. The order of the fields stays, because a replay's history repeats it.
    plan: { ...plan, settings: plan.settings ?? {}, faults: plan.faults ?? [] },
  } as unknown as SavedTest;
}

function isTest({ plan, command }: JsonObject): boolean {
  if (!isObject(plan) || typeof command !== 'string') return false;
  const world = upgradeValue('world', plan.world);
  const hasWorld = typeof world === 'string' && Object.hasOwn(worldTraits, world);
  return hasWorld && typeof plan.system === 'string' && typeof plan.workload === 'string';
}
