import type Docker from 'dockerode';
import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { getArch, getHomeDirectory, isLinux, isRootUser } from '../../core/platform.ts';
import { imageId, importImage } from './pull-and-build.ts';
import { type Report, withProgress } from './progress.ts';

/** The base of every image if no registry is reachable. */
export const debianReference = 'dtest/debian:bookworm';

const bootstrapTimeoutMs = 900_000;

/**
 * Builds a minimal Debian as a tar file. File modes must not depend on the user's umask.
 * `--one-file-system` is needed because an interrupted debootstrap leaves /proc mounted.
 */
const bootstrapScript = `
set -eu
umask 022
tar=$1
root=$(mktemp -d "$tar.XXXXXX")
trap 'rm -rf --one-file-system "$root" "$tar.part.$$"' EXIT
chmod 755 "$root"
debootstrap --variant=minbase bookworm "$root" 1>&2
rm -rf "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/*
rm -rf "$root"/usr/share/doc/* "$root"/usr/share/man/* "$root"/usr/share/info/* "$root"/usr/share/locale/*
tar -C "$root" --numeric-owner -cf "$tar.part.$$" .
mv "$tar.part.$$" "$tar"
`;

/** The directory that caches slow build artifacts between runs. */
export function cacheDirectory(): string {
  const home = process.env.XDG_CACHE_HOME;
  return join(
    home === undefined || home === '' ? join(getHomeDirectory(), '.cache') : home,
    'dtest',
  );
}

/**
 * Ensures that Docker has the Debian base image, building it with debootstrap and importing it if
 * necessary, and returns its reference. Rejects with what is missing if it cannot be built.
 */
export async function ensureDebian(docker: Docker, report: Report): Promise<string> {
  if ((await imageId(docker, debianReference)) !== undefined) return debianReference;
  const tar = join(cacheDirectory(), `debian-bookworm-${getArch()}.tar`);
  if (!existsSync(tar)) {
    await withProgress("making a base image from Debian's packages", report, () => bootstrap(tar));
  }
  await withProgress(`importing ${debianReference}`, report, () =>
    importImage(docker, tar, debianReference),
  );
  return debianReference;
}

async function bootstrap(tar: string): Promise<void> {
  const missing = await explainNoBootstrap();
  if (missing !== null) throw new Error(missing);
  await mkdir(cacheDirectory(), { recursive: true });
  const result = await execa('sh', ['-c', bootstrapScript, 'sh', tar], {
    timeout: bootstrapTimeoutMs,
    reject: false,
    all: true,
  });
  if (result.failed) {
    const end = result.all.split('\n').slice(-10).join('\n');
    throw new Error(
      `debootstrap failed (${result.shortMessage ?? 'no reason given'}). The end of its output:\n${end}`,
      { cause: result },
    );
  }
}

/** Returns why the base image cannot be built here, with the remedy, or null if it can. */
export async function explainNoBootstrap(): Promise<string | null> {
  if (!isLinux()) {
    return "A base image can be made from Debian's packages on Linux only; connect to a registry.";
  }
  const found = await execa('debootstrap', ['--version'], { reject: false, timeout: 10_000 });
  const path = `PATH is ${process.env.PATH ?? 'not set'}`;
  if (found.failed) {
    return `debootstrap is not installed (${path}): run apt-get install debootstrap, or connect to a registry.`;
  }
  if (!isRootUser()) {
    return 'debootstrap needs root: run dtest once as root (sudo dtest run --world docker), to build the images, or connect to a registry.';
  }
  return null;
}
