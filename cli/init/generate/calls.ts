import type { Field, GrpcMethod, GrpcService } from '../sources/protos.ts';
import { type ClientRequest, oldValueName } from './requests.ts';

/** A gRPC service and the operations inferred from its method names. */
export interface GuessedCalls {
  readonly service: GrpcService;
  readonly calls: readonly ClientRequest[];
}

/** Maps method names to operations. Specific patterns come first: `CompareAndSet` is not a `Set`. */
const methodNames = {
  /** `CompareAndSet` */
  cas: /cas$|compare|swap/i,
  /** `GetValue` */
  read: /^(?:get|read|fetch|load|lookup|find)/i,
  /** `PutValue` */
  write: /^(?:set|put|write|store|save|update|upsert)/i,
  /** `DeleteValue` */
  delete: /^(?:remove|del)/i,
  /** `Increment` */
  increment: /^incr/i,
  /** `Append` */
  append: /^append/i,
  /** `AddMember` */
  add: /^add/i,
};

/** `item_key` */
const keyFieldName = /(?:key|id|name)$/i;
/** `uint64` */
const scalarType = /^(?:string|bytes|double|float|[su]?(?:int|fixed)(?:32|64))$/;
/** `new_value` */
const valueFieldName = /val(?:ue)?$/i;
/** `found` */
const presenceFieldName = /found|exist|present|ok/i;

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
    const operation = Object.entries(methodNames).find(([, pattern]) =>
      pattern.test(method.name),
    )?.[0];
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
  const key = findScalarField(request, keyFieldName);
  if (key === undefined) return null;
  const others = request.filter((field) => field !== key);
  const line = (fields: Readonly<Record<string, Field>> = {}): string =>
    `${name} ${formatRequest({ key, ...fields })}`;
  switch (operation) {
    case 'read':
    case 'increment': {
      const value = findResponseValue(answer, key);
      return value === null ? null : `${line()} -> ${value}`;
    }
    case 'delete':
      return line();
    case 'cas': {
      const from = others.find((field) => isScalar(field) && oldValueName.test(field.name));
      const to = findValueField(others.filter((field) => field !== from));
      if (from === undefined || to === undefined) return null;
      const successField = answer.find(({ type }) => type === 'bool');
      const end = successField === undefined ? '' : ` -> ${successField.name}`;
      return `${line({ from, to })}${end}`;
    }
    default: {
      const value = findValueField(others);
      return value === undefined ? null : line({ value });
    }
  }
}

function isScalar({ type }: Field): boolean {
  return scalarType.test(type);
}

/** Finds the scalar field with such a name, or else the first one, unless a nested message may have it. */
function findScalarField(fields: readonly Field[], pattern: RegExp): Field | undefined {
  const scalars = fields.filter(isScalar);
  const isFlat = fields.every(({ inside }) => inside === undefined);
  return scalars.find(({ name }) => pattern.test(name)) ?? (isFlat ? scalars[0] : undefined);
}

function findValueField(fields: readonly Field[]): Field | undefined {
  return findScalarField(fields, valueFieldName);
}

/** Formats the fields of each placeholder as a JSON template, with quotes around string fields. */
function formatRequest(fields: Readonly<Record<string, Field>>): string {
  const written = Object.entries(fields).map(([placeholder, { name, type }]) =>
    ['string', 'bytes'].includes(type)
      ? `"${name}": "{${placeholder}}"`
      : `"${name}": {${placeholder}}`,
  );
  return `{${written.join(', ')}}`;
}

/**
 * Finds the value in a response. A non-optional field is 0 for a missing key, unless a boolean
 * field reports presence.
 */
function findResponseValue(answer: readonly Field[], key: Field): string | null {
  const value = findValueField(answer.filter(({ name }) => name !== key.name));
  if (value === undefined) return null;
  if (value.isOptional) return `${value.name}?`;
  const presenceField = answer.find(
    ({ name, type }) => type === 'bool' && presenceFieldName.test(name),
  );
  return presenceField === undefined ? value.name : `${value.name} if ${presenceField.name}`;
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
