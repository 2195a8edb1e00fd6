// The modules that a bundle requires at run time, in every world.
import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import { type Platform, missingPrefix, refusedPrefix } from '../platform.ts';
import { createRefused, refuseOtherMembers } from './refusals.ts';
import type { WebSocketContext } from './web-socket.ts';
import { createWsModule } from './ws.ts';

export type Require = (name: string) => unknown;

/** Creates the `require` of one start of a node. Each module is created when it is first required. */
export function createRequire(
  platform: Platform,
  network: Omit<WebSocketContext, 'Emitter'>,
): Require {
  const { refuse, requireBuiltin } = platform;
  const standIns: Readonly<Record<string, () => unknown>> = {
    dtest: () => createDtestModule(refuse),
    ws: () => createWsModule({ ...network, Emitter: requireModule('events') as never }, refuse),
    fs: () => createFsModule(platform),
    'fs/promises': () => platform.fs,
    module: () => refuseOtherMembers({ createRequire: () => requireModule }, 'module', refuse),
  };
  const load = (name: string): unknown => {
    if (Object.hasOwn(standIns, name)) return standIns[name]?.();
    if (name.startsWith(missingPrefix)) {
      const message = `Cannot find module '${name.slice(missingPrefix.length)}'`;
      throw Object.assign(new Error(message), { code: 'MODULE_NOT_FOUND' });
    }
    if (name.startsWith(refusedPrefix)) {
      const specifier = name.slice(refusedPrefix.length);
      const refused = createRefused(specifier, refuse);
      return refuseOtherMembers(refused, specifier, refuse);
    }
    return requireBuiltin(name) ?? refuse(`loaded ${name} in a way that a bundler cannot follow`);
  };
  const cache = new Map<string, unknown>();
  const requireModule = (specifier: string): unknown => {
    const name = specifier.replace(/^node:/u, '');
    if (!cache.has(name)) cache.set(name, load(name));
    return cache.get(name);
  };
  return Object.assign(requireModule, { resolve: createRefused('require.resolve', refuse) });
}

/** dtest has already validated the definitions, and only it uses the workloads and checkers. */
function createDtestModule(refuse: Platform['refuse']): object {
  const identity = (definition: unknown): unknown => definition;
  const definers = ['defineNode', 'defineWorkload', 'defineChecker', 'defineModel'];
  const members = Object.fromEntries(definers.map((name) => [name, identity]));
  return refuseOtherMembers({ ...members, DefiniteFailure }, 'dtest', refuse);
}

/** Gives the functions of `fs/promises` their forms with a callback, except those that involve a descriptor. */
function createFsModule({ fs: promises, syncFs, refuse }: Platform): object {
  const functions = Object.entries(promises) as [
    string,
    (...args: unknown[]) => Promise<unknown>,
  ][];
  const withCallbacks = functions
    .filter(([name]) => name !== 'open')
    .map(([name, call]) => {
      const withCallback = (...args: unknown[]): void => {
        const callback = args.pop() as (error: unknown, result?: unknown) => void;
        call(...args).then(
          (result) => process.nextTick(callback, null, result),
          (error: unknown) => process.nextTick(callback, error),
        );
      };
      return [name, withCallback] as const;
    });
  const constants = refuseOtherMembers({ F_OK: 0, R_OK: 4, W_OK: 2 }, 'fs.constants', refuse);
  return refuseOtherMembers(
    { ...Object.fromEntries(withCallbacks), ...syncFs, promises, constants },
    'fs',
    refuse,
  );
}
