// Runs a command again in a Linux container, because it simulates a program and this is a Mac.
//
// The whole command moves, since a turn of a simulated node is a blocking exchange over pipes.
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempDisposableSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { installation } from '../../../core/host/package-root.ts';
import { ownerMark } from '../../../worlds/shared/owner.ts';
import { describeCommit } from '../../../commands/shared/saved-data/project.ts';
import { cleanAfterExit } from '../../../plan/worlds/worlds.ts';
import { messageOf } from '../../../core/failure.ts';
import { type NoteForHost, readNotes, writeAnswers } from '../../../core/host/host-exchange.ts';
import { getCacheDirectory } from '../../../core/host/platform.ts';
import { runAfterExit } from '../../../core/host/watchdog.ts';
import type { System } from '../../../core/system/system.ts';
import { connectLocalEngine, runInContainer } from '../../../docker/command-container.ts';
import { markAsLocal } from '../../../results/local-mark.ts';
import { interruptedCode, watchTermination } from '../interrupt.ts';
import { listSharedDirectories } from './directories.ts';
import { createEnvironment, exchangePath } from './environment.ts';
import { chooseCommonImage, prepareLinux } from './prepare.ts';

export interface MovedCommand {
  /** The command's name, and its arguments. */
  readonly argv: readonly string[];
  readonly systems: readonly System[];
  /** The files and directories that it names, which may be outside the project. */
  readonly paths: readonly string[];
  /** Whether it reads standard input. */
  readonly isInteractive: boolean;
  /** Prints to standard error. */
  readonly warn: (line: string) => void;
  readonly onNote: (line: string) => void;
}

/** Resolves with the command's exit code. */
export async function moveToContainer(moved: MovedCommand): Promise<number> {
  const { argv, systems, paths, isInteractive, warn, onNote } = moved;
  using termination = watchTermination();
  const spec = chooseCommonImage(systems);
  const engine = await connectLocalEngine();
  const owner = ownerMark();
  const runId = `simulator-${randomBytes(4).toString('hex')}`;
  using _cleaner = cleanAfterExit('docker', owner, runId);
  const directories = listSharedDirectories(systems, paths);
  const context = { engine, runId, owner, cwd: process.cwd(), directories, onNote };
  const image = await prepareLinux(systems, spec, context);
  using exchange = createExchange();
  termination.signal.throwIfAborted();

  warn(`dtest: continuing in a container of ${image.reference}, because the simulator needs Linux`);
  const { stdin, stdout, stderr } = process;
  const code = await runInContainer(engine, {
    ...context,
    image: image.reference,
    command: [image.node, join(installation, 'bin/dtest.js'), ...argv],
    environment: createEnvironment(process.env, image.environment),
    directories: [...directories, { source: exchange.path, target: exchangePath }],
    stdout,
    stderr,
    terminal: stdout.isTTY && stderr.isTTY ? stdout : undefined,
    stdin: isInteractive ? stdin : undefined,
    signals: ['SIGINT', 'SIGTERM', 'SIGHUP'],
  });
  const notes = readNotes(exchange.path);
  const problems = await finishNotes(notes);
  for (const problem of problems) warn(`warning: ${problem}`);
  if (code === interruptedCode && !termination.signal.aborted) return code;
  if (notes.some(({ kind }) => kind === 'exit')) return code;
  termination.signal.throwIfAborted();
  throw new Error(explainEnd(code, image.reference));
}

/** It is in the cache, which Docker can mount even if it shares only the user's home. */
function createExchange(): Disposable & { readonly path: string } {
  const directory = mkdtempDisposableSync(join(getCacheDirectory(), 'exchange-'));
  const path = realpathSync(directory.path);
  const cleanup = new DisposableStack();
  // Every Mac has this path, whereas the directories of `PATH` may be gone by then.
  cleanup.use(runAfterExit(['/bin/rm', '-rf', path]));
  cleanup.use(directory);
  // The container will ask for it.
  describeCommit();
  writeAnswers(path);
  return { path, [Symbol.dispose]: () => cleanup.dispose() };
}

/** Does the work that the container has left. Resolves with a line for each failure. */
async function finishNotes(notes: readonly NoteForHost[]): Promise<string[]> {
  const problems: string[] = [];
  for (const note of notes) {
    // A command may have removed a run again.
    if (note.kind === 'exit' || !existsSync(note.directory)) continue;
    if (note.kind === 'mark') await markAsLocal(note.directory, note.file);
    else problems.push(...(await drawCharts(note.directory)));
  }
  return problems;
}

async function drawCharts(path: string): Promise<readonly string[]> {
  const { openRun, readStatusSamples, toRun } =
    await import('../../../commands/shared/runs/open-run.ts');
  const { renderCharts } = await import('../../../commands/shared/runs/render-reports.ts');
  try {
    const saved = await openRun(path, path);
    const { results, directory } = saved;
    if (results === undefined) return [];
    const run = { ...toRun(saved, results), statusSamples: await readStatusSamples(directory) };
    return await renderCharts(run, directory);
  } catch (error) {
    return [`the charts of ${path} could not be drawn: ${messageOf(error)}`];
  }
}

const killedCode = 128 + 9;

/** Any exit code that dtest has not chosen must not pass for a verdict. */
function explainEnd(code: number, image: string): string {
  const remedy =
    code === killedCode
      ? 'if it ran out of memory, give Docker more, or use fewer --workers'
      : 'Node.js needs an image with glibc and libstdc++, such as one that is based on Debian or Ubuntu, and not on Alpine';
  return `expected dtest to finish in the container of ${image}, but that ended with the code ${code}; ${remedy}`;
}
