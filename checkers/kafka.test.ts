import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { rngOf } from '../core/math/rng.ts';
import { tries } from '../core/testing/tries.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { echo } from './echo.ts';
import { kafka } from './kafka.ts';
import { generateOperations, maxOffset, toEvents } from './kafka/testing/random-operations.ts';
import { searchRuns } from './kafka/testing/reference.ts';
import { setFull } from './set-full.ts';
import { brief } from './testing/brief.ts';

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
const emptyPolls = [poll(4), poll(4), poll(4)];
const sent = [send(70, 3), send(80, 5), send(90, 6)];

describe('kafka', () => {
  it.each<[string, readonly Row[], string | null]>([
    [
      'all in order, with gaps between offsets',
      [assign, poll(4, [3, 70], [5, 80]), poll(4, [6, 90])],
      null,
    ],
    [
      'the final polls are empty although a message is left',
      [poll(4, [3, 70], [5, 80]), ...emptyPolls],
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
      [poll(4, [3, 70]), [4, 'assign', ['other'], ['other']], ...emptyPolls],
      'no client polled to the end',
    ],
    ['only one poll is empty', [poll(4, [3, 70]), poll(4)], 'no client polled to the end'],
    [
      'a message follows the empty polls',
      [...emptyPolls, poll(4, [3, 70])],
      'no client polled to the end',
    ],
    [
      'the empty polls are those of a subscriber',
      [subscribe, poll(4, [3, 70]), ...emptyPolls],
      'no client polled to the end',
    ],
    [
      'a poll has no recorded result',
      [poll(4, [5, 80]), withoutResult, ...emptyPolls],
      'history.txt',
    ],
  ])('unpolled messages make the verdict unknown if %s', (_name, rows, cause) => {
    const verdict = kafka.check(historyFrom([...sent, ...rows])) as Verdict;
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('never polled');
    expect(verdict.summary).toContain('(unpolled: 2)');
    expect(verdict.summary).toContain(cause);
  });

  it('shows a lost message with the first poll that passed over it', () => {
    const rows = [...sent, poll(4, [5, 80]), poll(4, [6, 90])];
    expect(kafka.check(historyFrom(rows))).toMatchObject({
      details: { lost: { examples: [{ offset: 3, events: [1, 7] }] } },
    });
  });

  it('is unknown if nothing was polled', () => {
    expect(kafka.check(historyFrom(sent))).toMatchObject({ valid: 'unknown' });
  });
});

describe('kafka with transactions', () => {
  const check = (text: string): Verdict => kafka.check(historyOf(brief(text))) as Verdict;
  const polled = (process: number, logs: string, phase = 'ok'): string =>
    `${process} invoke poll [["poll"]]\n${process} ${phase} poll [["poll",{${logs}}]]\n`;
  const threeSends = `
    0 invoke txn [["send","a",1],["send","a",2],["send","a",3]]
    0 ok txn [["send","a",[0,1]],["send","a",[1,2]],["send","a",[2,3]]]
    ${polled(9, '"a":[[0,1],[1,2],[2,3]]')}`;
  const timedOut = `
    0 invoke txn [["send","a",1],["send","b",2]]
    0 info txn [["send","a",[0,1]],["send","b",[0,2]]]
    1 invoke send [["send","b",3]]
    1 ok send [["send","b",[1,3]]]
  `;
  const assigned = (op: string): string => `1 invoke ${op} ["a"]\n1 ok ${op} ["a"]\n`;
  const firstPoll = threeSends + polled(1, '"a":[[0,1]]');

  it.each([
    [
      'a poll proves a commit, whose other message is passed over',
      timedOut + polled(2, '"a":[[0,1]],"b":[[1,3]]'),
      'lost',
    ],
    [
      'an aborted poll proves that commit',
      timedOut + polled(2, '"a":[[0,1]]', 'fail') + polled(3, '"b":[[1,3]]'),
      'lost',
    ],
    [
      'half of a transaction without offsets never arrives',
      `0 invoke txn [["send","a",1],["send","b",2]]\n${polled(2, '"a":[[0,1]]')}${polled(2, '').repeat(3)}`,
      'unpolled',
    ],
    [
      'an abort does not move the consumer back',
      firstPoll + polled(1, '"a":[[1,2]]', 'fail') + polled(1, '"a":[[2,3]]'),
      'skipped',
    ],
    ['an aborted poll skips a message', firstPoll + polled(1, '"a":[[2,3]]', 'fail'), 'skipped'],
    [
      'a consumer skips in a key that stays assigned',
      firstPoll + assigned('assign') + polled(1, '"a":[[2,3]]'),
      'skipped',
    ],
    [
      'a transaction polls its own message',
      '0 invoke txn [["send","a",1],["poll"]]\n0 ok txn [["send","a",[0,1]],["poll",{"a":[[0,1]]}]]',
      'premature',
    ],
    [
      'a message is polled before it is sent',
      `${polled(1, '"a":[[0,1]]')}0 invoke send [["send","a",1]]`,
      'premature',
    ],
    [
      "two transactions poll each other's messages",
      `0 invoke txn [["send","a",1],["poll"]]
       1 invoke txn [["send","b",2],["poll"]]
       0 ok txn [["send","a",[0,1]],["poll",{"b":[[0,2]]}]]
       1 ok txn [["send","b",[0,2]],["poll",{"a":[[0,1]]}]]`,
      'premature',
    ],
    [
      'a message is polled before its transaction polls a later one',
      `0 invoke txn [["send","a",1],["poll"]]
       ${polled(1, '"a":[[0,1]]')}
       2 invoke send [["send","b",2]]
       0 ok txn [["send","a",[0,1]],["poll",{"b":[[0,2]]}]]`,
      'premature',
    ],
  ])('is invalid if %s', (_name, text, kind) => {
    expect(check(text)).toMatchObject({ valid: 'invalid', details: { worstKind: kind } });
  });

  const resent = (phase: string, answer: string): string =>
    `0 invoke send [["send","a",3]]\n0 ${phase} send [["send","a",${answer}]]\n`;
  it.each([
    ['no message of an indeterminate transaction appears', timedOut + polled(2, '"b":[[1,3]]')],
    [
      'an abort moves the consumer back',
      firstPoll + polled(1, '"a":[[1,2]]', 'fail') + polled(1, '"a":[[1,2]]'),
    ],
    ['a second send of a message fails', threeSends + resent('fail', '3')],
    ['a second send of a message times out', threeSends + resent('info', '3')],
    [
      'a second send gets its own offset',
      threeSends + resent('ok', '[3,3]') + polled(9, '"a":[[3,3]]'),
    ],
  ])('is valid if %s', (_name, text) => {
    expect(check(text).valid).toBe('valid');
  });

  it.each([
    ['another consumer receives it', firstPoll],
    ['no other consumer receives it', firstPoll.replace(/9 ok poll .*/, '9 fail poll [["poll"]]')],
  ])(
    'says that a client must seek if it skips what it polled before an abort, and %s',
    (_, text) => {
      const rest = polled(1, '"a":[[1,2]]', 'fail') + polled(1, '"a":[[2,3]]');
      expect(check(text + rest).summary).toMatch(/abort.*so the client must seek/);
    },
  );

  it('says that a number came back as text', () => {
    const text = `0 invoke send [["send","a",7]]\n0 ok send [["send","a",[0,7]]]\n`;
    const { valid, summary } = check(text + polled(1, '"a":[[0,"7"]]'));
    expect(valid).toBe('invalid');
    expect(summary).toContain('never sent, but the number 7 was');
  });

  it('is unknown if the consumers may wait behind an open transaction', () => {
    const stuck = (phase: string): string => `${threeSends}
      2 invoke txn [["send","a",4]]
      2 ${phase} txn [["send","a",4]]
      3 invoke send [["send","a",5]]
      3 ok send [["send","a",[4,5]]]
      ${polled(9, '').repeat(3)}`;
    expect(check(stuck('info')).valid).toBe('unknown');
    expect(check(stuck('fail')).valid).toBe('invalid');
  });

  it('is unknown if either of two sends can have produced a message', () => {
    const text = `1 invoke send [["send","a",3]]\n${resent('info', '3')}${polled(2, '"a":[[0,3]]')}`;
    const verdict = check(text);
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('sent more than once');
  });

  it('is unknown if only a rebalance can explain a jump within a transaction', () => {
    const verdict = check(`${threeSends}${assigned('subscribe')}
      1 invoke txn [["poll"],["poll"]]
      1 ok txn [["poll",{"a":[[0,1]]}],["poll",{"a":[[2,3]]}]]`);
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('skipping offset 1; this is a violation unless');
  });

  it('names the anomalies that it did not look for', () => {
    expect(check(threeSends + assigned('subscribe')).summary).toMatch(
      /not checked: .*G0.*poll-skip/u,
    );
  });

  it('agrees with an exhaustive search for a run of the log', () => {
    const firstSeed = Number(process.env.DTEST_PROPERTY_SEED ?? 1);
    const outcomes = new Set<unknown>();
    for (let seed = firstSeed; seed < firstSeed + tries(3000); seed++) {
      const operations = generateOperations(rngOf(seed, 'kafka'));
      const { valid, summary, details } = kafka.check(historyOf(toEvents(operations))) as Verdict;
      const reference = searchRuns(operations, maxOffset);
      outcomes.add(details?.worstKind ?? valid);
      // The reference does not take an empty poll for the end of a log.
      const isUndelivered =
        details?.worstKind === 'unpolled' ||
        (valid === 'unknown' && summary.includes('never polled'));
      const context = `seed ${seed}: ${summary}\n${JSON.stringify(operations)}`;
      if (valid === 'unknown' && summary.includes('sent more than once')) continue;
      if (isUndelivered) expect(reference, context).not.toBe('complete');
      else expect(reference, context).toBe(valid === 'invalid' ? 'impossible' : 'complete');
    }
    const kinds = ['lost', 'unexpected', 'conflicting', 'premature', 'backwards', 'skipped'];
    expect([...outcomes]).toEqual(expect.arrayContaining(['valid', ...kinds]));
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
    setFull({ staleReads: 'forbid' }).check(historyFrom([...rows, [2, 'read', null, [12]]])),
  ).toMatchObject({ valid: 'invalid' });
  expect(setFull().check(historyFrom(rows))).toMatchObject({ valid: 'invalid' });
});
