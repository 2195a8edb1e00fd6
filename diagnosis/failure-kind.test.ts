import { describe, expect, it } from 'vitest';
import { classifyLogLine, classifyMessage } from './failure-kind.ts';

describe('classifyMessage', () => {
  it('merges reasons that differ only in numbers', () => {
    const reason = (figure: number) => `no cas ever succeeded (${figure} failed, 3 unknown)`;
    expect(classifyMessage(reason(12))).toBe(classifyMessage(reason(4711)));
  });
});

it.each([
  [
    'panic: slice bounds out of range [:12] with capacity 8',
    'panic: slice bounds out of range [:3] with capacity 0',
    true,
  ],
  [
    '2031/04/05 10:11:12 open /tmp/a9/n1/wal7: bad record 0xc0001f',
    '2031/04/06 09:00:01 open /tmp/b/n3/wal12: bad record 0xc9e2aa',
    true,
  ],
  [
    '{"ts":"2031-04-05T10:11:12Z","msg":"no such segment"}',
    '{"ts":"2031-04-05T23:01:02Z","msg":"no such segment"}',
    true,
  ],
  ['{"ts":1,"msg":"no such segment"}', '{"ts":1,"msg":"the term went back"}', false],
  ['panic: close of closed channel', 'panic: close of nil channel', false],
])('crashes with %s and %s have one cause: %s', (one, other, isSame) => {
  expect(classifyLogLine(one) === classifyLogLine(other)).toBe(isSame);
});

it('names the cause of a line in JSON by its message and its error', () => {
  const line = {
    ts: 17,
    caller: 'db/tx.go:28',
    msg: 'failed to commit',
    error: 'input/output error',
  };
  expect(classifyLogLine(JSON.stringify(line))).toBe('failed to commit: input/output error');
});

it('names a line of JSON by its message, also if its stack was cut off', () => {
  const start =
    '{"caller":"db/tx.go:28","msg":"cannot commit","error":"disk full","stack":"a/b.go:1';
  for (const end of ['"}', '\\nc/d…'])
    expect(classifyLogLine(`${start}${end}`)).toBe('cannot commit: disk full');
});
