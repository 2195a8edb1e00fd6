// Builds a system's Go package, and keeps the programs in dtest's cache.
import { hash } from 'node:crypto';
import { linkSync, mkdirSync, readFileSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../failure.ts';
import { getCacheDirectory } from './platform.ts';
import type { GoPackage } from '../system/system.ts';
import { type Build, type GoOptions, buildBlocking, runGo } from './go-command.ts';
import { createDraftInside, removeInsideSync } from './files.ts';

export interface GoToolchain {
  /** Such as `go1.26.3`. */
  readonly version: string;
  readonly minor: number;
  readonly root: string;
  readonly arch: string;
  readonly moduleCache: string;
}

export interface BuiltProgram {
  /** The file is never changed, so a later build does not affect a run. */
  readonly path: string;
  readonly sha256: string;
}

/** Returns the toolchain that builds a package, which its go.mod may choose. */
export function findToolchain(source: GoPackage): GoToolchain {
  const flags = ['GOVERSION', 'GOROOT', 'GOHOSTARCH', 'GOMODCACHE'];
  const [version = '', root = '', arch = '', moduleCache = ''] = runGo('env', source, {
    flags,
  }).split('\n');
  return { version, minor: Number(/go1\.(\d+)/.exec(version)?.[1]), root, arch, moduleCache };
}

/** Returns a directory of dtest's cache that depends on these values. */
export function getGoCache(...key: readonly unknown[]): string {
  const directory = join(
    getCacheDirectory(),
    'go',
    hash('sha256', JSON.stringify(key)).slice(0, 16),
  );
  mkdirSync(directory, { recursive: true });
  utimesSync(directory, new Date(), new Date());
  return directory;
}

/** An older build is removed once no command has asked for it in this time. */
const maxUnusedMs = 7 * 24 * 3600 * 1000;

/** Removes the directories that a moved project or an upgrade has left, and the old builds of one that is in use. */
function pruneCache(inUse: string): void {
  for (const directory of [inUse, dirname(inUse)]) {
    for (const name of readdirSync(directory)) {
      const usedMs =
        statSync(join(directory, name), { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
      if (Date.now() - usedMs > maxUnusedMs) removeInsideSync(directory, name);
    }
  }
}

export function* buildGoProgram(source: GoPackage, options: GoOptions = {}): Build<BuiltProgram> {
  const cache = getGoCache(source, options);
  const builds = readdirSync(cache)
    .map((name) => ({
      name,
      usedMs: statSync(join(cache, name), { throwIfNoEntry: false })?.mtimeMs ?? 0,
    }))
    .sort((one, other) => other.usedMs - one.usedMs);
  using draft = createDraftInside(cache);
  const output = draft.path;
  // Go does not link again if the output is up to date, and otherwise replaces it.
  const latest = builds.find(({ name }) => !name.startsWith('.'));
  if (latest !== undefined) linkSync(join(cache, latest.name), output);
  yield [source, { ...options, flags: [...(options.flags ?? []), '-o', output] }];
  const content = readFileSync(output);
  if (content.toString('latin1', 0, 7) === '!<arch>')
    throw new UsageError(`expected \`go\` to name a main package, got the library ${source.path}`);
  const sha256 = hash('sha256', content);
  const path = draft.publish(sha256.slice(0, 16));
  utimesSync(path, new Date(), new Date());
  pruneCache(cache);
  return { path, sha256 };
}

const ordinaryBuilds = new WeakMap<GoPackage, BuiltProgram>();

/** Builds a program for the real worlds, once for each time that its system is loaded. */
export function buildOrdinaryProgram(source: GoPackage): BuiltProgram {
  return buildBlocking(createOrdinaryBuild(source));
}

export function* createOrdinaryBuild(source: GoPackage): Build<BuiltProgram> {
  const program = ordinaryBuilds.get(source) ?? (yield* buildGoProgram(source));
  ordinaryBuilds.set(source, program);
  return program;
}
