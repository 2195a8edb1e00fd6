// The table of directories in docs/ARCHITECTURE.md, with the size of each.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { code } from '../docs/markdown.ts';

interface Directory {
  readonly path: string;
  readonly contents: string;
  /** Absent for a part of another directory, whose rule it follows. */
  readonly mayImport?: string;
}

const groups: Readonly<Record<string, readonly Directory[]>> = {
  Harness: [
    {
      path: 'core',
      contents: 'Shared types and interfaces',
      mayImport: '–',
    },
    { path: 'checkers', contents: 'Checkers and models', mayImport: 'core' },
    {
      path: 'diagnosis',
      contents: 'The cause of each violation, and the bug to which it belongs',
      mayImport: 'core, checkers',
    },
    { path: 'nemesis', contents: 'Faults', mayImport: 'core' },
    {
      path: 'workloads',
      contents: 'Generators of operations, each with its checker',
      mayImport: 'core, checkers',
    },
    {
      path: 'runner',
      contents: 'Executes, judges and shrinks a test',
      mayImport: 'core, checkers, diagnosis, workloads',
    },
    {
      path: 'worlds',
      contents: 'Where nodes run: local processes, Kubernetes, or an existing cluster',
      mayImport: 'core, bundled',
    },
    { path: 'docker', contents: 'The Docker world', mayImport: 'core, worlds' },
    {
      path: 'systems',
      contents: 'How to start a system and talk to it',
      mayImport: 'core, bundled, nemesis',
    },
    { path: 'results', contents: 'The results directory on disk', mayImport: 'core' },
    {
      path: 'reports',
      contents: 'Each result as text, Markdown, JUnit, HTML and charts',
      mayImport: 'core, diagnosis',
    },
    {
      path: 'histories',
      contents: 'Reads the history files of other tools',
      mayImport: 'core, checkers, diagnosis, reports, results, workloads',
    },
    {
      path: 'whole-api',
      contents: 'The workload `api`',
      mayImport: 'core, checkers, reports, runner, workloads, worlds',
    },
    {
      path: 'plan',
      contents: 'Options, the registry of parts, and the plan',
      mayImport: 'all but commands and cli',
    },
    {
      path: 'commands',
      contents: 'What each command does, as a function that returns data',
      mayImport: 'all but whole-api and cli',
    },
    {
      path: 'cli',
      contents: 'Flags, progress, output and exit codes',
      mayImport: 'commands, and what it may import',
    },
  ],
  Simulator: [{ path: 'worlds/simulator', contents: 'Virtual time, networks and disks' }],
  'Subjects of tests': [
    {
      path: 'bundled',
      contents: 'Raft, Paxos and the other bundled protocols, and the server that hosts them',
      mayImport: 'core',
    },
  ],
  'Complete parts': [
    { path: 'cli/init', contents: 'The guesses of `dtest init`' },
    { path: 'commands/try', contents: 'The diagnoses of `dtest try`' },
    { path: 'histories/mapping', contents: 'The inference of history layouts' },
    { path: 'bundled/async-node', contents: 'Async nodes' },
    { path: 'cli/serve', contents: '`dtest serve`' },
  ],
};

const root = join(import.meta.dirname, '../..');
const paths = Object.values(groups).flatMap((group) => group.map(({ path }) => path));

/** Counts the lines of a directory's sources, without its tests and without the parts that have their own rows. */
function countLines(path: string): number {
  const parts = paths.filter((other) => other.startsWith(`${path}/`));
  const exclude = ['**/testing/**', '**/*.test.ts', ...parts.map((part) => `${part}/**`)];
  return globSync(`${path}/**/*.{ts,go,c,h}`, { cwd: root, exclude })
    .map((file) => readFileSync(join(root, file), 'utf8').split('\n').length - 1)
    .reduce((sum, lines) => sum + lines, 0);
}

/** With less, ordinary edits would outdate the page. Rounding to two digits alone can cost 5 %. */
const maxError = 0.1;

/** Returns the figure that a page shows if it is close enough, and otherwise the rounded count. */
export function formatSize(lines: number, shown = ''): string {
  const isClose = Math.abs(Number(shown.replaceAll(',', '')) - lines) <= maxError * lines;
  return isClose ? shown : lines.toLocaleString('en-US', { maximumSignificantDigits: 2 });
}

function formatPath(path: string): string {
  const label = code(`${path}/`);
  return existsSync(join(root, path, 'README.md')) ? `[${label}](../${path}/README.md)` : label;
}

/** Lists each group with its directories. `current` is the table whose figures may stay. */
export function listDirectoryRows(current: string): string[][] {
  const shown = new Map(
    current.split('\n').map((line) => {
      const [, name, size] = line.split('|').map((cell) => cell.trim());
      return [name, size];
    }),
  );
  const createRow = (name: string, lines: number, contents = '', mayImport = ''): string[] => [
    name,
    formatSize(lines, shown.get(name)),
    contents,
    mayImport,
  ];
  return Object.entries(groups).flatMap(([group, directories]) => {
    const counted = directories.map((each) => ({ ...each, lines: countLines(each.path) }));
    const total = counted.reduce((sum, { lines }) => sum + lines, 0);
    return [
      createRow(`**${group}**`, total),
      ...counted.map(({ path, lines, contents, mayImport }) =>
        createRow(formatPath(path), lines, contents, mayImport),
      ),
    ];
  });
}
