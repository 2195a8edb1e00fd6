import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { type Project, readProject } from '../sources/project.ts';
import { createFile, writeNamedFile } from '../../../core/host/files.ts';
import { type UserInput, analyzeProject } from './analyze.ts';
import type { ClientSection } from './client.ts';
import { type FileNames, chooseFileNames } from './file-names.ts';
import { type Line, type Section, indent, quote } from './code.ts';

export interface InitOptions extends UserInput {
  /** The directory of the service. */
  readonly directory: string;
  /** Whether to overwrite an existing system file. */
  readonly force: boolean;
}

export interface InitResult {
  /** The files written, relative to the directory. */
  readonly written: readonly string[];
  readonly system: string;
  /** Whether `dtest.config.ts` names the system, so that commands need no `--system`. */
  readonly isConfigured: boolean;
  /** The facts that a file or the user states, with their sources. */
  readonly found: readonly string[];
  /** What dtest concluded from names or conventions. */
  readonly guessed: readonly string[];
  /** The items that the user must fill in. */
  readonly open: readonly string[];
  /** Other ways to start the service, and files that could not be used. */
  readonly notes: readonly string[];
  /** The world that commands must name, if `auto` cannot run the system. */
  readonly world?: 'kubernetes';
}

const envFileImports = [
  "import { readFileSync } from 'node:fs';",
  "import { parseEnv } from 'node:util';",
];

/** The gaps in `a  b`. */
const whitespace = /\s+/g;

/** Analyzes the service in a directory and generates its system file and `dtest.config.ts`. */
export async function init({ directory, force, ...input }: InitOptions): Promise<InitResult> {
  const project = readProject(directory);
  const names = chooseFileNames(project);
  const { system, config } = names;
  if (!force && existsSync(join(directory, system))) {
    throw new UsageError(
      `expected no ${system}, found one; test it with dtest try, or overwrite it with --force`,
    );
  }
  const { launch, client, notes } = await analyzeProject(project, input);
  const write = (path: string, text: string): Promise<void> =>
    force ? writeNamedFile(path, text) : Promise.try(createFile, path, text);
  await write(join(directory, system), generateSystemFile(project, launch, client));
  const existing = ['ts', 'mts', 'js', 'mjs', 'cjs', 'json']
    .map((each) => join(directory, `dtest.config.${each}`))
    .find((path) => existsSync(path) && !(force && isGeneratedConfig(path, names)));
  if (existing === undefined)
    await write(join(directory, config), generateConfigFile(names, client));
  return {
    written: existing === undefined ? [system, config] : [system],
    system,
    isConfigured: existing === undefined || readTextFile(existing).includes(system),
    found: [...launch.found, ...client.found],
    guessed: [...launch.guessed, ...client.guessed],
    open: [...launch.open, ...client.open],
    notes: [...notes, ...(launch.notes ?? [])],
    ...(launch.world === undefined ? {} : { world: launch.world }),
  };
}

/** Generates the TypeScript source of the system file. A comment gives the origin of each line. */
function generateSystemFile(project: Project, launch: Section, client: ClientSection): string {
  const source =
    project.manifest?.name === undefined ? 'the name of the directory' : 'package.json';
  const name = { code: `name: ${quote(project.name)},`, origin: `From ${source}.` };
  const loadsEnvFile = launch.lines.some(({ code }) => code.includes('...parseEnv('));
  return [
    ...(loadsEnvFile ? envFileImports : []),
    client.preamble,
    '',
    'export default defineSystem({',
    ...indent([name, ...launch.lines, ...client.lines]).map(formatLine),
    '});',
    '',
  ].join('\n');
}

function formatLine({ code, origin }: Line): string {
  return origin === undefined ? code : `${code} // ${origin.replaceAll(whitespace, ' ')}`;
}

/** Whether an earlier `dtest init` wrote this file, and it has not been edited. */
function isGeneratedConfig(path: string, names: FileNames): boolean {
  const texts = [true, false].map((startsProcesses) =>
    generateConfigFile(names, { startsProcesses }),
  );
  return basename(path) === names.config && texts.includes(readTextFile(path));
}

function generateConfigFile(
  { system, config }: FileNames,
  { startsProcesses }: Pick<ClientSection, 'startsProcesses'>,
): string {
  // A client that starts a process for each operation is slow, and competes with the nodes for the CPU.
  const load = startsProcesses === true ? { concurrency: 5, timeout: '10s' } : {};
  const values = { system: `./${system}`, ...load };
  if (config.endsWith('.json')) return `${JSON.stringify(values, null, 2)}\n`;
  const fields = Object.entries(values).map(
    ([name, value]) => `${name}: ${typeof value === 'string' ? quote(value) : value}`,
  );
  return [
    `import { defineConfig } from 'dtest';`,
    '',
    `export default defineConfig({ ${fields.join(', ')} });`,
    '',
  ].join('\n');
}
