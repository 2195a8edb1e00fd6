/*
 * Replaces `go run`, or a binary that `go build` makes, by the field `go`. The simulator would otherwise run
 * the compiler, or treat the binary as a native program, which is slower and has no coverage.
 */
import { basename, dirname, join } from 'node:path';
import { readTextFile } from '../../../core/host/text-file.ts';
import { findDirectory } from '../sources/directory.ts';
import type { Project } from '../sources/project.ts';
import type { StartCommand } from '../sources/settings.ts';
import { findBuildCommands } from '../sources/build-steps.ts';
import { type Line, quote } from './code.ts';

export interface GoRun {
  /** The value of `go`. */
  readonly path: string;
  /** The words that the built program replaces, such as `go run main.go store.go`. */
  readonly words: readonly string[];
}

/** Returns undefined unless a program is a local package that is built without flags. */
export function findGoRun(command: StartCommand | undefined, project: Project): GoRun | undefined {
  if (command === undefined) return undefined;
  const [binary = ''] = command.program;
  if (binary === 'go') return parseGoRun(command.program);
  if (!binary.includes('/') || findDirectory(project.directory, command) !== '.') return undefined;
  const build = findBuildCommands(project)
    .flatMap((source) => parseGoBuild(source, project) ?? [])
    .find(({ output }) => join(output) === join(binary));
  return build && { path: build.path, words: [binary] };
}

/** `go build -o bin/kv ./cmd/kv` */
const goBuild = /^go build(?: -o[ =](?<named>[^\s$]+))?(?<sources>(?: [\w.][\w./*-]*)*)$/;

function parseGoBuild(
  source: string,
  { directory }: Project,
): { readonly output: string; readonly path: string } | undefined {
  const { named, sources } = goBuild.exec(source)?.groups ?? {};
  if (sources === undefined || sources.includes('...')) return undefined;
  const [first = '.', ...others] = sources.split(' ').slice(1);
  const path = parseGoRun(['go', 'run', first, ...others])?.path ?? first;
  // Without a name, the binary has that of its first file, its directory or its module.
  const name = basename(first === '.' ? readModulePath(directory) : first, '.go');
  const isFile = named !== undefined && !named.endsWith('/') && named !== '.';
  return { output: isFile ? named : join(named ?? '.', name), path };
}

function readModulePath(directory: string): string {
  return /^module\s+(\S+)/m.exec(readTextFile(join(directory, 'go.mod')))?.[1] ?? '';
}

function parseGoRun(program: readonly string[]): GoRun | undefined {
  const [tool, verb, first, ...rest] = program;
  if (tool !== 'go' || verb !== 'run' || first === undefined || /^-|@/.test(first))
    return undefined;
  const files = first.endsWith('.go')
    ? [first, ...rest.filter((word) => word.endsWith('.go'))]
    : [];
  const words = [tool, verb, ...(files.length === 0 ? [first] : files)];
  if (files.length <= 1 && !first.includes('*')) return { path: first, words };
  const directory = dirname(first);
  return { path: /^[./]/.test(directory) ? directory : `./${directory}`, words };
}

export function formatGoField({ path }: GoRun, from: string): Line {
  return {
    code: `go: ${quote(path)},`,
    origin: `From ${from}: dtest builds it once for all nodes.`,
  };
}

/** Lists a note if a node's command starts a compiler. */
export function describeCompiler([tool, verb]: readonly string[]): readonly string[] {
  return verb === 'run' && (tool === 'go' || tool === 'cargo')
    ? [
        `\`${tool} run\` would make the simulator run the compiler; before a campaign, build the program and start it by its path`,
      ]
    : [];
}
