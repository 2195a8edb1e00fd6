import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Entry, EntryRange, EntryStep } from '../../core/history/entries.ts';
import type { Op, OpEvent } from '../../core/history/event.ts';
import { historyOf, operationsOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { type Rng, rngOf } from '../../core/math/rng.ts';
import { tries } from '../../core/testing/tries.ts';
import { brief } from '../testing/brief.ts';
import { type ScanOptions, scans } from './scans.ts';

const check = async (events: readonly OpEvent[], options: ScanOptions = {}) =>
  scans(options).check(historyOf(events));

const all = '{"first":"a","last":"c"}';
const done = (op: string, value: string, result = value, phase = 'ok'): string =>
  `0 invoke ${op} ${value}\n0 ${phase} ${op} ${result}\n`;
const put = (name: string, value: number): string => done('put-entry', `["${name}",${value}]`);
const scan = (result: string, range = all): string => done('scan', range, result);
const during = (updates: string, result: string): string =>
  `1 invoke scan ${all}\n${updates}1 ok scan ${result}`;
const two = put('a', 1) + put('b', 2);
const txn = 'txn-with-deletes';

it.each<[string, string, string]>([
  ['a complete scan', two + scan('[["a",1],["b",2]]'), 'valid'],
  ['a scan of a part', two + scan('[["b",2]]', '{"first":"b","last":"c"}'), 'valid'],
  ['a skipped entry', two + scan('[["b",2]]'), 'missing'],
  ['a wrong order', two + scan('[["b",2],["a",1]]'), 'unordered'],
  ['an entry twice', two + scan('[["a",1],["a",1],["b",2]]'), 'repeated'],
  ['too wide a scan', two + scan('[["a",1],["b",2]]', '{"first":"b","last":"c"}'), 'outsideRange'],
  ['an old value', two + put('a', 3) + scan('[["a",1],["b",2]]'), 'outdated'],
  ['an entry that no client wrote', two + scan('[["a",1],["b",2],["c",2]]'), 'unexpected'],
  ['a survivor of a range', two + done('delete-range', all) + scan('[["b",2]]'), 'outdated'],
  [
    'a range whose indeterminate deletion took effect in part',
    `${two}2 invoke delete-range ${all}\n${scan('[["b",2]]')}`,
    'valid',
  ],
  [
    'a failed deletion that took effect',
    two + done('delete-entry', '"a"', '"a"', 'fail') + done('get-entry', '"a"', 'null'),
    'missing',
  ],
  [
    'a transaction that reads what it has deleted',
    two + done(txn, '[["d","a",null],["r","a",null]]', '[["d","a",null],["r","a",1]]'),
    'ownUpdateMissed',
  ],
  [
    'a transaction that cannot delete what it has written',
    done(txn, '[["w","a",1],["d","a",null]]') + done('read-entries', 'null', '[["a",1]]'),
    'unexpected',
  ],
  ['a result that is no list', two + scan('7'), 'unknown'],
  ['a history without reads', two, 'unknown'],
  ['another operation', two + done('write', '1'), 'unknown'],
])('checks %s', async (_name, text, expected) => {
  const { valid, details } = await check(brief(text));
  expect(valid === 'invalid' ? details?.worstKind : valid).toBe(expected);
});

it('accepts a scan that sees a later write and misses an earlier one, unless scans are atomic', async () => {
  const events = brief(during(two, '[["b",2]]'));
  expect((await check(events)).valid).toBe('valid');
  expect((await check(events, { scans: 'atomic' })).details?.worstKind).toBe('notAtomic');
});

it('names the entry, and leads to the write that a scan missed', async () => {
  const { summary, details } = await check(brief(two + scan('[["b",2]]')));
  expect(summary).toBe(
    'the scan by process 0 at event 5 did not find "a", which was present (missing: 1)',
  );
  expect(details?.missing).toMatchObject({ examples: [{ events: [1, 5] }] });
});

const names = ['a', 'b', 'c'];
type Store = Readonly<Record<string, Json>>;

function drawOperation(rng: Rng, fresh: number): Op {
  const [first = 'a', last = 'c'] = [rng.pick(names), rng.pick(names)].sort();
  const step = (at: number): Json => {
    const action = rng.pick(['r', 'w', 'd']);
    return [action, rng.pick([first, last]), action === 'w' ? fresh + at : null];
  };
  return rng.pick<Op>([
    { op: 'put-entry', value: [first, fresh] },
    { op: 'put-entry', value: [last, fresh] },
    { op: 'scan', value: { first: 'a', last: 'c' } },
    { op: 'scan', value: { first, last } },
    { op: 'get-entry', value: first },
    { op: 'delete-entry', value: last },
    { op: 'delete-range', value: { first, last } },
    { op: txn, value: [step(0), step(1), step(2)] },
  ]);
}

function listNames({ first, last }: EntryRange): string[] {
  return names.slice(names.indexOf(first), names.indexOf(last) + 1);
}

/** Executes an operation on a store whose reads of each entry sometimes see an earlier state. */
function execute({ op, value }: Op, states: Store[], rng: Rng): Json {
  const read = (name: string): Json =>
    (rng.float() < 0.35 ? rng.pick(states.slice(-3)) : states.at(-1))?.[name] ?? null;
  if (op === 'get-entry') return read(value as string);
  if (op === 'scan') {
    const entries = listNames(value as EntryRange).map((name) => [name, read(name)]);
    return entries.filter(([, found]) => found !== null);
  }
  const next: Record<string, Json> = { ...states.at(-1) };
  let result = value;
  if (op === 'put-entry') next[(value as Entry)[0]] = (value as Entry)[1];
  if (op === 'delete-entry') next[value as string] = null;
  if (op === 'delete-range') for (const name of listNames(value as EntryRange)) next[name] = null;
  if (op === txn) {
    result = (value as readonly EntryStep[]).map(([action, name, written]) => {
      if (action !== 'r') return [action, name, (next[name] = written)];
      return [action, name, rng.float() < 0.2 ? read(name) : (next[name] ?? null)];
    });
  }
  states.push(next);
  return result;
}

/** The first client is slow, so that its operations overlap several others. */
function drawHistory(seed: number): OpEvent[] {
  const rng = rngOf(seed);
  const states: Store[] = [{}];
  const events: OpEvent[] = [];
  const processes = [0, 1];
  const open = new Map<number, Op>();
  for (let index = 0; index < 14; index++) {
    const client = rng.float() < (open.has(0) ? 0.2 : 0.6) ? 0 : 1;
    const common = { index, timeNs: index, process: processes[client]! };
    const op = open.get(client);
    if (op === undefined) {
      open.set(client, drawOperation(rng, 10 * index + 1));
      events.push({ ...common, ...open.get(client)!, phase: 'invoke' });
      continue;
    }
    open.delete(client);
    const phase = rng.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
    const value = phase === 'ok' || rng.float() < 0.5 ? execute(op, states, rng) : op.value;
    events.push({ ...common, ...op, phase, value: phase === 'ok' ? value : op.value });
    if (phase === 'info') processes[client]! += 2;
  }
  return events;
}

/** Something that happens at one moment between two events. It returns null if it is impossible in that state. */
interface Moment {
  readonly after: number;
  readonly before: number;
  readonly apply: (store: Store) => Store | null;
}

/** The reference: states the guarantee as moments, and tries every order of them on the whole map. */
function isPossible(events: readonly OpEvent[], isAtomic: boolean): boolean {
  const moments = operationsOf(historyOf(events)).flatMap(({ invoke, complete }): Moment[] => {
    if (complete?.phase === 'fail') return [];
    const result = complete?.phase === 'ok' ? complete : undefined;
    const interval = { after: invoke.index, before: result?.index ?? Infinity };
    return listEffects(invoke, result?.value, isAtomic).map((apply) => ({ ...interval, apply }));
  });
  const tried = new Set<string>();
  const search = (left: readonly Moment[], store: Store): boolean => {
    const deadline = Math.min(...left.map(({ before }) => before));
    if (deadline === Infinity) return true;
    const state = JSON.stringify([left.map((each) => moments.indexOf(each)), store]);
    if (tried.has(state)) return false;
    tried.add(state);
    return left.some((moment, at) => {
      const next = moment.after < deadline ? moment.apply(store) : null;
      return next !== null && search(left.toSpliced(at, 1), next);
    });
  };
  return search(moments, { a: null, b: null, c: null });
}

function listEffects(
  { op, value }: Op,
  result: Json | undefined,
  isAtomic: boolean,
): Moment['apply'][] {
  const sets = (changes: Store) => (store: Store) => ({ ...store, ...changes });
  const sees = (wanted: Store) => (store: Store) =>
    Object.keys(wanted).every((name) => store[name] === wanted[name]) ? store : null;
  const split = (entries: Store): Store[] =>
    Object.entries(entries).map(([name, each]) => ({ [name]: each }));
  const absent = (): Store =>
    Object.fromEntries(listNames(value as EntryRange).map((name) => [name, null]));
  if (op === 'put-entry') return [sets(Object.fromEntries([value as Entry]))];
  if (op === 'delete-entry') return [sets({ [value as string]: null })];
  if (op === 'delete-range') return split(absent()).map(sets);
  if (op === txn) {
    const effects: Moment['apply'][] = [];
    let own: Store = {};
    for (const [action, name, each] of (result ?? value) as readonly EntryStep[]) {
      if (action !== 'r') own = { ...own, [name]: each };
      else if (result === undefined) continue;
      else if (!(name in own)) effects.push(sees({ [name]: each }));
      else if (own[name] !== each) return [() => null];
    }
    return [...effects, ...(isAtomic ? [own] : split(own)).map(sets)];
  }
  if (result === undefined) return [];
  if (op === 'get-entry') return [sees({ [value as string]: result })];
  const found = { ...absent(), ...Object.fromEntries(result as readonly Entry[]) };
  return (isAtomic ? [found] : split(found)).map(sees);
}

it('agrees with trying every order, for both guarantees', async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(fc.noBias(fc.nat()), async (seed) => {
      const events = drawHistory(seed);
      const possible = [isPossible(events, false), isPossible(events, true)];
      const verdicts = [await check(events), await check(events, { scans: 'atomic' })];
      expect(verdicts.map(({ valid }) => valid !== 'invalid')).toEqual(possible);
      seen.add(possible.join());
    }),
    { numRuns: tries(15_000) },
  );
  expect([...seen].sort()).toEqual(['false,false', 'true,false', 'true,true']);
});
