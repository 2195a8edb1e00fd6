import { expect, it } from 'vitest';
import { decide } from '../../core/verdict/decision.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { type ScenarioFacts, scenarioConditions } from './conditions.ts';

const passed = { pin: 'reset after web>db COMMIT', result: 'passed', durationMs: 1 } as const;
const failure = { kind: 'crash', message: 'no', log: [], pin: passed.pin, steps: [] } as const;
const logs = { problem: undefined, gaps: [], warnings: [] };
const complete: ScenarioFacts = {
  cases: [passed],
  failures: [],
  outcomes: [null],
  statements: 3,
  warnings: [],
  opaqueStores: [],
  writeRequest: 'POST /orders: 200 OK',
  hasWritten: true,
  isTruncated: false,
  isSerialized: false,
  unreached: [],
  unreachedConflicts: [],
  blockedConflicts: [],
  loginPage: undefined,
  databases: [{ name: 'db', isUsed: true }],
  crash: undefined,
  logs,
  isInterrupted: false,
  harnessError: undefined,
  isPinned: false,
  wantsFaults: true,
  hasInjectedFault: true,
};

/** Each change takes the evidence for one condition from a valid scenario. */
const cases: readonly [string, Validity, Partial<ScenarioFacts>][] = [
  ['search-finished', 'unknown', { isInterrupted: true }],
  ['search-finished', 'unknown', { harnessError: 'no port' }],
  ['no-case-failed', 'invalid', { failures: [failure], harnessError: 'no port' }],
  ['no-case-failed', 'unknown', { failures: [{ ...failure, doubt: 'It did not recur.' }] }],
  ['no-case-failed', 'unknown', { failures: [{ ...failure, pin: '', doubt: 'No fault.' }] }],
  ['no-node-crashed', 'invalid', { crash: failure }],
  ['logs-show-no-bug', 'invalid', { logs: { ...logs, problem: failure } }],
  ['a-request-succeeded', 'unknown', { outcomes: ['503'] }],
  ['statements-were-decoded', 'unknown', { opaqueStores: ['TLS'] }],
  ['statements-were-seen', 'unknown', { statements: 0 }],
  ['statements-were-seen', 'unknown', { databases: [{ name: 'db', isUsed: false }] }],
  ['statements-were-recorded', 'unknown', { isTruncated: true }],
  ['data-was-written', 'unknown', { hasWritten: false }],
  ['login-was-passed', 'unknown', { loginPage: 'POST /cart: 302 to /login' }],
  ['requests-overlapped', 'unknown', { isSerialized: true }],
  ['commits-were-reached', 'unknown', { unreached: [passed.pin] }],
  ['conflicts-were-reached', 'unknown', { unreachedConflicts: [passed.pin] }],
  ['conflicts-were-reordered', 'unknown', { blockedConflicts: ['SET b'] }],
  [
    'pins-were-reached',
    'unknown',
    { isPinned: true, cases: [passed, { ...passed, result: 'not-reached' }] },
  ],
  ['faults-were-injected', 'unknown', { hasInjectedFault: false }],
  ['faults-were-injected', 'unknown', { wantsFaults: false, cases: [] }],
  ['logs-were-read', 'unknown', { logs: { ...logs, gaps: ['it was deleted'] } }],
];

it('a scenario with all its evidence is valid', () => {
  expect(decide(scenarioConditions, complete).valid).toBe('valid');
});

it.each(cases)('a scenario without the evidence for %s is %s', (id, expected, change) => {
  const { valid, unmet } = decide(scenarioConditions, { ...complete, ...change });
  expect([valid, unmet[0]?.id]).toEqual([expected, id]);
});

it('every condition has a case above', () => {
  const ids = scenarioConditions.map(({ id }) => id);
  expect([...new Set(cases.map(([id]) => id))]).toEqual(ids);
});
