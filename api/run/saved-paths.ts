import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { Plan } from '../../core/run.ts';

/** A plan as `test.json` stores it, which has no path that is specific to one checkout. */
export interface PortablePlan {
  /** Its paths are relative to the project. Older runs have absolute paths. */
  readonly plan: Plan;
  /** The project's directory, relative to the run's. Absent in older runs, and if the plan has no path. */
  readonly projectDirectory?: string;
}

/** The project of a run in the default store, `store/NAME/TIMESTAMP`. */
const defaultProjectDirectory = '../../..';

/**
 * Makes the file paths of a plan relative to the current project's root, and records where that
 * root is relative to the run's directory.
 */
export function makePortable(plan: Plan, runDirectory: string): PortablePlan {
  if (plan.systemFile === undefined && plan.nemesisFile === undefined) return { plan };
  const project = listProjectDirectories(process.cwd()).at(-1) ?? process.cwd();
  return {
    plan: mapPaths(plan, (path) => relative(project, path)),
    projectDirectory: relative(runDirectory, project),
  };
}

/**
 * Makes the paths of a saved plan absolute. A file is looked up in the project that contains the run, and then in
 * the project of the working directory. If it is in neither, the result is the path at which it was expected.
 */
export function resolvePaths(
  { plan, projectDirectory = defaultProjectDirectory }: PortablePlan,
  runDirectory: string,
): Plan {
  const ownProject = resolve(runDirectory, projectDirectory);
  const projects = [ownProject, process.cwd()].map(listProjectDirectories);
  return mapPaths(plan, (path) => {
    const suffixes = listSuffixes(path);
    const candidates = projects.flatMap((directories) =>
      suffixes.flatMap((suffix) => directories.map((directory) => join(directory, suffix))),
    );
    // The exact path in either project is a better match than a shortened one.
    const exact = isAbsolute(path)
      ? []
      : projects.flatMap((directories) => directories.map((directory) => join(directory, path)));
    return [...exact, ...candidates].find(isFile) ?? resolve(path);
  });
}

function mapPaths(plan: Plan, map: (path: string) => string): Plan {
  const { systemFile, nemesisFile } = plan;
  return {
    ...plan,
    ...(systemFile && { systemFile: { ...systemFile, path: map(systemFile.path) } }),
    ...(nemesisFile !== undefined && { nemesisFile: map(nemesisFile) }),
  };
}

/** A directory and its ancestors, up to the root of its repository or else to the nearest package. */
function listProjectDirectories(start: string): readonly string[] {
  const ancestors = [start];
  for (let path = start; dirname(path) !== path; path = dirname(path))
    ancestors.push(dirname(path));
  for (const marker of ['.git', 'package.json']) {
    const root = ancestors.findIndex((directory) => existsSync(join(directory, marker)));
    if (root >= 0) return ancestors.slice(0, root + 1);
  }
  return [start];
}

/** `/ci/app/kv.ts` → `ci/app/kv.ts`, `app/kv.ts`, `kv.ts`. An older run does not say where its project began. */
function listSuffixes(path: string): readonly string[] {
  const segments = path.split(sep).filter((segment) => segment !== '' && segment !== '..');
  return segments.map((_, index) => segments.slice(index).join(sep));
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
