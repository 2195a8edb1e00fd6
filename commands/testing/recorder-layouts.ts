// Random histories of a key-value store, and random ways in which a recorder may write them.
import * as fc from 'fast-check';
import type { Json, JsonObject } from '../../core/json.ts';

type Outcome = 'ok' | 'fail' | 'info';

export interface RecordedOperation {
  readonly client: number;
  readonly op: 'get' | 'put' | 'cas';
  readonly key: string;
  readonly expected: number | null;
  readonly input: number | null;
  readonly output: number | null;
  readonly outcome: Outcome;
  readonly start: number;
  readonly end: number;
}

const steps = fc.array(
  fc.record({
    op: fc.constantFrom('get', 'get', 'get', 'put', 'put', 'cas'),
    key: fc.constantFrom('a', 'b', 'c'),
    luck: fc.nat(11),
    before: fc.integer({ min: 1, max: 180 }),
    after: fc.integer({ min: 1, max: 180 }),
  }),
  { minLength: 60, maxLength: 60 },
);

/** A linearizable history of four clients, and the same one with a stale read at its end. */
export const recordedHistories = fc.noBias(steps).map((drawn) => {
  const ending = (['put', 'put', 'get'] as const).map((op) => ({
    op,
    key: 'a',
    luck: 5,
    before: 5,
    after: 5,
  }));
  const state = new Map<string, number>();
  const valid = [...drawn, ...ending].map((step, at): RecordedOperation => {
    const { op, key, luck, before, after } = step;
    const current = state.get(key) ?? null;
    const isRefused = op === 'cas' && (luck > 8 || current === null);
    const outcome = isRefused ? 'fail' : luck < 2 ? 'info' : 'ok';
    const input = op === 'get' ? null : 1000 + ((at * 37) % 101);
    if (input !== null && !isRefused && luck !== 0) state.set(key, input);
    const time = 50_000 + at * 100 + (at < drawn.length ? 0 : 500);
    return {
      client: at % 4,
      op,
      key,
      expected: op === 'cas' ? (isRefused ? 1000 : current) : null,
      input,
      output: op === 'get' && outcome === 'ok' ? current : null,
      outcome,
      start: time - before,
      end: time + after,
    };
  });
  const stale = { ...(valid.at(-1) as RecordedOperation), output: valid.at(-3)?.input ?? null };
  return { valid, invalid: valid.with(-1, stale) };
});

/** Each choice includes names and words that dtest does not know. */
export const recorderLayouts = fc.noBias(
  fc.record({
    syntax: fc.constantFrom('json', 'json', 'json', 'csv', 'rows', 'words', 'pairs'),
    shape: fc.constantFrom('operations', 'operations', 'duration', 'events', 'events', 'unmarked'),
    nesting: fc.constantFrom('flat', 'flat', 'envelopes', 'arguments', 'tagged'),
    names: fc.record({
      client: fc.constantFrom('client', 'who', 'cid'),
      op: fc.constantFrom('op', 'what', 'type'),
      key: fc.constantFrom('key', 'path', 'obj'),
      expected: fc.constantFrom('expected', 'guard'),
      input: fc.constantFrom('value', 'written', 'arg'),
      output: fc.constantFrom('result', 'seen', 'got'),
      outcome: fc.constantFrom('status', 'how', 'rc'),
      start: fc.constantFrom('start', 't0', 'sent'),
      end: fc.constantFrom('end', 't1', 'received'),
      phase: fc.constantFrom('event', 'dir'),
    }),
    ops: fc.constantFrom(
      { get: 'get', put: 'put', cas: 'cas' },
      { get: 'Read', put: 'Write', cas: 'CompareAndSwap' },
      { get: 'KvGet', put: 'KvPut', cas: 'KvCas' },
      { get: 'get', put: 'upsert', cas: 'cas' },
    ),
    outcomes: fc.constantFrom<Readonly<Record<Outcome, Json>>>(
      { ok: 'ok', fail: 'fail', info: 'timeout' },
      { ok: 200, fail: 409, info: 504 },
      { ok: 'OK', fail: 'CONFLICT', info: 'UNAVAILABLE' },
      { ok: 'ok', fail: 'failed', info: 'failed' },
      { ok: true, fail: false, info: false },
    ),
    /** The result of a read that timed out, if it is recorded as a success. */
    lostResult: fc.constantFrom(undefined, undefined, undefined, 'timeout', 'E_GONE'),
    /** In an event log: whether a completion has its client in another place, and other messages between the events. */
    movesClient: fc.boolean(),
    hasMessages: fc.boolean(),
    phases: fc.constantFrom(['invoke', 'return'], ['out', 'in']),
    nothing: fc.constantFrom(null, null, 'nil'),
    noise: fc.constantFrom('none', 'serial', 'constant', 'region', 'sequence', 'server', 'chain'),
    /** Whether a read returns the text of the number that was written. */
    readsText: fc.boolean(),
  }),
);

export type RecorderLayout = typeof recorderLayouts extends fc.Arbitrary<infer Each> ? Each : never;

function createRequest(each: RecordedOperation, layout: RecorderLayout): JsonObject {
  const { names, ops, nesting, syntax } = layout;
  const parameters = {
    [names.key]: each.key,
    ...(each.op === 'cas' ? { [names.expected]: each.expected } : {}),
    ...(each.op === 'get' ? {} : { [names.input]: each.input }),
  };
  const flat = { [names.op]: ops[each.op], ...parameters };
  if (syntax !== 'json' || nesting === 'flat') return flat;
  if (nesting === 'envelopes') return { request: flat };
  if (nesting === 'tagged') return { [names.op]: { [ops[each.op].replace('u', 'U')]: parameters } };
  return { [names.op]: ops[each.op], args: Object.values(parameters) };
}

function createResponse(each: RecordedOperation, layout: RecorderLayout): JsonObject {
  const { names, outcomes, nothing, nesting, syntax, lostResult } = layout;
  const isLost = each.op === 'get' && each.outcome === 'info' && lostResult !== undefined;
  const output = layout.readsText ? each.output?.toString() : each.output;
  const hasOutput = each.op === 'get' && each.outcome === 'ok';
  const flat = {
    [names.outcome]: outcomes[each.outcome],
    ...(hasOutput ? { [names.output]: output ?? nothing } : {}),
    ...(isLost ? { [names.outcome]: outcomes.ok, [names.output]: lostResult } : {}),
  };
  return syntax === 'json' && nesting === 'envelopes' ? { reply: flat } : flat;
}

function createRecords(
  history: readonly RecordedOperation[],
  layout: RecorderLayout,
): readonly JsonObject[] {
  const { names, shape, phases, noise, movesClient, hasMessages } = layout;
  const timed = history.flatMap((each, at): { time: number; record: JsonObject }[] => {
    const extras = {
      serial: `r-${at}`,
      constant: 'v2',
      region: `eu-${each.client % 2}`,
      sequence: (at >> 2) + 1,
      server: `n${(at * at + (at >> 1)) % 5}`,
      chain: `h${(at * 7919) % 10_007}`,
    };
    const head: JsonObject = {
      [names.client]: each.client,
      ...(noise === 'none' ? {} : { [noise === 'chain' ? 'prev' : 'tag']: extras[noise] }),
    };
    const request = createRequest(each, layout);
    const response = createResponse(each, layout);
    const { start, end } = each;
    if (shape === 'events' || shape === 'unmarked') {
      const mark = (time: number, name: string, phase = ''): JsonObject =>
        shape === 'events' ? { clock: time, [names.phase]: phase } : { [name]: time };
      const { [names.client]: client = null, ...rest } = head;
      const sender = movesClient ? { ...rest, server: 'n1', to: client } : head;
      const message = { ...mark(start - 1, 'clock', 'gossip'), ...head, text: 'hello' };
      return [
        ...(hasMessages && at % 13 === 0 ? [{ time: start - 1, record: message }] : []),
        { time: start, record: { ...mark(start, names.start, phases[0]), ...head, ...request } },
        { time: end, record: { ...mark(end, names.end, phases[1]), ...sender, ...response } },
      ];
    }
    const times = shape === 'duration' ? { took: end - start } : { [names.end]: end };
    const record = { [names.start]: start, ...times, ...head, ...request, ...response };
    return [{ time: end, record }];
  });
  return timed.sort((one, other) => one.time - other.time).map(({ record }) => record);
}

/** The name and the text of the file that a recorder with this layout writes. */
export function writeRecording(
  history: readonly RecordedOperation[],
  layout: RecorderLayout,
): { readonly name: string; readonly text: string } {
  // Words have no names that could tell an invocation from a completion.
  const syntax = layout.shape === 'unmarked' && layout.syntax === 'words' ? 'pairs' : layout.syntax;
  const records = createRecords(history, layout);
  const columns = [...new Set(records.flatMap((record) => Object.keys(record)))];
  const format = (value: Json | undefined): string =>
    typeof value === 'string' ? value : JSON.stringify(value);
  const formatRow = (record: JsonObject): string =>
    columns.map((column) => format(record[column] ?? '')).join(',');
  const formatLine = {
    json: (record: JsonObject) => JSON.stringify(record),
    csv: formatRow,
    rows: formatRow,
    words: (record: JsonObject) => Object.values(record).map(format).join(' '),
    pairs: (record: JsonObject) =>
      Object.entries(record)
        .map(([name, value]) => `${name}=${format(value)}`)
        .join(' '),
  }[syntax];
  const lines = [...(syntax === 'csv' ? [columns.join(',')] : []), ...records.map(formatLine)];
  const extension = { json: 'jsonl', csv: 'csv', rows: 'csv', words: 'log', pairs: 'log' };
  return { name: `h.${extension[syntax]}`, text: `${lines.join('\n')}\n` };
}
