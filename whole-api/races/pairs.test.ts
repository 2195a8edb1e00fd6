import { expect, it } from 'vitest';
import type { RaceRequest } from '../../core/api/script.ts';
import type { JsonObject } from '../../core/json.ts';
import { removeForeign } from './names.ts';
import { listCandidates } from './pairs.ts';

const a = { $fresh: 'a' };
const b = { $fresh: 'b' };

function listRaces(
  writes: readonly (readonly [string, JsonObject])[],
  first: string,
  second: string,
) {
  const steps = writes.map(([operation, params], at): RaceRequest => ({
    kind: 'write',
    id: at + 1,
    operation,
    args: { params },
  }));
  const reads = [
    { operation: 'GET task', args: { params: { task: { $from: [2, 'body', 'id'] } } } },
  ];
  return listCandidates({ steps, reads })
    .flatMap((candidate) => candidate.listRaces().slice(0, 1))
    .filter(({ pair }) => pair[0].operation === first && pair[1].operation === second);
}

it('two settings of one object are raced after its creation alone', () => {
  const writes = [
    ['PUT bucket', { bucket: a }],
    ['PUT tags', { bucket: a }],
    ['PUT versioning', { bucket: a }],
    ['PUT tags', { bucket: b }],
  ] as const;
  const races = listRaces(writes, 'PUT versioning', 'PUT tags');
  expect(races.map(({ prefix }) => prefix.map(({ id }) => id))).toEqual([[1]]);
});

it('a mirror acts on a copy of the object, and competes for the other name', () => {
  const writes = [
    ['POST mount', { from: a }],
    ['POST rename', { from: a, to: a }],
  ] as const;
  const from = { $fresh: 'm' };
  expect(listRaces(writes, 'POST rename', 'POST rename')).toContainEqual(
    expect.objectContaining({
      prefix: [{ from: a }, { from }].map(
        (params) => expect.objectContaining({ args: { params } }) as unknown,
      ),
      pair: [
        { from: a, to: a },
        { from, to: a },
      ].map((params) => expect.objectContaining({ args: { params } }) as unknown),
    }),
  );
});

it('the child that races with the deletion of its parent is read by its own identifier', () => {
  const list = { $from: [1, 'body', 'id'] };
  const writes = [
    ['POST list', {}],
    ['POST task', { list }],
    ['DELETE list', { list }],
  ] as const;
  const [race] = listRaces(writes, 'DELETE list', 'POST task');
  expect(race?.prefix.map(({ id }) => id)).toEqual([1]);
  expect(race?.reads.map(({ args }) => args)).toEqual([
    { params: { task: { $from: [race?.pair[1].id, 'body', 'id'] } } },
  ]);
});

it('an execution sees only its own items, and those without a tag', () => {
  const answer = {
    items: [{ n: 'aqz00001' }, { n: 'aqz00002' }, { n: 'c' }],
    aqz00001: 1,
    bqz00002: 2,
  };
  expect(removeForeign(answer, 'qz00002')).toEqual({
    items: [{ n: 'aqz00002' }, { n: 'c' }],
    bqz00002: 2,
  });
});
