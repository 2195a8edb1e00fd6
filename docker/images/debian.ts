import type Docker from 'dockerode';
import { execa } from 'execa';
import { addAbortListener } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { getArch, getCacheDirectory, isLinux, isRootUser } from '../../core/host/platform.ts';
import type { Report } from './events.ts';
import { imageId, importImage } from './pull-and-build.ts';
import { killAfterExit } from '../../core/host/watchdog.ts';
import { sendToGroup } from '../../worlds/local/process-group.ts';
import { getAbortSignal } from '../engine.ts';

/** The base of every image if no registry is reachable. */
export const debianReference = 'dtest/debian:bookworm';

const bootstrapTimeoutMs = 900_000;

/**
 * Builds a minimal Debian as a tar file. File modes must not depend on the user's umask.
 * `--one-file-system` is needed because an interrupted debootstrap leaves /proc mounted. A signal
 * without a trap would skip the EXIT trap.
 */
const bootstrapScript = `
set -eu
umask 022
tar=$1
root=$(mktemp -d "$tar.XXXXXX")
trap 'rm -rf --one-file-system "$root" "$tar.part.$$"' EXIT
trap 'exit 1' HUP INT PIPE TERM
chmod 755 "$root"
debootstrap --variant=minbase bookworm "$root" 1>&2
rm -rf "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/*
rm -rf "$root"/usr/share/doc/* "$root"/usr/share/man/* "$root"/usr/share/info/* "$root"/usr/share/locale/*
tar -C "$root" --numeric-owner -cf "$tar.part.$$" .
mv "$tar.part.$$" "$tar"
`;

/**
 * Ensures that Docker has the Debian base image, building it with debootstrap and importing it if
 * necessary, and returns its reference. Rejects with what is missing if it cannot be built.
 */
export async function ensureDebian(docker: Docker, report: Report): Promise<string> {
  if ((await imageId(docker, debianReference)) !== undefined) return debianReference;
  const tar = join(getCacheDirectory(), `debian-bookworm-${getArch()}.tar`);
  if (!existsSync(tar)) {
    const missing = await explainNoBootstrap();
    if (missing !== null) throw new Error(missing);
    report("making a base image from Debian's packages …");
    await bootstrap(tar, getAbortSignal(docker));
  }
  report(`importing ${debianReference} …`);
  await importImage(docker, tar, debianReference);
  return debianReference;
}

async function bootstrap(tar: string, signal: AbortSignal | undefined): Promise<void> {
  await mkdir(getCacheDirectory(), { recursive: true });
  const child = execa('sh', ['-c', bootstrapScript, 'sh', tar], {
    detached: true,
    reject: false,
    all: true,
  });
  // The whole group gets SIGTERM, so that debootstrap unmounts before the script removes its files.
  killAfterExit(child.nodeChildProcess, 'TERM');
  const timeout = AbortSignal.timeout(bootstrapTimeoutMs);
  const ending = AbortSignal.any([timeout, signal ?? timeout]);
  using _ = addAbortListener(ending, () => {
    if (child.pid !== undefined) sendToGroup(child.pid, 'SIGTERM');
  });
  const result = await child;
  signal?.throwIfAborted();
  if (result.failed) {
    const end = result.all.split('\n').slice(-10).join('\n');
    const reason = timeout.aborted ? 'it timed out' : result.shortMessage;
    throw new Error(
      `debootstrap failed (${reason ?? 'no reason given'}). The end of its output:\n${end}`,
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
  if (found.failed) {
    return 'debootstrap is not on PATH: run apt-get install debootstrap, or connect to a registry.';
  }
  if (!isRootUser()) {
    return 'debootstrap needs root: run dtest once as root (sudo dtest run --world docker), to build the images, or connect to a registry.';
  }
  return null;
}
