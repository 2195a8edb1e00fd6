import { expect, it, vi } from 'vitest';
import { createBudget } from './budget.ts';

it('a time limit is spent once another run of the mean length would not fit', () => {
  using now = vi.spyOn(performance, 'now').mockReturnValue(0);
  const budget = createBudget('100s');
  const spent = [30_000, 60_000, 90_000].map((endMs) => {
    budget.spend();
    now.mockReturnValue(endMs);
    return budget.isSpent();
  });
  expect(spent).toEqual([false, false, true]);
});
