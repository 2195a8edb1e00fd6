import type { System } from '../../core/system.ts';
import { UsageError } from '../../api/failure.ts';
import { findSystem, isPath } from '../../api/registry/find-system.ts';
import { type SystemsByName, benchmarkableSystems } from './subjects.ts';

export interface LoadedSubjects {
  /**
   * The arguments with files replaced by system names: `./pairkv.system.ts:ack=majority` becomes
   * `pairkv:ack=majority`.
   */
  readonly words: readonly string[];
  readonly known: SystemsByName;
  /** The first custom system, which determines the world for all subjects. */
  readonly custom: System | undefined;
}

/**
 * Loads the custom systems that benchmark arguments name by file path. Returns the arguments with
 * those paths replaced by system names, and all known systems by name.
 */
export async function loadSubjects(given: readonly string[]): Promise<LoadedSubjects> {
  const custom = new Map<string, System>();
  const words: string[] = [];
  for (const arg of given) {
    const [file = '', ...settings] = arg.split(':');
    if (!isPath(file)) {
      words.push(arg);
      continue;
    }
    const system = await findSystem(file);
    const same = custom.get(system.name);
    if (same !== undefined && same.file?.path !== system.file?.path) {
      throw new UsageError(
        `expected systems with different names, got "${system.name}" in ${same.file?.path ?? '?'} and in ${file}; rename one of them`,
      );
    }
    custom.set(system.name, system);
    words.push([system.name, ...settings].join(':'));
  }
  const [first] = custom.values();
  return {
    words,
    known: { ...benchmarkableSystems, ...Object.fromEntries(custom) },
    custom: first,
  };
}
