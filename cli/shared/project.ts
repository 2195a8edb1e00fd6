// What the project in and above the working directory says about its test. Only commands read it, so a
// library call depends on nothing but its arguments.
import { dirname, isAbsolute, join, relative } from 'node:path';
import { toFlagName } from '../../plan/options/accept.ts';
import { type RunFlags, type TestFlags, testOptions } from '../../plan/options.ts';
import { isPath } from '../../plan/registry/find-system.ts';
import { getCurrentProject } from '../../commands/shared/saved-data/project.ts';
import { listAncestors } from '../../core/host/project-root.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { containsPath } from '../../core/host/contains-path.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { type ConfigFile, type ConfigValues, readConfigFile } from './config-file.ts';
import { listSystemFiles } from './system-file.ts';

export interface Project {
  /** The configured options of `dtest run`. */
  readonly flags: RunFlags;
  /** Those of them that describe the system and its guarantee. Every command that starts nodes takes them all. */
  readonly test: TestFlags;
  readonly output: Omit<ConfigValues, keyof RunFlags>;
  /** Returns the system to test if the command line names none. Throws `UsageError` if that is ambiguous. */
  readonly findDefaultSystem: () => string | undefined;
  /** Rethrows an error, with the path of the configuration file if one of its values caused it. */
  readonly blame: (error: unknown) => never;
}

export async function loadProject(): Promise<Project> {
  const root = getCurrentProject();
  // A file outside the project may belong to anyone, and dtest would run it.
  const directories = listAncestors(process.cwd()).filter((each) => containsPath(root, each));
  const config = await findConfigFile(directories);
  const values = config === null ? {} : resolvePaths(config);
  const { verify, junit, markdown, quiet, verbose, ...flags } = values;
  return {
    flags,
    test: Object.fromEntries(Object.entries(flags).filter(([name]) => name in testOptions)),
    output: { verify, junit, markdown, quiet, verbose },
    findDefaultSystem: () => flags.system ?? findSystemFile(directories),
    blame(error) {
      throw config === null ? error : attribute(error, config);
    },
  };
}

/** A directory with a system of its own is another project, to which a configuration above it does not apply. */
async function findConfigFile(directories: readonly string[]): Promise<ConfigFile | null> {
  for (const directory of directories) {
    const config = await readConfigFile(directory);
    if (config !== null) return config;
    if (directory !== directories.at(-1) && listSystemFiles(directory).length > 0) break;
  }
  return null;
}

function findSystemFile(directories: readonly string[]): string | undefined {
  for (const directory of directories) {
    const [first, ...others] = listSystemFiles(directory).map(formatPath);
    if (first === undefined) continue;
    if (others.length === 0) return first;
    throw new UsageError(
      `expected one system file in the project, found ${[first, ...others].join(', ')}; choose one, as in --system ${shellQuote(first)}, or set \`system\` in dtest.config.ts`,
    );
  }
  return undefined;
}

/** A path in the file is relative to the file, wherever the command is typed. */
function resolvePaths({ path, values }: ConfigFile): ConfigValues {
  const directory = dirname(path);
  if (directory === process.cwd()) return values;
  const { system, regions, nemesisFile, store, junit, markdown } = values;
  const paths = {
    system: system?.startsWith('maelstrom:') === false && isPath(system) ? system : undefined,
    regions: regions?.endsWith('.json') === true ? regions : undefined,
    nemesisFile,
    store,
    junit,
    markdown,
  };
  const resolved = Object.entries(paths).flatMap(([name, value]) =>
    value === undefined || isAbsolute(value) ? [] : [[name, formatPath(join(directory, value))]],
  );
  return { ...values, ...(Object.fromEntries(resolved) as ConfigValues) };
}

/** Formats a path as a user would type it here. */
export function formatPath(path: string): string {
  const typed = relative('.', path);
  return typed.startsWith('../') ? typed : `./${typed}`;
}

/** Some values are rejected only when the work starts. */
function attribute(error: unknown, { path, values }: ConfigFile): unknown {
  const message = messageOf(error);
  const isFromFile = Object.keys(values).some((name) => message.includes(`--${toFlagName(name)}`));
  return error instanceof UsageError && isFromFile ? new UsageError(`${path}: ${message}`) : error;
}
