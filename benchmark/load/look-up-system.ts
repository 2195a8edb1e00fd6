import { lookUp } from '../../core/collections/lookup.ts';
import type { System } from '../../core/system/system.ts';
import { systems } from '../../systems/index.ts';
import type { LoadJob } from './job.ts';
import { nullSystems } from './null/index.ts';
import { withTranslatingClients } from './translating-client.ts';

/** Loads the system of a job, which may be a custom system. */
export async function loadJobSystem(job: LoadJob): Promise<System> {
  const { system, systemFile } = job;
  if (systemFile === undefined) return lookUp('system', { ...nullSystems, ...systems }, system);
  const { loadSystem } = await import('../../systems/custom/load.ts');
  return withTranslatingClients(await loadSystem(systemFile), job);
}
