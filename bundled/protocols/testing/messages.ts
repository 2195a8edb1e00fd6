import * as fc from 'fast-check';
import { expect } from 'vitest';
import { isObject } from '../../../core/json.ts';
import type { Input, Protocol } from '../../../core/protocol/protocol.ts';

/** The options of a new node n1 in a cluster of three. */
export const firstOfThree = {
  self: 'n1',
  nodes: ['n1', 'n2', 'n3'],
  durable: { records: [] },
  seed: 1,
  nowMs: 0,
  settings: {},
};

/** Values that fit no field, unless it is nullable. */
export const wrongValues: readonly unknown[] = [undefined, -1, 1.5, NaN, 2 ** 60, {}];

/** Asserts that a message is accepted, but not if any field is missing or has a wrong value. */
export function expectFieldsChecked(
  isMessage: (value: unknown) => boolean,
  message: object,
  wrong: readonly unknown[] = wrongValues,
): void {
  expect(isMessage(message)).toBe(true);
  for (const field of Object.keys(message)) {
    const others = Object.entries(message).filter(([name]) => name !== field);
    expect(isMessage(Object.fromEntries(others)), `without ${field}`).toBe(false);
    for (const value of wrong) expect(isMessage({ ...message, [field]: value }), field).toBe(false);
  }
}

/** Records the kinds of messages that reach `step`. A generator that lacks a field would skip some. */
export function trackKinds(expected: readonly object[]): {
  add(message: unknown): void;
  expectAll(): void;
} {
  const reached = new Set<unknown>();
  return {
    add(message) {
      for (const kind of listKinds(message)) reached.add(kind);
    },
    expectAll() {
      const kinds = listKinds(expected);
      expect(kinds).not.toEqual([]);
      expect(
        kinds.filter((kind) => !reached.has(kind)),
        'kinds that never reached step',
      ).toEqual([]);
    },
  };
}

/** Includes the kinds in envelopes and batches. */
function listKinds(value: unknown): unknown[] {
  if (Array.isArray(value)) return value.flatMap(listKinds);
  if (!isObject(value)) return [];
  return [...('kind' in value ? [value.kind] : []), ...listKinds([value.message, value.said])];
}

/**
 * Drives a new node with random actions, 100 ms apart. Asserts that it accepts every message, does
 * not throw and replies to no request twice, and that a run has more than one reply on average.
 */
export async function expectSingleReplies<State, Message, Action>(
  protocol: Protocol<State, Message>,
  { actions, kinds, runs, start }: RandomActions<State, Action>,
): Promise<void> {
  let replyCount = 0;
  const tracked = trackKinds(kinds);
  const property = fc.property(actions, (drawn) => {
    const state = protocol.init(firstOfThree);
    const toInputs = start(state);
    const replies: number[] = [];
    for (const [at, action] of drawn.entries()) {
      for (const input of toInputs(action, at)) {
        if (input.kind === 'message') {
          expect(protocol.isMessage(input.message)).toBe(true);
          tracked.add(input.message);
        }
        for (const effect of protocol.step(state, input as Input<Message>, 100 * (at + 1))) {
          if (effect.kind === 'reply') replies.push(effect.id);
        }
      }
    }
    expect(new Set(replies).size).toBe(replies.length);
    replyCount += replies.length;
  });
  await fc.assert(property, { numRuns: runs });
  expect(replyCount).toBeGreaterThan(runs);
  tracked.expectAll();
}

/** Applies `expectSingleReplies` to these messages in random order, between requests and ticks. */
export async function expectAnyOrderHandled<State, Message>(
  protocol: Protocol<State, Message>,
  messages: readonly object[],
): Promise<void> {
  const request = { op: 'set', key: 'k', value: 'y' } as const;
  const action = fc.oneof(fc.constantFrom(...messages), fc.constantFrom('tick', 'request'));
  await expectSingleReplies(protocol, {
    actions: fc.array(action, { minLength: 80, maxLength: 80 }),
    kinds: messages,
    runs: 50,
    start: () => (message, id) => {
      if (message === 'tick') return [{ kind: 'tick' }];
      if (message === 'request') return [{ kind: 'request', id, request }];
      return [{ kind: 'message', from: id % 2 === 0 ? 'n2' : 'n3', message }];
    },
  });
}

interface RandomActions<State, Action> {
  readonly actions: fc.Arbitrary<readonly Action[]>;
  /** A message of each kind that must reach `step`. */
  readonly kinds: readonly object[];
  readonly runs: number;
  /** Starts a run. The result converts an action to inputs; `id` is unique within the run. */
  readonly start: (state: State) => (action: Action, id: number) => Iterable<Input<unknown>>;
}
