import type { Validity } from '../../core/verdict.ts';

/** One check of `dtest try` and its result. */
export interface Finding {
  /** The action, such as `write 1, then read`. */
  readonly did: string;
  /** The actual result. */
  readonly came: string;
  /** The expected result. */
  readonly expected: string;
  /** `unclear`: the result is inconclusive. `skipped`: the check cannot run here. */
  readonly result: 'good' | 'wrong' | 'unclear' | 'skipped';
  /** What to do about it, if anything. */
  readonly next?: string;
  /** The `--nemesis` to use if the default faults cannot be injected or would prove nothing. */
  readonly nemesis?: string;
}

const validities: Readonly<Record<Finding['result'], Validity>> = {
  good: 'valid',
  skipped: 'valid',
  unclear: 'unknown',
  wrong: 'invalid',
};

/** Maps the result of one check of `dtest try` to valid, invalid or unknown. */
export function getFindingValidity({ result }: Finding): Validity {
  return validities[result];
}
