import { expect, it } from 'vitest';
import type { ApiAnswer } from '../../core/api/description.ts';
import type { Race } from '../../core/api/script.ts';
import type { Json } from '../../core/json.ts';
import { type Observation, type Order, SerialOrders, nameOutcome, nameRule } from './outcomes.ts';

type Seen = readonly [a: number | undefined, b: number | undefined, state: Json];

function createRace(a: string, b: string): Race {
  const write = (operation: string, id: number) =>
    ({ kind: 'write', id, operation, args: null }) as const;
  const read = { kind: 'lookup', id: 3, operation: 'GET /a/{id}', args: null } as const;
  return { prefix: [], pair: [write(a, 1), write(b, 2)], reads: [read] };
}

function observe([a, b, state]: Seen): Observation {
  const read: ApiAnswer = { status: state === null ? 404 : 200, body: state };
  const answers = [a, b].map((status) => (status === undefined ? status : { status, body: null }));
  return { answers, reads: new Map([[3, read]]) };
}

const models = {
  increments: {
    race: createRace('POST /a/{id}/raise', 'PATCH /a/{name}'),
    orders: [
      ['AB', [200, 200, { n: 2, at: 1 }]],
      ['AB', [200, 200, { n: 2, at: 2 }]],
      ['BA', [200, 200, { n: 2, at: 3 }]],
      ['A', [200, undefined, { n: 1, at: 4 }]],
    ],
  },
  creations: {
    race: createRace('PUT /a/{id}', 'PUT /a/{id}'),
    orders: [
      ['AB', [201, 409, { by: 'a' }]],
      ['BA', [409, 201, { by: 'b' }]],
      ['A', [201, undefined, { by: 'a' }]],
    ],
  },
  deletions: {
    race: createRace('DELETE /a/{id}', 'DELETE /a/{id}'),
    orders: [
      ['AB', [204, 404, null]],
      ['BA', [404, 204, null]],
    ],
  },
  replacement: {
    race: createRace('PUT /a/{id}', 'DELETE /a/{id}'),
    orders: [
      ['AB', [200, 204, null]],
      ['BA', [200, 204, { n: 1, by: 'a' }]],
    ],
  },
  conditional: {
    race: createRace('PUT /a/{id}', 'PUT /a/{id} #2'),
    orders: [
      ['AB', [200, 412, { by: 'a' }]],
      ['BA', [200, 200, { by: 'b' }]],
    ],
  },
} satisfies Record<string, { race: Race; orders: [Order, Seen][] }>;

function createOrders(model: keyof typeof models, accepted: readonly string[] = []): SerialOrders {
  const orders = new SerialOrders(models[model].race, { ignored: [], accepted });
  for (const [order, seen] of models[model].orders) orders.add(order, observe(seen));
  return orders;
}

function summarize(orders: SerialOrders, seen: Seen): string {
  const outcome = orders.classify(observe(seen));
  if (outcome === undefined) return 'serial';
  return outcome.kind === 'note' ? outcome.note : `${outcome.kind} ${nameOutcome(outcome)}`.trim();
}

it.for<[keyof typeof models, Seen, string]>([
  ['increments', [200, 200, { n: 2, at: 9 }], 'serial'],
  ['increments', [200, 200, { n: 1, at: 9 }], 'damaged changed n'],
  ['increments', [200, 200, null], 'damaged changed GET /a/{id}'],
  ['increments', [200, 0, null], 'silent'],
  ['increments', [200, 409, { n: 1, at: 9 }], 'refused'],
  ['increments', [200, 503, { n: 1, at: 9 }], 'refused'],
  ['increments', [200, 500, { n: 1, at: 9 }], 'failed status 500'],
  ['increments', [200, 404, { n: 1, at: 9 }], 'failed status 404'],
  ['increments', [200, 409, { n: 2, at: 9 }], 'failed status 409'],
  ['increments', [200, 500, { n: 0, at: 9 }], 'damaged changed n'],
  ['increments', [200, 204, { n: 2, at: 9 }], 'partial'],
  ['creations', [201, 409, { by: 'a' }], 'serial'],
  ['creations', [201, 201, { by: 'a' }], 'bothSucceeded both succeeded'],
  ['creations', [201, 409, { by: 'b' }], 'failed status 409'],
  ['deletions', [204, 204, null], 'deletedTwice'],
  ['deletions', [204, 204, { n: -1 }], 'damaged changed GET /a/{id}'],
  ['replacement', [200, 204, { n: 2, by: 'b' }], 'damaged changed by'],
  ['conditional', [200, 200, { by: 'a' }], 'overruled both succeeded'],
])('the race of %s with the result %j is: %s', ([model, seen, expected]) => {
  expect(summarize(createOrders(model), seen)).toBe(expected);
});

it.for<[string, Json, string]>([
  ['[PATCH /a/{name}, POST /a/{id}/raise] changed n', { n: 1 }, 'accepted'],
  ['[*, *] changed n', { n: 1, other: 1 }, 'damaged changed other'],
  ['[PATCH *, PATCH *] changed n', { n: 1 }, 'damaged changed n'],
  ['[*, *] both succeeded', { n: 1 }, 'damaged changed n'],
])('with the entry %s, the state %j is: %s', ([entry, state, expected]) => {
  expect(summarize(createOrders('increments', [entry]), [200, 200, state])).toBe(expected);
});

it('a read whose fields have generated names is left out', () => {
  const orders = createOrders('increments');
  for (let turn = 0; turn < 6; turn++) orders.add('AB', observe([200, 200, { [`t${turn}`]: 1 }]));
  expect(orders.listReads()).toEqual([]);
});

it('an order that changes a status is no model', () => {
  const orders = createOrders('creations');
  expect(orders.isSteady()).toBe(true);
  orders.add('AB', observe([409, 409, { by: 'a' }]));
  expect(orders.isSteady()).toBe(false);
});

it('two successes are named after their pair, because one path has several conditions', () => {
  expect(nameRule(models.conditional.race, { kind: 'bothSucceeded' })).toBe(
    'both succeeded in a race of PUT /a/{id} and PUT /a/{id} #2',
  );
});

it('a hang is named after its pair, whichever request hangs', () => {
  const nameHang = (a: string, b: string): string => {
    const race = createRace(a, b);
    return nameRule(race, { kind: 'silent', request: race.pair[0] });
  };
  expect(nameHang('PUT /a', 'DELETE /a')).toBe('no answer in a race of DELETE /a and PUT /a');
  expect(nameHang('DELETE /a', 'PUT /a')).toBe(nameHang('PUT /a', 'DELETE /a'));
  expect(nameHang('PATCH /a', 'PUT /a')).not.toBe(nameHang('PUT /a', 'DELETE /a'));
});
