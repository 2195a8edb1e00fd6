import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Request } from '../../../core/protocol/protocol.ts';
import type { ChordMessage } from '../chord/messages.ts';
import { chord } from '../chord/chord.ts';
import { kademlia } from '../kademlia/kademlia.ts';
import type { KademliaMessage } from '../kademlia/messages.ts';
import { type Dht, createDht } from './distribute.ts';
import type { StoreMessage } from './messages.ts';
import { expectFieldsChecked, expectSingleReplies } from '../testing/messages.ts';

const cell = { count: 1, writer: 'n2/a', value: 'x' };

/** One message of each kind. */
const ofStore: readonly StoreMessage[] = [
  { kind: 'ask', id: 3, key: 'k' },
  { kind: 'told', id: 3, cell },
  { kind: 'keep', id: 3, key: 'k', cell },
  { kind: 'kept', id: 3, later: cell },
  { kind: 'attend', id: 3, isWanted: true },
  { kind: 'attending', id: 3, isDone: true },
];
const ofRing: readonly ChordMessage[] = [
  { kind: 'notify' },
  { kind: 'find', id: 3, point: 7 },
  { kind: 'step', id: 3, isIn: true, isLast: true, nodes: ['n2'] },
  { kind: 'look', id: 3 },
  { kind: 'view', id: 3, isIn: true, predecessor: 'n3', successors: ['n1'] },
];

const ofTable: readonly KademliaMessage[] = [
  { kind: 'find', id: 3, point: 7, isIn: true },
  { kind: 'near', id: 3, isIn: true, nodes: ['n2'] },
];

const node = fc.constantFrom('n1', 'n2', 'n3', 'stranger');
const anyCell = fc.record({
  count: fc.nat(2),
  writer: fc.constantFrom('', 'n2/a'),
  value: fc.constantFrom('x', null),
});
const nodes = fc.array(node, { maxLength: 4 });
/** Ids are relative to the node's own counter, so that responses often match an operation. */
const id = fc.nat(6);
const key = fc.constantFrom('k', 'l');
const anyMessage = fc.oneof(
  fc.record({ kind: fc.constant('ask'), id, key }),
  fc.record({ kind: fc.constant('told'), id, cell: anyCell }),
  fc.record({ kind: fc.constant('keep'), id, key, cell: anyCell }),
  fc.record({ kind: fc.constant('kept'), id, later: fc.option(anyCell) }),
  fc.record({ kind: fc.constant('attend'), id, isWanted: fc.boolean() }),
  fc.record({ kind: fc.constant('attending'), id, isDone: fc.boolean() }),
);
const anyRingMessage = fc.oneof(
  fc.record({ kind: fc.constant('find'), id, point: fc.maxSafeNat() }),
  fc.record({ kind: fc.constant('step'), id, isIn: fc.boolean(), isLast: fc.boolean(), nodes }),
  fc.record({ kind: fc.constant('look'), id }),
  fc.record({
    kind: fc.constant('view'),
    id,
    isIn: fc.boolean(),
    predecessor: fc.option(node),
    successors: nodes,
  }),
  fc.constant({ kind: 'notify' }),
);
const anyTableMessage = fc.oneof(
  fc.record({ kind: fc.constant('find'), id, point: fc.maxSafeNat(), isIn: fc.boolean() }),
  fc.record({ kind: fc.constant('near'), id, isIn: fc.boolean(), nodes }),
);
const anyRequest: fc.Arbitrary<Request> = fc.oneof(
  key.map((each) => ({ op: 'get', key: each }) as const),
  key.map((each) => ({ op: 'lookup', key: each }) as const),
  key.map((each) => ({ op: 'set', key: each, value: 'y' }) as const),
  fc.subarray(['n1', 'n2', 'n3']).map((each) => ({ op: 'members', nodes: each }) as const),
);

testMessages(createDht(chord), ofRing, anyRingMessage);
testMessages(createDht(kademlia), ofTable, anyTableMessage);

function testMessages<Inner extends { readonly numbers: number }, Message extends object>(
  protocol: Dht<Inner, Message>,
  ofOverlay: readonly Message[],
  anyOverlayMessage: fc.Arbitrary<object>,
): void {
  describe(`isMessage of ${protocol.name}`, () => {
    const isMessage = (value: unknown): boolean => protocol.isMessage(value);

    it.each([...ofStore, ...ofOverlay.map((message) => ({ kind: 'overlay', message }) as const)])(
      'accepts %j, and rejects it if a field is missing or invalid',
      (message) => {
        expectFieldsChecked(isMessage, message);
        if (message.kind !== 'overlay') return;
        expectFieldsChecked((inner) => isMessage({ ...message, message: inner }), message.message);
      },
    );

    it('rejects any other value', async () => {
      await fc.assert(fc.property(fc.anything(), (value) => !protocol.isMessage(value)));
      expect(protocol.isMessage({ kind: 'toString' })).toBe(false);
    });

    it('accepts only messages that step handles without throwing, and no request gets two replies', async () => {
      const input = fc.oneof(
        { weight: 3, arbitrary: anyMessage.map((message) => ({ to: 'keys', message }) as const) },
        {
          weight: 3,
          arbitrary: anyOverlayMessage.map((message) => ({ to: 'ring', message }) as const),
        },
        { weight: 2, arbitrary: anyRequest.map((request) => ({ to: 'client', request }) as const) },
        { weight: 2, arbitrary: fc.constant({ to: 'clock' } as const) },
      );
      const inputs = fc.array(input, { maxLength: 60, size: 'max' });
      await expectSingleReplies(protocol, {
        actions: fc
          .tuple(inputs, node)
          .map(([all, from]) => all.map((each) => ({ ...each, from }))),
        kinds: [...ofStore, ...ofOverlay],
        runs: 1000,
        start(state) {
          const first = { keys: state.numbers, ring: state.overlay.numbers };
          return function* (action, id) {
            if (action.to === 'clock') {
              yield { kind: 'tick' };
              yield { kind: 'persisted', number: state.persists };
            } else if (action.to === 'client') {
              yield { kind: 'request', id, request: action.request };
            } else {
              const own =
                'id' in action.message ? { id: first[action.to] + action.message.id } : {};
              const inner = { ...action.message, ...own };
              const message = action.to === 'keys' ? inner : { kind: 'overlay', message: inner };
              yield { kind: 'message', from: action.from, message };
            }
          };
        },
      });
    });
  });
}
