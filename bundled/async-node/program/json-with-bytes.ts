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
  return text.includes(bytesField) ? JSON.parse(text, revive) : JSON.parse(text);
}

function revive(_: string, value: unknown): unknown {
  const base64 = (value as Readonly<Record<string, unknown>> | null)?.[bytesField];
  return typeof base64 === 'string' ? Buffer.from(base64, 'base64') : value;
}
