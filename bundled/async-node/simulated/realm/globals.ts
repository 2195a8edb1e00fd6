// The globals of Node.js other than clocks, timers and `process`.
import type { Platform } from '../../platform.ts';
import { createRefused } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import { borrow, borrowMembers, defineLazily, once } from './borrow.ts';
import { createWebCrypto } from './crypto.ts';
import { eventTargets } from './event-targets.ts';
import { acceptForeignInstances } from './foreign-values.ts';
import { createHttpMessages } from './http-messages.ts';
import { structuredClone } from './structured-clone.ts';

/** TypeScript declares it only together with the DOM. */
declare const WebAssembly: {
  readonly Module: new (bytes: object) => object;
  readonly Instance: new (module: object, imports?: object) => object;
};

/** Pure and synchronous classes. Typed arrays are shared because `Buffer` extends one of them. */
const shared = [
  ...['ArrayBuffer', 'DataView', 'Int8Array', 'Uint8Array', 'Uint8ClampedArray', 'Int16Array'],
  ...['Uint16Array', 'Int32Array', 'Uint32Array', 'Float32Array', 'Float64Array', 'BigInt64Array'],
  ...['BigUint64Array', 'TextEncoder', 'TextDecoder', 'URL', 'URLSearchParams', 'DOMException'],
] as const;

export function installGlobals(host: Host, refuse: Platform['refuse']): void {
  const { getGlobal } = host;
  acceptForeignInstances(host);
  for (const name of shared) Reflect.set(globalThis, name, getGlobal(name));
  Object.assign(globalThis, {
    atob: borrow(getGlobal('atob')),
    btoa: borrow(getGlobal('btoa')),
    global: globalThis,
    Buffer: borrowBuffer(getGlobal('Buffer')),
    console: createConsole(host),
    structuredClone,
    ...eventTargets,
  });
  const httpMessages = once(() => createHttpMessages(refuse));
  // The remaining classes use threads, or promises of dtest's own context.
  const refused = host.globalClasses.filter((name) => !(name in globalThis));
  defineLazily({
    ...Object.fromEntries(refused.map((name) => [name, () => createRefused(name, refuse)])),
    Headers: () => getGlobal('Headers'),
    Request: () => httpMessages().Request,
    Response: () => httpMessages().Response,
    crypto: () => createWebCrypto(host, refuse),
    navigator: () => ({ hardwareConcurrency: 1, language: 'en-US', userAgent: 'Node.js/26' }),
  });
  Math.random = () => host.random();
  removeBackgroundWork(refuse);
}

function borrowBuffer(Original: typeof Buffer): unknown {
  // The real constructor would print its deprecation warning in dtest's own process.
  function construct(source: number | string, ...rest: []): Uint8Array {
    return typeof source === 'number' ? Original.alloc(source) : Original.from(source, ...rest);
  }
  const Borrowed = Object.assign(construct, borrowMembers(Original, Object.keys(Original)), {
    prototype: Original.prototype as unknown,
    // Uninitialized memory differs between runs.
    allocUnsafe: (size: number) => Original.alloc(size),
    allocUnsafeSlow: (size: number) => Original.alloc(size),
  });
  Object.defineProperty(Borrowed, 'name', { value: Original.name });
  return Object.setPrototypeOf(Borrowed, Uint8Array);
}

function createConsole({ getModule, print }: Host): object {
  const { format } = getModule('util');
  const log = (...args: unknown[]): void => print(format(...args));
  const silent = Object.keys(console).map((name) => [name, () => undefined] as const);
  const printing = ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table', 'group'];
  return {
    ...Object.fromEntries([...silent, ...printing.map((name) => [name, log] as const)]),
    assert: (holds: unknown, ...args: unknown[]) =>
      Boolean(holds) || log('Assertion failed:', ...args),
  };
}

/** The garbage collector and other threads are not deterministic. */
function removeBackgroundWork(refuse: Platform['refuse']): void {
  Object.assign(globalThis, {
    WeakRef: class WeakRef {
      readonly deref: () => unknown;
      constructor(target: unknown) {
        this.deref = () => target;
      }
    },
    FinalizationRegistry: class FinalizationRegistry {
      readonly register = (): void => undefined;
      readonly unregister = (): boolean => false;
    },
  });
  for (const name of ['wait', 'waitAsync'])
    Reflect.set(Atomics, name, () => refuse(`used Atomics.${name}`));
  const compile = (bytes: object): Promise<object> =>
    new Promise((resolve) => resolve(new WebAssembly.Module(bytes)));
  Object.assign(WebAssembly, {
    compile,
    async instantiate(source: object, imports?: object) {
      if (source instanceof WebAssembly.Module) return new WebAssembly.Instance(source, imports);
      const module = await compile(source);
      return { module, instance: new WebAssembly.Instance(module, imports) };
    },
  });
}
