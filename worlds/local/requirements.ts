import { delimiter } from 'node:path';
import type { System } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { findProgram } from '../shared/find-program.ts';

/** Throws, with the remedy, if the system cannot run in this world with these options. */
export function assertSupported({ system, keep, statements }: WorldOptions): void {
  if (keep && system.launch.exchange !== undefined) {
    throw new Error(
      `expected a cluster that ends with the run, but was asked to keep one of ${system.name}, whose nodes communicate only through dtest; omit --keep`,
    );
  }
  if (keep && statements === true) {
    throw new Error(
      'expected a cluster that ends with the run, because its statement proxies run inside dtest; omit --keep, or choose no statement faults',
    );
  }
  assertProgramInstalled(system);
  for (const database of system.launch.databases) {
    const problem = database.checkInstalled();
    if (problem !== null) throw new Error(problem);
  }
}

function assertProgramInstalled({ name, launch: { program } }: System): void {
  if (program === undefined) return;
  const directories = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((directory) => directory !== '');
  if (findProgram(program.name, directories) !== undefined) return;
  throw new Error(
    `expected the program ${program.name} of ${name} on PATH, but it was not found. ${program.remedy}`,
  );
}
