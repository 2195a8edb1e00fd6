import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Request } from '../../../core/protocol.ts';
import { isQuorumMessage } from './is-message.ts';
import type { BatchItem } from './messages.ts';
import { quorum } from './quorum.ts';

const named = { life: 'n2/a', id: 3 };
const cell = { count: 1, writer: 'n2/a', value: 'x' };

/** One message of each kind. */
const all: readonly BatchItem[] = [
  { kind: 'ask', ...named, key: 'k', stampOnly: false },
  { kind: 'told', ...named, cell, isDurable: true, isSettled: false },
  { kind: 'store', ...named, key: 'k', cell: { ...cell, value: null } },
  { kind: 'stored', ...named },
];

describe('isMessage', () => {
  it.each(all)('accepts $kind', (item) => {
    expect(isQuorumMessage({ said: [item] })).toBe(true);
  });

  it.each(all)('rejects $kind if a field is missing or has the wrong type or range', (item) => {
    for (const field of Object.keys(item)) {
      const { [field as 'kind']: _, ...rest } = item;
      expect(isQuorumMessage({ said: [rest] })).toBe(false);
      for (const wrong of [undefined, null, -1, 1.5, NaN, 2 ** 60, {}]) {
        expect(isQuorumMessage({ said: [{ ...item, [field]: wrong }] })).toBe(false);
      }
    }
  });

  it.each([
    ['a cell without a writer', { ...all[1], cell: { count: 1, value: 'x' } }],
    ['a counter out of range', { ...all[1], cell: { ...cell, count: 2 ** 52 } }],
    ['an inherited name for a kind', { ...named, kind: 'toString' }],
  ])('rejects %s', (_, item) => {
    expect(isQuorumMessage({ said: [item] })).toBe(false);
  });

  it('rejects any other value', () => {
    fc.assert(fc.property(fc.anything(), (value) => !isQuorumMessage(value)));
  });
});

const key = fc.constantFrom('k', 'l');
const anyItem = fc.record({
  kind: fc.constantFrom(...all.map(({ kind }) => kind)),
  // Often the node's own incarnation, so that responses match an operation.
  life: fc.constantFrom('mine', 'mine', 'n2/a'),
  id: fc.integer({ min: 0, max: 4 }),
  key,
  stampOnly: fc.boolean(),
  isDurable: fc.boolean(),
  isSettled: fc.boolean(),
  cell: fc.record({
    count: fc.constantFrom(0, 1, 2, 2 ** 48),
    writer: fc.constantFrom('', 'n2/a', 'n3/b'),
    value: fc.constantFrom('x', null),
  }),
});
const anyRequest: fc.Arbitrary<Request> = fc.oneof(
  key.map((each) => ({ op: 'get', key: each }) as const),
  key.map((each) => ({ op: 'set', key: each, value: 'y' }) as const),
);

describe('any value that isMessage accepts', () => {
  it('is handled by step without throwing, and no request gets two replies', () => {
    const input = fc.oneof(
      { weight: 5, arbitrary: anyItem },
      { weight: 2, arbitrary: anyRequest },
      { weight: 2, arbitrary: fc.constantFrom('tick', 'persisted' as const) },
    );
    const answeredInAll = { count: 0 };
    const property = fc.property(fc.array(input, { maxLength: 60, size: 'max' }), (inputs) => {
      const options = { self: 'n1', nodes: ['n1', 'n2', 'n3'], durable: { records: [] }, seed: 1 };
      const state = quorum.init({ ...options, nowMs: 0, settings: {} });
      const answered: number[] = [];
      let nowMs = 0;
      let id = 0;
      const step = (given: Parameters<typeof quorum.step>[1]): void => {
        for (const effect of quorum.step(state, given, nowMs)) {
          if (effect.kind === 'reply') answered.push(effect.id);
        }
      };
      for (const each of inputs) {
        nowMs += 100;
        if (each === 'tick') step({ kind: each });
        else if (each === 'persisted') step({ kind: each, number: state.persists });
        else if ('op' in each) step({ kind: 'request', id: id++, request: each });
        else {
          const item = { ...each, life: each.life === 'mine' ? state.life : each.life };
          const message: unknown = { said: [item] };
          expect(quorum.isMessage(message)).toBe(true);
          if (quorum.isMessage(message)) step({ kind: 'message', from: 'n2', message });
        }
      }
      expect(new Set(answered).size).toBe(answered.length);
      answeredInAll.count += answered.length;
    });
    fc.assert(property, { numRuns: 1000 });
    expect(answeredInAll.count).toBeGreaterThan(1000);
  });
});
