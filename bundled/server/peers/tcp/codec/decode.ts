import { decodeUntrusted } from '../../../../../core/wire/frame-payload.ts';
import { maxCachedShapes, maxShapeLength, maxShapes, maxShortLength, tags } from './format.ts';

/** A shape that the message has defined. */
interface Shape {
  readonly names: readonly string[];
  /** The last short string of each field. */
  readonly previous: (string | undefined)[];
}

interface Cursor {
  readonly bytes: Buffer;
  at: number;
  readonly shapes: Shape[];
}

/** No protocol nests this deeply, and deeper nesting could overflow the stack. */
const maxDepth = 64;

/** Field names by their definition, so that a known shape is not parsed again. */
const namesByDefinition = new Map<string, readonly string[]>();

/** Decodes untrusted bytes in the format of `format.ts`. Throws unless they are one whole message. */
export function decodeMessage(payload: Uint8Array): unknown {
  const bytes = Buffer.isBuffer(payload)
    ? payload
    : Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const cursor: Cursor = { bytes, at: 0, shapes: [] };
  const message = readValue(cursor, 0);
  if (cursor.at < bytes.length) fail(cursor, 'the end', 'more bytes');
  return message;
}

function readValue(cursor: Cursor, depth: number): unknown {
  if (depth > maxDepth) fail(cursor, `at most ${maxDepth} levels`, 'more');
  const tag = readByte(cursor);
  switch (tag) {
    case tags.null:
      return null;
    case tags.undefined:
      return undefined;
    case tags.false:
      return false;
    case tags.true:
      return true;
    case tags.uint32:
      return readUint32(cursor);
    case tags.float64:
      return cursor.bytes.readDoubleLE(advance(cursor, 8));
    case tags.string:
      return readText(cursor, readUint32(cursor));
    case tags.shortString:
      return readText(cursor, readByte(cursor));
    case tags.array:
      return readArray(cursor, depth);
    case tags.newShape:
      return readObject(cursor, readShape(cursor, depth), depth);
    case tags.other:
      return readOther(cursor);
    default: {
      const shape = cursor.shapes[tag - tags.firstShape] ?? fail(cursor, 'a value', `tag ${tag}`);
      return readObject(cursor, shape, depth);
    }
  }
}

function readArray(cursor: Cursor, depth: number): unknown[] {
  const items: unknown[] = [];
  for (let left = readUint32(cursor); left > 0; left--) items.push(readValue(cursor, depth + 1));
  return items;
}

function readObject(cursor: Cursor, { names, previous }: Shape, depth: number): object {
  const object: Record<string, unknown> = {};
  let field = 0;
  for (const name of names) {
    if (cursor.bytes[cursor.at] === tags.repeat) {
      cursor.at++;
      object[name] = previous[field] ?? fail(cursor, 'a value', 'a repetition of nothing');
    } else {
      const value = readValue(cursor, depth + 1);
      if (typeof value === 'string' && value.length <= maxShortLength) previous[field] = value;
      object[name] = value;
    }
    field++;
  }
  return object;
}

function readShape(cursor: Cursor, depth: number): Shape {
  const definition = readValue(cursor, depth + 1);
  if (typeof definition !== 'string' || definition.length > maxShapeLength) {
    fail(cursor, 'the definition of a shape', 'another value');
  }
  if (cursor.shapes.length === maxShapes) fail(cursor, `at most ${maxShapes} shapes`, 'more');
  const names = namesByDefinition.get(definition) ?? parseNames(cursor, definition);
  const shape = { names, previous: [] };
  cursor.shapes.push(shape);
  return shape;
}

/** Renames `__proto__` as `decodeUntrusted` does, so that a message cannot set a prototype. */
function parseNames(cursor: Cursor, definition: string): readonly string[] {
  const parsed: unknown = JSON.parse(definition);
  if (!Array.isArray(parsed) || !parsed.every((name) => typeof name === 'string')) {
    fail(cursor, 'a list of field names', definition);
  }
  const names = parsed.map((name) => (name === '__proto__' ? '__proto_' : name));
  if (namesByDefinition.size >= maxCachedShapes) namesByDefinition.clear();
  namesByDefinition.set(definition, names);
  return names;
}

function readOther(cursor: Cursor): unknown {
  const start = advance(cursor, readUint32(cursor));
  return decodeUntrusted(cursor.bytes.subarray(start, cursor.at));
}

function readText(cursor: Cursor, length: number): string {
  const start = advance(cursor, length);
  return cursor.bytes.toString(undefined, start, cursor.at);
}

function readByte(cursor: Cursor): number {
  return cursor.bytes[advance(cursor, 1)] ?? 0;
}

function readUint32(cursor: Cursor): number {
  return cursor.bytes.readUInt32LE(advance(cursor, 4));
}

/** Skips `length` bytes and returns the offset of the first. */
function advance(cursor: Cursor, length: number): number {
  const start = cursor.at;
  if (start + length > cursor.bytes.length) fail(cursor, `${length} more bytes`, 'the end');
  cursor.at += length;
  return start;
}

function fail({ at }: Cursor, expected: string, got: string): never {
  throw new Error(`expected ${expected} at byte ${at} of the message, got ${got}`);
}
