import { expect, it } from 'vitest';
import { findLogOnset } from './log-onset.ts';

const routine = (at: number): string[] => [
  `12:00:0${at % 10} heartbeat ${at}`,
  `ERROR cannot reach the metrics server (attempt ${at})`,
];
const repeat = (count: number, create: (at: number) => string[]): string[] =>
  Array.from({ length: count }, (_, at) => create(at)).flat();
const usual = repeat(5, routine);

function find(...later: string[][]) {
  const logs = later.map((lines, at) => [`n${at + 1}`, [...usual, ...lines].join('\n')] as const);
  return findLogOnset(new Map(logs), [usual.join('\n')]);
}

it('finds a new message by its repetition, whatever its words', () => {
  const onset = find(repeat(6, (at) => [...routine(at), `seat ${at} belongs to someone else`]));
  expect(onset).toMatchObject({
    node: 'n1',
    line: 13,
    message: 'seat 0 belongs to someone else',
    count: 6,
  });
});

it('ignores an error that was logged while the cluster served', () => {
  expect(find(repeat(20, routine))).toBeUndefined();
});

it('ignores a burst that did not go on', () => {
  expect(
    find([...repeat(4, (at) => [`compacted segment ${at}`]), ...repeat(20, routine)]),
  ).toBeUndefined();
});

it('quotes a stack trace whole, and names its error', () => {
  const trace = (at: number) => [
    'Traceback (most recent call last):',
    '  File "log.py", line 8, in take',
    '    return free[0]',
    `KeyError: ${at}`,
  ];
  const onset = find(repeat(5, (at) => [...trace(at), ...routine(at)]));
  expect(onset).toMatchObject({ line: 14, message: 'KeyError: 0', count: 5, lines: trace(0) });
});

it('untangles the stack traces of concurrent requests', () => {
  const trace = [
    'Traceback (most recent call last):',
    '  File "log.py", line 8, in take',
    'KeyError: 1',
  ];
  const onset = find(repeat(3, () => trace.flatMap((line) => [line, 'heartbeat 1', line])));
  expect(onset).toMatchObject({ message: 'KeyError: 1', count: 6, lines: trace });
});

it('prefers an error on one node to the chatter that it causes on others', () => {
  const chatter = repeat(30, (at) => [`retrying entry ${at}`]);
  const onset = find(
    chatter,
    repeat(3, (at) => [`retrying entry ${at}`, `ERROR index ${at} is taken`, 'heartbeat 1']),
  );
  expect(onset).toMatchObject({ node: 'n2', message: 'ERROR index 0 is taken' });
});

it('finds an exception that ended a thread, and so was logged once', () => {
  const exception = [
    'Exception in thread "applier" java.lang.IllegalStateException: gap',
    '\tat kv.Log.apply(Log.java:41)',
  ];
  expect(find([...exception, ...repeat(9, routine)])?.message).toContain('IllegalStateException');
});
