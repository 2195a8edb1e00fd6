import { expect, it } from 'vitest';
import type { CompareStep, ScriptedRequest, Step } from '../../core/api/script.ts';
import type { Transcript } from '../observations/transcript.ts';
import {
  keepEssential,
  keepRelated,
  listMilderFaults,
  removeRequests,
  shrinkSteps,
  splitAtFirstFault,
} from './steps.ts';

const refer = (id: number) => ({ params: { id: { $from: [id, 'id'] } } });
/** Each of ten cards is created and then changed. */
const steps = Array.from({ length: 10 }, (_, card): Step[] => [
  { kind: 'write', id: 2 * card, operation: 'POST /cards', args: {} },
  { kind: 'write', id: 2 * card + 1, operation: 'PATCH /cards/{id}', args: refer(2 * card) },
]).flat();
const search = {
  needed: [{ id: 99, operation: 'GET /cards/{id}', args: refer(6) }],
  isEnough: (left: readonly Step[]) => Promise.resolve(left.some(({ id }) => id === 7)),
};

it('leaves out the other objects with its first test', async () => {
  const pause: Step = { kind: 'pause', id: 50, durationMs: 300 };
  const left = await shrinkSteps([...steps, pause], { ...search, maxTests: 1 });
  expect(left.map(({ id }) => id)).toEqual([6, 7, 50]);
});

it('begins no test when its time is over', async () => {
  const left = await shrinkSteps(steps, { ...search, maxTests: 100, isOverdue: () => true });
  expect(left).toEqual(steps);
});

const createFault = (kind: string) => ({ kind, variant: 'all', draw: 0, atMs: 0, durationMs: 400 });
const listIds = (some: readonly { readonly id: number }[]): number[] => some.map(({ id }) => id);
const read = { id: 90, operation: 'GET /cards/{id}', args: refer(0) };
const calm: CompareStep = { kind: 'compare', id: 40, reads: [read], fault: undefined };
const faulty: CompareStep = { ...calm, id: 41, fault: createFault('power') };
const lookup: Step = { kind: 'lookup', id: 30, operation: 'GET /cards/{id}', args: refer(2) };
/** It changes what the lookup has found. */
const follower: Step = { kind: 'write', id: 31, operation: 'PATCH /cards/{id}', args: refer(30) };
const mixed = [...steps.slice(0, 4), lookup, follower, calm, faulty];

it('keeps the sources of a step through a lookup, and tests no selection twice', async () => {
  const tested: string[] = [];
  const isEnough = (left: readonly Step[]): Promise<boolean> => {
    tested.push(listIds(left).join());
    return Promise.resolve(left.includes(follower));
  };
  expect(listIds(await shrinkSteps(mixed, { needed: [], isEnough, maxTests: 100 }))).toEqual([
    2, 30, 31,
  ]);
  expect(new Set(tested).size).toBe(tested.length);
});

it('makes as many tests as it may', async () => {
  let tests = 0;
  const isEnough = (): Promise<boolean> => Promise.resolve(++tests < 0);
  await shrinkSteps(steps, { needed: [], isEnough, maxTests: 3 });
  expect(tests).toBe(3);
});

it('removing a request removes the writes that depend on it, and its place among the reads', () => {
  const left = removeRequests(mixed, [steps[2] as ScriptedRequest, read]);
  expect(listIds(left)).toEqual([0, 1, 40, 41]);
  expect(left.at(-1)).toEqual({ ...faulty, reads: [] });
});

it('the related steps are the writes to the objects of a read, also through another write, and the last one', () => {
  const indirect: Step = { ...follower, args: refer(1) };
  expect(listIds(keepRelated([...steps.slice(0, 4), indirect, calm, faulty], [read]))).toEqual([
    0, 1, 31, 41,
  ]);
});

it('the essential steps are the accepted requests, the faults and the time between them', () => {
  const answer = (status: number) => ({ text: '', command: [], answers: [{ status, body: null }] });
  const transcript = {
    exchanges: new Map([
      [0, answer(201)],
      [1, answer(409)],
      [30, answer(200)],
    ]),
    durationsMs: new Map([[40, 7.5]]),
  } as unknown as Transcript;
  const pause: Step = { kind: 'pause', id: 50, durationMs: 300 };
  const survey: Step = { kind: 'survey', id: 60, reads: [] };
  expect(keepEssential([survey, ...mixed, pause], transcript)).toEqual([
    steps[0],
    lookup,
    { kind: 'pause', id: 40, durationMs: 8 },
    { ...faulty, reads: [] },
    pause,
  ]);
});

it.each([
  [[41], [41], [40]],
  [[0, 40], [41, 40], []],
  [[], [41, 40], []],
])('with faults at the steps %j, those up to the first are %j', (faultIds, before, after) => {
  const faults = new Map(faultIds.map((id) => [id, 'a kill']));
  const parts = splitAtFirstFault({ steps: [steps[0]!, faulty, calm], faults });
  expect(parts.map(listIds)).toEqual([[0, ...before], after]);
});

it.each<[string, string[], Step[], CompareStep]>([
  ['a power loss', ['stop', 'kill'], [calm], faulty],
  ['a power loss after another fault', [], [faulty], faulty],
  ['a custom fault', [], [], { ...faulty, fault: createFault('compact') }],
  ['no fault', [], [], calm],
])('the milder forms of %s are %j', (_, expected, prefix, last) => {
  expect(listMilderFaults(prefix, last).map(({ kind }) => kind)).toEqual(expected);
});
