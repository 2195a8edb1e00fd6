/** Whether to run all random cases and the slowest tests, as `npm run test:all` and a full CI run do. */
export const isThorough = process.env.DTEST_CASES === 'all';

const share = isThorough ? 1 : 0.1;

/**
 * Scales a full count of random test cases to the number to run now. `npm test` runs a tenth, which
 * finds common failures.
 */
export function tries(all: number): number {
  return Math.ceil(all * share);
}
