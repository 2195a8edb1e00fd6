// Compares two answers of a service, apart from their noise.
//
// The order of a list is never compared, because many services list the members of a hash table. Null, an
// empty list, an empty object and a missing field are all the same.
import { subtract } from '../../core/collections/arrays.ts';
import { type ApiAnswer, isAccepted } from '../../core/api/description.ts';
import type { ProcessState } from '../../core/api/script.ts';
import { type Difference, statusField } from './transcript.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { listGeneratedParts } from '../../core/secrets/generated.ts';
import { Noise, type Sample } from '../../checkers/noise.ts';

/** The answers that one request got, which should all be alike. */
export interface Repetition {
  readonly operation: string;
  readonly answers: readonly ApiAnswer[];
}

/** What a comparison leaves out. */
export interface Masks {
  readonly noises?: readonly Noise[];
  readonly processes?: readonly ProcessState[];
  /** As the user has declared them. */
  readonly ignored?: readonly string[];
}

/** Learns the fields of each operation that vary between repetitions. */
export function learnNoise(repetitions: readonly Repetition[]): Noise {
  const runs = repetitions.map(({ operation, answers }) => {
    const isAlike = answers.every(({ status }) => status === answers[0]?.status);
    // The fields of a success say nothing about those of an error.
    return answers.map((answer) =>
      listSamples(operation, isAlike ? answer : { ...answer, body: null }),
    );
  });
  return Noise.learn(runs, (samples, known) => samples.filter(({ id }) => !known.has(id)));
}

function listSamples(operation: string, answer: ApiAnswer): Sample[] {
  const samples: Sample[] = [];
  const add = (field: string, value: Json): void =>
    void samples.push({ id: `${operation} ${field}`, value: JSON.stringify(value) });
  const visit = (given: Json | undefined, field: string): void => {
    const value = listGeneratedKeys(given);
    if (isList(value)) {
      if (value.length > 0) add(`${field}${lengthSuffix}`, value.length);
      for (const item of value) visit(item, field);
    } else if (isObject(value)) {
      for (const [name, part] of Object.entries(value)) visit(part, joinField(field, name));
    } else if (value !== null && value !== undefined) add(field, value);
  };
  add(statusField, answer.status);
  if (isAccepted(answer)) visit(answer.body, '');
  return samples;
}

const lengthSuffix = '[]';

/** Lists the values that a field has in an answer, one for each item of a list. */
export function listValues(answer: ApiAnswer, field: string): Json[] {
  return listSamples('', answer)
    .filter(({ id }) => id === ` ${field}`)
    .map(({ value }) => JSON.parse(value ?? 'null') as Json);
}

/** Whether nothing of an operation's answers is compared. */
export function isMasked(operation: string, { noises = [], processes = [] }: Masks): boolean {
  return (
    processes.some(({ operations }) => operations.includes(operation)) ||
    noises.some((noise) =>
      [statusField, lengthSuffix].some((field) => noise.has(`${operation} ${field}`)),
    )
  );
}

export function listDifferences(
  operation: string,
  [before, after]: readonly [ApiAnswer, ApiAnswer],
  masks: Masks,
): Difference[] {
  if (isMasked(operation, masks)) return [];
  if (before.status !== after.status)
    return [{ field: statusField, before: before.status, after: after.status }];
  // The wording of an error is no state.
  if (!isAccepted(before) || JSON.stringify(before.body) === JSON.stringify(after.body)) return [];
  return compare(project(operation, before, masks), project(operation, after, masks), '');
}

/** Returns the part of an answer's body that is compared. */
export function project(operation: string, { body }: ApiAnswer, masks: Masks): Json | undefined {
  const { noises = [], processes = [], ignored = [] } = masks;
  const declared = ignored.map((each) =>
    each.startsWith(`${operation} `) ? each.slice(operation.length + 1) : each,
  );
  const varies = (field: string): boolean =>
    noises.some((noise) => noise.has(`${operation} ${field}`));
  const visit = (given: Json | undefined, field: string): Json | undefined => {
    if (processes.some(({ fields }) => fields.includes(field))) return undefined;
    if (declared.some((each) => `.${field}`.endsWith(`.${each}`))) return undefined;
    const value = listGeneratedKeys(given);
    if (isList(value)) {
      if (value.length === 0 || varies(`${field}${lengthSuffix}`)) return undefined;
      return sortByText(value.map((item) => visit(item, field) ?? null));
    }
    if (!isObject(value)) return varies(field) ? undefined : (value ?? undefined);
    const kept = Object.keys(value)
      .sort()
      .map((name) => [name, visit(value[name], joinField(field, name))] as const)
      .filter(([, part]) => part !== undefined);
    return kept.length === 0 ? undefined : Object.fromEntries(kept);
  };
  return visit(body, '');
}

/** An object whose keys are identifiers is a list, and its fields have the same names in every run. */
function listGeneratedKeys(value: Json | undefined): Json | undefined {
  if (!isObject(value)) return value;
  const isIdentifier = (key: string): boolean =>
    /\d/.test(key) && (/^\d+$/.test(key) || listGeneratedParts(key).length > 0);
  if (!Object.keys(value).some(isIdentifier)) return value;
  return Object.entries(value).map(([key, part]) => ({ key, value: part }));
}

/** Takes projected values. */
function compare(before: Json | undefined, after: Json | undefined, field: string): Difference[] {
  if (before === after) return [];
  if (isList(before) && isList(after)) return compareLists(before, after, field);
  if (![before, after].every((each) => each === undefined || isObject(each)))
    return [{ field, before, after }];
  const one = (before ?? {}) as JsonObject;
  const other = (after ?? {}) as JsonObject;
  return [...new Set([...Object.keys(one), ...Object.keys(other)])].flatMap((name) =>
    compare(one[name], other[name], joinField(field, name)),
  );
}

/** Pairing takes quadratic time, so an item is compared with only so many of the sorted others. */
const maxPairedItems = 30;

/** Pairs each item that has changed with the most similar one. */
function compareLists(
  before: readonly Json[],
  after: readonly Json[],
  field: string,
): Difference[] {
  const gone = subtract(before, after, toText);
  const added = [...subtract(after, before, toText)];
  if (gone.length !== added.length) return [{ field, before, after }];
  return gone.flatMap((item) => {
    const options = added
      .slice(0, maxPairedItems)
      .map((other) => compare(item ?? undefined, other ?? undefined, field));
    const best = options.reduce((one, each) => (each.length < one.length ? each : one));
    added.splice(options.indexOf(best), 1);
    return best;
  });
}

function sortByText(items: readonly Json[]): Json[] {
  return items
    .map((item) => ({ item, text: toText(item) }))
    .sort((one, other) => Number(one.text > other.text) - Number(one.text < other.text))
    .map(({ item }) => item);
}

function toText(value: Json): string {
  return JSON.stringify(value);
}

function isList(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}

function joinField(field: string, name: string): string {
  return field === '' ? name : `${field}.${name}`;
}

/** Whether a field is another one, or a part of it. */
export function isWithin(field: string, other: string): boolean {
  return other === '' || other === statusField || `${field}.`.startsWith(`${other}.`);
}
