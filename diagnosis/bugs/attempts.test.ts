import { expect, it } from 'vitest';
import type { RunFinding } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { type Attempt, judgeAttempt, summarizeAttempt } from './attempts.ts';
import type { BugPattern, RememberedBug } from './matching.ts';
import type { ShownBug } from './run-bugs.ts';

const createBug = (failure: string): ShownBug => ({ identity: { failure }, title: failure });
const crash = createBug('a node crashed: log is short');
const otherCrash = createBug('a node crashed: no peer');
const wrongResult = createBug(signatures.wrongResult);
const loss: ShownBug = {
  identity: { failure: 'set-full: lost', anomaly: 'lost write' },
  title: 'a loss',
};
const race = createBug(`${signatures.detectorReport('data race')} in apply`);
const doubt: ShownBug = {
  identity: { failure: 'no write succeeded', judgment: 'doubt' },
  title: 'a doubt',
};
const know = (bug: BugPattern): RememberedBug => ({ ...bug, status: 'known' });
const failing = (...bugs: ShownBug[]): Partial<Attempt> => ({ valid: 'invalid', bugs });
const logged = { ...wrongResult, logLines: ['gap'] };

it.for<[string, string, BugPattern, Partial<Attempt>, RememberedBug[]]>([
  ['is valid', 'passed', crash, {}, []],
  ['is unknown', 'inconclusive', crash, { valid: 'unknown' }, []],
  ['has the target among others', 'recurred', crash, failing(otherCrash, crash), []],
  ['has a new bug', 'other-bug', crash, failing(doubt, otherCrash), []],
  ['has a doubt', 'doubt', crash, { valid: 'unknown', bugs: [doubt] }, []],
  ['has a check that gave up', 'doubt', crash, { valid: 'unknown', hasGap: true }, []],
  [
    'has a crash that may be known',
    'doubt',
    crash,
    failing({ ...otherCrash, unreadSignal: 'an abort' }),
    [know(createBug(signatures.fatalSignal('an abort', 'apply')))],
  ],
  ['looked for no races', 'undetectable', race, { missedRaces: 'no detector' }, []],
  ['looked for races', 'passed', race, {}, []],
  [
    'looked for no races, which the target is not',
    'passed',
    crash,
    { missedRaces: 'no detector' },
    [],
  ],
  [
    'has a known crash, and all its checks',
    'passed',
    loss,
    failing(otherCrash),
    [know(otherCrash)],
  ],
  [
    'has a known crash, and ended early',
    'inconclusive',
    crash,
    { ...failing(otherCrash), isComplete: false },
    [know(otherCrash)],
  ],
  [
    'has a known crash with consequences',
    'inconclusive',
    loss,
    failing({ ...otherCrash, consequences: ['outage'] }),
    [know(otherCrash)],
  ],
  [
    "has a known bug with the target's signature",
    'inconclusive',
    { ...crash, identity: { ...crash.identity, file: '/a' } },
    failing(crash),
    [know(crash)],
  ],
  [
    'has a known wrong result that can hide the target',
    'inconclusive',
    loss,
    failing(wrongResult),
    [know(wrongResult)],
  ],
  ['has one that cannot hide a crash', 'passed', crash, failing(wrongResult), [know(wrongResult)]],
  [
    'has a wrong result that an approximate file covers',
    'recurred',
    wrongResult,
    failing(wrongResult),
    [know(wrongResult)],
  ],
  [
    'has one with the line of a known bug',
    'inconclusive',
    wrongResult,
    failing(logged),
    [know({ ...wrongResult, logLine: 'gap' })],
  ],
  [
    'has one with the line of a fixed bug',
    'recurred',
    wrongResult,
    failing(logged),
    [{ ...wrongResult, logLine: 'gap', status: 'fixed' }],
  ],
  [
    'has one without the line of a known bug',
    'recurred',
    wrongResult,
    failing(logged),
    [know({ ...wrongResult, logLine: 'other' })],
  ],
  [
    'has one with the line of the known target',
    'recurred',
    { ...wrongResult, logLine: 'gap' },
    failing(logged),
    [know({ ...wrongResult, logLine: 'gap' })],
  ],
])('an attempt that %s counts as %s', ([, expected, bug, changes, remembered]) => {
  const attempt: Attempt = {
    valid: 'valid',
    reason: '',
    bugs: [],
    isComplete: true,
    hasGap: false,
    ...changes,
  };
  expect(judgeAttempt(attempt, { bug, remembered }).kind).toBe(expected);
});

const createFinding = (kind: string, status: string): RunFinding =>
  ({ kind, status, signature: kind, summary: kind }) as RunFinding;

it.each<[string, Record<string, Validity>, RunFinding[], Partial<Attempt>]>([
  [
    'all its evidence',
    { vacuity: 'valid', crashes: 'invalid' },
    [createFinding('crash', 'violation')],
    { isComplete: true, hasGap: false },
  ],
  ['no workload', { crashes: 'invalid' }, [], { isComplete: false }],
  [
    'a part that is unknown',
    { vacuity: 'valid', history: 'unknown' },
    [createFinding('incomplete-check', 'doubt')],
    { isComplete: false, hasGap: true },
  ],
  [
    'an outage',
    { vacuity: 'valid' },
    [createFinding('outage', 'doubt')],
    { isComplete: false, hasGap: false },
  ],
  [
    'an excused outage',
    { vacuity: 'valid' },
    [createFinding('outage', 'excused')],
    { isComplete: true },
  ],
])('a run with %s is summarized as such', (_, validities, findings, expected) => {
  const parts = Object.entries(validities).map(([checker, valid]) => ({
    checker,
    valid,
    summary: '',
  }));
  const verdict = { checker: 'run', valid: 'unknown', summary: '', parts } as const;
  expect(summarizeAttempt({ valid: 'unknown', reason: '', verdict, findings })).toMatchObject(
    expected,
  );
});

it.each<[Validity, string[], RegExp]>([
  ['unknown', ['faults-had-effect'], /use dtest remember before the fix/],
  ['unknown', ['faults-had-effect', 'cluster-recovered'], /^its own$/],
  ['invalid', ['faults-had-effect'], /^its own$/],
])(
  'a run that is %s and lacks %j advises on its plan only if that alone is the reason',
  (valid, unmet, expected) => {
    const vacuity = {
      checker: 'vacuity',
      valid: 'unknown',
      summary: '',
      details: { unmet },
    } as const;
    const verdict = { checker: 'run', valid, summary: '', parts: [vacuity] };
    expect(summarizeAttempt({ valid, reason: 'its own', verdict }).reason).toMatch(expected);
  },
);
