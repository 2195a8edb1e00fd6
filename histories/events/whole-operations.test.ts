import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf, operationsOf } from '../../core/history/history.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { createBundledModel } from '../../checkers/models/index.ts';
import { anyHistory } from '../../checkers/testing/any-history.ts';
import { guessChecker } from '../check/guess-checker.ts';
import { guessFormat } from '../formats/guess.ts';
import { getFormat } from '../formats/index.ts';

function read(text: string): HistoryEvent[] {
  const guess = guessFormat('h', text);
  if (guess.kind === 'unknown') throw new Error(guess.reason);
  return [...getFormat(guess.name).read([text], { file: 'h' })];
}

const histories = anyHistory(
  fc.oneof(
    fc.nat(9).map((value) => ({ op: 'put', key: 'k', value, answer: value })),
    fc.nat(9).map((answer) => ({ op: 'get', key: 'k', value: null, answer })),
  ),
).map((events) => events.map((event): OpEvent => ({ ...event, timeNs: event.index * 1e6 })));

type Written = Readonly<Record<string, unknown>>;

/** How a program writes inputs and outputs. */
const manners = fc.record({
  input: fc.constantFrom<(asked: OpEvent) => unknown>(
    ({ op, key, value }) => ({ op, key, value }),
    ({ op, key, value }) => ({ Op: op === 'get' ? 0 : 1, Key: key, Value: value }),
    ({ op, key, value }) => ({ [op === 'get' ? 'Get' : 'Put']: { key, value } }),
    ({ op, key, value }) => (op === 'get' ? [op, key] : [op, key, value]),
  ),
  output: fc.constantFrom<(value: unknown) => unknown>(
    (value) => value,
    (value) => ({ Value: value, Err: 'OK' }),
    (value) => ({ ok: true, result: value }),
  ),
  names: fc.constantFrom(
    ['client_id', 'input', 'output', 'call', 'return'],
    ['ClientId', 'Input', 'Output', 'Call', 'Return'],
    ['process', 'args', 'response', 'start_time', 'end_time'],
  ),
  /** The end time of an operation that never returned. */
  never: fc.constantFrom<unknown>(null, -1, '9223372036854775807', 9223372036.854776),
  startNs: fc.constantFrom(0n, 1_766_070_000_000_000_003n),
});

describe('a file of whole operations', () => {
  it('reads as the original events, in any record order', async () => {
    await fc.assert(
      fc.property(
        histories,
        manners,
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (events, manner, draws) => {
          const { input, output, names, never, startNs } = manner;
          const time = (event: OpEvent): string => String(startNs + BigInt(event.timeNs));
          const operations = operationsOf(historyOf(events)).map(
            ({ invoke, complete }): Written => {
              const how = complete?.phase;
              const text =
                complete === undefined ? null : output(how === 'ok' ? complete.value : null);
              const ended = complete === undefined ? never : time(complete);
              const all = [invoke.process, input(invoke), text, time(invoke), ended];
              const named = Object.fromEntries(names.map((name, at) => [name, all[at]]));
              return how === undefined || how === 'ok' ? named : { ...named, status: how };
            },
          );
          const shuffled = operations
            .map((operation) => ({ operation, place: draws.next().value as number }))
            .sort((one, other) => one.place - other.place)
            .map(({ operation }) => operation);
          fc.pre(operations.length > 0);
          const essence = (all: readonly HistoryEvent[]): unknown[] =>
            all.map((event) => [
              event.process,
              event.phase,
              'op' in event && event.op,
              'key' in event && event.key,
              event.phase === 'ok' && event.value,
            ]);
          expect(essence(read(JSON.stringify(shuffled)))).toEqual(essence(events));
        },
      ),
      { numRuns: 500 },
    );
  });

  it('lets operations overlap that end and begin at the same tick, as Porcupine does', () => {
    const text = JSON.stringify([
      { ClientId: 0, Input: ['write', 4], Call: 1, Output: null, Return: 5 },
      { ClientId: 1, Input: ['read'], Call: 5, Output: null, Return: 7 },
      { ClientId: 2, Input: ['read'], Call: 7, Output: 4, Return: 9 },
    ]);
    expect(read(text).map(({ phase }) => phase)).toEqual([
      'invoke',
      'invoke',
      'ok',
      'invoke',
      'ok',
      'ok',
    ]);
  });

  it('may have a client with concurrent operations', () => {
    const text = JSON.stringify([
      { client: 3, op: 'write', value: 4, start: 10, end: 40 },
      { client: 3, op: 'read', value: 4, start: 20, end: 30 },
    ]);
    const events = read(text);
    expect(new Set(events.map(({ process }) => process)).size).toBe(2);
    expect(events.map(({ value }) => value)).toEqual([4, null, 4, 4]);
  });
});

describe('a report of the robustness tests of etcd', () => {
  const kinds = { LeaseGrant: null, LeaseRevoke: null, Defragment: null, Compact: null };
  const put = (Key: string, value: string, condition?: number) => ({
    ...kinds,
    Type: 'txn',
    Range: null,
    Txn: {
      Conditions: condition === undefined ? null : [{ Key, ExpectedRevision: condition }],
      OperationsOnSuccess: [{ Type: 'put-operation', Put: { Key, Value: { Value: value } } }],
      OperationsOnFailure: null,
    },
  });
  const get = (Start: string) => ({
    ...kinds,
    Type: 'range',
    Txn: null,
    Range: { Start, End: '' },
  });
  const done = (Revision: number, Failure = false) => ({
    Txn: { Failure, Results: Failure ? [] : [{ KVs: null, Count: 0 }] },
    Revision,
    Error: '',
  });
  const found = (Revision: number, Value: string, ModRevision: number, Version: number) => ({
    Range: { KVs: [{ Key: 'k8', Value: { Value }, ModRevision, Version }], Count: 1 },
    Revision,
    Error: '',
  });
  const verdictOn = async (operations: readonly (readonly [unknown, unknown])[]) => {
    const text = operations
      .map(([Input, Output], at) => ({
        ClientId: 7,
        Input,
        Call: 20 * at,
        Output,
        Return: 20 * at + 9,
      }))
      .map((operation) => `${JSON.stringify(operation, null, 2)}\n`)
      .join('');
    const events = read(text);
    expect(guessChecker(events)).toMatchObject({ model: 'etcd' });
    const verdict = await linearizable(createBundledModel('etcd')).check(historyOf(events));
    return verdict.valid;
  };
  const lost = { Txn: null, Revision: 0, Error: 'context deadline exceeded' };

  it('is checked with its revisions', async () => {
    const begun = [put('k8', 'one'), done(2)] as const;
    expect(await verdictOn([begun, [get('k8'), found(2, 'one', 2, 1)]])).toBe('valid');
    expect(await verdictOn([begun, [get('k8'), found(3, 'one', 2, 1)]])).toBe('invalid');
    expect(await verdictOn([begun, [put('k8', 'two', 2), done(3)]])).toBe('valid');
    expect(await verdictOn([begun, [put('k8', 'two', 1), done(3)]])).toBe('invalid');
    expect(await verdictOn([begun, [put('k8', 'two', 1), done(2, true)]])).toBe('valid');
  });

  it('makes a put that returned an error indeterminate', async () => {
    const begun = [
      [put('k8', 'one'), done(2)],
      [put('k8', 'two'), lost],
    ] as const;
    expect(await verdictOn([...begun, [get('k8'), found(2, 'one', 2, 1)]])).toBe('valid');
    expect(await verdictOn([...begun, [get('k8'), found(3, 'two', 3, 2)]])).toBe('valid');
    expect(await verdictOn([...begun, [get('k8'), found(3, 'two', 3, 1)]])).toBe('invalid');
  });
});
