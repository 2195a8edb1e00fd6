/** `npm run test:all` runs all cases. */
const share = process.env.DTEST_TRIES === 'all' ? 1 : 0.1;

/**
 * Scales a full count of random test cases to the number to run now. `npm test` runs a tenth, which
 * finds common failures.
 */
export function tries(all: number): number {
  return Math.ceil(all * share);
}
