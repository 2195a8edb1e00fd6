import { UsageError, messageOf } from '../../core/failure.ts';
import { worldNames } from '../../core/cluster/world-traits.ts';
import type { CleanOptions, World } from '../../core/cluster/world.ts';
import { isOwnerAlive } from '../../worlds/shared/owner.ts';
import { findSystem } from '../registry/find-system.ts';
import { loadWorld } from './worlds.ts';

export interface CleanResult {
  /** One line for each thing that was or could not be removed, starting with its world. */
  readonly removed: readonly string[];
  readonly failed: readonly string[];
  /** One line for each world that is unavailable and may still hold leftovers, with the reason. */
  readonly skippedWorlds: readonly string[];
}

/**
 * Removes the leftovers of dead runs from every available environment (such as local processes or
 * Docker), and returns what was removed and what failed. A failure in one does not stop the others.
 */
export async function cleanWorlds({
  includeKept,
  context,
  isAlive = isOwnerAlive,
}: {
  readonly includeKept: boolean;
  /** The kubectl context of a Kubernetes cluster to clean as well. */
  readonly context?: string | undefined;
  readonly isAlive?: CleanOptions['isAlive'];
}): Promise<CleanResult> {
  if (context === '')
    throw new UsageError('expected --context to name a kubectl context, got an empty string');
  const options = { isAlive, includeKept, findSystem };
  const removed: string[] = [];
  const failed: string[] = [];
  const skippedWorlds: string[] = [];
  for (const name of worldNames) {
    if (name === 'kubernetes' && context === undefined) continue;
    const world = await loadWorld(name, { context });
    const reason = await world.unavailable();
    if (reason !== null) {
      skippedWorlds.push(`${name}: ${reason}`);
      continue;
    }
    try {
      const failures = new Set<string>();
      const lines = await world.clean({ ...options, onFailure: (line) => void failures.add(line) });
      for (const line of lines) (failures.has(line) ? failed : removed).push(`${name}: ${line}`);
      await world.waitUntilClean?.(options);
    } catch (error) {
      failed.push(`${name}: ${messageOf(error)}`);
    }
  }
  return { removed, failed, skippedWorlds };
}

/**
 * Removes the leftovers of dead runs from a world and describes them. A failure is reported, not
 * thrown.
 */
export async function removeLeftovers(world: World): Promise<readonly string[]> {
  try {
    return await world.clean({ isAlive: isOwnerAlive, includeKept: false, findSystem });
  } catch (error) {
    return [`could not remove what a dead run left behind: ${messageOf(error)}`];
  }
}
