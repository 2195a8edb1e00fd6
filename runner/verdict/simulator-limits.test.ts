import { expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { Finding, Judgment } from '../../core/verdict/finding.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { reportMissingEvidence } from '../findings/findings.ts';
import { observeExit } from '../testing/crashes.ts';
import { emptyExecution } from '../testing/finished-run.ts';
import type { JudgedCrash } from './crashes.ts';
import { applySimulatorLimits, findAnomalyBeforeGap } from './simulator-limits.ts';

const crash: Finding = {
  kind: 'crash',
  node: 'n2',
  signature: 'a node crashed',
  checker: 'crashes',
  evidence: { kind: 'statement' },
  summary: 'n2 exited with code 1',
  status: 'violation',
};

it.each([
  ['unknown', 'unknown'],
  ['valid', undefined],
] as const)(
  'if the baseline is %s, the gap of another node changes the verdict on a crash to %s',
  (valid, expected) => {
    const baseline = { checker: 'baseline', valid, summary: '' };
    const facts = { simulatorGaps: { n1: ['the system call inotify_init1'] } };
    const execution = { ...emptyExecution, baseline, facts };
    const limited = applySimulatorLimits({ execution, historyVerdict: baseline }, [crash]);
    expect(limited?.valid).toBe(expected);
  },
);

/** A process has met a gap, and crashed at 10 s. */
function createGapCrash(judgment: Judgment, isOutlived = false): JudgedCrash {
  const { seen, ...observed } = observeExit();
  return {
    ...observed,
    seen: { ...seen, gaps: [{ what: 'a system call', atNs: 9e9, isOutlived }] },
    judgment,
  };
}

const doubt: Judgment = { status: 'doubt', remedy: 'a gap' };
const validHistory = { checker: 'history', valid: 'valid', summary: '' } as const;

it.each<[string, Validity | undefined, number | undefined, JudgedCrash]>([
  ['before that crash', undefined, 9e9, createGapCrash(doubt)],
  ['after it', 'unknown', 11e9, createGapCrash(doubt)],
  ['at an unknown time', 'unknown', undefined, createGapCrash(doubt)],
  [
    'after an excused crash',
    undefined,
    11e9,
    createGapCrash({ status: 'excused', excuse: 'a fault' }),
  ],
  ['after a crash whose gap was outlived', undefined, 11e9, createGapCrash(doubt, true)],
])(
  'beside a crash after a gap, a violation %s changes the verdict to %s',
  (_, expected, atNs, gapCrash) => {
    const execution = { ...emptyExecution, crashes: [gapCrash] };
    const finding = { ...crash, ...(atNs !== undefined && { atNs }) };
    expect(
      applySimulatorLimits({ execution, historyVerdict: validHistory }, [finding])?.valid,
    ).toBe(expected);
  },
);

it.each<[string, number | undefined, anomalyNs: number, isIrrevocable: boolean | undefined]>([
  ['is complete before that crash', 10e9 - 1, 9e9, true],
  ['is complete only at that crash', undefined, 10e9, true],
  ['may still be revoked', undefined, 9e9, false],
  ['has a checker that cannot tell', undefined, 9e9, undefined],
])('an anomaly that %s is known by %s', async (_, expected, anomalyNs, isIrrevocable) => {
  const history = historyOf([
    { index: 0, timeNs: anomalyNs, process: 0, phase: 'ok', op: 'read', value: 1 },
  ]);
  const checker: Checker = {
    name: 'history',
    summary: 'every read is wrong',
    check: (part) => ({
      ...validHistory,
      valid: [...part.events()].length > 0 ? 'invalid' : 'valid',
    }),
    ...(isIrrevocable !== undefined && { isIrrevocable: () => isIrrevocable }),
  };
  const execution = { ...emptyExecution, history, crashes: [createGapCrash(doubt)] };
  expect(await findAnomalyBeforeGap(execution, checker, {})).toBe(expected);
});

it('a refusal replaces the missing evidence that it has caused, but no violation', () => {
  const execution = { ...emptyExecution, facts: { simulatorRefusal: 'no raw sockets' } };
  const limited = applySimulatorLimits({ execution, historyVerdict: validHistory }, [
    { ...crash, ...reportMissingEvidence('no reads', 'no reads') },
    crash,
  ]);
  expect(limited?.findings.map(({ summary }) => summary)).toEqual([
    crash.summary,
    'no raw sockets',
  ]);
});
