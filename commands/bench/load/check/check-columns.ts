import type { BenchRound } from '../../../../core/run/bench.ts';
import type { OpEvent } from '../../../../core/history/event.ts';
import { historyOf } from '../../../../core/history/history.ts';
import type { Verdict } from '../../../../core/verdict/verdict.ts';
import { linearizable } from '../../../../checkers/linearizability/index.ts';
import { operationsFrom } from '../../../../checkers/linearizability/operations.ts';
import { createUniqueRegister } from '../../../../checkers/linearizability/monitors/unique-register.ts';
import { createBundledModel } from '../../../../checkers/models/index.ts';
import type { Columns } from '../../../../results/op-log/columns.ts';
import { eventsAt } from '../../../../results/op-log/events.ts';
import { rowsByKey } from '../../../../results/op-log/rows.ts';
import { toTimedOperations } from './timed-operations.ts';

/** The result of checking a round, with a one-sentence reason. */
export type RoundVerdict = BenchRound['verdict'];

const model = createBundledModel('register');

/** Yield to the event loop after this many operations, so that Ctrl-C and timers are handled. */
const yieldInterval = 50_000;

/** Checks the events of one key against a guarantee that is weaker than linearizability. */
export interface WeakerGuarantee {
  readonly name: string;
  check(events: readonly OpEvent[]): Verdict | Promise<Verdict>;
}

/**
 * Checks a round for linearizability, one key at a time (Herlihy and Wing 1990, theorem 1), so that
 * only one key's operations are materialized as objects. Written values are unique, so the
 * unique-value register monitor decides a key in O(n log n). The general checker handles the
 * remaining keys and explains violations. A key that is not linearizable may still meet the `weaker` guarantee.
 */
export async function checkColumns(
  columns: Columns,
  signal?: AbortSignal,
  weaker?: WeakerGuarantee,
): Promise<RoundVerdict> {
  const keys = rowsByKey(columns);
  let operations = 0;
  let sincePause = 0;
  let inconclusive: Verdict | null = null;
  let isLinearizable = true;
  for (const [checkedKeys, indexes] of keys.entries()) {
    if (signal?.aborted === true) {
      return { valid: 'unknown', reason: `the check was interrupted after ${checkedKeys} keys` };
    }
    operations += indexes.length;
    sincePause += indexes.length;
    if (sincePause > yieldInterval) {
      sincePause = 0;
      await new Promise((resolve) => setImmediate(resolve));
    }
    const timed = operationsFrom(toTimedOperations(columns, indexes));
    if (createUniqueRegister(model, timed)?.run(Infinity) === 'valid') continue;
    const events = [...eventsAt(columns, indexes)];
    isLinearizable = weaker === undefined;
    const verdict = await (weaker?.check(events) ?? linearizable(model).check(historyOf(events)));
    if (verdict.valid === 'invalid') return { valid: 'invalid', reason: verdict.summary };
    if (verdict.valid === 'unknown') inconclusive ??= verdict;
  }
  if (inconclusive !== null) return { valid: 'unknown', reason: inconclusive.summary };
  const count = (number: number): string => number.toLocaleString('en-US');
  const subject = `${count(operations)} operations on ${count(keys.length)} keys`;
  return isLinearizable
    ? { valid: 'valid', reason: `${subject} are linearizable` }
    : { valid: 'valid', reason: `${subject} meet the guarantee: ${weaker?.name}`, isLinearizable };
}
