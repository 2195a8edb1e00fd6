// The workloads of one system can share its seeds, so that more of them do not mean more runs. Each is a
// combination of its own, with its own rates of bugs, but only one of them runs any given seed.
import { type SeedRange, countSeeds, iterateSeeds } from './seeds.ts';
import { type Shard, countShardSeeds, shardIncludes } from './shard.ts';

/** The place of a combination among the `of` consecutive ones that share their seeds. */
export interface SeedShare {
  readonly index: number;
  readonly of: number;
}

/** A combination, and its position in the campaign. */
interface Placed {
  readonly position: number;
  readonly share?: SeedShare | undefined;
}

/**
 * Of each pair of seeds, one goes to the first workload, and the other to the further ones in turn.
 * Which does is scrambled, because the seed's number also selects the storage call that a fault hits.
 */
export function takesSeed({ index, of }: SeedShare, seed: number): boolean {
  const pair = Math.floor((seed + 1) / 2);
  const isFirst = (seed + (Math.imul(pair, 0x9e3779b1) >>> 31)) % 2 === 0;
  return index === (isFirst || of === 1 ? 0 : 1 + (pair % (of - 1)));
}

/** Whether a shard runs a seed, which is at index `seedAt`, with this combination. */
export function includesRun(
  shard: Shard,
  { position, share }: Placed,
  { seed, seedAt }: Readonly<Record<'seed' | 'seedAt', number>>,
): boolean {
  if (share === undefined) return shardIncludes(shard, seedAt, position);
  return takesSeed(share, seed) && shardIncludes(shard, seedAt, position - share.index);
}

export function countIncludedRuns(
  shard: Shard,
  placed: Placed,
  seeds: readonly SeedRange[],
): number {
  if (placed.share === undefined) return countShardSeeds(shard, placed.position, countSeeds(seeds));
  let count = 0;
  let seedAt = 0;
  for (const seed of iterateSeeds(seeds)) {
    if (includesRun(shard, placed, { seed, seedAt: seedAt++ })) count++;
  }
  return count;
}
