import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import type { System, WorldOptions } from '../../core/system.ts';

/** Rejects, with the remedy, if the system cannot run in this world with these options. */
export async function assertSupported({ system, keep, statements }: WorldOptions): Promise<void> {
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
  await assertProgramInstalled(system);
  for (const database of system.launch.databases ?? []) {
    const problem = database.checkInstalled();
    if (problem !== null) throw new Error(problem);
  }
}

async function assertProgramInstalled({ name, launch: { program } }: System): Promise<void> {
  if (program === undefined) return;
  const directories = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((directory) => directory !== '');
  for (const directory of directories) if (await isProgram(join(directory, program.name))) return;
  throw new Error(
    `expected the program ${program.name} of ${name} on PATH, but it was not found. ${program.remedy}`,
  );
}

function isProgram(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}
