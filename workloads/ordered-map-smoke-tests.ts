// A client that confuses the bounds of a range, or returns keys in another form, gives the same history
// as a store that loses keys. These tests find that with one client and without faults.
import { sameData } from '../core/collections/same-data.ts';
import { type Entry, allEntries } from '../core/history/entries.ts';
import type { Op, OpName } from '../core/history/event.ts';
import {
  type SmokeProblem,
  type SmokeSession,
  type SmokeTest,
  readDeadlineMs,
} from '../core/workload/smoke-test.ts';
import { describeNoSuccess, firstSmokeValue, quote, required, sendUntilOk } from './smoke-steps.ts';

/** Updates that may be repeated, then a read and its result. */
interface Step {
  readonly updates: readonly Op[];
  readonly read: Op;
  readonly expected: readonly Entry[];
  readonly advice: string;
}

const a: Entry = ['a', firstSmokeValue];
const b: Entry = ['b', firstSmokeValue + 1];
const c: Entry = ['c', firstSmokeValue + 2];
const d: Entry = ['d', firstSmokeValue + 3];
const middle = { first: 'b', last: 'c' };
const scanAll: Op = { op: 'scan', value: allEntries };
const boundsAdvice = 'Check that the request has both bounds, and that it includes the key `from`';
const stepsAdvice =
  'Check that `txnWithDeletes` performs each step, and returns all of them with what they have read';

export function createScanSmokeTest(clientOperations: readonly OpName[]): SmokeTest {
  const steps: Step[] = [
    { updates: [], read: scanAll, expected: [], advice: boundsAdvice },
    {
      updates: [c, a, d, b].map((value) => ({ op: 'put-entry', value })),
      read: scanAll,
      expected: [a, b, c, d],
      advice: 'Check that the scan returns each key as it was written, with its value',
    },
    { updates: [], read: { op: 'scan', value: middle }, expected: [b, c], advice: boundsAdvice },
  ];
  const deletesRanges = clientOperations.includes('delete-range');
  if (deletesRanges) {
    const updates = [{ op: 'delete-range', value: middle }];
    steps.push({ updates, read: scanAll, expected: [a, d], advice: boundsAdvice });
  }
  if (clientOperations.includes('txn-with-deletes')) {
    const value = [
      ['d', 'a', null],
      ['d', 'b', null],
      ['w', ...c],
    ];
    const updates = [{ op: 'txn-with-deletes', value }];
    steps.push({ updates, read: scanAll, expected: [c, d], advice: stepsAdvice });
  }
  return {
    did: `write four keys, and scan them${deletesRanges ? ' before and after a range is deleted' : ''}`,
    run: (session) => runSteps(session, steps),
  };
}

export function createTransactionSmokeTest(): SmokeTest {
  const common = { read: { op: 'read-entries', value: null }, advice: stepsAdvice };
  const writes = [a, b].map((entry) => ['w', ...entry]);
  const steps: readonly Step[] = [
    { ...common, updates: [{ op: 'txn-with-deletes', value: writes }], expected: [a, b] },
    { ...common, updates: [{ op: 'txn-with-deletes', value: [['d', 'a', null]] }], expected: [b] },
  ];
  return {
    did: 'write two keys in a transaction, delete one in another, then read them',
    run: (session) => runSteps(session, steps),
  };
}

async function runSteps(
  session: SmokeSession,
  steps: readonly Step[],
): Promise<SmokeProblem | null> {
  for (const { updates, read, expected, advice } of steps) {
    for (const update of updates) {
      if ((await sendUntilOk(session, () => update)) === undefined)
        return describeNoSuccess(update.op);
    }
    let result = await sendUntilOk(session, () => read);
    if (result === undefined) return describeNoSuccess(read.op);
    const isExpected = async (): Promise<boolean> => {
      if (sameData(result, expected)) return true;
      const outcome = await session.send(read);
      if (outcome.phase === 'ok') result = outcome.value;
      return sameData(result, expected);
    };
    if (await session.repeat(isExpected, readDeadlineMs, required)) continue;
    // An update that was repeated may also have taken effect after a later one.
    if (session.events.some(({ op, phase }) => phase === 'info' && op !== read.op)) return null;
    return { what: `a ${read.op} returned ${quote(result)} instead of ${quote(expected)}`, advice };
  }
  return null;
}
