import type { EventEmitter } from 'node:events';
import type { Platform } from '../../platform.ts';
import { createRefused } from '../../program/refusals.ts';
import type { ErrorHandlers, Host } from '../host.ts';

/** The same on every machine and version of Node.js, because libraries choose their code by it. */
const identity = {
  version: 'v26.0.0',
  platform: 'linux',
  arch: 'x64',
  title: 'node',
  pid: 1,
  ppid: 0,
  execPath: '/node',
  [Symbol.toStringTag]: 'process',
};

/** Installs the global `process`, and returns how errors reach its listeners. */
export function installProcess(
  host: Host,
  Emitter: typeof EventEmitter,
  refuse: Platform['refuse'],
): ErrorHandlers {
  const emitter = new Emitter();
  const output = Object.assign(new Emitter(), {
    isTTY: false,
    write(text: unknown, ...rest: unknown[]) {
      host.print(String(text).trimEnd());
      const callback = rest.find((each) => typeof each === 'function');
      if (callback !== undefined) process.nextTick(callback);
      return true;
    },
  });
  const members = {
    ...identity,
    versions: { node: identity.version.slice(1) },
    release: { name: 'node' },
    env: {},
    argv: ['/node', '/node.js'],
    execArgv: [],
    stdout: output,
    stderr: output,
    // Only a child process has it.
    send: undefined,
    // It is deprecated, so libraries such as Lodash look for it before they use it.
    binding: undefined,
    cwd: () => '/',
    uptime: () => performance.now() / 1000,
    hrtime: createHrtime(host),
    emitWarning: (warning: unknown) => host.print(`Warning: ${String(warning)}`),
    nextTick: (callback: (...args: unknown[]) => void, ...args: unknown[]) =>
      host.loop.nextTick(() => callback(...args)),
    exit(code = 0): never {
      const error = new Error(`the node called process.exit(${code})`);
      host.exit(error);
      throw error;
    },
  };
  const others = new Proxy(Emitter.prototype, {
    get(target, key, receiver): unknown {
      const isRefused =
        typeof key === 'string' &&
        !(key in target) &&
        (key === 'stdin' || host.isProcessMethod(key));
      return isRefused
        ? createRefused(`process.${key}`, refuse)
        : Reflect.get(target, key, receiver);
    },
  });
  Reflect.set(
    globalThis,
    'process',
    Object.setPrototypeOf(Object.assign(emitter, members), others),
  );
  return {
    uncaught: (error) => emitter.emit('uncaughtException', error, 'uncaughtException'),
    rejected: (reason, promise) => emitter.emit('unhandledRejection', reason, promise),
  };
}

function createHrtime({ nowMs }: Host): NodeJS.HRTime {
  const bigint = (): bigint => BigInt(Math.round(nowMs() * 1e6));
  const hrtime = ([seconds, nanoseconds] = [0, 0]): [number, number] => {
    const elapsedNs = bigint() - BigInt(seconds) * 1_000_000_000n - BigInt(nanoseconds);
    return [Number(elapsedNs / 1_000_000_000n), Number(elapsedNs % 1_000_000_000n)];
  };
  return Object.assign(hrtime, { bigint });
}
