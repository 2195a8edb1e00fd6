import { expect, it } from 'vitest';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import type { RunFinding } from '../../core/verdict/finding.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { getVerdictEvidence } from '../evidence/derive-evidence.ts';
import { listInvalidParts } from '../evidence/witness.ts';
import { getFailureSignature } from '../failure-kind.ts';
import { leadWith } from './lead-with.ts';

function breakRule(rule: string): Verdict {
  const verdict = { checker: 'rules', valid: 'invalid', summary: `broke ${rule}` } as const;
  return attachEvidence(verdict, { kind: 'custom', rule });
}

function merge(checker: string, parts: Verdict[]): Verdict {
  return { checker, valid: 'invalid', summary: parts[0]!.summary, parts };
}

function crash(cause: string): RunFinding {
  const summary = `n1 exited: ${cause}`;
  return { kind: 'crash', status: 'violation', cause, summary, node: 'n1', log: [cause] };
}

function causeOf(id: string, signature: string): Cause {
  const violation = { kind: 'crash', id, signature, summary: '', atNs: null } as const;
  return { violation, link: { kind: 'no-fault' } };
}

const crashes = attachEvidence(
  { checker: 'crashes', valid: 'invalid', summary: 'n1 exited: nil map' },
  { kind: 'statement', cause: 'nil map' },
);
const ofRules = { kind: 'anomaly', status: 'violation', cause: 'rules: a', summary: '' } as const;
const results = {
  verdict: merge('run', [crashes, merge('rules', [breakRule('a'), breakRule('b')])]),
  findings: [crash('nil map'), crash('bad index'), ofRules],
};

it('leaves results alone that begin with the bug', () => {
  expect(leadWith(results, causeOf('0.summary', 'nil map'))).toBe(results);
});

it("puts a checker's second violation first, and keeps all others", () => {
  const { verdict, findings } = leadWith(results, causeOf('2.summary', 'rules: b'));
  expect([verdict.summary, getFailureSignature(verdict)]).toEqual(['broke b', 'rules: b']);
  expect(listInvalidParts(verdict).map(({ summary }) => summary)).toEqual([
    'broke b',
    'broke a',
    'n1 exited: nil map',
  ]);
  expect(findings.map(({ cause }) => cause)).toEqual(['rules: b', 'nil map', 'bad index']);
});

it('gives a second kind of crash a part of its own, with its log', () => {
  const { verdict, findings } = leadWith(results, causeOf('bad index', 'bad index'));
  const parts = listInvalidParts(verdict);
  expect(parts).toHaveLength(4);
  expect(verdict.summary).toBe('node crash: n1 exited: bad index');
  expect(getVerdictEvidence(parts[0]!)).toMatchObject({ crashes: [{ log: ['bad index'] }] });
  expect(findings[0]?.cause).toBe('bad index');
});
