import {
  type ScalarField,
  findKeyField,
  getFieldName,
  listScalarFields,
  findValueField,
} from './scalar-fields.ts';
import type { Field, GrpcMethod, GrpcService } from '../sources/protos.ts';
import type { ClientRequest } from './requests.ts';

/** A gRPC service and the operations inferred from its method names. */
export interface GuessedCalls {
  readonly service: GrpcService;
  readonly calls: readonly ClientRequest[];
}

/**
 * Maps method names to operations. Specific patterns come first: `CompareAndSet` is not a `Set`.
 */
const operationPatterns: readonly (readonly [RegExp, string])[] = [
  [/cas$|compare|swap/i, 'cas'],
  [/^(?:get|read|fetch|load|lookup|find)/i, 'read'],
  [/^(?:set|put|write|store|save|update|upsert)/i, 'write'],
  [/^(?:delete|remove|del)/i, 'delete'],
  [/^incr/i, 'increment'],
  [/^append/i, 'append'],
  [/^add/i, 'add'],
];

/**
 * Selects the service that has a read and an update, or else the first one. Returns null if there
 * is none.
 */
export function inferGrpcCalls(services: readonly GrpcService[]): GuessedCalls | null {
  const guesses = services.map((service) => ({ service, calls: inferCalls(service) }));
  return guesses.find(({ calls }) => calls.length > 0) ?? guesses[0] ?? null;
}

function inferCalls({ methods, file }: GrpcService): readonly ClientRequest[] {
  const found = new Map<string, ClientRequest>();
  for (const method of methods) {
    const operation = operationPatterns.find(([pattern]) => pattern.test(method.name))?.[1];
    const request = operation === undefined ? null : buildCall(operation, method);
    if (operation === undefined || request === null || found.has(operation)) continue;
    found.set(operation, { operation, request, from: `${file}:${method.line}` });
  }
  const { read, ...changes } = Object.fromEntries(found);
  return read === undefined || Object.keys(changes).length === 0
    ? []
    : [read, ...Object.values(changes)];
}

/**
 * Builds the request template of an operation. Returns null if the messages do not match it or a
 * field is ambiguous.
 */
function buildCall(operation: string, { name, request, answer }: GrpcMethod): string | null {
  const places = listScalarFields(request);
  const key = findKeyField(places);
  if (key === null) return null;
  const values = places.filter((place) => place !== key);
  const line = (...parts: readonly Part[]): string =>
    `${name} ${formatRequest([{ place: key, word: 'key' }, ...parts])}`;
  switch (operation) {
    case 'read':
    case 'increment': {
      const value = findResponseValue(answer, key);
      return value === null ? null : `${line()} -> ${value}`;
    }
    case 'delete':
      return line();
    case 'cas': {
      const from = values.find(({ path }) => /from|old|expect|prev|current/i.test(path.join('.')));
      const to = findValueField(values.filter((place) => place !== from));
      if (from === undefined || to === null) return null;
      const successField = answer.find(({ type }) => type === 'bool');
      const end = successField === undefined ? '' : ` -> ${successField.name}`;
      return `${line({ place: from, word: 'from' }, { place: to, word: 'to' })}${end}`;
    }
    default: {
      const value = findValueField(values);
      return value === null ? null : line({ place: value, word: 'value' });
    }
  }
}

interface Part {
  readonly place: ScalarField;
  readonly word: string;
}

/** Formats the request as a JSON template, with quotes around string fields. */
function formatRequest(parts: readonly Part[], depth = 0): string {
  const fields = Map.groupBy(parts, ({ place }) => place.path[depth] ?? '');
  const written = [...fields].map(([name, within]) => {
    const [first] = within;
    if (first === undefined || first.place.path.length > depth + 1) {
      return `"${name}": ${formatRequest(within, depth + 1)}`;
    }
    const word = `{${first.word}}`;
    return `"${name}": ${/^(?:string|bytes)$/.test(first.place.type) ? `"${word}"` : word}`;
  });
  return `{${written.join(', ')}}`;
}

/**
 * Finds the value in a response. A non-optional field is 0 for a missing key, unless a boolean
 * field reports presence.
 */
function findResponseValue(answer: readonly Field[], key: ScalarField): string | null {
  const value = findValueField(
    listScalarFields(answer).filter((place) => getFieldName(place) !== getFieldName(key)),
  );
  if (value === null) return null;
  const place = value.path.join('.');
  if (value.isOptional) return `${place}?`;
  const presenceField = answer.find(
    ({ name, type }) => type === 'bool' && /found|exist|present|ok/i.test(name),
  );
  if (presenceField !== undefined) return `${place} if ${presenceField.name}`;
  // An omitted nested message means that there is no value.
  return value.path.length > 1 ? `${place}?` : place;
}

/** Describes what the user must fill in if no operation could be inferred. */
export function describeMissingCalls({ methods }: GrpcService): string {
  const known = methods.map(({ name, request }) => `${name} (${formatFields(request)})`).join(', ');
  return (
    'which calls read and write a value, and which fields hold the key and the value: ' +
    `write them in place of YourMethod in \`client\`; there are ${known}. ` +
    'If clients use HTTP instead, give a write and a read with --curl'
  );
}

function formatFields(fields: readonly Field[]): string {
  return fields
    .map(({ name, inside }) =>
      inside === undefined ? name : `${name}: { ${formatFields(inside)} }`,
    )
    .join(', ');
}
