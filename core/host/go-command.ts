// Runs the user's own `go`, with the user's environment.
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { execa, execaSync } from 'execa';
import { UsageError } from '../failure.ts';
import type { GoPackage } from '../system/system.ts';

export interface GoOptions {
  /** Default: `go` on the PATH. */
  readonly go?: string;
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

interface Ending {
  readonly exitCode?: number | undefined;
  readonly code?: string | undefined;
  readonly signal?: string | undefined;
  readonly stderr: string;
}

const maxErrorLines = 30;

/** Runs a command of `go` on a package, in its own module. Throws with its errors. */
export function runGo(command: string, source: GoPackage, options: GoOptions): string {
  const result = execaSync(...prepareCommand(command, source, options));
  assertSucceeded(command, source, result);
  return result.stdout;
}

/** Lists the flags of the user's `GOFLAGS`, in which quotes may enclose a flag with spaces. */
export function readGoFlags(source: GoPackage): Record<'name' | 'value', string>[] {
  const words = runGo('env', source, { flags: ['GOFLAGS'] }).matchAll(/(['"])(.*?)\1|\S+/g);
  return [...words].map(([word, , flag = word]) => {
    const [, name = '', value = 'true'] = /^-*([^=]*)(?:=(.*))?$/.exec(flag) ?? [];
    return { name, value };
  });
}

/**
 * Work that yields each `go build` that it needs. A command runs it in the background, to show its
 * progress. Plans and virtual time cannot wait for a promise, so they block if that has not happened.
 */
export type Build<Result> = Generator<readonly [GoPackage, GoOptions], Result, void>;

export function buildBlocking<Result>(build: Build<Result>): Result {
  let step = build.next();
  while (step.done !== true) {
    try {
      runGo('build', ...step.value);
    } catch (error) {
      step = build.throw(error);
      continue;
    }
    step = build.next();
  }
  return step.value;
}

/** Calls `onPackage` whenever Go begins to compile one. */
export async function buildInBackground(
  build: Build<unknown>,
  onPackage: (name: string) => void,
  cancelSignal: AbortSignal | undefined,
): Promise<void> {
  for (let step = build.next(); step.done !== true;) {
    step = await compile(...step.value, onPackage, cancelSignal).then(
      () => build.next(),
      (error: unknown) => {
        if (cancelSignal?.aborted !== true) return build.throw(error);
        // The build must not take a cancellation for a failure, and try something else.
        build.return(undefined);
        throw error;
      },
    );
  }
}

async function compile(
  source: GoPackage,
  options: GoOptions,
  onPackage: (name: string) => void,
  cancelSignal: AbortSignal | undefined,
): Promise<void> {
  const flags = ['-v', ...(options.flags ?? [])];
  const [program, args, settings] = prepareCommand('build', source, { ...options, flags });
  const subprocess = execa(program, args, { ...settings, ...(cancelSignal && { cancelSignal }) });
  const messages: string[] = [];
  for await (const line of subprocess.iterable({ from: 'stderr' })) {
    // Unlike a message, the path of a package has no space.
    if (line.includes(' ')) messages.push(line);
    else onPackage(line);
  }
  const { exitCode, code, signal } = await subprocess;
  cancelSignal?.throwIfAborted();
  assertSucceeded('build', source, { exitCode, code, signal, stderr: messages.join('\n') });
}

function prepareCommand(
  command: string,
  source: GoPackage,
  { go = 'go', flags = [], env }: GoOptions,
): [
  program: string,
  args: string[],
  options: { cwd: string; env: Record<string, string>; reject: false },
] {
  const { cwd, target } = locatePackage(source);
  const args = [command, ...flags, ...(command === 'env' ? [] : [target])];
  return [go, args, { cwd, env: { PWD: cwd, ...env }, reject: false }];
}

function assertSucceeded(
  command: string,
  source: GoPackage,
  { exitCode, code, signal, stderr }: Ending,
): void {
  if (exitCode === 0) return;
  if (signal !== undefined) throw new Error(`"go ${command}" was ended by ${signal}`);
  if (exitCode === undefined)
    throw new UsageError(
      `expected \`go\` on the PATH, but it did not start (${String(code)}); install Go`,
    );
  const lines = stderr.trim().split('\n').slice(-maxErrorLines);
  // A `UsageError` would be printed on one line.
  throw new Error(
    `expected "go ${command}" to succeed for ${source.path}, but:\n${lines.join('\n')}`,
  );
}

function locatePackage({ path, directory }: GoPackage): Record<'cwd' | 'target', string> {
  const absolute = resolve(directory, path);
  if (!existsSync(absolute)) return { cwd: directory, target: path };
  if (statSync(absolute).isDirectory()) return { cwd: absolute, target: '.' };
  return { cwd: dirname(absolute), target: basename(absolute) };
}
