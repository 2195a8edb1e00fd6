import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { shardIncludes, parseShard, countShardSeeds } from './shard.ts';

const counts = fc.record({
  of: fc.integer({ min: 1, max: 20 }),
  seeds: fc.integer({ min: 0, max: 50 }),
  combinations: fc.integer({ min: 1, max: 12 }),
});

describe('shards', () => {
  it('partition the runs, and count their own correctly', async () => {
    await fc.assert(
      fc.property(counts, ({ of, seeds, combinations }) => {
        const shards = Array.from({ length: of }, (_, at) => ({ number: at + 1, of }));
        for (let combination = 0; combination < combinations; combination++) {
          const owned = shards.map((shard) => countShardSeeds(shard, combination, seeds));
          const counted = shards.map(() => 0);
          for (let seedAt = 0; seedAt < seeds; seedAt++) {
            const owners = shards.filter((shard) => shardIncludes(shard, seedAt, combination));
            expect(owners).toHaveLength(1);
            counted[owners[0]!.number - 1]!++;
          }
          expect(owned).toEqual(counted);
          expect(Math.max(...owned) - Math.min(...owned)).toBeLessThanOrEqual(1);
        }
      }),
    );
  });

  it.each([
    ['0/4', 'the first shard is 1'],
    ['5/4', 'such as 3/16'],
    ['3', 'such as 3/16'],
    ['a/b', 'such as 3/16'],
  ])('reject %s', (text, message) => {
    expect(() => parseShard(text)).toThrow(message);
  });
});
