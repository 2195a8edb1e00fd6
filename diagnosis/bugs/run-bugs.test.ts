import { expect, it } from 'vitest';
import { defineChecker } from '../../checkers/define-checker.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { findCauses } from '../causes.ts';
import { covers } from './matching.ts';
import { type Judged, listBugs, listDoubts } from './run-bugs.ts';

const unlinked = { kind: 'unlinked', faults: 1 } as const;
const diverged: Cause = {
  violation: { kind: 'diverged-replicas', signature: 'diverged', summary: '', atNs: 20 },
  link: unlinked,
};
const anomaly = { kind: 'anomaly', checker: 'linearizable', anomaly: 'stale read' } as const;
const stale: Cause = {
  violation: { ...anomaly, signature: 'stale', summary: '', atNs: 40 },
  link: unlinked,
};
const crash: Cause = {
  violation: { kind: 'crash', signature: 'in apply', summary: '', atNs: 50 },
  link: unlinked,
};

function judge(causes: readonly Cause[], fields: Partial<Judged>): Judged {
  const evidence = { kind: 'statement', signature: 'diverged' } as const;
  const verdict = { checker: 'any', valid: 'invalid', summary: '', evidence } as const;
  return { valid: 'invalid', verdict, causes, ...fields };
}

it('wrong results after the first are its consequences, but a crash is not', () => {
  const exposure = { sinceNs: { 'cut-or-pause': 10, restart: 30 } };
  expect(listBugs(judge([diverged, stale, crash], { exposure }))).toMatchObject([
    { identity: { failure: 'wrong result' }, faultClasses: ['cut-or-pause'] },
    { identity: { failure: 'in apply' }, faultClasses: ['restart', 'cut-or-pause'] },
  ]);
});

it('a crash that loses the data in memory explains later wrong results, but no earlier one', () => {
  const losing: Cause = { ...crash, violation: { ...crash.violation, hasLostData: true } };
  const list = (...causes: Cause[]) => listBugs(judge(causes, {})).map(({ identity }) => identity);
  expect(list(losing, diverged)).toEqual([{ failure: 'in apply' }]);
  expect(list(diverged, losing)).toEqual([{ failure: 'wrong result' }, { failure: 'in apply' }]);
});

it('a log line counts for a wrong result only if it came first, or has no time', () => {
  const logLines = [{ text: 'early', atNs: 5 }, { text: 'late', atNs: 9e6 }, { text: 'real' }];
  expect(listBugs(judge([diverged, crash], { exposure: { sinceNs: {}, logLines } }))).toMatchObject(
    [{ logLines: ['early', 'real'] }, { logLines: ['early', 'late', 'real'] }],
  );
});

it('a doubt can be remembered, unless it is a check that could not finish', () => {
  const findings = (['outage', 'incomplete-check'] as const).map((kind) => ({
    kind,
    signature: kind,
    checker: 'any',
    evidence: { kind: 'statement' as const },
    summary: '',
    status: 'doubt' as const,
  }));
  expect(listDoubts(judge([], { valid: 'unknown', findings }))).toMatchObject([
    { identity: { failure: 'outage', judgment: 'doubt' }, isApproximate: true },
  ]);
});

async function findCustomBug(summary: string, rule?: string) {
  const history = historyOf([]);
  const found = { valid: false, summary, ...(rule !== undefined && { anomaly: rule }) };
  const verdict = await defineChecker({ name: 'seats', check: () => found }).check(history);
  const causes = findCauses({ history, results: { verdict } })!;
  return listBugs(judge(causes, { verdict, exposure: { sinceNs: {} } }))[0]!;
}

type Failure = [summary: string, rule?: string];

it.each<[boolean, Failure, Failure]>([
  [true, ['row 3 is overbooked on n1'], ['row 14 is overbooked on n2']],
  [true, ['seats [1, 2] are free'], ['seats [7] are free']],
  [false, ['broken (a seat is sold twice)'], ['broken (a refund is missing)']],
  [false, ['broken: "Sold twice"'], ['broken: "No refund"']],
  [false, [`${'long '.repeat(99)}twice`], [`${'long '.repeat(99)}never`]],
  [true, ['Ada has two seats', 'double booking'], ['Bo has two seats', 'double booking']],
  [false, ['it is broken', 'double booking'], ['it is broken', 'missing refund']],
])('two failures of a custom checker are one bug: %s for %j', async (isSame, ...both) => {
  const [one, other] = await Promise.all(both.map(([text, rule]) => findCustomBug(text, rule)));
  expect(covers(one!, other!)).toBe(isSame);
  expect(one).not.toHaveProperty('isApproximate');
});
