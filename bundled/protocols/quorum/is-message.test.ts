import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Request } from '../../../core/protocol/protocol.ts';
import { isQuorumMessage } from './is-message.ts';
import type { BatchItem } from './messages.ts';
import { quorum } from './quorum.ts';
import { expectFieldsChecked, expectSingleReplies, wrongValues } from '../testing/messages.ts';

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
  it.each(all)('accepts $kind, and rejects it if a field is missing or invalid', (item) => {
    const isItem = (value: unknown): boolean => isQuorumMessage({ said: [value] });
    expectFieldsChecked(isItem, item, [...wrongValues, null]);
  });

  it.each([
    ['a cell without a writer', { ...all[1], cell: { count: 1, value: 'x' } }],
    ['a counter out of range', { ...all[1], cell: { ...cell, count: 2 ** 52 } }],
    ['an inherited name for a kind', { ...named, kind: 'toString' }],
  ])('rejects %s', (_, item) => {
    expect(isQuorumMessage({ said: [item] })).toBe(false);
  });

  it('rejects any other value', async () => {
    await fc.assert(fc.property(fc.anything(), (value) => !isQuorumMessage(value)));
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
  it('is handled by step without throwing, and no request gets two replies', async () => {
    const input = fc.oneof(
      { weight: 5, arbitrary: anyItem },
      { weight: 2, arbitrary: anyRequest },
      { weight: 2, arbitrary: fc.constantFrom('tick', 'persisted' as const) },
    );
    await expectSingleReplies(quorum, {
      actions: fc.array(input, { maxLength: 60, size: 'max' }),
      kinds: all,
      runs: 1000,
      start: (state) => (action, id) => {
        if (action === 'tick') return [{ kind: action }];
        if (action === 'persisted') return [{ kind: action, number: state.persists }];
        if ('op' in action) return [{ kind: 'request', id, request: action }];
        const life = action.life === 'mine' ? state.life : action.life;
        return [{ kind: 'message', from: 'n2', message: { said: [{ ...action, life }] } }];
      },
    });
  });
});
