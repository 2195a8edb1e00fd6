import { lookUp } from '../../../core/collections/lookup.ts';
import type { System } from '../../../core/system/system.ts';
import { systems } from '../../../systems/index.ts';
import type { LoadJob } from './job.ts';
import { sendsScans } from './key-operations.ts';
import { nullSystems } from './null/index.ts';
import { withTranslatingClients } from './translating-client.ts';

/** Loads the system of a job, which may be a custom system. */
export async function loadJobSystem(job: LoadJob): Promise<System> {
  const { system, systemFile } = job;
  if (systemFile === undefined)
    return adaptToJob(lookUp('system', { ...nullSystems, ...systems }, system), job);
  const { loadSystem } = await import('../../../systems/custom/load.ts');
  return adaptToJob(await loadSystem(systemFile), job);
}

/** Returns the system as the load generator uses it. A bundled one takes the generator's keys and values as they are. */
export function adaptToJob(system: System, job: LoadJob): System {
  const isOrdered = sendsScans(system, job.mix);
  if (job.systemFile === undefined && !isOrdered) return system;
  return withTranslatingClients(system, { ...job, isOrdered });
}
