import fc from 'fast-check';
import { expect } from 'vitest';
import type { Input, Protocol } from '../../../core/protocol.ts';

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

/**
 * Drives a new node with random actions, 100 ms apart. Asserts that it accepts every message, does
 * not throw and replies to no request twice, and that a run has more than one reply on average.
 */
export function expectSingleReplies<State, Message, Action>(
  protocol: Protocol<State, Message>,
  { actions, runs, start }: RandomActions<State, Action>,
): void {
  let replyCount = 0;
  const property = fc.property(actions, (drawn) => {
    const state = protocol.init(firstOfThree);
    const toInputs = start(state);
    const replies: number[] = [];
    for (const [at, action] of drawn.entries()) {
      for (const input of toInputs(action, at)) {
        if (input.kind === 'message') expect(protocol.isMessage(input.message)).toBe(true);
        for (const effect of protocol.step(state, input as Input<Message>, 100 * (at + 1))) {
          if (effect.kind === 'reply') replies.push(effect.id);
        }
      }
    }
    expect(new Set(replies).size).toBe(replies.length);
    replyCount += replies.length;
  });
  fc.assert(property, { numRuns: runs });
  expect(replyCount).toBeGreaterThan(runs);
}

interface RandomActions<State, Action> {
  readonly actions: fc.Arbitrary<readonly Action[]>;
  readonly runs: number;
  /** Starts a run. The result converts an action to inputs; `id` is unique within the run. */
  readonly start: (state: State) => (action: Action, id: number) => Iterable<Input<unknown>>;
}
