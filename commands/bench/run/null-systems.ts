import type { World } from '../../../core/cluster/world.ts';
import { nullSystems } from '../load/null/index.ts';
import { nullWorld } from '../load/null/null-world.ts';
import { loadWorld } from '../../../plan/worlds/worlds.ts';

/** Returns whether this is a no-op system. These measure the generator and always run locally. */
export function isNullSystem({ system }: { readonly system: string }): boolean {
  return Object.hasOwn(nullSystems, system);
}

/**
 * Returns the environment in which a benchmarked system runs: a stub for the no-op system `null`,
 * local processes for `loopback`, and `chosen` for all others.
 */
export function worldForSystem(system: string, chosen: World): Promise<World> {
  if (!isNullSystem({ system })) return Promise.resolve(chosen);
  return system === 'null' ? Promise.resolve(nullWorld) : loadWorld('local');
}
