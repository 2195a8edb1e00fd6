import { expect, it } from 'vitest';
import { describeSeedCost } from './seed-cost.ts';

it('projects the first seed on all runs and threads, with advice only for a long campaign', () => {
  const first = { wallMs: 40_000, virtualMs: 25_000 };
  expect(describeSeedCost(first, { runs: 12, threads: 4 })).toMatch(/40 s .* 12 runs take 2 min$/);
  expect(describeSeedCost(first, { runs: 120, threads: 2 })).toMatch(/take 40 min; --seeds or/);
});
