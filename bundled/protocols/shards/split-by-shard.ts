import type { Step } from '../../../core/protocol/protocol.ts';
import { shardOf } from './shard-of.ts';
import type { ShardPart } from './state.ts';

/** Groups steps by shard, in order of each shard's first step. */
export function splitByShard(
  steps: readonly Step[],
  shards: number,
  isWanted: (index: number) => boolean = () => true,
): readonly ShardPart[] {
  const parts = new Map<number, { steps: Step[]; stepIndexes: number[] }>();
  for (const [index, step] of steps.entries()) {
    if (!isWanted(index)) continue;
    const shard = shardOf(step.key, shards);
    const part = parts.get(shard) ?? { steps: [], stepIndexes: [] };
    parts.set(shard, part);
    part.steps.push(step);
    part.stepIndexes.push(index);
  }
  return Array.from(parts, ([shard, part]) => ({ shard, ...part }));
}
