/* Finds the commands that build a project on a new machine. */
// cspell:ignore Dskip gradlew pyproject pyvenv
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import type { Project } from './project.ts';
import { listShellCommands } from './shell.ts';

interface BuildTool {
  /** The file at the root of a project that uses it. */
  readonly manifest: string;
  /** The first words of a README's command that builds with it. */
  readonly words: readonly string[];
  /** What to run if no README has such a command. */
  readonly fallback: string;
}

const buildTools: readonly BuildTool[] = [
  { manifest: 'go.mod', words: ['go', 'build'], fallback: 'go build -o . ./...' },
  { manifest: 'Cargo.toml', words: ['cargo', 'build'], fallback: 'cargo build' },
  { manifest: 'pom.xml', words: ['mvn'], fallback: 'mvn --batch-mode package -DskipTests' },
  { manifest: 'gradlew', words: ['./gradlew'], fallback: './gradlew assemble' },
  { manifest: 'requirements.txt', words: [], fallback: 'pip install -r requirements.txt' },
  { manifest: 'pyproject.toml', words: [], fallback: 'pip install .' },
  { manifest: 'CMakeLists.txt', words: [], fallback: 'cmake -B build && cmake --build build' },
  { manifest: 'Makefile', words: [], fallback: 'make' },
];

/** Lists the commands of the project's first build tool. The README's come before a convention. */
export function findBuildCommands(project: Project): readonly string[] {
  const tool = buildTools.find(({ manifest }) => project.paths.includes(manifest));
  if (tool === undefined) return [];
  const stated = project.documents
    .flatMap(listShellCommands)
    .filter(
      ({ words }) => tool.words.length > 0 && tool.words.every((word, at) => words[at] === word),
    )
    .filter(
      ({ changes }) =>
        !changes.some(({ isInBlock, target }) => isInBlock && hasDirectory(project, target)),
    );
  // A later block is another way to build, or runs tests.
  const sources = stated
    .filter(({ block }) => block === stated[0]?.block)
    .map(({ source }) => source);
  return sources.length > 0 ? [...new Set(sources)] : [tool.fallback];
}

/** A README also changes into its own clone, which is no directory of the project. */
function hasDirectory({ paths }: Project, directory: string): boolean {
  return paths.some((path) => path.startsWith(join(directory, '/')));
}

/** Finds the Python virtual environment that has one of these programs. A runner must create it again. */
export function findVirtualEnvironment(programs: readonly string[]): string | undefined {
  return programs
    .map((program) => resolve(program, '../..'))
    .find((directory) => existsSync(join(directory, 'pyvenv.cfg')));
}

/** After these commands, `pip` installs into a new virtual environment at `path`. */
export function listEnvironmentCommands(path: string): readonly string[] {
  return [`python3 -m venv ${shellQuote(path)}`, `. ${shellQuote(`./${path}/bin/activate`)}`];
}
