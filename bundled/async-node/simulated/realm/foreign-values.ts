// Borrowed functions return and throw values of dtest's own context. Node.js has one context, so a
// program must not notice the difference.
import type { Host } from '../host.ts';

const baseClasses = ['Object', 'Function', 'Array', 'Error'] as const;
const errorClasses = ['TypeError', 'RangeError', 'SyntaxError', 'URIError'] as const;

/** Makes `instanceof` hold across the contexts. Must run before `ArrayBuffer` is replaced. */
export function acceptForeignInstances({ getGlobal }: Host): void {
  const isInstance = Function.prototype[Symbol.hasInstance];
  const originals = new Map<unknown, unknown>(
    [...baseClasses, ...errorClasses].map((name) => [globalThis[name], getGlobal(name)]),
  );
  function hasInstance(this: unknown, value: unknown): boolean {
    return isInstance.call(this, value) || isInstance.call(originals.get(this), value);
  }
  // Subclasses inherit this method.
  for (const name of baseClasses)
    Object.defineProperty(globalThis[name], Symbol.hasInstance, { value: hasInstance });
  // WebAssembly creates its buffers with this context's class.
  Object.setPrototypeOf(ArrayBuffer.prototype, getGlobal('ArrayBuffer').prototype);
  ArrayBuffer.prototype.constructor = getGlobal('ArrayBuffer');
}

/** Wraps a deep comparison, so that it ignores the context of arrays and plain objects. */
export function compareAcrossContexts(compare: unknown, { getGlobal }: Host): unknown {
  const classes = [Array, Object, getGlobal('Array'), getGlobal('Object')];
  const plain = new Set<unknown>(classes.map(({ prototype }) => prototype));
  return (...args: unknown[]): unknown => {
    const copies = new Map<unknown, object>();
    const adopt = (value: unknown): unknown => {
      if (typeof value !== 'object' || value === null) return value;
      if (copies.has(value)) return copies.get(value);
      const prototype = Object.getPrototypeOf(value) as object | null;
      if (prototype !== null && !plain.has(prototype)) return value;
      const copy = Array.isArray(value)
        ? []
        : (Object.create(prototype && Object.prototype) as object);
      copies.set(value, copy);
      const properties = Object.getOwnPropertyDescriptors(value);
      for (const each of Object.values(properties))
        if ('value' in each) each.value = adopt(each.value);
      return Object.defineProperties(copy, properties);
    };
    return Reflect.apply(compare as () => unknown, undefined, args.map(adopt));
  };
}
