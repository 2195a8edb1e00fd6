import { expect, it } from 'vitest';
import type { Step } from '../../core/api/script.ts';
import { describeRoute } from '../../systems/custom/api/http-operation.ts';
import type { Exchange } from '../observations/transcript.ts';
import { findGap } from './gaps.ts';

/** Takes the statuses of each operation. By default, the run concentrates on all writes. */
function assess(statuses: Record<string, number[]>, focus?: string[]) {
  const operations = Object.keys(statuses).map((name) => {
    const [method = '', template = ''] = name.split(' ');
    const shape = { kind: 'record', fields: [] } as const;
    return { name, ...describeRoute(method, template), shape };
  });
  const steps: Step[] = [];
  const exchanges = new Map<number, Exchange>();
  for (const { name, isRead } of operations) {
    for (const status of statuses[name]!) {
      const request = { id: steps.length, operation: name, args: null };
      const { id } = request;
      steps.push(
        isRead ? { kind: 'compare', id, reads: [request] } : { kind: 'write', ...request },
      );
      exchanges.set(id, { command: [], text: name, answers: [{ status, body: null }] });
    }
  }
  const writes = operations.filter(({ isRead }) => !isRead).map(({ name }) => name);
  return findGap({ operations, omitted: [], focus: focus ?? writes }, { steps, exchanges });
}

const working = { 'POST /tags': [201, 422], 'GET /tags': [200] };
const errors = [500, 500, 500, 500, 500];

it.for<[Record<string, number[]>, string, boolean]>([
  [{ 'POST /notes': errors }, 'POST /notes only ever got status 500', false],
  [{ 'GET /notes': errors }, 'GET /notes only ever got status 500', false],
  [{ 'POST /notes': [503] }, 'POST /notes only ever got status 503', true],
  [{ 'POST /loans': [405], 'GET /loans': [404] }, 'the group "loans", such as POST /loans', false],
  [{ 'GET /loans': [404] }, 'the group "loans"', false],
  [{ 'PUT /loans/{id}': [404] }, 'the group "loans"', true],
  [{ 'POST /zones': [422], 'POST /keys': [] }, 'only 1 of 3 write operations', true],
])('%j is a gap', ([statuses, summary, isByChance]) => {
  const gap = assess({ ...working, ...statuses });
  expect(gap?.summary).toContain(summary);
  expect(gap?.isByChance).toBe(isByChance);
});

it.for<Record<string, number[]>>([
  { 'POST /notes': [...errors, 201] },
  { 'POST /loans': [404], 'GET /loans': [200] },
  { 'POST /zones': [422] },
])('%j is no gap', (statuses) => {
  expect(assess({ ...working, ...statuses })).toBeUndefined();
});

it('a run owes no object of a group on which it does not concentrate', () => {
  const others = { 'PUT /loans/{id}': [404], 'POST /zones': [404] };
  expect(assess({ ...working, ...others }, ['POST /tags'])).toBeUndefined();
});
