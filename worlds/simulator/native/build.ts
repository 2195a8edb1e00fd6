// Compiles the guest. A package has it prebuilt, if the machine that packed it could compile it.
import { hash } from 'node:crypto';
import {
  appendFileSync,
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { execaSync } from 'execa';
import { UsageError } from '../../../core/failure.ts';
import { getCacheDirectory } from '../../../core/host/platform.ts';
import { createDraftInside, createFile, listFiles } from '../../../core/host/files.ts';
import type { Processor } from './processor.ts';
import { processor, processors } from './processors.ts';
import { whyMachineUnsupported } from './support.ts';

const sourceDirectory = join(import.meta.dirname, 'guest');

let built: string | undefined;

/** Returns the path of the guest's executable. */
export function buildGuest(): string {
  const problem = whyMachineUnsupported();
  if (problem !== null) throw new UsageError(problem);
  if (built !== undefined) return built;
  const prebuiltPath = getPrebuiltPath(processor);
  if (((statSync(prebuiltPath, { throwIfNoEntry: false })?.mode ?? 0) & constants.S_IXOTH) !== 0)
    return prebuiltPath;
  const path = getCachedPath(processor);
  if (!existsSync(path)) {
    mkdirSync(dirname(path), { recursive: true });
    // Another process may be doing the same.
    using draft = createDraftInside(dirname(path));
    // Some package managers do not keep a file executable.
    if (existsSync(prebuiltPath)) createFile(draft.path, readFileSync(prebuiltPath));
    else compileGuest(draft.path);
    chmodSync(draft.path, 0o755);
    // Without a sync, a power loss could leave an empty guest in the cache for good.
    appendFileSync(draft.path, '', { flush: true });
    draft.publish(basename(path));
  }
  built = path;
  return path;
}

/** Whether `buildGuest` would need a compiler on a machine with this processor and the same files. */
export function needsCompiler(target: Processor): boolean {
  return !existsSync(getPrebuiltPath(target)) && !existsSync(getCachedPath(target));
}

function getPrebuiltPath({ name }: Processor): string {
  return join(sourceDirectory, name, 'dtest-guest');
}

function getCachedPath(target: Processor): string {
  const prebuiltPath = getPrebuiltPath(target);
  const inputs = existsSync(prebuiltPath)
    ? [prebuiltPath]
    : listSources(/\.(?:[chS]|ld|txt)$/, target);
  const key = hash('sha256', Buffer.concat(inputs.map((input) => readFileSync(input))));
  return join(getCacheDirectory(), 'native', key.slice(0, 16), 'dtest-guest');
}

/** Lists the files that all processors share, and those of one of them. */
export function listSources(pattern: RegExp, target: Processor = processor): string[] {
  const others = Object.values(processors).filter((each) => each !== target);
  return listFiles(sourceDirectory)
    .filter((path) => pattern.test(path) && others.every(({ name }) => dirname(path) !== name))
    .sort()
    .map((path) => join(sourceDirectory, path));
}

export interface CompileOptions {
  /** Default: the processor of this machine. */
  readonly target?: Processor;
  /** Default: `cc`. */
  readonly compiler?: string;
  readonly flags?: readonly string[];
}

/** scripts/build/native-guest.js does the same for the package. */
export function compileGuest(
  output: string,
  { target = processor, compiler = 'cc', flags = [] }: CompileOptions = {},
): void {
  const flagFiles = ['@compile_flags.txt', '@link_flags.txt', `@${target.name}/flags.txt`];
  const { exitCode, stderr } = execaSync(
    compiler,
    [...flagFiles, ...flags, ...listSources(/\.[cS]$/, target), '-o', output],
    { cwd: sourceDirectory, reject: false },
  );
  const remedy =
    'install GCC 11 or newer with the C headers (on Debian or Ubuntu: apt install gcc libc6-dev), or use --world local';
  if (exitCode === undefined)
    throw new UsageError(
      `expected \`${compiler}\` on the PATH, to build the simulator's guest once; ${remedy}`,
    );
  if (exitCode !== 0)
    throw new Error(
      `expected \`${compiler}\` to build the simulator's guest; ${remedy}. It printed:\n${stderr}`,
    );
}
