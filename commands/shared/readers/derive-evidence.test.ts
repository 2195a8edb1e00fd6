import { expect, it, onTestFinished } from 'vitest';
import { defineChecker } from '../../../checkers/define-checker.ts';
import { linearizable } from '../../../checkers/linearizability/index.ts';
import { createModel } from '../../../checkers/models/index.ts';
import { sequential } from '../../../checkers/sequential.ts';
import { sessions } from '../../../checkers/sessions.ts';
import { brief } from '../../../checkers/testing/brief.ts';
import { isolation } from '../../../checkers/transactions/isolation.ts';
import { listAppend } from '../../../checkers/transactions/list-append.ts';
import { uniqueIds } from '../../../checkers/unique-ids.ts';
import { historyOf } from '../../../core/history/history.ts';
import { addSecret, forgetSecrets, maskData } from '../../../core/secrets/mask.ts';
import type { Checker } from '../../../core/verdict/checker.ts';
import type { Evidence } from '../../../core/verdict/evidence.ts';
import { type Verdict, findDecidingPart, getEvidence } from '../../../core/verdict/verdict.ts';
import { getFailureSignature, listAnomalies } from '../../../diagnosis/findings.ts';
import { restoreEvidence } from './derive-evidence.ts';
import { listViolations, selectViolation } from '../../../diagnosis/evidence/violations.ts';

const register = createModel('cas-register');
const forgottenWrite = `
  0 invoke write 1
  0 ok write 1
  0 invoke read
  0 ok read null`;
const writeSkew = `
  0 invoke txn [["r","x",null],["append","y",1]]
  1 invoke txn [["r","y",null],["append","x",1]]
  0 ok txn [["r","x",[]],["append","y",1]]
  1 ok txn [["r","y",[]],["append","x",1]]
  2 invoke txn [["r","x",null],["r","y",null]]
  2 ok txn [["r","x",[1]],["r","y",[1]]]`;
const fracturedRead = `
  0 invoke txn [["w","x",1],["w","y",1]]
  1 invoke txn [["r","y",null],["r","x",null]]
  0 ok txn [["w","x",1],["w","y",1]]
  1 ok txn [["r","y",null],["r","x",1]]`;
const sameId = `
  0 invoke generate
  0 ok generate "hunter-of-the-test"
  1 invoke generate
  1 ok generate "hunter-of-the-test"`;
const stock = defineChecker({
  name: 'stock',
  check: () => ({ valid: false, summary: 'it is -1', anomaly: 'negative stock', evidence: [-1] }),
});

const cases: [string, Evidence['kind'], Checker, string][] = [
  ['linearizable cas-register', 'counterexamples', linearizable(register), forgottenWrite],
  ['sequential cas-register', 'counterexamples', sequential(register), forgottenWrite],
  ['list-append: G2-item', 'cycles', listAppend(), writeSkew],
  ['isolation: fractured-read', 'examples', isolation(), fracturedRead],
  ['unique-ids: duplicated', 'examples', uniqueIds, sameId],
  [
    'read-your-writes: broken: it requires that no process read an older value than it had written before',
    'statement',
    sessions(),
    forgottenWrite,
  ],
];

async function findFailure(checker: Checker, history: string): Promise<Verdict> {
  return findDecidingPart(await checker.check(historyOf(brief(history))))!;
}

/** Describes all that diagnoses and reports take from the evidence. */
function describeEvidence(verdict: Verdict): string {
  const all = listViolations(verdict);
  return JSON.stringify([
    getFailureSignature(verdict),
    listAnomalies(verdict)[0]?.atNs,
    all,
    selectViolation(verdict, all),
  ]);
}

it.each(cases)('"%s" has the same evidence once it is stored', async (signature, kind, ...rest) => {
  const verdict = await findFailure(...rest);
  expect(verdict.evidence?.kind).toBe(kind);
  expect(getFailureSignature(verdict)).toBe(signature);
  const ofFormat3 = JSON.parse(JSON.stringify(verdict)) as Verdict;
  const { evidence: _, ...ofFormat2 } = ofFormat3;
  for (const stored of [ofFormat3, ofFormat2].map(restoreEvidence)) {
    expect(getEvidence(stored).kind).toBe(kind);
    expect(describeEvidence(stored)).toBe(describeEvidence(verdict));
  }
});

it.each(cases)('"%s" does not depend on the summary', async (_signature, _kind, ...rest) => {
  const verdict = await findFailure(...rest);
  const reworded = { ...verdict, summary: 'something else' };
  expect(getFailureSignature(reworded)).toBe(getFailureSignature(verdict));
});

it('the evidence of a custom checker is its rule and its data', async () => {
  expect(getEvidence(await findFailure(stock, sameId))).toMatchObject({
    kind: 'custom',
    rule: 'negative stock',
    data: [-1],
  });
});

it('a masked verdict has masked evidence', async () => {
  onTestFinished(forgetSecrets);
  const verdict = await findFailure(uniqueIds, sameId);
  addSecret('hunter-of-the-test');
  const readWords = (each: Verdict) => listViolations(each).map(({ summary }) => summary);
  expect(readWords(verdict).join()).toContain('hunter');
  expect(readWords(maskData(verdict)).join()).toContain('***');
});
