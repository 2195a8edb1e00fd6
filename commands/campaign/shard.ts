import { UsageError } from '../../core/failure.ts';

/**
 * Shard `number` of `of`: a subset of a campaign's runs that a machine determines without
 * coordination.
 */
export interface Shard {
  readonly number: number;
  readonly of: number;
}

/** Parses a shard such as `3/16`. Default: the shard with all runs. */
export function parseShard(text = '1/1'): Shard {
  const [, number, of] = /^(\d+)\/(\d+)$/u.exec(text.trim()) ?? [];
  const shard = { number: Number(number), of: Number(of) };
  if (shard.number >= 1 && shard.number <= shard.of) return shard;
  const hint = number === '0' ? '; the first shard is 1' : '';
  throw new UsageError(`expected --shard to be INDEX/COUNT, such as 3/16, got "${text}"${hint}`);
}

/**
 * Whether a shard includes the run of a combination with the seed at index `seedAt`. Runs are
 * striped diagonally, so every shard samples all seeds and combinations even if there are few of
 * either.
 */
export function shardIncludes({ number, of }: Shard, seedAt: number, combination: number): boolean {
  return (seedAt + combination) % of === number - 1;
}

/** Counts the seeds of a combination that belong to a shard. */
export function countShardSeeds({ number, of }: Shard, combination: number, seeds: number): number {
  const first = (((number - 1 - combination) % of) + of) % of;
  return Math.max(0, Math.ceil((seeds - first) / of));
}
