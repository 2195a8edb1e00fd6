/**
 * The facts about the platform on which dtest runs. No other module reads them from Node.js or names
 * /proc and /sys (`oxlint.config.ts`), so `DTEST_PLATFORM` can replace them in tests and in
 * `.ci/emulate`. Every call reads the variable again.
 */
import { mkdirSync, readFileSync, readlinkSync, symlinkSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { join } from 'node:path';

/** The facts in which an emulated platform differs from the real one. */
interface Emulation {
  readonly os?: NodeJS.Platform;
  readonly arch?: NodeJS.Architecture;
  /** What `unshare` prints where user namespaces are denied. */
  readonly namespaceError?: string;
  readonly sysctls?: Readonly<Record<string, string>>;
}

const emulations = new Map<string, Emulation>([
  ['', {}],
  ['macos', { os: 'darwin', arch: 'arm64' }],
  [
    'ubuntu',
    {
      namespaceError: 'unshare: write failed /proc/self/uid_map: Operation not permitted',
      sysctls: { 'kernel.apparmor_restrict_unprivileged_userns': '1' },
    },
  ],
]);

function getEmulation(): Emulation {
  const name = process.env.DTEST_PLATFORM ?? '';
  const emulation = emulations.get(name);
  if (emulation !== undefined) return emulation;
  throw new Error(`expected DTEST_PLATFORM to be macos, ubuntu or empty, got "${name}"`);
}

export function getOs(): NodeJS.Platform {
  return getEmulation().os ?? process.platform;
}

export function getArch(): NodeJS.Architecture {
  return getEmulation().arch ?? process.arch;
}

export function isLinux(): boolean {
  return getOs() === 'linux';
}

/** Returns the path of a file in /proc. Outside Linux it does not exist, also in an emulation. */
export function procPath(relativePath: string | number = ''): string {
  return toKernelPath(`/proc/${relativePath}`);
}

/** Returns the path of a file in /sys. Outside Linux it does not exist, also in an emulation. */
export function sysPath(relativePath: string): string {
  return toKernelPath(`/sys/${relativePath}`);
}

function toKernelPath(path: string): string {
  return isLinux() ? path : `/nonexistent${path}`;
}

/** Reads a Linux kernel parameter, such as `user.max_user_namespaces`. Undefined if there is none. */
export function readSysctl(name: string): string | undefined {
  const emulated = getEmulation().sysctls?.[name];
  if (emulated !== undefined) return emulated;
  try {
    return readFileSync(procPath(`sys/${name.replaceAll('.', '/')}`), 'utf8').trim();
  } catch {
    return undefined;
  }
}

/** The error with which the emulated platform denies user namespaces, whatever the kernel allows. */
export function getEmulatedNamespaceError(): string | undefined {
  return getEmulation().namespaceError;
}

/** The inode number of this process's PID namespace; undefined on systems without them. */
export function readPidNamespace(): string | undefined {
  try {
    return /\d+/.exec(readlinkSync(procPath('self/ns/pid')))?.[0];
  } catch {
    return undefined;
  }
}

/** 0 on Windows, which has no user IDs. */
export function getUserId(): number {
  return process.getuid?.() ?? 0;
}

/** 0 on Windows, which has no group IDs. */
export function getGroupId(): number {
  return process.getgid?.() ?? 0;
}

export function isRootUser(): boolean {
  return process.getuid?.() === 0;
}

/** macOS changes the host name with the network. */
export function getHostname(): string {
  return hostname();
}

/**
 * Identifies this machine under any host name, at least until it restarts. Linux has a boot ID, which
 * copies of a disk image do not share. Elsewhere, a random ID is kept in `stateDir`. Undefined if
 * that fails.
 */
export function getMachineId(stateDir: string): string | undefined {
  if (isLinux()) return readSysctl('kernel.random.boot_id');
  // A symbolic link is created together with its content, so concurrent runs agree on one ID.
  const path = join(stateDir, 'machine-id');
  try {
    mkdirSync(stateDir, { recursive: true, mode: 0o700 });
    symlinkSync(crypto.randomUUID(), path);
  } catch {
    // It usually exists already.
  }
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

/** A container's user may have neither `HOME` nor an entry in /etc/passwd. Docker then uses `/`. */
export function getHomeDirectory(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

/** The directory that caches slow build artifacts between runs. */
export function getCacheDirectory(): string {
  const home = process.env.XDG_CACHE_HOME;
  return join(
    home === undefined || home === '' ? join(getHomeDirectory(), '.cache') : home,
    'dtest',
  );
}
