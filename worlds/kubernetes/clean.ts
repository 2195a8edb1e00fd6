import { setTimeout as sleep } from 'node:timers/promises';
import type { CleanOptions } from '../../core/cluster/world.ts';
import { isOrphaned } from '../shared/orphans.ts';
import { createKubectl } from './kubectl.ts';
import { type RunNamespace, deleteNamespace, listRunNamespaces } from './namespace.ts';

const deletionTimeoutMs = 180_000;
const pollIntervalMs = 1000;

/**
 * Starts the deletion of the namespaces whose dtest process has exited, except kept ones unless
 * `includeKept` is set. Returns one line per run.
 */
export async function cleanNamespaces(
  context: string,
  options: CleanOptions,
): Promise<readonly string[]> {
  const orphans = (await listOrphans(context, options)).filter((each) => !each.isTerminating);
  for (const { name } of orphans) await deleteNamespace(createKubectl(context, name));
  return orphans.map(({ runId, name }) => `run ${runId}: removed the namespace ${name}`);
}

/** Resolves when the cluster has finished deleting the namespaces of runs that have exited. */
export async function waitForDeletions(context: string, options: CleanOptions): Promise<void> {
  const listPending = async (): Promise<readonly string[]> =>
    (await listOrphans(context, options))
      .filter(({ isTerminating }) => isTerminating)
      .map(({ name }) => name);
  const deadline = performance.now() + deletionTimeoutMs;
  let pending = await listPending();
  while (pending.length > 0) {
    if (performance.now() > deadline) {
      throw new Error(
        `expected the cluster to delete ${pending.join(', ')} within ${deletionTimeoutMs / 1000} s; to see what remains, run: kubectl --context ${context} describe namespace ${pending.join(' ')}`,
      );
    }
    await sleep(pollIntervalMs);
    const remaining = await listPending();
    pending = pending.filter((name) => remaining.includes(name));
  }
}

async function listOrphans(
  context: string,
  options: CleanOptions,
): Promise<readonly RunNamespace[]> {
  const all = await listRunNamespaces(createKubectl(context, 'default'));
  return all.filter((each) => isOrphaned(each, options));
}
