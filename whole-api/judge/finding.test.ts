import { expect, it } from 'vitest';
import type { Step } from '../../core/api/script.ts';
import type { Json } from '../../core/json.ts';
import { statusField } from '../observations/transcript.ts';
import { Narrator, nameFault } from './finding.ts';

it('names an identifier that the service has generated, but no value that it only repeats', () => {
  const body = { id: '7c9e6679-7425', theme: 'dark_serif' };
  const args = { id: { $from: [1, 'body', 'id'] }, theme: { $from: [1, 'body', 'theme'] } };
  const steps: Step[] = [
    { kind: 'write', id: 1, operation: 'POST /users', args: {} },
    { kind: 'write', id: 2, operation: 'PUT /users/{id}', args },
  ];
  const texts = ['POST /users dark_serif', 'PUT /users/7c9e6679-7425 dark_serif'];
  const exchanges = new Map(
    texts.map((text, at) => [at + 1, { text, command: [], answers: [{ status: 200, body }] }]),
  );
  expect(new Narrator({ steps, exchanges, faults: new Map() }, []).listSteps()).toEqual([
    'POST /users dark_serif → <id1>',
    'PUT /users/<id1> dark_serif',
  ]);
});

const createFault = (kind: string) => ({ kind, variant: 'all', draw: 0, atMs: 0, durationMs: 400 });

it('tells of refusals, lookups, long pauses and faults, and of nothing else', () => {
  const write = { operation: 'POST /users', args: {} };
  const steps: Step[] = [
    { kind: 'write', id: 1, ...write },
    { kind: 'lookup', id: 2, operation: 'GET /users', args: {} },
    { kind: 'pause', id: 3, durationMs: 1999 },
    { kind: 'pause', id: 4, durationMs: 2000 },
    { kind: 'compare', id: 5, reads: [] },
    {
      kind: 'crash',
      id: 6,
      write: { id: 7, ...write },
      at: 1,
      fault: createFault('ambush'),
      reads: [],
    },
  ];
  const exchange = (text: string, status: number) => ({
    text,
    command: ['curl'],
    answers: [{ status, body: null }],
  });
  const exchanges = new Map([
    [1, exchange('POST /users', 409)],
    [2, exchange('GET /users', 200)],
  ]);
  const narrator = new Narrator({ steps, exchanges, faults: new Map([[6, 'n1 crashed']]) }, []);
  expect(narrator.listSteps()).toEqual([
    'POST /users → refused',
    'GET /users',
    '(2 s pass)',
    'POST /users',
    '(n1 crashed)',
  ]);
  expect(narrator.listCommands().slice(0, 3)).toEqual(['curl # refused', 'curl', '# 2 s pass']);
});

const common = (length: number): string => 'x'.repeat(length);
const long = Array.from({ length: 40 }, (_, at) => at);

it.each<[string, string, Json | undefined, Json | undefined]>([
  ['the status 200 → 404', statusField, 200, 404],
  ['the body [1] → empty', '', [1], undefined],
  ['a 40 items → 1 item', 'a', long, [1]],
  ['a 40 items → null', 'a', long, null],
  [`a "${common(50)}1" → "${common(50)}2"`, 'a', `${common(50)}1`, `${common(50)}2`],
  [`a "…${common(25)}1" → "…${common(25)}"`, 'a', `${common(51)}1`, common(51)],
  [`a "${common(51)}" → 5`, 'a', common(51), 5],
])('words a difference as: %s', (expected, field, before, after) => {
  const narrator = new Narrator({ steps: [], exchanges: new Map(), faults: new Map() }, []);
  expect(narrator.formatDifference({ field, before, after }, '% → %')).toBe(expected);
});

it.each([
  ['power', 'a power loss'],
  ['kill', 'a kill'],
  ['stop', 'a restart'],
  ['restart', 'a restart'],
  ['compact', 'the fault compact'],
])('names steps that end in the fault %s after %s', (kind, expected) => {
  const steps = ['kill', kind].map((each, id): Step => ({
    kind: 'compare',
    id,
    reads: [],
    fault: createFault(each),
  }));
  expect(nameFault(steps)).toBe(expected);
});
