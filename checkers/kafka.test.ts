import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { echo } from './echo.ts';
import { kafka } from './kafka.ts';
import { setFull } from './set-full.ts';

type Row = readonly [process: number, op: string, asked: Json, answer: Json, phase?: 'fail'];

const historyFrom = (rows: readonly Row[]) =>
  historyOf(
    rows.flatMap(([process, op, asked, answer, failed], at): OpEvent[] => [
      { index: 2 * at, timeNs: 2 * at, process, op, phase: 'invoke', value: asked },
      { index: 2 * at + 1, timeNs: 2 * at + 1, process, op, phase: failed ?? 'ok', value: answer },
    ]),
  );

const send = (value: number, offset: number): Row => {
  return [0, 'send', [['send', 'log', value]], [['send', 'log', [offset, value]]]];
};
const poll = (process: number, ...messages: readonly (readonly [number, number])[]): Row => {
  return [process, 'poll', [['poll']], [['poll', { log: messages }]]];
};
const assign: Row = [4, 'assign', ['log'], ['log']];
const drain = poll(9, [3, 70], [5, 80], [6, 90]);
const subscribe: Row = [4, 'subscribe', ['log'], ['log']];
const sent = [send(70, 3), send(80, 5), send(90, 6)];

describe('kafka', () => {
  it.each<[string, readonly Row[], string | null]>([
    [
      'all in order, with gaps between offsets',
      [assign, poll(4, [3, 70], [5, 80]), poll(4, [6, 90])],
      null,
    ],
    [
      'a final poll is empty although a message is left',
      [poll(4, [3, 70], [5, 80]), poll(4)],
      'unpolled',
    ],
    ['another client begins again', [poll(4, [3, 70], [5, 80]), poll(5, [3, 70]), drain], null],
    ['an acknowledged message is left out', [poll(4, [3, 70], [6, 90])], 'lost'],
    ['a message that was never sent', [poll(4, [3, 70], [5, 80], [6, 90], [7, 99])], 'unexpected'],
    ['another message at the same offset', [poll(4, [3, 70], [5, 90])], 'conflicting'],
    ['a client goes back', [assign, poll(4, [3, 70], [5, 80]), poll(4, [3, 70])], 'backwards'],
    [
      'a client goes back after it reassigned',
      [assign, poll(4, [3, 70], [5, 80]), assign, poll(4, [3, 70]), drain],
      null,
    ],
    [
      'a later send of one producer gets a lower offset',
      [send(95, 4), poll(4, [3, 70])],
      'reordered',
    ],
    [
      'a client that never assigns goes back',
      [poll(4, [3, 70], [5, 80]), poll(4, [3, 70])],
      'backwards',
    ],
    [
      'a subscriber goes back between polls',
      [subscribe, poll(4, [3, 70], [5, 80]), poll(4, [3, 70]), drain],
      null,
    ],
    ['a subscriber goes back within one poll', [subscribe, poll(4, [5, 80], [3, 70])], 'backwards'],
    [
      'a client skips a message whose offset is far from the others',
      [
        send(91, 4e12),
        send(92, 9e12),
        assign,
        poll(4, [3, 70], [5, 80], [6, 90], [9e12, 92]),
        poll(5, [4e12, 91]),
      ],
      'skipped',
    ],
    [
      'a client leaves out what another one polls',
      [assign, poll(4, [3, 70], [6, 90]), poll(5, [5, 80])],
      'skipped',
    ],
  ])('%s', (_, rows, kind) => {
    const verdict = kafka.check(historyFrom([...sent, ...rows]));
    expect(verdict).toMatchObject({ valid: kind === null ? 'valid' : 'invalid' });
    if (kind !== null) expect(verdict).toMatchObject({ details: { [kind]: { count: 1 } } });
  });

  it('detects a poll of a message that was never sent or whose send failed', () => {
    const failed: Row = [0, 'send', [['send', 'log', 75]], [['send', 'log', 75]], 'fail'];
    const verdict = kafka.check(historyFrom([failed, poll(4, [3, 75])]));
    expect(verdict).toMatchObject({ valid: 'invalid', details: { unexpected: { count: 1 } } });
  });

  const withoutResult: Row = [5, 'poll', [['poll']], [['poll']]];
  it.each<[string, readonly Row[], string]>([
    ['no client polled to the end', [poll(4, [3, 70])], 'no client polled to the end'],
    [
      'the empty final poll is for another key',
      [poll(4, [3, 70]), [4, 'assign', ['other'], ['other']], poll(4)],
      'no client polled to the end',
    ],
    ['a poll has no recorded result', [poll(4, [5, 80]), withoutResult, poll(4)], 'history.txt'],
  ])('unpolled messages make the verdict unknown if %s', (_name, rows, cause) => {
    const verdict = kafka.check(historyFrom([...sent, ...rows])) as Verdict;
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('never polled');
    expect(verdict.summary).toContain('(unpolled: 2)');
    expect(verdict.summary).toContain(cause);
  });

  it('is unknown if nothing was polled', () => {
    expect(kafka.check(historyFrom(sent))).toMatchObject({ valid: 'unknown' });
  });
});

it('an echo repeats its input, directly or in a response object', () => {
  const answered = (answer: Json) => echo.check(historyFrom([[1, 'echo', 'hi 5', answer]]));
  expect(answered('hi 5')).toMatchObject({ valid: 'valid' });
  expect(answered({ type: 'echo_ok', echo: 'hi 5' })).toMatchObject({ valid: 'valid' });
  expect(answered({ type: 'echo_ok', echo: 'hi 6' })).toMatchObject({ valid: 'invalid' });
});

it('a broadcast may arrive late but must not be lost', () => {
  const rows: readonly Row[] = [
    [1, 'broadcast', 12, 12],
    [2, 'read', null, []],
  ];
  expect(setFull().check(historyFrom([...rows, [2, 'read', null, [12]]]))).toMatchObject({
    valid: 'valid',
  });
  expect(
    setFull({ staleReads: 'convict' }).check(historyFrom([...rows, [2, 'read', null, [12]]])),
  ).toMatchObject({ valid: 'invalid' });
  expect(setFull().check(historyFrom(rows))).toMatchObject({ valid: 'invalid' });
});
