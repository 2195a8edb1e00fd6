import { dirname, sep } from 'node:path';
import type { System } from '../../../core/system/system.ts';
import { UsageError } from '../../../core/failure.ts';
import { findSystem, isPath } from '../../../plan/registry/find-system.ts';
import { createDatabases } from '../../../systems/databases/index.ts';
import { type SystemsByName, benchmarkableSystems } from './subjects.ts';

export interface LoadedSubjects {
  /**
   * The arguments with files replaced by system names: `./pairkv.system.ts:ack=majority` becomes
   * `pairkv:ack=majority`.
   */
  readonly args: readonly string[];
  readonly known: SystemsByName;
  /** The first custom system, which determines the world for all subjects. */
  readonly custom: System | undefined;
}

/**
 * Loads the custom systems that benchmark arguments name by file path. Returns the arguments with
 * those paths replaced by system names, and all known systems by name.
 */
export async function loadSubjects(given: readonly string[]): Promise<LoadedSubjects> {
  const loaded = new Map<string, System>();
  for (const arg of given) {
    const [file = ''] = arg.split(':');
    if (isPath(file)) loaded.set(file, await findSystem(file));
  }
  const custom = new Map<string, System>();
  const args = given.map((arg) => {
    const [file = '', ...settings] = arg.split(':');
    const system = loaded.get(file);
    if (system === undefined) return arg;
    const name = chooseDistinctName(system, [...loaded.values()]);
    const same = custom.get(name);
    if (same !== undefined && same.file?.path !== system.file?.path) {
      throw new UsageError(
        `expected systems with different names or in different directories, got "${name}" in ${same.file?.path ?? '?'} and in ${file}; rename one of them`,
      );
    }
    custom.set(name, { ...system, name });
    return [name, ...settings].join(':');
  });
  const [first] = custom.values();
  return {
    args,
    known: { ...benchmarkableSystems, ...createDatabases(), ...Object.fromEntries(custom) },
    custom: first,
  };
}

/**
 * Tells several checkouts of one system apart by the directories that their paths do not share:
 * `base/dtest.system.ts` and `dtest.system.ts` yield `kv-base` and `kv`.
 */
function chooseDistinctName(system: System, all: readonly System[]): string {
  const listDirectories = ({ file }: System): string[] => dirname(file?.path ?? '').split(sep);
  const own = listDirectories(system);
  const paths = all.filter(({ name }) => name === system.name).map(listDirectories);
  const start = countSharedItems(paths);
  const end = countSharedItems(paths.map((path) => path.slice(start).reverse()));
  const suffix = own.slice(start, own.length - end).join('-');
  // In an argument, a colon begins the settings.
  return [
    system.name.replaceAll(':', '-'),
    ...(suffix.toLowerCase().match(/[a-z\d]+/gu) ?? []),
  ].join('-');
}

/** Returns the length of the longest common prefix of the lists. */
function countSharedItems([first = [], ...others]: readonly (readonly string[])[]): number {
  const at = first.findIndex((item, index) => others.some((other) => other[index] !== item));
  return at < 0 ? first.length : at;
}
