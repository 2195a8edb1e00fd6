import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { batchAt, sizeOf } from './batch.ts';
import { appendAt, emptyLog } from './log.ts';
import { readRaftSettings } from './settings.ts';

function referenceSize(value: unknown): number {
  if (typeof value === 'string') return value.length + 3;
  if (typeof value !== 'object' || value === null) return 9;
  const fields = Object.entries(value);
  return fields.reduce((sum, [name, part]) => sum + name.length + 1 + referenceSize(part), 3);
}

describe('the size of a command', () => {
  it('matches the reference implementation', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.jsonValue({ maxDepth: 2 }), { maxLength: 15, size: 'max' }),
        (value) => {
          expect(sizeOf(value)).toBe(referenceSize(value));
        },
      ),
    );
  });
});

describe('a batch', () => {
  it('is the longest prefix within both limits, or else one entry', async () => {
    const positive = (max: number) => fc.integer({ min: 1, max });
    await fc.assert(
      fc.property(
        fc.array(fc.string()),
        positive(4),
        positive(40),
        (commands, maxBatch, maxBatchBytes) => {
          const log = emptyLog(0, 0, { members: ['n1'] });
          const entries = commands.map((command) => ({ term: 1, command }));
          appendAt(log, 1, entries);
          const bytesUpTo = (at: number): number =>
            commands.slice(0, at + 1).reduce((sum, each) => sum + referenceSize(each), 0);
          const expected = entries.filter(
            (_, at) => at === 0 || (at < maxBatch && bytesUpTo(at) <= maxBatchBytes),
          );
          const settings = { ...readRaftSettings({}), maxBatch, maxBatchBytes };
          expect(batchAt(log, 1, settings)).toEqual(expected);
        },
      ),
    );
  });
});
