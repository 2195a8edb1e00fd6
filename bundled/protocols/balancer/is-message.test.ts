import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import type { Request } from '../../../core/protocol/protocol.ts';
import { balancer } from './balancer.ts';
import type { BalancerMessage } from './messages.ts';
import { expectFieldsChecked, expectSingleReplies } from '../testing/messages.ts';

const named = { life: 'n2/a', id: 3 };

/** One message of each kind. */
const all: readonly BalancerMessage[] = [
  { kind: 'check', ...named, drain: { number: 1, by: 'n2', nodes: ['n3'] } },
  { kind: 'well', ...named },
  { kind: 'add', ...named, key: 'k', value: 'x', oldest: 2 },
  { kind: 'added', ...named },
  { kind: 'ask', ...named, key: 'k' },
  { kind: 'told', ...named, value: null },
];

describe('isMessage', () => {
  it.each(all)('accepts $kind, and rejects it if a field is missing or invalid', (message) => {
    expectFieldsChecked((value) => balancer.isMessage(value), message);
  });

  it('rejects any other value', async () => {
    await fc.assert(fc.property(fc.anything(), (value) => !balancer.isMessage(value)));
  });
});

const key = fc.constantFrom('k', 'l');
const anyMessage = fc
  .tuple(fc.constantFrom(...all), fc.constantFrom('mine', 'n2/a'), fc.nat(5), key)
  .map(([message, life, id, named]) => ({
    ...message,
    life,
    id,
    ...('key' in message ? { key: named } : {}),
  }));
const anyRequest: fc.Arbitrary<Request> = fc.oneof(
  key.map((each) => ({ op: 'get', key: each }) as const),
  key.map((each) => ({ op: 'append', key: each, value: 'y' }) as const),
  fc.constantFrom(['n1'], ['n2', 'n3'], ['n9']).map((nodes) => ({ op: 'members', nodes }) as const),
);

describe('any value that isMessage accepts', () => {
  it('is handled by step without throwing, and no request gets two replies', async () => {
    const input = fc.oneof(anyMessage, anyRequest, fc.constantFrom('tick', 'persisted' as const));
    await expectSingleReplies(balancer, {
      actions: fc.array(input, { maxLength: 60, size: 'max' }),
      kinds: all,
      runs: 500,
      start: (state) => (action, id) => {
        if (action === 'tick') return [{ kind: action }];
        if (action === 'persisted') return [{ kind: action, number: state.persists }];
        if ('op' in action) return [{ kind: 'request', id, request: action }];
        const life = action.life === 'mine' ? state.life : action.life;
        return [{ kind: 'message', from: 'n2', message: { ...action, life } }];
      },
    });
  });
});
