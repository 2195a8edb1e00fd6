// Prepares a release of Go for the simulator, once for each machine.
import { existsSync, globSync, readFileSync, symlinkSync, utimesSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { messageOf } from '../../../core/failure.ts';
import { type GoToolchain, buildGoProgram, getGoCache } from '../../../core/host/go-build.ts';
import type { Build, GoOptions } from '../../../core/host/go-command.ts';
import { runAlone } from '../linux/run-alone.ts';
import { createDraftInside, createFile, overwriteInside } from '../../../core/host/files.ts';
import { createGoGuest } from './guest.ts';
import { createOverlay, guestDirectory } from './overlay.ts';

/** A program that shows whether the overlay works. */
export interface SelfTest {
  readonly path: string;
  /** That of Go. */
  readonly version: string;
  /** The file that records its success. */
  readonly passedPath: string;
}

export interface PreparedToolchain {
  /** Its directory in the cache, which has the overlay and the sources of the self-tests. */
  readonly cache: string;
  /** These build with the overlay. */
  readonly options: GoOptions;
  /** Absent once it has passed. */
  readonly selfTest?: SelfTest;
}

/** The variables with which a self-test is built. */
export const outsideModules = { GOFLAGS: '-mod=', GOWORK: 'off', GO111MODULE: 'off' } as const;

/** Writes the overlay of a new toolchain, and builds its self-test. */
export function* prepareToolchain(toolchain: GoToolchain): Build<PreparedToolchain> {
  const overlay = createOverlay(toolchain);
  const cache = getGoCache(toolchain, [...overlay], process.env.GOEXPERIMENT);
  // Go refuses an overlay in its module cache, where it keeps the toolchains that it has downloaded.
  const root = join(cache, 'root');
  const options = {
    go: join(toolchain.root, 'bin', 'go'),
    // The program must not depend on its directory, its commit or the address at which it is loaded.
    flags: [
      '-overlay',
      join(cache, 'overlay.json'),
      '-trimpath',
      '-buildvcs=false',
      '-buildmode=exe',
      '-race=false',
      '-covermode=set',
    ],
    env: {
      GOROOT: root,
      GOTOOLCHAIN: 'local',
      CGO_ENABLED: '0',
      GOOS: 'linux',
      GOARCH: toolchain.arch,
    },
  };
  const passedPath = join(cache, 'tested');
  if (existsSync(passedPath)) return { cache, options };

  // Another process may be building with these files.
  const publish = (name: string, create: (path: string) => void): string => {
    using draft = createDraftInside(cache);
    create(draft.path);
    return draft.publish(name);
  };
  const write = (name: string, text: string): string =>
    publish(name, (path) => {
      // A power loss must not leave an empty file in a cache that is marked as tested.
      createFile(path, text, { flush: true });
      // Go does not index a file of the last two seconds, and then misses a package that is only in the overlay.
      utimesSync(path, 1, 1);
    });
  publish('root', (path) => symlinkSync(toolchain.root, path));
  const replacements = [...overlay].map(
    ([file, text]) =>
      [
        join(root, 'src', file),
        text === null ? '' : write(file.replaceAll('/', '-'), text),
      ] as const,
  );
  write('overlay.json', JSON.stringify({ Replace: Object.fromEntries(replacements) }));
  write('self-test.go', readFileSync(join(guestDirectory, 'self-test/main.go'), 'utf8'));
  write('race-test.go', readFileSync(join(guestDirectory, 'race-test/main.go'), 'utf8'));
  const env = { ...options.env, ...outsideModules };
  const { version } = toolchain;
  try {
    const source = { directory: cache, path: 'self-test.go' };
    const { path } = yield* buildGoProgram(source, { ...options, env });
    return { cache, options, selfTest: { path, version, passedPath } };
  } catch (error) {
    throw createSelfTestError(version, messageOf(error));
  }
}

/** Throws unless a program of the toolchain repeats from its seed. */
export function runSelfTest({ path, version, passedPath }: SelfTest): void {
  if (existsSync(passedPath)) return;
  try {
    const [first, again, other] = [1, 1, 2].map((seed) => runAlone(createGoGuest(path), seed));
    if (first?.code !== 0) throw new Error(`The test program failed:\n${first?.log ?? ''}`);
    if (first.log !== again?.log) throw new Error('Two runs of one seed differed.');
    if (first.log === other?.log) throw new Error('Two seeds gave the same run.');
  } catch (error) {
    throw createSelfTestError(version, messageOf(error));
  }
  overwriteInside(dirname(passedPath), basename(passedPath), '');
}

function createSelfTestError(version: string, detail: string): Error {
  return new Error(
    `${version} failed the simulator's self-test; use another release of Go, or --world local. ${detail}`,
  );
}

/**
 * Returns a stand-in for GOROOT with an empty file for each source of the standard library. A run asks
 * only whether a file belongs to that library, and Docker on a Mac cannot mount the usual places of Go.
 */
export function createOutline({ root, version }: GoToolchain): string {
  const outline = getGoCache('outline', root, version);
  const completeFile = 'complete';
  if (existsSync(join(outline, completeFile))) return outline;
  const sources = globSync('src/**/*.go', { cwd: root, exclude: ['**/*_test.go', '**/testdata'] });
  for (const source of [...sources, completeFile]) overwriteInside(outline, source, '');
  return outline;
}
