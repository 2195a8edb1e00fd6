import type { Json, JsonObject } from '../../core/json.ts';
import type { Rng } from '../../core/math/rng.ts';
import { type EtcdState, getNumber, applyEtcdRequest } from '../models/etcd-store.ts';
import { createBundledModel, models } from '../models/index.ts';
import { decodeSequence } from '../models/sequence.ts';
import type { SortedElements } from '../models/sorted.ts';
import { type Text, joinPieces } from '../models/texts.ts';
import { parseSum } from '../models/value.ts';
import type { Versioned } from '../models/versioned-register.ts';
import { createGenericGenerator } from './any-operations.ts';
import type { GeneratedOperation, OperationGenerator } from './generated-operation.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type HistoryShape, randomHistory } from './random-history.ts';

/** An operation whose output is its input, such as a write. */
function command(op: string, value: Json): GeneratedOperation {
  return { op, value, answer: () => value, other: () => value };
}

/** An operation that returns a value. */
function query(
  op: string,
  answer: GeneratedOperation['answer'],
  { value = null, other = anyValue }: { value?: Json; other?: GeneratedOperation['other'] } = {},
): GeneratedOperation {
  return { op, value, answer, other };
}

/** A value that a small history may have written, or null. */
function anyValue(_right: Json, rng: Rng): Json {
  const value = rng.int(0, 9);
  return value === 0 ? null : value;
}

function anyNumber(right: Json, rng: Rng): Json {
  return (right as number) + rng.int(-2, 2);
}

function theState(state: unknown): Json {
  return state as Json;
}

const registerOps: OperationGenerator = (draw, rng) => {
  if (rng.float() < 0.5) return query('read', theState);
  return command('write', rng.float() < 0.1 ? null : draw());
};

/** Writes a new value each time if the drawn values are new, as the monitor for registers needs. */
const casRegisterOps: OperationGenerator = (draw, rng) => {
  const kind = rng.float();
  if (kind < 0.4) return query('read', theState);
  if (kind < 0.7) return command('write', draw());
  return command('cas', [rng.pick([null, 1, 2, 3]), draw()]);
};

/** Mostly short strings, so that one string can be built in many ways; sometimes other values. */
const kvOps: OperationGenerator = (draw, rng) => {
  const kind = rng.float();
  const piece = rng.float() < 0.9 ? `${draw()},` : rng.pick(['a', 'b', 'ab', '', draw()]);
  if (kind < 0.4) return query('get', contentOf, { other: anyText });
  if (kind < 0.5) return command('put', piece);
  if (kind < 0.53) return command('put', rng.pick([1, '1', '2']));
  if (kind < 0.57) return command('delete', null);
  if (kind < 0.62) return command('cas', [anyText(null, rng), piece]);
  if (kind < 0.93) return command('append', piece);
  const answer = (state: unknown): Json => Number(parseSum(contentOf(state))) + 1;
  return query('increment', answer, { value: 1, other: anyNumber });
};

function contentOf(state: unknown): Json {
  const content = state as Text | { readonly kind: 'value'; readonly value: Json };
  return content.kind === 'text' ? joinPieces(content) : content.value;
}

function anyText(right: Json, rng: Rng): Json {
  const pieces = typeof right === 'string' ? right.split(/(?<=,)/) : [];
  if (pieces.length > 0 && rng.float() < 0.4) return pieces.slice(0, -1).join('');
  if (pieces.length > 1 && rng.float() < 0.6) return rng.shuffle(pieces).join('');
  return rng.pick([null, '', 'a', 'ab', 1, '1,', '2,', '1,2,', '2,1,', '1,a', '2,3,']);
}

const collectionOps =
  (insertion: string, removal: string, next: (state: unknown) => Json): OperationGenerator =>
  (draw, rng) =>
    rng.float() < 0.5 ? query(removal, next) : command(insertion, draw());

function lastOf(state: unknown): Json {
  return decodeSequence(state as string).at(-1) ?? null;
}

function firstOf(state: unknown): Json {
  return decodeSequence(state as string)[0] ?? null;
}

function leastOf(state: unknown): Json {
  return (state as readonly number[])[0] ?? null;
}

const bagOps: OperationGenerator = (draw, rng) => {
  if (rng.float() < 0.5) return command('enqueue', draw());
  const choice = rng.float();
  return query('dequeue', (state) => {
    const elements = state as SortedElements;
    return JSON.parse(elements[Math.floor(choice * elements.length)] ?? 'null') as Json;
  });
};

/** Few different elements, because an element that appears only once tests little. */
const containsOps: OperationGenerator = (draw, rng) => {
  const element = draw() % 3;
  const kind = rng.float();
  if (kind >= 0.4) return command(kind < 0.7 ? 'add' : 'remove', element);
  return query('contains', (present) => [element, present === true], {
    value: element,
    other: theOpposite,
  });
};

function theOpposite(right: Json): Json {
  const [element = null, present] = right as readonly Json[];
  return [element, present !== true];
}

const wholeSetOps: OperationGenerator = (draw, rng) => {
  const element = draw() % 5;
  const kind = rng.float();
  if (kind < 0.3) return query('read', elementsIn, { other: anyList });
  if (kind >= 0.45) return command(kind < 0.8 ? 'add' : 'remove', element);
  return query(
    'contains',
    (state) => [element, (state as SortedElements).includes(String(element))],
    {
      value: element,
      other: theOpposite,
    },
  );
};

/** Makes the updates of a set return whether they changed it. */
const withBooleanResults =
  (
    generate: OperationGenerator,
    has: (state: unknown, element: Json) => boolean,
  ): OperationGenerator =>
  (draw, rng) => {
    const operation = generate(draw, rng);
    const { op, value } = operation;
    if (op !== 'add' && op !== 'remove') return operation;
    const answer = (state: unknown): Json => has(state, value) === (op === 'remove');
    return query(op, answer, { value, other: (right) => right !== true });
  };

const versionedRegisterOps: OperationGenerator = (draw, rng) => {
  const kind = rng.float();
  if (kind < 0.4)
    return query('read', (state) => ({ ...(state as Versioned) }), { other: anyVersion });
  if (kind < 0.5) return command('write', draw());
  if (kind < 0.55) return command('delete', null);
  if (kind < 0.8) return command('cas', [rng.int(0, 3), draw()]);
  const answer = (state: unknown): Json => ({ version: (state as Versioned).version + 1 });
  return query('write', answer, { value: draw(), other: anyVersion });
};

function anyVersion(right: Json, rng: Rng): Json {
  const result = right as JsonObject;
  return { ...result, version: anyNumber(result.version ?? 0, rng) };
}

function elementsIn(state: unknown): Json {
  return (state as SortedElements).map((each) => JSON.parse(each) as Json).reverse();
}

const appendListOps: OperationGenerator = (draw, rng) =>
  rng.float() < 0.5
    ? query('read', (state) => decodeSequence(joinPieces(state as Text)), { other: anyList })
    : command('append', draw());

/** The list with an element more or less, or in another order. */
function anyList(right: Json, rng: Rng): Json {
  const list = right as readonly Json[];
  const kind = rng.float();
  if (kind < 0.4) return list.slice(0, -1);
  return kind < 0.6 ? rng.shuffle(list) : [...list, rng.int(1, 9)];
}

const counterOps: OperationGenerator = (_draw, rng) => {
  const kind = rng.float();
  const value = rng.int(-1, 2);
  if (kind < 0.4) return query('read', theState, { other: anyNumber });
  if (kind < 0.7) return command('add', value);
  if (kind < 0.8) return command('decrement', value);
  const answer = (sum: unknown): Json => (sum as number) + value;
  return query('add-and-get', answer, { value, other: anyNumber });
};

const transactions: OperationGenerator = (draw, rng) => {
  const micros = Array.from({ length: rng.int(1, 2) }, (): Micro =>
    rng.float() < 0.5 ? ['r', rng.pick(['x', 'y']), null] : ['w', rng.pick(['x', 'y']), draw()],
  );
  const answer = (state: unknown): Json => {
    const registers = new Map(Object.entries(state as Record<string, Json>));
    return micros.map(([kind, key, value]): Micro => {
      if (kind === 'w') registers.set(key, value);
      return [kind, key, registers.get(key) ?? null];
    });
  };
  const other = (right: Json, source: Rng): Json =>
    (right as readonly Micro[]).map(([kind, key, value]): Micro => {
      return [kind, key, kind === 'r' ? source.pick([null, 1, 2]) : value];
    });
  return query('txn', answer, { value: micros, other });
};

type Micro = readonly [string, string, Json];

const etcdOps: OperationGenerator = (draw, rng) => {
  const kind = rng.float();
  const key = rng.pick(['a', 'b']);
  const put = { Type: 'put-operation', Put: { Key: key, Value: { Value: String(draw()) } } };
  const conditions = kind < 0.8 ? [] : [{ Key: key, ExpectedRevision: rng.int(0, 3) }];
  const request: JsonObject =
    kind < 0.5
      ? { Type: 'range', Range: { Start: key } }
      : { Type: 'txn', Txn: { Conditions: conditions, OperationsOnSuccess: [put] } };
  const answer = (state: unknown): Json => applyEtcdRequest(state as EtcdState, request).response;
  const other = (right: Json, source: Rng): Json => {
    const response = right as JsonObject;
    return { ...response, Revision: getNumber(response, 'Revision') + source.int(-1, 1) };
  };
  return query('request', answer, { value: request, other });
};

const lockOps: OperationGenerator = (_draw, rng) => command(rng.pick(['acquire', 'release']), null);

/** Tokens sometimes skip a number, as after an indeterminate acquisition. */
const fencedLockOps: OperationGenerator = (_draw, rng) => {
  if (rng.float() < 0.5) return command('release', null);
  const step = rng.int(1, 2);
  const after = (state: unknown): Json => {
    const { token } = state as { readonly token: number };
    return token === -Infinity ? step : token + step;
  };
  return query('acquire', after, { other: anyNumber });
};

/** Dedicated generators for models that `createGenericGenerator` does not test well enough. */
const dedicatedGenerators: Readonly<Record<string, OperationGenerator>> = {
  register: registerOps,
  'cas-register': casRegisterOps,
  'versioned-register': versionedRegisterOps,
  kv: kvOps,
  'kv-string': kvOps,
  'append-list': appendListOps,
  mutex: lockOps,
  'owned-mutex': lockOps,
  'reentrant-mutex': lockOps,
  'fenced-mutex': fencedLockOps,
  'fifo-queue': collectionOps('enqueue', 'dequeue', firstOf),
  'unordered-queue': bagOps,
  stack: collectionOps('push', 'pop', lastOf),
  'priority-queue': collectionOps('enqueue', 'dequeue', leastOf),
  set: containsOps,
  'whole-set': wholeSetOps,
  'boolean-set': withBooleanResults(containsOps, (present) => present === true),
  'boolean-whole-set': withBooleanResults(wholeSetOps, (state, element) =>
    (state as SortedElements).includes(JSON.stringify(element)),
  ),
  counter: counterOps,
  'multi-register': transactions,
  etcd: etcdOps,
};

/** The operation generator of each model, for property tests. */
export const generatorsByModel: Readonly<Record<string, OperationGenerator>> = Object.fromEntries(
  Object.keys(models).map((name) => [
    name,
    dedicatedGenerators[name] ?? createGenericGenerator(createBundledModel(name)),
  ]),
);

/** Generates a random history of a bundled model. */
export function generateHistory(
  model: string,
  shape: HistoryShape,
  generator = generatorsByModel[model],
): OpEvent[] {
  if (generator === undefined) throw new Error(`expected a generator of operations for ${model}`);
  return randomHistory(createBundledModel(model), generator, shape);
}
