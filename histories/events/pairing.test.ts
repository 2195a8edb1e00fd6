import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { getFormat } from '../formats/index.ts';

function read(text: string, notes: string[] = []): HistoryEvent[] {
  const options = { file: 'h.txt', onNote: (note: string) => void notes.push(note) };
  return [...getFormat('jepsen-text').read([text.replaceAll(' ', '\t')], options)];
}

describe('a process that continues without a completion', () => {
  it('makes its operation indeterminate', () => {
    const notes: string[] = [];
    const events = read('3 :invoke :write 5\n3 :invoke :read nil\n3 :ok :read nil\n', notes);
    expect(events).toMatchObject([
      { phase: 'invoke', op: 'write', value: 5 },
      { phase: 'info', op: 'write', value: 5, error: 'the file has no completion' },
      { phase: 'invoke', op: 'read' },
      { phase: 'ok', op: 'read' },
    ]);
    expect(events.map(({ index, timeNs }) => [index, timeNs])).toEqual([
      [0, 0],
      [1, 1],
      [2, 2],
      [3, 3],
    ]);
    expect(notes).toEqual([
      '1 operation has no completion although the process continued; each is treated as indeterminate',
    ]);
  });

  it('is rejected if the earlier invocation completes later, or if both do', () => {
    const two = '3 :invoke :write 5\n3 :invoke :write 6\n';
    const message =
      'expected process 3 to run one operation at a time (it invoked another in line 1';
    expect(() => read(`${two}3 :ok :write 5\n`)).toThrow(`h.txt:3: ${message}`);
    expect(() => read(`${two}3 :ok :write 6\n3 :ok :write 5\n`)).toThrow(`h.txt:4: ${message}`);
  });
});

describe('an info event of a client without an invocation', () => {
  const write = '3 :invoke :write 5\n3 :ok :write 5\n';

  it('is skipped and named if no client invokes its operation', () => {
    const notes: string[] = [];
    const events = read(
      `3 :info :trace nil\n3 :info :trace nil\n${write}4 :info :dump nil\n`,
      notes,
    );
    expect(events).toEqual(read(write));
    expect(notes).toEqual([
      'skipped info events of operations that no client invoked: trace, dump',
    ]);
  });

  it.each([
    ['has a value', `4 :info :bump 2\n${write}`, 1],
    ['is a standard operation', `4 :info :dequeue nil\n${write}`, 1],
    ['is invoked later', '4 :info :bump nil\n3 :invoke :bump nil\n', 1],
    ['was invoked earlier', '3 :invoke :bump nil\n4 :info :bump nil\n', 2],
  ])('is rejected if it %s, because its invocation may be missing', (_, text, line) => {
    expect(() => read(text)).toThrow(`h.txt:${line}: expected an invocation by process 4 first`);
  });
});

it('fills in the fields that a completion omits from its invocation', () => {
  const text =
    '{"process":1,"type":"invoke","f":"read","key":"a"}\n{"process":1,"type":"ok","value":4}\n';
  const events = [...getFormat('jsonl').read([text], { file: 'h.jsonl' })];
  expect(events[1]).toMatchObject({ op: 'read', key: 'a', value: 4 });
});
