import type { WorldName } from '../../core/cluster/cluster.ts';
import { isInAll } from '../../core/faults/mechanisms.ts';
import { faultGroups } from '../../nemesis/catalog.ts';
import { nemeses } from '../../nemesis/index.ts';

/** Lists the bundled faults that `--nemesis all` selects in a world, in the order of the catalog. */
export function listFaultsInAll(world: WorldName): readonly string[] {
  return Object.values(faultGroups)
    .flat()
    .filter((name) => nemeses[name] !== undefined && isInAll(world, nemeses[name]));
}
