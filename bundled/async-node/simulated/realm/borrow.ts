/**
 * Wraps a function of dtest's own context. V8 queues a promise's reaction in the context of its handler,
 * so `promise.then(unwrapped)` would continue outside the node's step.
 */
export function borrow<Value>(value: Value): Value {
  if (typeof value !== 'function') return value;
  return function (this: unknown, ...args: unknown[]): unknown {
    return Reflect.apply(value, this, args);
  } as Value;
}

/** Borrows the named members, none of which may be a class. */
export function borrowMembers(source: object, names: readonly string[]): Record<string, unknown> {
  const members = source as Readonly<Record<string, unknown>>;
  return Object.fromEntries(names.map((name) => [name, borrow(members[name])]));
}

/**
 * Turns the arrow functions and methods among the members into ordinary functions, as most in Node.js are.
 * Libraries call some of them with `new`, such as `Buffer.allocUnsafeSlow`.
 */
export function allowNew<Members extends object>(members: Members): Members {
  for (const [name, member] of Object.entries(members) as [string, unknown][]) {
    if (typeof member === 'function' && !Object.hasOwn(member, 'prototype'))
      Reflect.set(members, name, Object.assign(borrow(member), member));
  }
  return members;
}

/** Defines globals that are created on first use, because most programs use few of them. */
export function defineLazily(creators: Readonly<Record<string, () => unknown>>): void {
  for (const [name, create] of Object.entries(creators)) {
    const set = (value: unknown): unknown => {
      Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
      return value;
    };
    Object.defineProperty(globalThis, name, { configurable: true, get: () => set(create()), set });
  }
}

/** Returns a function that calls `create` once. */
export function once<Value>(create: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= create());
}
