import { expect, it } from 'vitest';
import type { JsonObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { getFailureSignature } from '../../diagnosis/findings.ts';
import { restoreEvidence } from '../../commands/shared/readers/derive-evidence.ts';

const verdict = (checker: string, summary: string, details: JsonObject = {}): Verdict => {
  const part = restoreEvidence({ checker, valid: 'invalid', summary, details });
  return { checker: 'run', valid: 'invalid', summary, parts: [part] };
};
const failure = (op: string, summary: string): JsonObject => ({
  key: '1',
  model: 'cas-register',
  summary,
  window: { fromNs: 0, toNs: 1 },
  operations: [{ op }],
  linearization: [],
  stuck: [0],
  omitted: 0,
});

it('is the same for every violation of one model', () => {
  const one = failure('read', 'n1 returned an old value: read → 1 began at 1 s, …');
  const other = failure('cas', 'cas 1 → 2 cannot be linearized');
  for (const each of [one, other]) {
    expect(
      getFailureSignature(verdict('linearizable', 'not linearizable', { failures: [each] })),
    ).toBe('linearizable cas-register');
  }
});

it('distinguishes invariants and anomalies', () => {
  const brokenInvariant = {
    invariant: 'election safety',
    node: 'n1',
    timeNs: 5,
    summary: 'two leaders',
  };
  expect(
    getFailureSignature(verdict('invariants', 'two leaders', { breaches: [brokenInvariant] })),
  ).toBe('invariants: election safety');
  const cycle = verdict('list-append', 'not serializable, G1c: a cycle (G1c: 1)', {
    consistency: 'serializable',
    anomalies: { G1c: 1 },
    cycles: [],
  });
  expect(getFailureSignature(cycle)).toBe('list-append: G1c');
});

it('omits parenthesized details', () => {
  const output = 'after 30 s there was no common leader';
  expect(getFailureSignature(verdict('liveness', `${output} (n1: leader, term 3)`))).toBe(
    getFailureSignature(verdict('liveness', `${output} (n2: no answer)`)),
  );
});

it('is null for a verdict that is not invalid', () => {
  expect(getFailureSignature({ checker: 'run', valid: 'unknown', summary: 'gave up' })).toBeNull();
});
