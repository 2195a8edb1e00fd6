// The modules of Node.js that a simulated node may use. Every other module, and every other member of
// these, is refused when it is called.
import type { EventEmitter } from 'node:events';
import type { Platform } from '../../platform.ts';
import { createRefused, refuseOtherMembers } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import { allowNew, borrow, borrowMembers } from './borrow.ts';
import { createCryptoModule } from './crypto.ts';
import { compareAcrossContexts } from './foreign-values.ts';
import { customPromisify, timerPromises } from './timers.ts';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

const timerNames = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
];
const urlFunctions = ['parse', 'format', 'resolve', 'fileURLToPath', 'pathToFileURL'];
const utilFunctions = ['format', 'formatWithOptions', 'inherits', 'stripVTControlCharacters'];
const deepAssertions = ['deepEqual', 'notDeepEqual', 'deepStrictEqual', 'notDeepStrictEqual'];
const compressions = [
  'gzip',
  'gunzip',
  'deflate',
  'inflate',
  'deflateRaw',
  'inflateRaw',
  'brotliCompress',
  'brotliDecompress',
];

/** Returns a function that creates a module by its name, or returns undefined if Node.js has none. */
export function createBuiltins(
  host: Host,
  Emitter: typeof EventEmitter,
  refuse: Platform['refuse'],
): Platform['requireBuiltin'] {
  const { getModule: load } = host;
  const whole: Readonly<Record<string, () => unknown>> = {
    events: () => Emitter,
    process: () => process,
    console: () => console,
    assert: () => createAssert(load('assert'), host, refuse),
    'assert/strict': () => createAssert(load('assert/strict'), host, refuse),
  };
  const partial: Readonly<Record<string, () => object>> = {
    buffer: () => ({
      ...borrowMembers(load('buffer'), ['constants', 'kMaxLength', 'isUtf8', 'INSPECT_MAX_BYTES']),
      Buffer,
      SlowBuffer: Buffer,
      atob,
      btoa,
    }),
    crypto: () => createCryptoModule(host, refuse),
    net: () => ({
      ...borrowMembers(load('net'), ['isIP', 'isIPv4', 'isIPv6']),
      BlockList: load('net').BlockList,
      SocketAddress: load('net').SocketAddress,
    }),
    os: () => createOs(host),
    path: () => createPath(host),
    'path/posix': () => createPath(host),
    perf_hooks: () => ({ performance }),
    querystring: () => borrowMembers(load('querystring'), Object.keys(load('querystring'))),
    string_decoder: () => ({ StringDecoder: load('string_decoder').StringDecoder }),
    timers: () => ({
      ...Object.fromEntries(timerNames.map((name) => [name, Reflect.get(globalThis, name)])),
      promises: timerPromises,
    }),
    'timers/promises': () => ({ ...timerPromises }),
    tty: () => ({ isatty: () => false }),
    url: () => ({ ...borrowMembers(load('url'), urlFunctions), URL, URLSearchParams }),
    util: () => createUtil(host),
    'util/types': () => ({ ...load('util').types }),
    worker_threads: () => ({ isMainThread: true, threadId: 0, parentPort: null }),
    zlib: () => createZlib(host),
  };
  return (name) => {
    if (Object.hasOwn(whole, name)) return whole[name]?.();
    if (!load('module').isBuiltin(`node:${name}`)) return undefined;
    const members = partial[name]?.() ?? createRefused(name, refuse);
    return refuseOtherMembers(allowNew(members), name, refuse);
  };
}

function createAssert(original: object, host: Host, refuse: Platform['refuse']): object {
  const { AssertionError, strict } = original as Readonly<Record<string, object>>;
  const assert = Object.assign(borrow(original), borrowMembers(original, Object.keys(original)), {
    AssertionError,
    rejects: createRefused('assert.rejects', refuse),
    doesNotReject: createRefused('assert.doesNotReject', refuse),
  });
  for (const name of deepAssertions) assert[name] = compareAcrossContexts(assert[name], host);
  return Object.assign(allowNew(assert), {
    strict: strict === original ? assert : createAssert(strict as object, host, refuse),
  });
}

function createOs({ self }: Host): object {
  return {
    EOL: '\n',
    hostname: () => self,
    platform: () => 'linux',
    arch: () => 'x64',
    type: () => 'Linux',
    release: () => '6.0.0',
    endianness: () => 'LE',
    tmpdir: () => '/',
    homedir: () => '/',
    availableParallelism: () => 1,
  };
}

/** The working directory is `/`. */
function createPath({ getModule }: Host): object {
  const { posix } = getModule('path');
  const resolve = (...paths: string[]): string => posix.resolve('/', ...paths);
  const path = {
    ...borrowMembers(posix, Object.keys(posix)),
    resolve,
    relative: (from: string, to: string) => posix.relative(resolve(from), resolve(to)),
  };
  return Object.assign(path, { posix: path });
}

function createUtil(host: Host): object {
  const original = host.getModule('util');
  return {
    ...borrowMembers(original, utilFunctions),
    inspect: Object.assign(borrow(original.inspect), { custom: original.inspect.custom }),
    isDeepStrictEqual: compareAcrossContexts(original.isDeepStrictEqual, host),
    types: { ...original.types },
    TextEncoder,
    TextDecoder,
    deprecate: (deprecated: unknown) => deprecated,
    debuglog: () => () => undefined,
    promisify: Object.assign(promisify, { custom: customPromisify }),
    callbackify,
  };
}

function promisify(original: AnyFunction): AnyFunction {
  const custom = Reflect.get(original, customPromisify) as AnyFunction | undefined;
  return (
    custom ??
    function (...args) {
      return new Promise((resolve, reject) => {
        original.call(this, ...args, (error: Error | null, value: unknown) =>
          error ? reject(error) : resolve(value),
        );
      });
    }
  );
}

function callbackify(original: AnyFunction): AnyFunction {
  return function (...args) {
    const callback = args.pop() as AnyFunction;
    (original.apply(this, args) as Promise<unknown>).then(
      (value) => process.nextTick(callback, null, value),
      (error: unknown) => process.nextTick(callback, error),
    );
  };
}

/** The forms with a callback compress at once, and report the result as an I/O event. */
function createZlib({ getModule, loop }: Host): object {
  const original = getModule('zlib');
  const synchronous = borrowMembers(original, [
    'constants',
    'crc32',
    ...compressions.map((name) => `${name}Sync`),
  ]);
  const withCallbacks = compressions.map((name) => {
    const withCallback = (...args: unknown[]): void => {
      const callback = args.pop() as AnyFunction;
      try {
        const result = (synchronous[`${name}Sync`] as AnyFunction)(...args);
        loop.post(() => callback(null, result));
      } catch (error) {
        loop.post(() => callback(error));
      }
    };
    return [name, withCallback] as const;
  });
  return { ...synchronous, ...Object.fromEntries(withCallbacks) };
}
