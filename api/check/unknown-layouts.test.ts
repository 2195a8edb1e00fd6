import fc from 'fast-check';
import { expect, it } from 'vitest';
import { findGaps } from '../../histories/mapping/source-text.ts';
import { tries } from '../../core/testing/tries.ts';
import { checkOne } from '../testing/check-text.ts';
import {
  type RecordedOperation,
  type RecorderLayout,
  recordedHistories,
  recorderLayouts,
  writeRecording,
} from '../testing/recorder-layouts.ts';
import { toJsonLines } from '../testing/records.ts';
import type { CheckedFile } from './check-source.ts';
import { isInputError } from '../../histories/check/input-errors.ts';
import type { CheckOptions } from './check.ts';
import { createFileSaver, generateForFile } from './testing/mapping-files.ts';

const save = createFileSaver();

const sampleOne = <Value>(arbitrary: fc.Arbitrary<Value>, seed: number): Value =>
  fc.sample(arbitrary, { seed, numRuns: 1 })[0] as Value;

/** The flags of the choices that are true of these recorders: every doubt is about a timeout. */
const trueChoice = /after a timeout|means an error|"nil" means/;

/** Checks a file, and answers dtest's questions. Undefined if the file is rejected. */
async function tryCheck(path: string, options: CheckOptions): Promise<CheckedFile | undefined> {
  try {
    const checked = await checkOne({ ...options, files: path });
    const choices = (checked.verdict.details?.choices ?? []) as readonly Record<string, string>[];
    // These recorders refuse a cas at random, even if its key has the expected value.
    if (choices.some(({ flags }) => flags === '--failed-cas drop'))
      return await tryCheck(path, { ...options, failedCas: 'drop' });
    const { flags = '' } = choices.find(({ condition = '' }) => trueChoice.test(condition)) ?? {};
    const added = [parseFlags(flags.split(/ (?=--)/))?.mapValue ?? []].flat();
    if (added.length === 0) return checked;
    expect(options.mapValue ?? []).not.toEqual(expect.arrayContaining(added));
    return await tryCheck(path, { ...options, mapValue: [options.mapValue ?? [], added].flat() });
  } catch (error) {
    if (isInputError(error)) return undefined;
    throw error;
  }
}

/** The options of some flags, unless the advice is to write a mapping. */
function parseFlags(flags: readonly string[]): CheckOptions | undefined {
  const list = (name: string): string[] =>
    flags.flatMap((flag) => new RegExp(`^${name} '?(.*?)'?$`).exec(flag)?.[1] ?? []);
  const options = { map: list('--map'), mapValue: list('--map-value') };
  return options.map.length + options.mapValue.length === 0 ? undefined : options;
}

/** Answers one gap as the author of the recorder would, who accepts dtest's suggestion if there is one. */
function fillGap(
  lines: readonly string[],
  at: number,
  { outcomes, ops, lostResult }: RecorderLayout,
): string {
  const line = lines[at] ?? '';
  const findMeaning = (words: object, text: string): string | undefined =>
    Object.entries(words).findLast(([, word]) =>
      new RegExp(`(?:=== |case |includes\\()'?${word}\\b`, 'i').test(text.split('&&').at(-1) ?? ''),
    )?.[0];
  const [, flag] = /\/\/ +(\S+) in .+: (?:true, false|false, true)$/m.exec(lines.join('\n')) ?? [];
  if (line.trim() === 'TODO;')
    return flag === undefined ? '' : `if (${flag} === false) return 'info';`;
  if (line.includes('return TODO'))
    return line.replace(
      'TODO',
      `'${findMeaning(outcomes, line) ?? findMeaning({ info: lostResult }, line) ?? 'not-found'}'`,
    );
  if (line.includes('op: TODO')) return `op: '${findMeaning(ops, lines[at - 3] ?? '') ?? ''}',`;
  const [, suggestion = 'TODO'] = /Perhaps (\{.*?\}|.*)/.exec(lines[at - 1] ?? '') ?? [];
  return line.replace('TODO', suggestion);
}

async function checkWithGeneratedMapping(
  path: string,
  layout: RecorderLayout,
  maxGaps = 5,
): Promise<CheckedFile | undefined> {
  const draft = await generateForFile(path);
  const gaps = findGaps(draft);
  expect(gaps.length, draft).toBeLessThanOrEqual(maxGaps);
  if (gaps.length > 0)
    expect(await tryCheck(path, { mapping: save('m.ts', draft) })).toBeUndefined();
  const lines = draft.split('\n');
  const [, unusedKey] = /\/\/ +(\S+) in .+: "[abc]", "[abc]", "[abc]"$/m.exec(draft) ?? [];
  const filled = lines.map((line, at) => {
    if (line.includes('const common') && unusedKey !== undefined)
      return `${line} key: ${unusedKey},`;
    return gaps.includes(at + 1) ? fillGap(lines, at, layout) : line;
  });
  const checked = await tryCheck(path, { mapping: save('m.ts', filled.join('\n')) });
  expect(checked?.verdict.valid ?? 'unknown', `${checked?.verdict.summary}\n${draft}`).not.toBe(
    'unknown',
  );
  return checked;
}

it('asks about a field that only the id of its request determines', async () => {
  const records = Array.from({ length: 40 }, (_, id) => [
    { event: 'invoke', id, key: 'a', ...(id % 2 === 0 ? { op: 'put', value: id } : { op: 'get' }) },
    { event: 'return', id, how: id % 7 > 0, ...(id % 2 === 1 && { result: id - 1 }) },
  ]).flat();
  const draft = await generateForFile(save('h.jsonl', toJsonLines(records)));
  expect(draft).toMatch(/record\.how in completions of 'put', 'get': false, true\n +TODO;/);
});

it.each<[string, boolean, (at: number) => object]>([
  ['a sequence number', false, (at) => ({ n: at % 13 })],
  ['a server', false, (at) => ({ via: ['fra', 'iad', 'sjc'][at % 3] })],
  ['a second part of the key', true, (at) => ({ zone: (at >> 1) % 3 })],
  ['a rare word among servers', true, (at) => ({ via: at === 8 ? 'nobody' : `n${at % 3}` })],
  ['a level of reads', true, (at) => (at % 2 === 0 ? {} : { by: ['lease', 'log', 'any'][at % 3] })],
  ['an option of writes', true, (at) => (at % 2 === 0 ? { mode: at % 3 } : {})],
])('for %s, asks whether it matters: %s', async (_, isAsked, addField) => {
  const records = Array.from({ length: 40 }, (_, at) => ({
    ...(at % 2 === 0 ? { op: 'put', value: `v${at}` } : { op: 'get', result: `v${at - 1}` }),
    key: 'a',
    start: 1000 * at,
    end: 1000 * at + 500,
    ...addField(at),
  }));
  const draft = await generateForFile(save('h.jsonl', toJsonLines(records)));
  expect(findGaps(draft), draft).toHaveLength(Number(isAsked));
});

it('needs no answer for concatenated logs in which only a counter pairs the lines', async () => {
  const histories = sampleOne(recordedHistories, 2);
  const formatTime = (ms: number): string =>
    new Date(ms).toISOString().replace('T', ' ').replace('.', ':').replace('Z', '');
  for (const [truth, history] of Object.entries(histories)) {
    const effective = history.filter(
      ({ input, outcome }) =>
        outcome === 'ok' || (input !== null && history.some(({ output }) => output === input)),
    );
    const lines = [...Map.groupBy(effective, ({ client }) => client).values()].flatMap((own) =>
      own.flatMap(({ op, key, input, output, start, end }, n) => {
        const request = `n=${n} cmd=${op === 'get' ? 'get' : 'set'} key=${key}`;
        return [
          `${formatTime(start)} ${request} phase=start val=${input}`,
          `${formatTime(end)} ${request} phase=finish val=${input ?? output}`,
        ];
      }),
    );
    const path = save('h.log', `${lines.join('\n')}\n`);
    const checked = await checkWithGeneratedMapping(path, sampleOne(recorderLayouts, 1), 0);
    expect(checked?.verdict.valid, checked?.verdict.summary).toBe(truth);
  }
});

it('finds the elements of a long queue in a log on one line', async () => {
  const events = Array.from({ length: 60 }, (_, id) => {
    const isOffer = id < 8 || id % 2 === 0;
    const element = id < 8 ? id : 4 + id / 2;
    return [
      {
        kind: 'call',
        id,
        method: isOffer ? 'offer' : 'poll',
        with: isOffer ? [100 + element] : [],
      },
      { kind: 'return', id, value: isOffer ? 'true' : `${100 + (id - 9) / 2}` },
    ];
  });
  const path = save('h.json', JSON.stringify(events.flat()));
  const draft = await generateForFile(path);
  expect(draft).toContain("Perhaps 'dequeue'");
  const mapping = save('m.ts', draft.replace('op: TODO', "op: 'dequeue'"));
  expect((await tryCheck(path, { mapping }))?.verdict.valid, draft).toBe('valid');
});

type Steps = readonly (readonly ['r' | 'w', key: string, value: number | null])[];

/** Pairs each access with one of another key, so that every operation is a transaction. */
const writeTransactions =
  (format: (steps: Steps) => object) =>
  (history: readonly RecordedOperation[]): readonly object[] =>
    history.map(({ client, op, key, input, output, outcome, start, end }) => {
      const steps = [key, `${key}2`].map((each) =>
        op === 'get' ? (['r', each, output] as const) : (['w', each, input] as const),
      );
      return { client, start, end, outcome, ...format(steps) };
    });

const select = (steps: Steps, wanted: string) =>
  steps.flatMap(([access, key, value]) => (access === wanted ? [[key, value] as const] : []));

const listBy = (history: readonly RecordedOperation[], field: 'key' | 'client') => [
  ...Map.groupBy(history, (each) => each[field]).values(),
];

it.each<[string, (history: readonly RecordedOperation[]) => readonly object[]]>([
  [
    'objects of reads and writes',
    writeTransactions((steps) => ({
      reads: Object.fromEntries(select(steps, 'r')),
      writes: Object.fromEntries(select(steps, 'w')),
    })),
  ],
  [
    'a read set and a write set',
    writeTransactions((steps) => ({ write_set: select(steps, 'w'), read_set: select(steps, 'r') })),
  ],
  [
    'steps as objects',
    writeTransactions((steps) => ({
      ops: steps.map(([access, k, val]) => ({ do: access === 'r' ? 'Get' : 'Set', k, val })),
    })),
  ],
  [
    'a list for each key, which only its position names',
    (history) => [
      { tests: [listBy(history, 'key').map((own) => own.map((each) => ({ ...each, key: null })))] },
    ],
  ],
  ['an array of arrays', (history) => [listBy(history, 'client')]],
  ['tuples in an object', (history) => [{ calls: history.map(Object.values) }]],
  ['operations by id', (history) => [Object.fromEntries(history.entries())]],
  [
    'a line for each client',
    (history) => listBy(history, 'client').map((ops, thread) => ({ thread, ops })),
  ],
])('the mapping for %s has no gap', async (_, write) => {
  for (const [truth, history] of Object.entries(sampleOne(recordedHistories, 1))) {
    const path = save('h.jsonl', toJsonLines(write(history)));
    const checked = await checkWithGeneratedMapping(path, sampleOne(recorderLayouts, 1), 0);
    expect(checked?.verdict.valid, checked?.verdict.summary).toBe(truth);
  }
});

/** Formats the invocation and the completion of an operation. */
type LineFormat = (
  parts: Readonly<Record<'client' | 'op' | 'key' | 'input' | 'result', string>>,
) => readonly [string, string];

it.each<[string, LineFormat]>([
  [
    'a client in two places',
    ({ client, op, key, input, result }) => [
      `Sending ${op} from client ${client} for ${key} ${input}`,
      `Client ${client} got ${result}`,
    ],
  ],
  [
    'a completion that repeats its invocation',
    ({ client, op, key, input, result }) => [
      `c${client} ${op} ${key} ${input}`,
      `c${client} ${op} ${key} ${input} -> ${result}`,
    ],
  ],
  [
    'an input that only the completion has',
    ({ client, op, key, input, result }) => [
      `p${client}: Doing ${op} key=${key} seq=0`,
      `p${client}: ${op} key: ${key} value: ${input || result} retries: 0`,
    ],
  ],
])('a text log with %s needs at most two answers', async (_, format) => {
  const histories = sampleOne(recordedHistories, 1);
  for (const [truth, history] of Object.entries(histories)) {
    const lines = history.flatMap(({ client, op, key, input, output, outcome, start, end }) => {
      if (outcome === 'fail' || (op === 'get' && outcome === 'info')) return [];
      const [call, reply] = format({
        client: `${client}`,
        op: op === 'get' ? 'get' : 'put',
        key,
        input: `${input ?? ''}`,
        result: op === 'get' ? `${output ?? 'nil'}` : 'ok',
      });
      // A write that timed out becomes a success if it was read, and is left out otherwise.
      const isRead = history.some((each) => each.output === input);
      return outcome === 'info' && !isRead ? [] : [[start, call] as const, [end, reply] as const];
    });
    const body = lines.sort(([one], [other]) => one - other).map(([, text]) => text);
    const path = save('h.log', ['Starting 4 clients', ...body, 'All done', ''].join('\n'));
    const checked = await checkWithGeneratedMapping(path, sampleOne(recorderLayouts, 1), 2);
    expect(checked?.verdict.valid, checked?.verdict.summary).toBe(truth);
  }
});

it('an unknown layout reaches its true verdict by the advice or the generated mapping, and no other', async () => {
  const property = fc.asyncProperty(
    recordedHistories,
    recorderLayouts,
    async (histories, layout) => {
      for (const [truth, history] of Object.entries(histories)) {
        const { name, text } = writeRecording(history, layout);
        const path = save(name, text);
        const first = await tryCheck(path, {});
        expect([truth, 'unknown'], first?.verdict.summary).toContain(
          first?.verdict.valid ?? 'unknown',
        );
        const advised = parseFlags((first?.verdict.details?.advice ?? []) as readonly string[]);
        if (advised !== undefined)
          expect((await tryCheck(path, advised))?.verdict.valid).toBe(truth);
        const mapped = await checkWithGeneratedMapping(path, layout);
        expect(mapped?.verdict.valid, mapped?.verdict.summary).toBe(truth);
      }
    },
  );
  await fc.assert(property, { seed: 44, numRuns: tries(60), endOnFailure: true });
});
