/**
 * The share of the random cases for each value of `DTEST_CASES`. `npm test` runs `some`, which finds
 * common failures, and `npm run test:all` runs `all`.
 */
const shares = new Map([
  ['some', 0.1],
  ['more', 0.2],
  ['all', 1],
]);

const cases = process.env.DTEST_CASES ?? 'some';

/** Whether to run the slowest tests too. */
export const isThorough = cases !== 'some';

/** Scales a full count of random test cases to the number to run now. */
export function tries(all: number): number {
  const share = shares.get(cases);
  if (share === undefined) {
    throw new Error(`expected DTEST_CASES to be ${[...shares.keys()].join(', ')}, got ${cases}`);
  }
  return Math.ceil(all * share);
}
