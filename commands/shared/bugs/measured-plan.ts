import { isObject } from '../../../core/json.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import { type Recurrence, isRecurrence } from '../../../runner/verdict/rates.ts';
import { type PlanFlags, type SeedPlan, validatePlanFlags } from './seed-plan.ts';
import { upgradeValues } from '../../../results/format.ts';

/** A plan, and how many of the seeds that ran with it showed a bug. */
export interface MeasuredPlan extends SeedPlan, Recurrence {
  /** A seed that showed the bug. It does so again only while the program and dtest are unchanged. */
  readonly seed?: number;
  /** Set if `--breed` chose the runs, so that the flags alone do not give this rate. */
  readonly isBred?: true;
}

/** Validates saved data. Throws an error that says what is wrong with it. */
export function parseMeasuredPlan(value: unknown): MeasuredPlan {
  if (!isObject(value)) throw new Error(`expected a plan, got ${JSON.stringify(value)}`);
  const fields = ['workload', 'flags', 'failures', 'times', 'seed', 'isBred', 'isSelected'];
  assertKnown(Object.keys(value), fields, 'a field of a plan');
  const flags = isObject(value.flags) ? upgradeValues(value.flags) : value.flags;
  const { workload, seed = 0, isBred = true, isSelected = true } = value;
  if (typeof workload !== 'string' || !isPlanFlags(flags)) {
    throw new Error('expected a plan with a "workload", and "flags" whose values are strings');
  }
  validatePlanFlags(flags);
  if (!Number.isSafeInteger(seed) || Number(seed) < 0 || isBred !== true || isSelected !== true) {
    throw new Error(
      'expected "seed" to be a non-negative integer, and "isBred" and "isSelected" to be true',
    );
  }
  if (isRecurrence(value)) return { ...value, workload, flags };
  throw new Error('expected the counts "failures" and "times", with no more failures than times');
}

function isPlanFlags(value: unknown): value is PlanFlags {
  const isText = (each: unknown): boolean => typeof each === 'string';
  return (
    isObject(value) &&
    Object.values(value).every((each) => each === true || [each].flat().every(isText))
  );
}
