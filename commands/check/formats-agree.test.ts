import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { tries } from '../../core/testing/tries.ts';
import { formatEdn } from '../../histories/formats/edn/print.ts';
import { checkOne } from '../testing/check-text.ts';
import { toJsonLines } from '../testing/records.ts';
import { createFileSaver, generateForFile } from './testing/mapping-files.ts';

interface Operation {
  readonly client: number;
  readonly op: 'get' | 'put' | 'append';
  readonly key: string;
  /** The input of an update, or the result of a get. */
  readonly value: Json;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly start: number;
  readonly end: number;
}

const steps = fc.array(
  fc.record({
    op: fc.constantFrom('get', 'get', 'put', 'append'),
    key: fc.constantFrom('a', 'b', 'c'),
    luck: fc.nat(11),
    reach: fc.integer({ min: 1, max: 180 }),
  }),
  { minLength: 10, maxLength: 30 },
);

/** Runs concurrent operations on an atomic store. Some fail, and some time out with or without an effect. */
const validBeginnings = steps.map((drawn) => {
  const state = new Map<string, string>();
  return drawn.map(({ op, key, luck, reach }, at): Operation => {
    const outcome = (['fail', 'info', 'info'] as const)[luck] ?? 'ok';
    const before = state.get(key);
    const input = `v${at}x`;
    if (op !== 'get' && luck >= 2) state.set(key, op === 'put' ? input : (before ?? '') + input);
    const output = outcome === 'ok' ? (before ?? null) : null;
    const time = 1000 + 100 * at;
    return {
      client: at % 4,
      op,
      key,
      value: op === 'get' ? output : input,
      outcome,
      start: time - reach,
      end: time + reach + 0.5,
    };
  });
});

/** What the get of round `n` returns. */
const results: Readonly<Record<string, (n: number) => Json>> = {
  'no bug': (n) => `new${n}`,
  'a stale read': (n) => `old${n}`,
  'a lost key': () => null,
  'a read of a failed write': (n) => `failed${n}`,
  'a value of another key': (n) => `other${n}`,
  'a value from the future': (n) => `later${n}`,
  'a torn value': (n) => `ne#${n}`,
  'a number among strings': (n) => n + 1,
  'a list among strings': (n) => [`new${n}`],
};

/** Sequential operations on their own keys, so that no other order can excuse a wrong result. */
function createRound(n: number, result: Json): readonly Operation[] {
  const rows: readonly (Partial<Operation> & Pick<Operation, 'value'>)[] = [
    { value: `other${n}`, key: 'y', outcome: 'info' },
    { value: `old${n}` },
    { value: `old${n}`, op: 'get' },
    { value: `new${n}` },
    { value: `failed${n}`, outcome: 'fail' },
    { value: result, op: 'get' },
    { value: `later${n}` },
  ];
  return rows.map((row, at) => {
    const start = 10_000 + 1000 * n + 100 * at;
    return { client: at % 4, op: 'put', key: 'z', outcome: 'ok', start, end: start + 50, ...row };
  });
}

function listEvents(history: readonly Operation[]) {
  return history
    .flatMap(({ client, op, key, value, outcome, start, end }) => [
      {
        process: client,
        type: 'invoke',
        f: op,
        key,
        value: op === 'get' ? null : value,
        time: 2 * start,
      },
      { process: client, type: outcome, f: op, key, value, time: 2 * end },
    ])
    .sort((one, other) => one.time - other.time);
}

function formatCell(value: Json): string {
  if (typeof value !== 'object') return String(value);
  return value === null ? '' : `"${JSON.stringify(value).replaceAll('"', '""')}"`;
}

const writers: Readonly<Record<string, (history: readonly Operation[]) => string>> = {
  'jepsen.edn': (history) =>
    listEvents(history)
      .map(
        ({ process, type, f, key, value, time }) =>
          `{:process ${process}, :type :${type}, :f :${f}, :value ${formatEdn([key, value])}, :time ${time}}\n`,
      )
      .join(''),
  'operations.jsonl': toJsonLines,
  'events.jsonl': (history) =>
    toJsonLines(
      listEvents(history).map(({ process: thread, type, f, key, value }) =>
        type === 'invoke'
          ? { thread, event: 'call', method: f, key, arg: value }
          : { thread, event: 'return', status: type, result: f === 'get' ? value : null },
      ),
    ),
  'table.csv': (history) => {
    const columns = ['client', 'op', 'key', 'value', 'outcome', 'start', 'end'] as const;
    const rows = history.map((each) => columns.map((name) => formatCell(each[name])));
    return `${[columns, ...rows].join('\n')}\n`;
  },
  'porcupine.json': (history) =>
    JSON.stringify(
      history.map(({ client, op, key, value, outcome, start, end }) => ({
        ClientId: client,
        Input: {
          Op: ['get', 'put', 'append'].indexOf(op),
          Key: key,
          Value: op === 'get' ? '' : value,
        },
        Call: 2 * start,
        Output: {
          Value: op === 'get' ? (value ?? '') : '',
          Err: { ok: '', fail: 'ErrVersion', info: 'timeout after 1000ms' }[outcome],
        },
        Return: 2 * end,
      })),
    ),
};

const save = createFileSaver();

it.each(Object.entries(results))(
  'every format gives the true verdict for %s, however frequent',
  async (bug, getResult) => {
    const truth = bug === 'no bug' ? 'valid' : 'invalid';
    let isFirst = true;
    const property = fc.property(
      validBeginnings,
      fc.constantFrom(1, 3, 12),
      async (beginning, length) => {
        const history = [
          ...beginning,
          ...Array.from({ length }, (_, n) => createRound(n, getResult(n))).flat(),
        ];
        for (const [name, write] of Object.entries(writers)) {
          const files = save(name, write(history));
          const { verdict, counts } = await checkOne({ files });
          expect(verdict.valid, `${name}: ${verdict.summary}`).toBe(truth);
          if (!isFirst) continue;
          // The generated mapping has no gap, and reads the file in the same way.
          const mapped = await checkOne({
            files,
            mapping: save('m.ts', await generateForFile(files)),
          });
          expect([name, mapped.verdict.valid, mapped.counts], mapped.verdict.summary).toEqual([
            name,
            truth,
            counts,
          ]);
        }
        isFirst = false;
      },
    );
    await fc.assert(property, { seed: 7, numRuns: tries(20), endOnFailure: true });
  },
);
