import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { type Masks, learnNoise, listDifferences } from './answers.ts';

const accept = (body: Json) => ({ status: 200, body });

function listFields(before: Json, after: Json, masks: Masks = {}): string[] {
  return listDifferences('GET /a', [accept(before), accept(after)], masks).map(
    ({ field }) => field,
  );
}

it.for<[Json, Json, string[]]>([
  [[1, 2], [2, 1], []],
  [{ tags: [] }, { tags: null }, []],
  [{ size: 0 }, {}, ['size']],
  [{ text: '' }, { text: null }, ['text']],
  [[1, 1], [1], ['']],
  [[{ id: 1, on: true }, { id: 2 }], [{ id: 2 }, { id: 1, on: false }], ['on']],
])('%j and %j differ in %j', ([before, after, fields]) => {
  expect(listFields(before, after)).toEqual(fields);
});

it('names the field in which many items differ', () => {
  const list = (on: boolean) => Array.from({ length: 44 }, (_, id) => ({ id, on }));
  expect(new Set(listFields(list(true), list(false)))).toEqual(new Set(['on']));
});

it('noise hides only its own field of its own operation', () => {
  const answers = [accept({ hits: 1, size: 1 }), accept({ hits: 2, size: 1 })];
  const compare = (operation: string) =>
    listFields(
      { hits: 1, size: 1 },
      { hits: 5, size: 2 },
      { noises: [learnNoise([{ operation, answers }])] },
    );
  expect(compare('GET /a')).toEqual(['size']);
  expect(compare('GET /b')).toEqual(['hits', 'size']);
});

it.for([
  ['at', []],
  ['GET /a meta.at', []],
  ['GET /b at', ['meta.at']],
  ['t', ['meta.at']],
] as const)('ignoring %s leaves %j', ([entry, fields]) => {
  expect(listFields({ meta: { at: 1 } }, { meta: { at: 2 } }, { ignored: [entry] })).toEqual(
    fields,
  );
});

it('compares the status of errors, and not their wording', () => {
  const compare = (status: number) =>
    listDifferences(
      'GET /a',
      [
        { status: 404, body: 'one' },
        { status, body: 'other' },
      ],
      {},
    );
  expect(compare(404)).toEqual([]);
  expect(compare(500)).toEqual([{ field: '(status)', before: 404, after: 500 }]);
});
