// The files below `dtest-bugs/` that no combination of a campaign has applied.
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import { getBugDirectory } from '../../shared/bugs/bug-directory.ts';
import { hasSettingsOf, nameSystem } from '../../shared/bugs/project-bugs.ts';
import { isPath } from '../../../plan/registry/find-system.ts';
import type { UnappliedFile } from '../../../core/run/bug-summary.ts';
import { systems } from '../../../systems/index.ts';
import type { CampaignScope } from './scopes.ts';

export interface Unapplied extends UnappliedFile {
  /** Present for a bug of one of the campaign's systems that has other settings. */
  readonly elsewhere?: { readonly file: BugFile; readonly system: string };
}

export function listUnappliedFiles(scopes: readonly CampaignScope[]): Unapplied[] {
  const applied = new Set(scopes.flatMap(({ remembered }) => remembered.map(({ path }) => path)));
  const directories = new Map(scopes.flatMap((scope) => [...scope.directories]));
  return [...directories].flatMap(([directory, { files, others }]) => [
    ...files
      .filter(({ path }) => !applied.has(path))
      .map((file) => ({ path: file.path, ...explainUnapplied(file, directory, scopes) })),
    ...others.map((path) => ({
      path,
      reason: 'only visible files that end in .json are bug files',
    })),
  ]);
}

function explainUnapplied(
  file: BugFile,
  directory: string,
  scopes: readonly CampaignScope[],
): Omit<Unapplied, 'path'> {
  const ofSystem = scopes.filter(
    ({ system }) => getBugDirectory(system) === directory && nameSystem(system) === file.system,
  );
  const [first] = ofSystem;
  if (first === undefined) {
    return hasSystem(file, directory)
      ? { reason: `the campaign does not test ${file.system}` }
      : { reason: `the system ${file.system} no longer exists`, isOrphan: true };
  }
  if (ofSystem.some((scope) => hasSettingsOf(file, scope)))
    return { reason: 'another file covers the same failures' };
  const reason = 'its plan has other settings than any combination of this campaign';
  return { reason, elsewhere: { file, system: first.system.name } };
}

/** dtest cannot tell whether a command still exists. */
function hasSystem({ system }: BugFile, directory: string): boolean {
  if (system.startsWith('maelstrom:')) return true;
  return isPath(system)
    ? existsSync(join(directory, '..', basename(system)))
    : Object.hasOwn(systems, system);
}
