import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { importModule } from '../../systems/custom/import-file.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import type { RequestList, Scenario } from './scenario.ts';

/** Loads the `scenarios` of a system file. With `wanted`, only those whose name contains that text. */
export async function loadScenarios(
  path: string,
  wanted = '',
): Promise<Readonly<Record<string, Scenario | RequestList>>> {
  if (!existsSync(path))
    throw new UsageError(`expected a file with scenarios, found none at ${path}`);
  const { scenarios } = await importModule(resolve(path)).catch((error: unknown) => {
    throw new UsageError(`${path}: ${messageOf(error)}`);
  });
  const all = Object.entries(typeof scenarios === 'object' ? (scenarios ?? {}) : {});
  if (all.length === 0) {
    throw new UsageError(
      `expected ${path} to export functions or lists of requests by name, as in: export const scenarios = { shop: { requests: { order: ({ web }) => web.request('POST /orders') } } }`,
    );
  }
  const chosen = all.some(([name]) => name === wanted)
    ? all.filter(([name]) => name === wanted)
    : all.filter(([name]) => name.includes(wanted));
  if (chosen.length > 0)
    return Object.fromEntries(chosen) as Record<string, Scenario | RequestList>;
  const names = all.map(([name]) => `"${name}"`).join(', ');
  throw new UsageError(`expected --scenario to be part of ${names}, got "${wanted}"`);
}
