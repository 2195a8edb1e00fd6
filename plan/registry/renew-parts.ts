import type { Plan } from '../../core/run/run.ts';
import { type Parts, resolveParts } from './parts.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

/**
 * Gives one run of a simulated program its own instance of the system file. A variable of that file, such
 * as a key that `setup` has created, would otherwise make a run depend on the runs before it.
 *
 * Other runs keep their parts. The seed of a protocol takes less time than loading a file, and a seed
 * does not determine a run on real nodes anyway.
 */
export async function renewParts(plan: Plan, parts: Parts): Promise<Parts> {
  const { file, launch } = parts.system;
  if (getNodeKind(plan) !== 'program' || file === undefined) return parts;
  const [{ loadSystem }, { reimportFile }] = await Promise.all([
    import('../../systems/custom/load.ts'),
    import('../../systems/custom/import-file.ts'),
  ]);
  const system = await loadSystem(file.path, reimportFile);
  // Each of these objects is built once.
  const { go, goByNode, goClient } = launch;
  const packages = { ...(go && { go }), ...(goByNode && { goByNode }), goClient };
  return resolveParts(plan.workload, {
    ...system,
    file,
    launch: { ...system.launch, ...packages },
  });
}
