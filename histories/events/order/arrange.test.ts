import { describe, expect, it } from 'vitest';
import { getFormat } from '../../formats/index.ts';
import { OutOfOrder, createOrderWatch } from './order-watch.ts';

type Row = readonly [process: number, type: string, timeMs: number | null, index?: number];

const textOf = (rows: readonly Row[]): string =>
  rows
    .map(([process, type, timeMs, index]) => {
      const time = timeMs === null ? undefined : timeMs * 1e6;
      return `${JSON.stringify({ process, type, f: 'write', value: 1, time, index })}\n`;
    })
    .join('');

/** Returns the process of each event in order, and the notes. */
function arranged(rows: readonly Row[]): { processes: unknown[]; notes: string[] } {
  const notes: string[] = [];
  const onNote = (note: string): void => void notes.push(note);
  const events = getFormat('jsonl').read([textOf(rows)], {
    file: 'h',
    order: 'arranged',
    onNote,
  });
  return { processes: [...events].map(({ process }) => process), notes };
}

function isTrusted(rows: readonly Row[]): boolean {
  try {
    const watch = createOrderWatch();
    return [...getFormat('jsonl').read([textOf(rows)], { file: 'h', watch })].length > 0;
  } catch (error) {
    if (error instanceof OutOfOrder) return false;
    throw error;
  }
}

/** Sequential in the file, but concurrent according to the timestamps. */
const inARow: readonly Row[] = [
  [0, 'invoke', 20],
  [0, 'ok', 60],
  [1, 'invoke', 10],
  [1, 'ok', 30],
];

describe('the order of a file', () => {
  it('is replaced by time order if client logs are concatenated', () => {
    expect(isTrusted(inARow)).toBe(false);
    expect(arranged(inARow)).toEqual({
      processes: [1, 0, 1, 0],
      notes: [
        'the events were sorted by time, because the file concatenates the logs of several clients',
      ],
    });
  });

  it('is trusted if a client logged an event late', () => {
    const late: readonly Row[] = [
      [0, 'invoke', 10],
      [1, 'invoke', 12],
      [0, 'ok', 11],
      [1, 'ok', 13],
    ];
    expect(isTrusted(late)).toBe(true);
  });

  it('is kept, with a note, if a clock was set back', () => {
    const setBack: readonly Row[] = [
      [0, 'invoke', 1000],
      [1, 'invoke', 1001],
      [0, 'ok', 1200],
      [1, 'ok', 1300],
      [0, 'invoke', 1180],
      [0, 'ok', 1190],
    ];
    expect(isTrusted(setBack)).toBe(false);
    const { processes, notes } = arranged(setBack);
    expect(processes).toEqual([0, 1, 0, 1, 0, 0]);
    expect(notes.join()).toContain('times go back by up to 0.12 s');
  });

  it('is rejected if two logs use the same process numbers', () => {
    const alike = inARow.map((row): Row => [0, row[1], row[2]]);
    expect(() => arranged(alike)).toThrow(
      'h:3: expected process 0 to continue after its previous event, not 0.050 s before',
    );
  });

  it('is replaced by index order if each event has an index', () => {
    const numbered: readonly Row[] = [
      [5, 'invoke', null, 2],
      [5, 'ok', null, 3],
      [6, 'invoke', null, 0],
      [6, 'ok', null, 1],
    ];
    expect(isTrusted(numbered)).toBe(false);
    expect(arranged(numbered).processes).toEqual([6, 6, 5, 5]);
  });

  it('is rejected if the indexes restart, as in two concatenated histories', () => {
    const one: readonly Row[] = [
      [0, 'invoke', null, 0],
      [0, 'ok', null, 1],
    ];
    expect(() => arranged([...one, ...one])).toThrow(
      'h:3: expected one history, but the indexes restart',
    );
  });

  it('is kept if an invocation and its completion share an index', () => {
    const shared: readonly Row[] = [
      [0, 'invoke', null, 1],
      [1, 'invoke', null, 2],
      [1, 'ok', null, 2],
      [0, 'ok', null, 1],
    ];
    expect(arranged(shared)).toEqual({ processes: [0, 1, 1, 0], notes: [] });
  });

  it("puts invocations before other clients' completions with the same time", () => {
    const { processes } = arranged([
      [0, 'invoke', 10],
      [0, 'ok', 20],
      [1, 'invoke', 20],
      [1, 'ok', 20],
      [2, 'invoke', 5],
      [2, 'ok', 6],
    ]);
    expect(processes).toEqual([2, 2, 0, 1, 0, 1]);
  });
});
