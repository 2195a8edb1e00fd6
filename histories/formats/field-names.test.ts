import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { getFormat } from './index.ts';

/** Returns the events and notes for some JSON objects. */
function read(records: readonly object[]): {
  readonly events: readonly HistoryEvent[];
  readonly notes: readonly string[];
} {
  const notes: string[] = [];
  const text = records.map((record) => `${JSON.stringify(record)}\n`).join('');
  const options = { file: 'h.jsonl', onNote: (note: string) => void notes.push(note) };
  return { events: [...getFormat('jsonl').read([text], options)], notes };
}

/** Two concurrent clients: the second one's read completes before the first one's write. */
const overlapping = [
  { process: 4, type: 'invoke', f: 'write', value: 70 },
  { process: 9, type: 'invoke', f: 'read', value: null },
  { process: 9, type: 'ok', f: 'read', value: 70 },
  { process: 4, type: 'ok', f: 'write', value: 70 },
];

const renamed = (names: Readonly<Record<string, string>>): readonly object[] =>
  overlapping.map((record) =>
    Object.fromEntries(Object.entries(record).map(([name, each]) => [names[name] ?? name, each])),
  );

describe('field names', () => {
  const plain = read(overlapping);

  it.each([
    [{ process: 'client' }],
    [{ process: 'clientId' }],
    [{ process: 'session_id' }],
    [{ process: 'Thread' }],
    [{ process: 'worker-id' }],
    [{ f: 'op' }],
    [{ f: 'operation', value: 'args' }],
    [{ type: 'event', f: 'type' }],
    [{ type: 'phase', f: 'method', process: 'goroutine', value: 'val' }],
  ])('may be aliases: %j', (names) => {
    const { events, notes } = read(renamed(names));
    expect(events).toEqual(plain.events);
    for (const name of Object.values(names)) expect(notes.join()).toContain(`=${name}`);
  });

  it('cause no note if they are the standard ones', () => {
    expect(plain.notes).toEqual([]);
  });

  it('identify clients by the field under which each is sequential', () => {
    const records = renamed({ process: 'thread' }).map((record) => ({ ...record, client: 'c1' }));
    expect(read(records).events).toEqual(plain.events);
  });

  it('may put the output in a separate field', () => {
    const records = overlapping.map(({ value, ...record }) =>
      record.type === 'invoke' ? { ...record, args: value } : { ...record, result: value },
    );
    expect(read(records).events).toEqual(plain.events);
  });

  it('must identify the invocation of a completion if several are open', () => {
    const anonymous = overlapping.map(({ process: _, ...record }) => record);
    expect(() => read(anonymous)).toThrow(
      'h.jsonl:3: expected a field that says which of 2 open operations completes here (use --write-mapping',
    );
  });
});

describe('a history', () => {
  const summarize = (events: readonly HistoryEvent[]): unknown[] =>
    events.map(({ phase, value }) => [phase, value]);

  it('may be wrapped in an object with metadata', () => {
    const whole = { seed: 12, history: overlapping };
    expect(read([whole]).notes).toEqual(['fields beside the history, not used: "seed"']);
    expect(read([whole]).events).toEqual(read(overlapping).events);
  });

  it('may have operation ids instead of clients', () => {
    const numbers = [31, 32, 32, 31];
    const records = overlapping.map(({ process: _, ...each }, at) => ({
      ...each,
      id: numbers[at],
    }));
    expect(summarize(read(records).events)).toEqual(summarize(read(overlapping).events));
  });

  it('may have requests and responses in nested objects, after a state dump', () => {
    const { events, notes } = read([
      { action: 'dump', proc: 0, data: { a: 0 } },
      { action: 'call', proc: 1, data: { op: 'put', key: 'a', value: 61 } },
      { action: 'return', proc: 1, data: { ok: true } },
      { action: 'call', proc: 2, data: { op: 'get', key: 'a' } },
      { action: 'return', proc: 2, data: { ok: true, value: 61 } },
    ]);
    expect(events.map((event) => 'key' in event && event.key)).toEqual(['a', 'a', 'a', 'a']);
    expect(summarize(events).slice(2)).toEqual([
      ['invoke', null],
      ['ok', 61],
    ]);
    expect(notes.join()).toContain('skipped 1 record');
  });
});

describe('event types', () => {
  it('may be aliases', () => {
    const word = { invoke: 'CALL', ok: 'Return' } as Readonly<Record<string, string>>;
    const records = overlapping.map((each) => ({ ...each, type: word[each.type] }));
    expect(read(records).events).toEqual(read(overlapping).events);
  });

  it('make an operation that returned an error indeterminate', () => {
    const { events } = read([
      { process: 0, type: 'call', f: 'write', value: 1 },
      { process: 0, type: 'return', f: 'write', error: 'connection reset' },
    ]);
    expect(events[1]).toMatchObject({ phase: 'info', error: 'connection reset' });
  });

  it('may be missing in records that are not events, which are counted', () => {
    const { events, notes } = read([...overlapping.slice(0, 2), { event: 'rebalanced' }]);
    expect(events).toHaveLength(2);
    expect(notes).toEqual([
      'skipped 1 record that is not about an operation, the first at h.jsonl:3',
    ]);
  });

  it('must not be missing in all records', () => {
    expect(() => read([{ a: 1 }, { b: 2 }])).toThrow(
      'h.jsonl:1: expected events with a process, a type (invoke, ok, fail or info), an f and a value',
    );
    expect(() => read([{ valid: true }])).toThrow('expected a history, not the results of a check');
  });
});

describe('process names', () => {
  it('become numbers, which a note lists', () => {
    const names = ['alice', 'bob', 'bob', 'alice'];
    const { events, notes } = read(
      overlapping.map((each, at) => ({ ...each, process: names[at] })),
    );
    expect(events.map(({ process }) => process)).toEqual([0, 1, 1, 0]);
    expect(notes).toEqual(['named processes were numbered: alice 0, bob 1']);
  });

  it('get unused numbers', () => {
    const processes = [7, 'auditor', 'auditor', 7, 8, 9, 9, 8];
    const records = [...overlapping, ...overlapping];
    const { events } = read(records.map((each, at) => ({ ...each, process: processes[at] })));
    expect(events.map(({ process }) => process)).toEqual([7, 8, 8, 7, 9, 10, 10, 9]);
  });

  it('are parsed as numbers if they are numeric', () => {
    const processes = ['4', 9, '9', 4];
    const { events } = read(overlapping.map((each, at) => ({ ...each, process: processes[at] })));
    expect(events).toEqual(read(overlapping).events);
  });
});

describe('operation names', () => {
  it('may be aliases of the standard names', () => {
    const { events, notes } = read(
      overlapping.map((each) => ({ ...each, f: each.f.toUpperCase() })),
    );
    expect(events).toEqual(read(overlapping).events);
    expect(notes).toEqual(['guessed operations (change with --rename): WRITE=write, READ=read']);
  });
});
