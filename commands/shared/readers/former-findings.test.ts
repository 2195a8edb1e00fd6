import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../core/json.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { getLeadingFinding } from '../../../diagnosis/findings.ts';
import { restoreEvidence } from './derive-evidence.ts';

const findFinding = (stored: Verdict) => getLeadingFinding({ verdict: restoreEvidence(stored) });

const invalid = (checker: string, summary: string, details?: JsonObject): Verdict => ({
  checker,
  valid: 'invalid',
  summary,
  ...(details === undefined ? {} : { details }),
});

const whole = (...parts: readonly Verdict[]): Verdict => ({
  checker: 'run',
  valid: 'invalid',
  summary: 'worst of all',
  parts,
});

const fine: Verdict = { checker: 'vacuity', valid: 'valid', summary: 'effective faults' };

interface Shown {
  readonly sentence?: string;
  readonly violation?: string;
  readonly op?: string;
  readonly toNs?: number;
}

const call = { process: 0, node: null, phase: 'ok', callNs: 1, returnNs: 2 };

const failure = ({ sentence = 'x', violation, op = 'read', toNs = 5 }: Shown): JsonObject => ({
  key: '0',
  model: 'cas-register',
  ...(violation === undefined ? {} : { violation }),
  summary: sentence,
  stuck: [0],
  omitted: 0,
  operations: [{ ...call, op, key: 0, input: null, output: null, label: op }],
  linearization: [],
  window: { fromNs: 1, toNs },
});

const linearizable = (...shown: readonly Shown[]): Verdict =>
  invalid('linearizable', 'not linearizable', { failures: shown.map(failure) });

describe('the finding of a verdict of format 2', () => {
  it('groups stale reads as one kind, regardless of values, nodes and times', () => {
    const kinds = [
      'n4 missed an earlier write: read → 1 began at 10 s, but write 2 on n1 had been acknowledged',
      'n2 missed an earlier write: read → 7 began at 20 s, but read → 9 on n3 had returned',
    ]
      .map((sentence) => ({ sentence, violation: 'missed an earlier write' }))
      .map((shown) => findFinding(whole(linearizable(shown), fine))?.signature);
    expect(new Set(kinds)).toEqual(new Set(['linearizable cas-register']));
  });

  it('knows the model of a stored failure that names no violation', () => {
    expect(findFinding(linearizable({ op: 'cas' }))?.signature).toBe('linearizable cas-register');
  });

  it('has the time of the earliest failure', () => {
    const late = { sentence: 'late', toNs: 900 };
    const early = { sentence: 'early', op: 'write', toNs: 30 };
    expect(findFinding(linearizable(late, early))).toMatchObject({
      checker: 'linearizable',
      signature: 'linearizable cas-register',
      atNs: 30,
    });
  });

  it('prefers an invariant violation to the invalid history that it caused', () => {
    const breaches = [{ invariant: 'one-leader-a-term', node: 'n2', timeNs: 77, summary: 'two' }];
    const broken = invalid('invariants', 'one leader did not hold', { breaches });
    expect(findFinding(whole(broken, linearizable({ sentence: 'x' }), fine))).toMatchObject({
      checker: 'invariants',
      signature: 'invariants: one-leader-a-term',
      summary: 'one leader did not hold',
      atNs: 77,
    });
  });

  it('names the transaction anomaly that makes the run invalid', () => {
    const createCycle = (anomaly: string, ...times: readonly JsonObject[]): JsonObject => ({
      anomaly,
      summary: anomaly,
      transactions: times.map((each) => ({ ...call, name: 'T', label: 'txn', ...each })),
      dependencies: times.map(() => ({ kind: 'wr', why: 'it read that' })),
    });
    const cycles = [
      createCycle('G2-item', { callNs: 1, returnNs: 2 }),
      createCycle('G1a', { callNs: 3, returnNs: 90 }, { callNs: 50, returnNs: null }),
    ];
    const details = { consistency: 'read-committed', cycles, anomalies: { 'G2-item': 1, G1a: 1 } };
    const summary = 'T1 read 7 that T2 had aborted';
    expect(findFinding(invalid('list-append', summary, details))).toMatchObject({
      checker: 'list-append',
      signature: 'list-append: G1a',
      summary,
      atNs: 90,
    });
  });

  it('names the worst finding of a checker that counts', () => {
    const details = {
      worstKind: 'lost',
      lost: { count: 3, examples: [] },
      stale: { count: 1, examples: [] },
    };
    const verdict = invalid(
      'set-full',
      'element 7, added by 3.2 s, … (lost: 3, stale: 1)',
      details,
    );
    expect(findFinding(verdict)?.signature).toBe('set-full: lost');
  });

  it('falls back to the summary, without the details that differ between seeds', () => {
    const summaries = [
      'n3 said 17 of key "a" at 4.25 s [1, 2]',
      'n11 said 2,000 of key "b" at 1e-3 s []',
    ];
    const kinds = summaries.map((summary) => findFinding(invalid('convergence', summary)));
    expect(kinds.map((kind) => kind?.signature)).toEqual([
      'convergence: a node said # of key … at # s …',
      'convergence: a node said # of key … at # s …',
    ]);
  });

  it('is absent for a verdict that is not invalid', () => {
    expect(
      findFinding({ checker: 'run', valid: 'unknown', summary: 'gave up', parts: [fine] }),
    ).toBeUndefined();
  });
});
