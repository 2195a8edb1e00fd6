/** The real function would return objects of dtest's own context, for which `instanceof` fails. */
export function structuredClone(root: unknown): unknown {
  const copies = new Map<unknown, unknown>();
  const clone = (value: unknown): unknown => {
    if (typeof value === 'function' || typeof value === 'symbol' || value instanceof Promise)
      throw new DOMException(`a ${typeof value} could not be cloned`, 'DataCloneError');
    if (typeof value !== 'object' || value === null) return value;
    if (copies.has(value)) return copies.get(value);
    const leaf = cloneLeaf(value);
    const copy = leaf ?? createEmpty(value);
    copies.set(value, copy);
    if (value instanceof Error && Object.hasOwn(value, 'cause'))
      Object.defineProperty(copy, 'cause', {
        value: clone(value.cause),
        writable: true,
        configurable: true,
      });
    if (leaf !== undefined) return leaf;
    if (copy instanceof Map)
      for (const [key, each] of value as Map<unknown, unknown>) copy.set(clone(key), clone(each));
    else if (copy instanceof Set) for (const each of value as Set<unknown>) copy.add(clone(each));
    else for (const [key, each] of Object.entries(value)) Reflect.set(copy, key, clone(each));
    return copy;
  };
  return clone(root);
}

/** Copies an object that contains no others. Returns undefined for any other. */
function cloneLeaf(value: object): object | undefined {
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof RegExp) return new RegExp(value);
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (value instanceof Error) {
    const Class =
      [TypeError, RangeError, SyntaxError].find((each) => value instanceof each) ?? Error;
    return Object.assign(new Class(value.message), { stack: value.stack });
  }
  if (!ArrayBuffer.isView(value)) return undefined;
  const { buffer, byteOffset, byteLength } = value;
  const Class = Reflect.get(
    globalThis,
    Reflect.get(value, Symbol.toStringTag) as string,
  ) as typeof DataView;
  return new Class(buffer.slice(byteOffset, byteOffset + byteLength));
}

function createEmpty(value: object): object {
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  return Array.isArray(value) ? new Array<unknown>(value.length) : {};
}
