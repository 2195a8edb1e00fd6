import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { System } from '../../core/system/system.ts';

/** Loads a client library from the user's project. Throws if it is not installed. */
export function loadLibrary(name: string, purpose = 'connect to the database'): unknown {
  const load = findLoader(name);
  if (load === undefined) throw new Error(explainMissingLibrary(name, purpose));
  return load(name);
}

export function hasLibrary(name: string): boolean {
  return findLoader(name) !== undefined;
}

/** Makes a system refuse to run if its client library is not installed. */
export function withRequiredLibrary(system: System, name: string): System {
  const message = explainMissingLibrary(name, `connect to ${system.name}`);
  return {
    ...system,
    constraints: {
      ...system.constraints,
      checkSettings: () => (hasLibrary(name) ? null : message),
    },
  };
}

function explainMissingLibrary(name: string, purpose: string): string {
  return `expected ${name} in your project, which dtest uses to ${purpose}; npm install --save-dev ${name}`;
}

/**
 * Also looks beside dtest itself, since a checkout has the libraries as development dependencies.
 */
function findLoader(name: string): NodeJS.Require | undefined {
  const bases = [resolve('package.json'), import.meta.url];
  return bases.map((place) => createRequire(place)).find((load) => canLoad(load, name));
}

export function canLoad(load: NodeJS.Require, name: string): boolean {
  try {
    load.resolve(name);
    return true;
  } catch {
    return false;
  }
}
