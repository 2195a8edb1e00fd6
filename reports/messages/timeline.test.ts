import { afterEach, describe, expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import { createValuePattern } from '../../core/run/timeline.ts';
import { addSecret, forgetSecrets } from '../../core/secrets/mask.ts';
import { invalidRun } from '../testing/invalid-run.ts';
import { excerptBytes, excerptText } from './excerpt.ts';
import { Nearest } from './nearest.ts';
import { StreamExcerpts } from './stream-excerpts.ts';
import {
  formatTimeline,
  formatTimelineEvent,
  parseTimeline,
  parseTimelineEvent,
} from './timeline-log.ts';
import { buildTimeline, listSavedEvents } from './timeline.ts';

afterEach(forgetSecrets);

describe('an excerpt', () => {
  it.each([
    ['POST /vote HTTP/1.1\r\nHost: a\r\n\r\n{"term":2}', 'POST /vote {"term":2}'],
    [
      'HTTP/1.1 409 Conflict\r\nX-Term: 2\r\n\r\n',
      String.raw`HTTP/1.1 409 Conflict\r\nX-Term: 2\r\n\r\n`,
    ],
    ['\xff\x1b[2J\xc3\xa9\xc3', String.raw`\xff\x1b[2Jé\xc3`],
    [`a${'\0'.repeat(4000)}7`, String.raw`a\x00×4000 7`],
  ])('is one readable line (%#)', (latin1, expected) => {
    expect(excerptBytes(Buffer.from(latin1, 'latin1'))).toBe(expected);
  });

  it('contains a followed value wherever it is', () => {
    const pattern = createValuePattern('4711');
    for (let at = 0; at <= 900; at++) {
      const bytes = Buffer.from(`${'x'.repeat(at)}\x044711\n${'y'.repeat(900 - at)}`);
      expect(excerptBytes(bytes, [pattern])).toMatch(pattern);
    }
  });

  it.each(['swordfish', 'Zürich"\t2024'])(
    'has no part of the secret %j, wherever it is cut',
    (secret) => {
      addSecret(secret);
      for (let at = 340; at < 370; at++) {
        const bytes = Buffer.concat([
          Buffer.alloc(at, 0xff),
          Buffer.from(`B${secret}J`),
          Buffer.alloc(500, 1),
        ]);
        expect(excerptBytes(bytes)).not.toContain(secret.slice(0, 2));
      }
    },
  );
});

describe('the excerpts of a stream', () => {
  it.each(['Kü&7Zq-Wm4Rt', String.raw`K\u00fc\u00267Zq-Wm4Rt`])(
    'have no byte of the secret %s, however the stream is cut, and keep the other bytes',
    (spelling) => {
      addSecret('Kü&7Zq-Wm4Rt');
      const rng = rngOf(1, 'cuts');
      const bytes = Buffer.from(`...${spelling}..${spelling}${spelling}.`);
      for (let turn = 0; turn < 200; turn++) {
        const streams = new StreamExcerpts([]);
        const excerpts = [];
        for (let at = 0; at < bytes.length;) {
          excerpts.push(
            streams.add('wal', bytes.subarray(at, (at += rng.int(1, 1 + (turn % 20))))),
          );
          streams.add('other', Buffer.from('between'));
        }
        expect(excerpts.map(({ text }) => text).join('')).toMatch(/^\.{3}\*+\.\.\*+\.$/);
      }
    },
  );

  it('have no long part of a secret whose other part is in another stream', () => {
    addSecret('Kx&7Zq-Wm4Rt');
    const streams = new StreamExcerpts([]);
    expect(streams.add('one', Buffer.from('-Wm4Rt.Kx&7Zq')).text).toBe('***.***');
  });
});

describe('a saved timeline', () => {
  const event = { timeNs: 1000, node: 'n1', kind: 'start', text: 'started' } as const;
  const text = formatTimeline([event, event, event], ['n1 is "web"']);

  it.each([
    ['whole', text, 3, []],
    ['saved on Windows', text.replaceAll('\n', '\r\n'), 3, []],
    ['cut within a line', text.slice(0, -3), 2, ['is cut short']],
    ['cut after a line', text.replace(/.*\n$/, ''), 2, ['is cut short']],
    ['garbled', text.replace('0.000001', '\uFFFD'), 2, ['has 1 unreadable line']],
  ])('that is %s gives the events that it has, and names its damage', (_, saved, count, damage) => {
    expect(parseTimeline(saved)).toEqual({ events: Array(count).fill(event), damage });
  });
});

it('a line of the timeline is read as it was written, whatever the system has sent', () => {
  const rng = rngOf(1, 'lines');
  for (let turn = 0; turn < 300; turn++) {
    const bytes = Uint8Array.from({ length: rng.int(0, 40) }, () => rng.int(0, 255));
    const event = {
      timeNs: 1000 * rng.int(-5e6, 5e6),
      node: 'n2',
      kind: 'write',
      text: excerptText('/data/a | b\n\u2028c'),
      output: excerptBytes(bytes),
    } as const;
    expect(parseTimelineEvent(formatTimelineEvent(event))).toEqual(event);
  }
});

it('a window keeps the same items as a slice around its moment', () => {
  for (let length = 0; length < 30; length++) {
    for (let moment = 0; moment <= length; moment++) {
      const all = Array.from({ length }, (_, at) => at);
      const window = new Nearest<number>(10);
      for (const item of all) window.add(item >= moment, () => item);
      expect(window.list()).toEqual(all.slice(0, Math.max(10, moment + 2)).slice(-10));
      expect(window.omitted).toBe(length - window.list().length);
    }
  }
});

it("the timeline of real processes has their logs on the run's clock", () => {
  const run = { ...invalidRun(), facts: { originAt: '2030-01-01T12:00:00.000Z' } };
  const lines = ['no time', '2030-01-01 14:00:01.500 panic', '  at main'];
  const timeline = buildTimeline(run, listSavedEvents(run, [{ node: 'n1', lines }]));
  expect(
    timeline.filter(({ kind }) => kind === 'log').map(({ timeNs, output }) => [timeNs, output]),
  ).toEqual([
    [1.5e9, lines[1]],
    [1.5e9, lines[2]],
    [null, lines[0]],
  ]);
  expect(timeline.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['invoke', 'ok', 'violation']),
  );
});
