/* Converts between JSON and the messages of the gRPC libraries, by the types in the proto file. */
import { encodeInteger } from '../../../core/exact-json.ts';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import type { Field, GrpcService, Message } from './grpc-service.ts';

/** Finds the type of a field as protoc does: within its message first, and then further outside. */
export function findFieldType(
  service: GrpcService,
  parent: Message,
  { type, typeName }: Field,
): Message | undefined {
  if (type !== 'TYPE_MESSAGE') return undefined;
  const { messages } = service;
  const scope = getFullName(service, parent).split('.');
  for (let depth = scope.length; depth >= 0; depth--) {
    const found = messages.get([...scope.slice(0, depth), typeName.replace(/^\./, '')].join('.'));
    if (found !== undefined) return found;
  }
  return undefined;
}

const fullNames = new WeakMap<Message, string>();

/** The loader describes the request of a method with a copy, which lacks the full name. */
function getFullName({ messages }: GrpcService, message: Message): string {
  const known = fullNames.get(message);
  if (known !== undefined) return known;
  const description = JSON.stringify(message);
  const [fullName = ''] =
    [...messages].find(
      ([, each]) => each.name === message.name && JSON.stringify(each) === description,
    ) ?? [];
  fullNames.set(message, fullName);
  return fullName;
}

/**
 * Gives every field of type `bytes` the UTF-8 of its string, which the library would decode as
 * Base64. A large integer stays a string, which the library accepts.
 */
export function encodeMessage(service: GrpcService, message: Message, value: Json): unknown {
  if (!isObject(value)) return value;
  const encoded: Record<string, unknown> = { ...value };
  for (const field of message.field) {
    const given = value[field.name];
    if (given !== undefined) encoded[field.name] = encodeField(service, message, field, given);
  }
  return encoded;
}

function encodeField(service: GrpcService, parent: Message, field: Field, value: Json): unknown {
  if (Array.isArray(value))
    return (value as readonly Json[]).map((each) => encodeField(service, parent, field, each));
  if (field.type === 'TYPE_BYTES' && typeof value === 'string') return Buffer.from(value);
  const type = findFieldType(service, parent, field);
  if (type === undefined || !isObject(value)) return value;
  const mapValue = type.options?.mapEntry === true ? type.field[1] : undefined;
  if (mapValue === undefined) return encodeMessage(service, type, value);
  return Object.fromEntries(
    Object.entries(value).map(([key, each = null]) => [
      key,
      encodeField(service, type, mapValue, each),
    ]),
  );
}

/** Converts bytes to strings and 64-bit integers to exact values. */
export function decodeMessage(value: unknown): Json {
  if (typeof value !== 'object' || value === null) return (value ?? null) as Json;
  if (Buffer.isBuffer(value)) return value.toString();
  if (Array.isArray(value)) return value.map(decodeMessage);
  if (isLong(value)) return encodeInteger(BigInt(value.toString()));
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, decodeMessage(field)]),
  );
}

/** Combines the messages of a stream into one, in which each field lists its values in all of them. */
export function mergeStream(type: Message, messages: readonly JsonObject[]): JsonObject {
  return Object.fromEntries(
    type.field.map(({ name }) => [name, messages.flatMap((message) => message[name] ?? [])]),
  );
}

/** How protobufjs represents a 64-bit integer. */
interface Long {
  readonly __isLong__: true;
  toString(): string;
}

function isLong(value: object): value is Long {
  return '__isLong__' in value;
}
