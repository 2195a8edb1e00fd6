// The reader of `exploration.json`.
import { join } from 'node:path';
import { type JsonObject, isObject } from '../../core/json.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { hasValidity, readStored } from '../../results/format.ts';
import { resultKinds } from '../../results/kinds.ts';

/** Reads a saved exploration as data. Its `path` is where it is now. Formats 1 and 2 have the same fields. */
export async function readExploration(path: string): Promise<Exploration> {
  const saved = await readStored(join(path, resultKinds.exploration.marker), isExploration);
  return { ...(saved as unknown as Exploration), schema: 2, path };
}

function isExploration(saved: JsonObject): boolean {
  const { system, scenarios, inputs = { settings: {} } } = saved;
  const hasInputs = isObject(inputs) && isObject(inputs.settings);
  const hasScenarios = Array.isArray(scenarios) && scenarios.every(isScenario);
  return hasValidity(saved) && typeof system === 'string' && hasInputs && hasScenarios;
}

function isScenario(saved: unknown): boolean {
  return hasValidity(saved) && [saved.cases, saved.failures, saved.warnings].every(Array.isArray);
}
