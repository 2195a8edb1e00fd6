import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { formatEdn } from '../../histories/formats/edn/print.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { tries } from '../../core/testing/tries.ts';
import { checkOne } from '../testing/check-text.ts';
import { toJsonLines } from '../testing/records.ts';
import { isInputError } from '../../histories/check/input-errors.ts';

interface Operation {
  readonly client: number;
  readonly op: 'get' | 'put';
  readonly key: string;
  readonly value: string | null;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly start: number;
  readonly end: number;
}

/** Short random histories. About half of them are linearizable. */
const histories = fc
  .array(
    fc.record({
      op: fc.constantFrom('get', 'put'),
      key: fc.constantFrom('a', 'b'),
      value: fc.constantFrom('x', 'y'),
      outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
      length: fc.constantFrom(3, 3, 15),
    }),
    { minLength: 2, maxLength: 5 },
  )
  .map((steps) => [
    { op: 'put', key: 'a', value: 'x', outcome: 'ok', length: 3 } as const,
    ...steps,
  ])
  .map((steps) =>
    steps.map(({ length, ...step }, at): Operation => ({
      ...step,
      value: step.op === 'get' && step.outcome !== 'ok' ? null : step.value,
      client: at % 3,
      start: at * 10e6,
      end: (at * 10 + length) * 1e6,
    })),
  );

const getInput = ({ op, value }: Operation): Json => (op === 'put' ? value : null);
const getOutput = ({ op, value }: Operation): Json => (op === 'get' ? value : null);

type EventWriter = (
  operation: Operation,
  isCall: boolean,
  time: number,
  index: number,
) => JsonObject;

function writeEvents(operations: readonly Operation[], write: EventWriter): readonly JsonObject[] {
  return operations
    .flatMap((operation) => [
      { operation, isCall: true, time: operation.start },
      { operation, isCall: false, time: operation.end },
    ])
    .sort((one, other) => one.time - other.time)
    .map(({ operation, isCall, time }, index) => write(operation, isCall, time, index));
}

const writeJepsen: EventWriter = (each, isCall, time) => ({
  process: each.client,
  type: isCall ? 'invoke' : each.outcome,
  f: each.op,
  key: each.key,
  value: isCall ? getInput(each) : each.value,
  time,
});

const writeRequest = (each: Operation): JsonObject => ({
  Op: each.op === 'get' ? 0 : 1,
  Key: each.key,
  Value: getInput(each) ?? '',
});

const errors = { ok: 'OK', fail: 'ErrVersion', info: 'ErrMaybe' };
const writeResponse = (each: Operation): JsonObject => ({
  Value: getOutput(each) ?? '',
  Err: errors[each.outcome],
});

const layouts: Readonly<Record<string, (all: readonly Operation[]) => readonly JsonObject[]>> = {
  "Jepsen's events": (all) => writeEvents(all, writeJepsen),
  'the logs of several clients in a row': (all) =>
    [...Map.groupBy(writeEvents(all, writeJepsen), ({ process }) => process).values()].flat(),
  "dtest's events": (all) =>
    writeEvents(all, (each, isCall, timeNs, index) => {
      const { type, f, time: _, ...rest } = writeJepsen(each, isCall, timeNs, index);
      return { index, timeNs, phase: type, op: f, ...rest };
    }),
  'calls and returns': (all) =>
    writeEvents(all, (each, isCall) =>
      isCall
        ? { thread: each.client, event: 'call', op: each.op, key: each.key, arg: getInput(each) }
        : { thread: each.client, event: 'return', result: getOutput(each), status: each.outcome },
    ),
  'flat operations': (all) => all.map((each) => ({ ...each })),
  'operations with a duration and an error': (all) =>
    all.map((each) => ({
      worker: each.client,
      method: each.op,
      key: each.key,
      input: getInput(each),
      output: getOutput(each),
      error: each.outcome === 'ok' ? null : errors[each.outcome],
      start_ns: each.start,
      latency_ms: (each.end - each.start) / 1e6,
    })),
  "Porcupine's operations": (all) =>
    all.map((each) => ({
      ClientId: each.client,
      Input: writeRequest(each),
      Call: each.start,
      Output: writeResponse(each),
      Return: each.end,
    })),
  "Porcupine's events": (all) =>
    writeEvents(all, (each, isCall) => ({
      ClientId: each.client,
      Kind: !isCall,
      Value: isCall ? writeRequest(each) : writeResponse(each),
      Id: all.indexOf(each),
    })),
};

const syntaxes: Readonly<Record<string, (records: readonly JsonObject[]) => string>> = {
  'h.jsonl': toJsonLines,
  'h.edn': (records) =>
    records
      .map((record) =>
        Object.entries(record).map(([name, value]) => `:${name} ${formatEdn(value ?? null)}`),
      )
      .map((entries) => `{${entries.join(', ')}}\n`)
      .join(''),
  'h.csv': (records) => {
    const names = [...new Set(records.flatMap((record) => Object.keys(record)))];
    const formatCell = (value: Json = null): string =>
      `"${(typeof value === 'string' ? value : JSON.stringify(value)).replaceAll('"', '""')}"`;
    const rows = records.map((record) => names.map((name) => formatCell(record[name])));
    return [names, ...rows].map((row) => `${row.join(',')}\n`).join('');
  },
};

const mutations = fc.record({
  kind: fc.constantFrom('rename', 'nest', 'hoist', 'add', 'add inside'),
  /** Selects the field. */
  draw: fc.nat(),
  name: fc.constantFrom('zeta', 'path', 't', 'version', 'read_value', 'item', 'message', 'id'),
  /** The records before this one stay as they are. */
  from: fc.constantFrom(0, 0, 0, 1, 3),
  added: fc.array(
    fc.constantFrom<Json>(0, 7, 504, 'a', 'fail', true, false, null, [1], { key: 'b' }),
    { minLength: 1, maxLength: 3 },
  ),
});

type Mutation = typeof mutations extends fc.Arbitrary<infer Value> ? Value : never;
type Path = readonly [name: string, inner?: string];

function listPaths(records: readonly JsonObject[]): readonly Path[] {
  return records.flatMap((record) =>
    Object.entries(record).flatMap(([name, value]): Path[] => [
      [name],
      ...Object.keys(isObject(value) ? value : {}).map((inner): Path => [name, inner]),
    ]),
  );
}

function mutateObject(object: JsonObject, field: string, { kind, name }: Mutation): JsonObject {
  const { [field]: value, ...rest } = object;
  if (value === undefined) return object;
  return { ...rest, [name]: kind === 'rename' ? value : { [field]: value } };
}

function mutate(records: readonly JsonObject[], mutation: Mutation): readonly JsonObject[] {
  const paths = listPaths(records);
  const [field, inner] = paths[mutation.draw % paths.length] ?? [''];
  return records.map((record, at) => {
    const { kind, name, from, added } = mutation;
    const parent = record[field];
    const extra = { [name]: added[at % added.length] };
    if (at < from) return record;
    if (kind === 'add inside' && isObject(parent))
      return { ...record, [field]: { ...parent, ...extra } };
    if (kind.startsWith('add')) return { ...record, ...extra };
    if (inner === undefined) return mutateObject(record, field, mutation);
    if (!isObject(parent)) return record;
    if (kind !== 'hoist') return { ...record, [field]: mutateObject(parent, inner, mutation) };
    const { [inner]: value, ...rest } = parent;
    return value === undefined || inner in record
      ? record
      : { ...record, [field]: rest, [inner]: value };
  });
}

const directory = mkdtempSync(join(tmpdir(), 'dtest-field-mutations-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** All layouts share their reference histories, and many mutations change nothing. */
const results = new Map<string, Promise<string>>();

function findResult(file: string, records: readonly JsonObject[]): Promise<string> {
  const text = syntaxes[file]?.(records) ?? '';
  const result =
    results.get(file + text) ?? checkFile(join(directory, `${results.size}${file}`), text);
  results.set(file + text, result);
  return result;
}

/** `message` means a result that reports unrecognized input. */
async function checkFile(path: string, text: string): Promise<string> {
  writeFileSync(path, text);
  try {
    const { verdict } = await checkOne({ files: path });
    if (verdict.checker !== 'input') return verdict.valid;
    return verdict.details?.choices === undefined ? 'message' : 'question';
  } catch (error) {
    if (isInputError(error)) return 'message';
    throw error;
  }
}

function readsUnwrittenValue(history: readonly Operation[]): boolean {
  const writes = history.filter(({ op, outcome }) => op === 'put' && outcome !== 'fail');
  return history.some(
    ({ op, outcome, key, value, end }) =>
      op === 'get' &&
      outcome === 'ok' &&
      !writes.some((write) => write.key === key && write.value === value && write.start < end),
  );
}

it('a word that was never written is a violation if clients write words too', async () => {
  const history = (['put', 'get', 'get'] as const).map((op, at): Operation => ({
    op,
    key: 'a',
    value: at < 2 ? 'apple' : 'pear',
    outcome: 'ok',
    client: at,
    start: at * 10e6,
    end: at * 10e6 + 3e6,
  }));
  for (const write of Object.values(layouts))
    expect(await findResult('h.jsonl', write(history))).toBe('invalid');
});

describe('renaming, moving or adding a field', () => {
  it.each(Object.entries(layouts))(
    'gives the same verdict or a message in %s',
    async (title, write) => {
      const files = fc.constantFrom(
        ...(title === "dtest's events" ? ['h.jsonl'] : Object.keys(syntaxes)),
      );
      const several = fc.array(mutations, { minLength: 6, maxLength: 6 });
      const seen = new Set<string>();
      const property = fc.property(histories, files, several, async (history, file, all) => {
        const expected = await findResult('h.jsonl', writeEvents(history, writeJepsen));
        const records = write(history);
        // In a custom layout, a value that was never written may be the initial one.
        const mayAsk = expected === 'invalid' && readsUnwrittenValue(history);
        expect(mayAsk ? [expected, 'question'] : [expected]).toContain(
          await findResult(file, records),
        );
        seen.add(expected);
        for (const mutated of all.map((mutation) => mutate(records, mutation))) {
          const result = await findResult(file, mutated);
          seen.add(result);
          expect([expected, 'message', 'question'], JSON.stringify(mutated)).toContain(result);
        }
      });
      await fc.assert(property, { seed: 26, numRuns: tries(60), endOnFailure: true });
      expect([...seen]).toEqual(expect.arrayContaining(['valid', 'invalid', 'message']));
    },
  );
});
