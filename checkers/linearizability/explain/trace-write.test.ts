import { expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import type { KeyOperation } from './key-history.ts';
import { traceWrite } from './trace-write.ts';

it('a read of a counter is compared with the plain sums of the additions around it', () => {
  const rng = rngOf(3, 'sums');
  const create = (view: object, calledAt: number, returnedAt: number) =>
    ({ view: { object: 'counter', ...view }, calledAt, returnedAt, operation: {} }) as KeyOperation;
  for (let round = 0; round < 200; round++) {
    const adds = Array.from({ length: rng.int(1, 8) }, () => {
      const calledAt = rng.int(0, 20);
      const returnedAt = rng.pick([calledAt + rng.int(1, 6), calledAt + 1, Infinity]);
      return { amount: rng.int(0, 3), calledAt, returnedAt };
    });
    const [calledAt, sum] = [rng.int(0, 25), rng.int(5, 15)];
    const read = create({ kind: 'read', sum }, calledAt, calledAt + rng.int(1, 4));
    const total = (some: typeof adds): number => some.reduce((all, add) => all + add.amount, 5);
    const min = total(adds.filter((add) => add.returnedAt < calledAt));
    const max = total(adds.filter((add) => add.calledAt < read.returnedAt));
    const operations = adds.map((add) =>
      create({ kind: 'add', amount: add.amount }, add.calledAt, add.returnedAt),
    );
    const trace = traceWrite(operations, { culprit: read, witness: operations[0]!, init: 5 });
    const otherwise = sum === max ? 'present' : 'inconclusive';
    expect(trace?.observe(read).kind).toBe(sum < min ? 'absent' : otherwise);
  }
});
