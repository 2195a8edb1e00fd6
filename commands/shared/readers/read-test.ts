// The reader of a run's `test.json`.
import { join } from 'node:path';
import { type Json, isObject } from '../../../core/json.ts';
import { readStored, upgradeCommand, upgradePlan } from '../../../results/format.ts';
import { planFile } from '../../../results/run-directory.ts';
import { quoteSavedCommand } from '../saved-data/saved-command.ts';
import type { PortablePlan } from '../saved-data/saved-paths.ts';
import { assertSchema, loadSchema } from '../../../results/schema.ts';

/** The content of `test.json`. */
export interface SavedTest extends PortablePlan {
  readonly schema: 2;
  readonly name: string;
  readonly startedAt: string;
  readonly command: string;
  readonly facts: Readonly<Record<string, Json>>;
}

/** Reads the test of the run in a directory. Throws `UsageError` if it is missing, and names the field if it is damaged. */
export async function readTest(directory: string): Promise<SavedTest> {
  const path = join(directory, planFile);
  const { hasRecoveryCheck: _, ...saved } = await readStored(path);
  const plan = isObject(saved.plan) ? upgradePlan(saved.plan) : saved.plan;
  const upgraded = { facts: {}, ...saved, schema: 2, plan };
  // The output of `dtest run --json` has these fields too.
  const { properties, definitions = {} } = loadSchema('run.json');
  const required = ['name', 'startedAt', 'command', 'plan'];
  const schema = {
    definitions,
    required,
    properties: { ...properties, projectDirectory: { type: 'string' } },
  } as const;
  assertSchema(upgraded, schema, path);
  const test = upgraded as unknown as SavedTest;
  return { ...test, command: upgradeCommand(quoteSavedCommand(test.command)) };
}
