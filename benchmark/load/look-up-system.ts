import type { System } from '../../core/system.ts';
import { systems } from '../../systems/index.ts';
import type { LoadJob } from './job.ts';
import { nullSystems } from './null/index.ts';
import { withTranslatingClients } from './translating-client.ts';

/**
 * Looks up a bundled system by name, including the no-op systems that measure the load generator
 * itself. Throws if the name is unknown.
 */
function lookUpSystem(name: string): System {
  const known: Readonly<Record<string, System>> = { ...nullSystems, ...systems };
  const system = Object.hasOwn(known, name) ? known[name] : undefined;
  if (system !== undefined) return system;
  throw new Error(`expected a system, one of ${Object.keys(known).join(', ')}; got "${name}"`);
}

/** Loads the system of a job, which may be a custom system. */
export async function loadJobSystem(job: LoadJob): Promise<System> {
  const { system, systemFile } = job;
  if (systemFile === undefined) return lookUpSystem(system);
  const { loadSystem } = await import('../../systems/custom/load.ts');
  return withTranslatingClients(await loadSystem(systemFile), job);
}
