import type { Bench } from '../../../core/run/bench.ts';
import {
  type Condition,
  type Decision,
  adaptCondition,
  decide,
  requireEvidence,
} from '../../../core/verdict/decision.ts';
import { defineCheck, workFinished } from '../../../runner/verdict/shared-conditions.ts';

type BenchFacts = Pick<Bench, 'rounds' | 'failures' | 'isUnfinished'>;

/** What a valid benchmark requires. commands/bench/run/conditions.ts decides each of its rounds. */
const benchConditions: readonly Condition<BenchFacts>[] = [
  defineCheck('rounds-are-valid', ({ rounds }) =>
    rounds.map(({ verdict: { valid, reason } }) => ({ checker: 'round', valid, summary: reason })),
  ),
  adaptCondition(workFinished, ({ rounds, failures = [], isUnfinished }) => ({
    unit: 'round',
    done: rounds.length,
    isInterrupted: isUnfinished,
    harnessError: failures[0]?.why,
  })),
  requireEvidence('a-round-was-measured', ({ rounds }) =>
    rounds.length > 0 ? [] : ['no round was measured'],
  ),
];

export function decideBench(facts: BenchFacts): Decision {
  return decide(benchConditions, facts);
}
