import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isPaxosMessage } from './is-message.ts';
import type { PaxosMessage } from './messages.ts';
import { paxos } from './paxos.ts';
import { expectFieldsChecked, firstOfThree, trackKinds, wrongValues } from '../testing/messages.ts';

const ballot = { round: 3, node: 'n2' };

/** A minimal message of each kind. */
const messages: readonly PaxosMessage[] = [
  { kind: 'probe', ballot, from: 1 },
  { kind: 'probed', ballot, granted: true, promised: { round: 0, node: '' } },
  { kind: 'behind', ballot, chosen: 7 },
  { kind: 'prepare', ballot, from: 2, released: { round: 0, node: '' } },
  { kind: 'promise', ballot, from: 2, next: 9, goesOn: true, reports: [[4, 1, 'n1', 'x']] },
  { kind: 'accept', ballot, from: 2, commands: ['x', null], chosen: 1 },
  { kind: 'accepted', ballot, from: 2 },
  { kind: 'reject', ballot, promised: { round: 4, node: 'n3' } },
  { kind: 'heartbeat', ballot, round: 1, chosen: 0 },
  { kind: 'heard', ballot, round: 1, chosen: 0 },
  { kind: 'catch-up', from: 1, index: 0, offset: 0 },
  { kind: 'chosen', from: 1, goesOn: false, values: [[1, 'n1', 'x']] },
  {
    kind: 'snapshot',
    index: 5,
    offset: 0,
    total: 4,
    bytes: 'ab',
    members: [{ slot: 0, members: ['n1', 'n2', 'n3'] }],
  },
  { kind: 'take-over', ballot, chosen: 7 },
  { kind: 'knows', chosen: 7 },
];

describe('isMessage', () => {
  it.each(messages)('accepts $kind, and rejects it if a field is missing or invalid', (message) => {
    expectFieldsChecked(isPaxosMessage, message, [...wrongValues, null, 'x'.repeat(300)]);
  });

  it.each([
    ['no object', 7],
    ['a list', [{ kind: 'probe' }]],
    ['an inherited name for a kind', { kind: 'toString' }],
    [
      'reports out of order',
      {
        ...messages[4],
        reports: [
          [4, 1, 'a', 0],
          [3, 1, 'a', 0],
        ],
      },
    ],
    ['a report below the page', { ...messages[4], reports: [[1, 1, 'a', 0]] }],
    ['a report far above the page', { ...messages[4], reports: [[99_999_999, 1, 'a', 0]] }],
    ['a next page far away', { ...messages[4], next: 99_999_999 }],
    ['a next page before this one', { ...messages[4], next: 2 }],
    ['no commands', { ...messages[5], commands: [] }],
    ['more commands than any batch', { ...messages[5], commands: Array(65_537).fill('') }],
    ['a part beyond the snapshot', { ...messages[12], offset: 3 }],
    ['an empty part of a snapshot', { ...messages[12], bytes: '' }],
    ['a ballot of round 0', { ...messages[3], ballot: { round: 0, node: 'n2' } }],
    ['a ballot that is a list', { ...messages[3], ballot: [3, 'n2'] }],
  ])('rejects %s', (_, value) => {
    expect(isPaxosMessage(value)).toBe(false);
  });

  it('rejects anything else', async () => {
    await fc.assert(fc.property(fc.anything(), (value) => !isPaxosMessage(value)));
  });
});

const slot = fc.integer({ min: 0, max: 12 });
const change = { kind: 'members', members: ['n1', 'n2'] };
const command = fc.constantFrom('x', 'y', null, change);
const anyBallot = fc.record({ round: slot, node: fc.constantFrom('n2', 'n3', '') });
const anyMessage = fc.record({
  kind: fc.constantFrom(...messages.map(({ kind }) => kind)),
  ballot: anyBallot,
  promised: anyBallot,
  granted: fc.boolean(),
  goesOn: fc.boolean(),
  commands: fc.array(command, { maxLength: 4 }),
  reports: fc.array(fc.tuple(slot, slot, fc.constant('n3'), command), { maxLength: 2 }),
  values: fc.array(fc.tuple(slot, fc.constant('n3'), command), { maxLength: 4 }),
  bytes: fc.constantFrom('', '[', '[]'),
  released: anyBallot,
  members: fc.array(
    fc.record({ slot, members: fc.constantFrom(['n1', 'n2', 'n3'], ['n2'], ['n9', 'n1']) }),
    { maxLength: 2 },
  ),
  from: slot,
  next: slot,
  chosen: slot,
  round: slot,
  index: slot,
  offset: slot,
  total: slot,
});

describe('any value that passes isMessage', () => {
  it('is handled by step without throwing, in any state and order', async () => {
    const input = fc.oneof(
      { weight: 5, arbitrary: anyMessage },
      {
        weight: 1,
        arbitrary: fc.constantFrom('tick', 'persisted', 'propose', 'read', 'administer' as const),
      },
    );
    const tracked = trackKinds(messages);
    const property = fc.property(fc.array(input, { maxLength: 60, size: 'max' }), (inputs) => {
      const state = paxos.init({ ...firstOfThree, settings: { alpha: '3' } });
      let nowMs = 0;
      for (const each of inputs) {
        nowMs += 100;
        if (each === 'tick') paxos.step(state, { kind: each }, nowMs);
        else if (each === 'persisted')
          paxos.step(state, { kind: each, number: state.persists }, nowMs);
        else if (each === 'propose') paxos.step(state, { kind: each, id: 1, command: 'x' }, nowMs);
        else if (each === 'administer') {
          const request = { op: 'members', nodes: ['n1', 'n3'] } as const;
          paxos.step(state, { kind: each, id: 3, request }, nowMs);
        } else if (each === 'read') paxos.step(state, { kind: each, id: 2 }, nowMs);
        else if (paxos.isMessage(each)) {
          tracked.add(each);
          paxos.step(state, { kind: 'message', from: 'n2', message: each }, nowMs);
        }
      }
      expect(state.applied).toBe(state.chosen);
    });
    await fc.assert(property, { numRuns: 2000 });
    tracked.expectAll();
  });
});
