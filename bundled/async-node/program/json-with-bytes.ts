/** The only field of the object that stands for a `Uint8Array`, in Base64. */
const bytesField = '$bytes';

/** Encodes a message or a record. Throws for values that JSON would silently change. */
export function encode(value: unknown): string {
  if (value === undefined || value === null) {
    throw new TypeError(`expected a message or a record, got ${String(value)}`);
  }
  return JSON.stringify(value, replace);
}

function replace(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  // `value` is the result of `toJSON`, which a Buffer has.
  const original = this[key];
  if (typeof original !== 'object' || original === null) return value;
  if (original instanceof Uint8Array) {
    const { buffer, byteOffset, length } = original;
    return { [bytesField]: Buffer.from(buffer, byteOffset, length).toString('base64') };
  }
  if (value instanceof Map || value instanceof Set || value instanceof ArrayBuffer) {
    throw new TypeError(`expected JSON or a Uint8Array, got a ${value.constructor.name}`);
  }
  if (bytesField in original) throw new TypeError(`expected no field ${bytesField}, got one`);
  return value;
}

export function decode(text: string): unknown {
  const value: unknown = JSON.parse(text);
  return text.includes(bytesField) ? restoreBytes(value) : value;
}

/** Changes the value in place. A reviver would make `JSON.parse` several times slower. */
function restoreBytes(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const fields = value as Record<string, unknown>;
  const base64 = fields[bytesField];
  if (typeof base64 === 'string') return Buffer.from(base64, 'base64');
  for (const key of Object.keys(fields)) fields[key] = restoreBytes(fields[key]);
  return value;
}
