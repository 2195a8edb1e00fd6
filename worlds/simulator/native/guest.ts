// Any Linux program as a guest of the simulated Linux.
import { realpathSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { containsPath } from '../../../core/host/contains-path.ts';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';
import { toName } from '../linux/abi.ts';
import { CallError } from '../linux/errors.ts';
import {
  install,
  installProgram,
  installSystemFiles,
  isReadable,
  makeDirectories,
  virtualPaths,
} from '../linux/files/initial-files.ts';
import type { FileSystem } from '../linux/files/file-system.ts';
import { type Directory, Symlink } from '../linux/files/inodes.ts';
import type { Guest, ProgramOptions } from '../linux/guest.ts';
import { buildGuest } from './build.ts';
import { CrashStacks } from './debugging/crash-stacks.ts';
import { classifyPath } from '../linux/files/data-paths.ts';
import { installKernelFiles } from '../linux/processes/kernel-files.ts';
import { showRealFiles } from '../linux/files/real-files.ts';
import { Limits } from './limits.ts';
import type { Kernel } from '../linux/processes/state.ts';
import type { Executable } from '../linux/processes/loader.ts';
import { findExecutable } from './loader/executable.ts';
import { ProgramFiles } from './program-files.ts';
import { NativeProgram } from './program.ts';
import { type StallOptions, createThreadStalls, noStall } from './stalls.ts';

export interface NativeGuestOptions {
  readonly programFiles?: ProgramFiles;
  /** A program that dtest has built, which the command calls `program`. */
  readonly executable?: string | undefined;
  readonly limits?: Limits;
  /** Default: threads never stall. */
  readonly stalls?: StallOptions | undefined;
}

/** These say where programs and their libraries are. Any other variable would make a seed depend on the shell. */
export const inheritedVariables =
  /^(?:PATH|LD_LIBRARY_PATH|CLASSPATH|VIRTUAL_ENV|CONDA_PREFIX|PYTHON(?:PATH|HOME)|NODE_PATH|GEM_(?:HOME|PATH)|JAVA_HOME|DOTNET_ROOT|(?:PY|RB|NOD|J)ENV_(?:ROOT|VERSION)|(?:ASDF|MISE)_DATA_DIR)$/;

/** Returns the variables that every native program gets, unless its system sets them. */
export function inheritEnvironment(): Record<string, string> {
  const names = Object.keys(process.env)
    .filter((name) => inheritedVariables.test(name))
    .sort();
  return {
    PATH: '/usr/local/bin:/usr/bin:/bin',
    HOME: virtualPaths.home,
    USER: 'user',
    LANG: 'C.UTF-8',
    // Otherwise glibc looks for /etc/localtime whenever it formats a time.
    TZ: 'UTC',
    ...Object.fromEntries(names.map((name) => [name, process.env[name] ?? ''])),
  };
}

export function createNativeGuest({
  executable,
  stalls,
  programFiles = new ProgramFiles(),
  limits = new Limits(),
}: NativeGuestOptions = {}): Guest {
  const guestPath = buildGuest();
  const inherited = inheritEnvironment();
  const crashStacks = new CrashStacks();
  let cwdPath: string = virtualPaths.home;
  let running: Kernel | undefined;
  return {
    install(files, installation) {
      if (installation.cwd !== undefined) cwdPath = realpathSync(installation.cwd);
      showRealFiles(files, cwdPath, (path, names) => programFiles.addListing(path, names));
      installKernelFiles(files, () => running?.current);
      installSystemFiles(files, installation);
      linkHome(files, cwdPath);
      if (executable !== undefined) installProgram(files, executable);
      const project = toName(cwdPath);
      files.disk.classify = (path) => classifyPath(path, project);
    },
    start(given) {
      const { time, machine } = given;
      const cwd = makeDirectories(machine.files, cwdPath);
      const options = { ...given, environment: { ...inherited, ...given.environment } };
      const drawStall = createThreadStalls(time, machine.rng.split('threads'), stalls);
      return new NativeProgram({
        ...options,
        guestPath,
        programFiles,
        cwd,
        limits,
        crashStacks,
        stalls: (site) => (machine.slowParts?.isCalm === true ? noStall : drawStall(site)),
        findExecutable: () => searchPath(options, cwd),
        onTurn: (kernel) => void (running = kernel),
      });
    },
  };
}

/**
 * Tools such as Cargo and pip keep programs in the user's home, whose path differs between machines
 * and would change a seed's run. A program therefore gets a fixed path that links to it.
 */
function linkHome(files: FileSystem, cwd: string): void {
  const home = process.env.HOME ?? '';
  const isInFixedHome = (path: string): boolean => containsPath(virtualPaths.home, path);
  if (!isAbsolute(home) || !isReadable(home) || [cwd, home, realpathSync(home)].some(isInFixedHome))
    return;
  install(files, virtualPaths.home, new Symlink(toName(home)));
}

function searchPath({ command, environment, machine }: ProgramOptions, cwd: Directory): Executable {
  const [name = ''] = command;
  const paths = name.includes('/')
    ? [name]
    : (environment.PATH ?? '').split(':').map((directory) => join(directory, name));
  let problem = 'ENOENT';
  for (const path of paths) {
    try {
      return findExecutable({ files: machine.files, cwd }, toName(path), command.map(toName));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.message !== 'ENOENT') problem = error.message;
    }
  }
  throw new UnsupportedUse(
    `expected the command of ${machine.hostname} to name an executable file, got "${name}" (${problem}); build or install it, or correct its path`,
  );
}
