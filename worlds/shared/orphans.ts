import type { CleanOptions, WorldOptions } from '../../core/cluster/world.ts';

/** Whether `clean` removes a run: its dtest process has exited, and it is not spared as kept. */
export function isOrphaned(
  { runId, owner, keep }: Pick<WorldOptions, 'runId' | 'owner' | 'keep'>,
  options: CleanOptions,
): boolean {
  return (options.includeKept || !keep) && !options.isAlive(owner, runId);
}
