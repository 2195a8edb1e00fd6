import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { RunContext } from '../run-context.ts';
import { splitByShard } from '../shards.ts';
import type { AppliedState, StatePair } from './report-log.ts';

/** A state machine that only lags changes its hash within this time. */
const restMs = 5000;
const maxRests = 6;

/**
 * Compares the hashes of a healed and idle cluster, if it reports any. Under load, nodes are rarely
 * seen at the same index, and a difference may be lag. Here a difference is given time to vanish.
 */
export async function sampleStates({
  test,
  observer,
  earlyStop: { signal },
}: Pick<RunContext, 'test' | 'observer' | 'earlyStop'>): Promise<void> {
  const { reports } = observer;
  const shards = [...(reports?.shards.values() ?? [])];
  if (reports === undefined || shards.every(({ nodesWithHashes }) => nodesWithHashes.size === 0))
    return;
  await observer.look();
  let before = findDifferences(await observer.look());
  const isDecided = (): boolean =>
    reports.declared.hash === 'exact' || shards.some((shard) => shard.lastingDivergence);
  for (let rests = 0; before.size > 0 && rests < maxRests && !isDecided(); rests++) {
    await test.clock.sleep(restMs, signal);
    if (signal.aborted) return;
    const now = findDifferences(await observer.look());
    for (const [name, pair] of before) {
      const shard = reports.shards.get(name);
      if (shard === undefined || !now.has(name)) continue;
      if (identify(pair) === identify(now.get(name))) shard.lastingDivergence = pair;
      else if (rests === maxRests - 1) shard.divergence ??= pair;
    }
    before = now;
  }
}

/** By shard, finds two nodes with the same index and different hashes. */
function findDifferences(sample: StatusSample): ReadonlyMap<string, StatePair> {
  const differences = new Map<string, StatePair>();
  for (const [name, { statuses, timeNs: sinceNs }] of splitByShard(sample)) {
    const byIndex = new Map<number, AppliedState>();
    for (const [node, status] of Object.entries(statuses)) {
      const { appliedIndex: index = 0, stateHash: hash } = status ?? {};
      if (index <= 0 || hash === undefined) continue;
      const state = { node, index, hash, sinceNs };
      const first = byIndex.get(index) ?? state;
      byIndex.set(index, first);
      if (first.hash !== hash) differences.set(name, [first, state]);
    }
  }
  return differences;
}

/** Entries of the system's own may raise the index of an idle cluster without changing its state. */
function identify(pair: readonly AppliedState[] = []): string {
  return JSON.stringify(pair.map(({ node, hash }) => [node, hash]));
}
