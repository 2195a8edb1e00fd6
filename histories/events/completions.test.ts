import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { brief } from '../../checkers/testing/brief.ts';
import { normalizeEvents } from './normalize-events.ts';

function settle(text: string) {
  const notes: string[] = [];
  const doubts: string[] = [];
  const events = normalizeEvents(brief(text), {
    keyed: 'auto',
    onNote: (note) => void notes.push(note),
    onDoubt: (doubt) => void doubts.push(doubt),
  });
  const told = ([...events] as OpEvent[]).map(({ phase, op, value }) => [phase, op, value]);
  return { events: told, notes, doubts };
}

describe('an input that only the completion has', () => {
  it('is copied to the invocation, while later events are buffered', () => {
    const { events, notes } = settle(
      '0 invoke write \n 1 invoke read \n 0 ok write 8 \n 1 ok read 8 \n 0 invoke write \n 0 ok write 9',
    );
    expect(events).toEqual([
      ['invoke', 'write', 8],
      ['invoke', 'read', null],
      ['ok', 'write', 8],
      ['ok', 'read', 8],
      ['invoke', 'write', 9],
      ['ok', 'write', 9],
    ]);
    expect(notes).toEqual([
      '2 inputs appear only in completions, and were copied to their invocations',
    ]);
  });

  it('raises a doubt if the completion is missing', () => {
    const { doubts } = settle('0 invoke add \n 0 ok add 3 \n 1 invoke add \n 1 info add');
    expect(doubts).toEqual([
      expect.stringContaining(
        '1 operations may have taken effect with values that the file does not have',
      ),
    ]);
  });

  it.each([
    ['raises a doubt if only successful writes record it', '1 info write', 1],
    ['raises none if the write failed', '1 fail write', 0],
    ['is null if such a write succeeds', '1 ok write \n 1 invoke write \n 1 info write', 0],
  ])('%s', (_, rest, count) => {
    const { doubts } = settle(`0 invoke write 3 \n 0 ok write 3 \n 1 invoke write \n ${rest}`);
    expect(doubts).toHaveLength(count);
  });

  it('is not copied if other invocations have inputs, because null was written', () => {
    const text = '0 invoke write 1 \n 0 ok write 1 \n 0 invoke write \n 0 ok write 1';
    expect(settle(text).events[2]).toEqual(['invoke', 'write', null]);
  });

  it.each(['true', '"OK"'])('is not %s, which is only an acknowledgement', (answer) => {
    expect(settle(`0 invoke write \n 0 ok write ${answer}`).events[0]?.[2]).toBe(null);
  });

  it('may follow a key', () => {
    const { events } = settle('0 invoke write ["k",null] \n 0 ok write ["k",5]');
    expect(events[0]).toEqual(['invoke', 'write', 5]);
  });
});

describe('a negative response', () => {
  it.each([
    ['cas [1,2]', 'false', 'fail'],
    ['acquire', 'false', 'fail'],
    ['enqueue 4', '{"ok":false}', 'fail'],
    ['write 4', '{"success":false}', 'info'],
    ['contains 4', 'false', 'ok'],
    ['read', 'false', 'ok'],
    ['write false', 'false', 'ok'],
  ])('to %s is %s, and means %s', (question, answer, phase) => {
    const op = question.split(' ')[0] ?? '';
    expect(settle(`0 invoke ${question} \n 0 ok ${op} ${answer}`).events[1]?.[0]).toBe(phase);
  });
});

describe('transactions', () => {
  it('are recognized by their values, whatever the operation names', () => {
    const { events, notes } = settle(
      '0 invoke update [["w","x",1]] \n 0 ok update [["w","x",1]] \n 1 invoke txn [["r","x",null]]',
    );
    expect(events.map(([, op]) => op)).toEqual(['txn', 'txn', 'txn']);
    expect(notes).toEqual([
      'all operations are treated as transactions, because their values are micro-operations',
    ]);
  });
});
