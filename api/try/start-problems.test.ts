import { expect, it } from 'vitest';
import type { Outcome } from '../../core/event.ts';
import { findDeviation } from './deviation.ts';
import { adviseOnStartError, adviseOnUnservedReads } from './start-problems.ts';

const served: Outcome = { phase: 'ok', value: null };
const refuse = (response: string, error = response): Outcome => ({
  phase: 'fail',
  reason: 'refused',
  error,
  raw: { request: 'GET /kv/a', response },
});

it.each([
  [[refuse('503 no leader'), refuse('503 no leader')], 'have not formed a cluster'],
  [[served, refuse('503 not the leader')], 'set `ready`'],
  [[refuse('500'), refuse('503 not the leader')], 'set `ready`'],
  [[refuse('500'), refuse('500')], '`absent` condition, unless other errors look the same'],
  [[refuse('200 Value = ""'), refuse('200 Value = ""')], 'the response is text'],
])('tells the causes of unserved reads apart: %#', (outcomes, advice) => {
  expect(adviseOnUnservedReads(outcomes)).toContain(advice);
});

it.each([
  ['200 {"ok":true}', { op: 'read', answer: 'value?' }],
  ['200 {"error":"try again"}', undefined],
  ['200 {"message":"leader not found"}', undefined],
])(
  'takes a response without the value for a missing key only if it is no error: %s',
  (response, change) => {
    const step = { op: 'read', value: null, wanted: { kind: 'answer', value: null } } as const;
    expect(findDeviation(step, refuse(response, 'expected JSON with "value"'))?.change).toEqual(
      change,
    );
  },
);

it.each([
  ['n2', 'failed to join 127.0.0.1:7001', 'dtest starts all nodes at once'],
  ['n1', 'failed to join 127.0.0.1:7001', 'its log should say why'],
  ['n2', 'bind: address already in use', '`fixedPorts: true`'],
])('explains the exit of %s with "%s"', (id, log, advice) => {
  const message = `expected ${id} to start, but it exited with code 1; the end of its log:\n${log}`;
  expect(adviseOnStartError(message)).toContain(advice);
});
