import { describe, expect, it } from 'vitest';
import { isViewMessage } from './is-message.ts';
import type { ViewMessage } from './messages.ts';
import { stores } from '../index.ts';
import { selectProtocol } from '../store.ts';
import { expectAnyOrderHandled, expectFieldsChecked, wrongValues } from '../testing/messages.ts';

/** One minimal message of each kind. */
const messages: readonly ViewMessage[] = [
  { kind: 'register', message: { kind: 'pre-vote', term: 1, lastIndex: 0, lastTerm: 0 } as never },
  { kind: 'report', view: 1, startedIn: 0, isSettled: true, silent: ['n2'], ready: [] },
  {
    kind: 'feed',
    view: 3,
    previousIndex: 4,
    previousView: 2,
    entries: [{ view: 2, command: 'x' }],
    floorIndex: 4,
  },
  { kind: 'held', view: 1, index: 0 },
  { kind: 'differs', view: 3, previousIndex: 4, hintIndex: 2, hintView: 1 },
  { kind: 'decided', view: 1, index: 0 },
  { kind: 'ask', view: 1, round: 1 },
  { kind: 'confirm', view: 1, round: 1, index: 0 },
  { kind: 'snapshot', view: 2, index: 5, indexView: 1, size: 4, offset: 0, chunk: 'ab' },
  { kind: 'snapshot-reply', view: 2, index: 5, offset: 2 },
];

it.each(['primary-backup', 'chain'] as const)(
  '%s handles every kind of message in any order',
  async (name) => {
    await expectAnyOrderHandled(
      selectProtocol(stores[name], {}),
      messages.map((message) => ({ kind: 'agree', message })),
    );
  },
);

describe('isViewMessage', () => {
  it.each(messages)('accepts $kind, and rejects it if a field is missing or invalid', (message) => {
    expectFieldsChecked(isViewMessage, message, [...wrongValues, null]);
  });

  it.each([
    ['no object', 7],
    ['an inherited name for a kind', { kind: 'toString' }],
    ['entries with decreasing views', { ...messages[2], previousView: 3 }],
    ['entries of a future view', { ...messages[2], entries: [{ view: 4, command: 'x' }] }],
    ['a hint beyond the rejected index', { ...messages[4], hintIndex: 5 }],
    ['a chunk that does not fit', { ...messages[8], offset: 3 }],
  ])('rejects %s', (_, value) => {
    expect(isViewMessage(value)).toBe(false);
  });
});
