import { expect, it } from 'vitest';
import type { Step } from '../../core/api/script.ts';
import { shrinkSteps } from './steps.ts';

const refer = (id: number) => ({ params: { id: { $from: [id, 'id'] } } });
/** Each of ten cards is created and then changed. */
const steps = Array.from({ length: 10 }, (_, card): Step[] => [
  { kind: 'write', id: 2 * card, operation: 'POST /cards', args: {} },
  { kind: 'write', id: 2 * card + 1, operation: 'PATCH /cards/{id}', args: refer(2 * card) },
]).flat();
const search = {
  needed: [{ id: 99, operation: 'GET /cards/{id}', args: refer(6) }],
  isEnough: (left: readonly Step[]) => Promise.resolve(left.some(({ id }) => id === 7)),
};

it('leaves out the other objects with its first test', async () => {
  const pause: Step = { kind: 'pause', id: 50, durationMs: 300 };
  const left = await shrinkSteps([...steps, pause], { ...search, maxTests: 1 });
  expect(left.map(({ id }) => id)).toEqual([6, 7, 50]);
});

it('begins no test when its time is over', async () => {
  const left = await shrinkSteps(steps, { ...search, maxTests: 100, isOverdue: () => true });
  expect(left).toEqual(steps);
});
