import type { Bench } from '../../core/run/bench.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { plural } from '../format.ts';
import { describeCellById } from './cell-labels.ts';

interface JudgedBench extends Bench {
  readonly valid: Validity;
  readonly comparison: Comparison | null;
  readonly notCompared: string | null;
}

/** An invalid round takes precedence over a failed measurement, and that over the comparison. */
export function getBenchOutcome(bench: JudgedBench, isGated: boolean): Outcome {
  const { valid, rounds, failures = [], comparison, notCompared } = bench;
  if (failures.length > 0 && valid !== 'invalid') {
    const planned = plural(rounds.length + failures.length, 'round');
    const reason = `${failures.length} of ${planned} could not be measured`;
    return { exitCode: exitCodes.error, reason };
  }
  if (valid !== 'valid') {
    const worst = rounds.find(({ verdict }) => verdict.valid === valid);
    const reason =
      worst === undefined
        ? 'the benchmark did not finish all its rounds'
        : `${describeCellById(bench, worst.cell)}, round ${worst.round}: ${worst.verdict.reason}`;
    return { exitCode: exitCodes[valid], reason };
  }
  if (comparison !== null) return comparison;
  if (!isGated)
    return {
      exitCode: exitCodes.valid,
      reason: `no wrong result in ${plural(rounds.length, 'round')} of measurement`,
    };
  const reason = `no gate could be evaluated: ${notCompared ?? 'there is nothing to compare'}`;
  return { exitCode: exitCodes.unknown, reason };
}
