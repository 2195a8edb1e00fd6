import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { classifyFailure, classifyLogLine, classifyReason } from './failure-kind.ts';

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

describe('failureKindOf', () => {
  it('groups stale reads as one kind, regardless of values, nodes and times', () => {
    const kinds = [
      'n4 missed an earlier write: read → 1 began at 10 s, but write 2 on n1 had been acknowledged',
      'n2 missed an earlier write: read → 7 began at 20 s, but read → 9 on n3 had returned',
    ]
      .map((sentence) => ({ sentence, violation: 'missed an earlier write' }))
      .map((shown) => classifyFailure(whole(linearizable(shown), fine))?.signature);
    expect(new Set(kinds)).toEqual(new Set(['linearizable cas-register']));
  });

  it('knows the model of a stored failure that names no violation', () => {
    expect(classifyFailure(linearizable({ op: 'cas' }))?.signature).toBe(
      'linearizable cas-register',
    );
  });

  it('describes the failure of the headline, and gives the time of the earliest', () => {
    const late = { sentence: 'late', toNs: 900 };
    const early = { sentence: 'early', op: 'write', toNs: 30 };
    expect(classifyFailure(linearizable(late, early))).toEqual({
      checker: 'linearizable',
      signature: 'linearizable cas-register',
      summary: 'late',
      atNs: 30,
    });
  });

  it('prefers an invariant violation to the invalid history that it caused', () => {
    const breaches = [{ invariant: 'one-leader-a-term', node: 'n2', timeNs: 77, summary: 'two' }];
    const broken = invalid('invariants', 'one leader did not hold', { breaches });
    expect(classifyFailure(whole(broken, linearizable({ sentence: 'x' }), fine))).toEqual({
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
    expect(classifyFailure(invalid('list-append', summary, details))).toEqual({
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
    expect(classifyFailure(verdict)?.signature).toBe('set-full: lost');
  });

  it('falls back to the summary, without the details that differ between seeds', () => {
    const summaries = [
      'n3 said 17 of key "a" at 4.25 s [1, 2]',
      'n11 said 2,000 of key "b" at 1e-3 s []',
    ];
    const kinds = summaries.map((summary) => classifyFailure(invalid('convergence', summary)));
    expect(kinds.map((kind) => kind?.signature)).toEqual([
      'convergence: a node said # of key … at # s …',
      'convergence: a node said # of key … at # s …',
    ]);
  });

  it('is null for a verdict that is not invalid', () => {
    expect(
      classifyFailure({ checker: 'run', valid: 'unknown', summary: 'gave up', parts: [fine] }),
    ).toBe(null);
  });
});

describe('reasonKindOf', () => {
  it('merges reasons that differ only in numbers', () => {
    const reason = (figure: number) => `no cas ever succeeded (${figure} failed, 3 unknown)`;
    expect(classifyReason(reason(12))).toBe(classifyReason(reason(4711)));
  });
});

it.each([
  [
    'panic: slice bounds out of range [:12] with capacity 8',
    'panic: slice bounds out of range [:3] with capacity 0',
    true,
  ],
  [
    '2031/04/05 10:11:12 open /tmp/a9/n1/wal7: bad record 0xc0001f',
    '2031/04/06 09:00:01 open /tmp/b/n3/wal12: bad record 0xc9e2aa',
    true,
  ],
  [
    '{"ts":"2031-04-05T10:11:12Z","msg":"no such segment"}',
    '{"ts":"2031-04-05T23:01:02Z","msg":"no such segment"}',
    true,
  ],
  ['{"ts":1,"msg":"no such segment"}', '{"ts":1,"msg":"the term went back"}', false],
  ['panic: close of closed channel', 'panic: close of nil channel', false],
])('crashes with %s and %s have one cause: %s', (one, other, isSame) => {
  expect(classifyLogLine(one) === classifyLogLine(other)).toBe(isSame);
});

it('names the cause of a line in JSON by its message and its error', () => {
  const line = {
    ts: 17,
    caller: 'db/tx.go:28',
    msg: 'failed to commit',
    error: 'input/output error',
  };
  expect(classifyLogLine(JSON.stringify(line))).toBe('failed to commit: input/output error');
});

it('names a line of JSON by its message, also if its stack was cut off', () => {
  const start =
    '{"caller":"db/tx.go:28","msg":"cannot commit","error":"disk full","stack":"a/b.go:1';
  for (const end of ['"}', '\\nc/d…'])
    expect(classifyLogLine(`${start}${end}`)).toBe('cannot commit: disk full');
});
