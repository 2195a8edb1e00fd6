// Stand-ins for what a node must not use. They can be imported, stored and extended, as libraries do
// with features that they never use, and end the run only when they are called.
import type { Platform } from '../platform.ts';

type Refuse = Platform['refuse'];

/** Properties that module loaders and `await` look for. */
const probes = new Set(['then', '__esModule', 'default']);

/** Creates a function, class or namespace that is refused on use, as are all of its members. */
export function createRefused(name: string, refuse: Refuse): object {
  const reject = (): never => refuse(`used ${name}`);
  // An arrow function could not be extended.
  function refused(): never {
    return reject();
  }
  return new Proxy(refused, {
    get(target, key): unknown {
      if (key === Symbol.toPrimitive) return reject;
      const isOrdinary = typeof key === 'symbol' || key in target || probes.has(key);
      return isOrdinary ? Reflect.get(target, key) : createRefused(`${name}.${key}`, refuse);
    },
  });
}

/** Gives an object a refused stand-in for every member that it lacks. */
export function refuseOtherMembers<Members extends object>(
  members: Members,
  name: string,
  refuse: Refuse,
): Members {
  // A bundler's interoperability code copies a module's own properties, but keeps its prototype.
  const others = new Proxy(
    {},
    {
      get: (target, key): unknown =>
        typeof key === 'symbol' || key in target || probes.has(key)
          ? Reflect.get(target, key)
          : createRefused(`${name}.${key}`, refuse),
    },
  );
  return Object.setPrototypeOf(members, others) as Members;
}
