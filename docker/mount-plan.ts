import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { BindMount, Mount } from '../core/system/container.ts';
import { containsPath } from '../core/host/contains-path.ts';
import { UsageError } from '../core/failure.ts';
import { dataDir } from './node-config.ts';

/** A container and the mounts that it asks for. */
export interface MountOwner {
  /** The container's name, which is unique in the cluster. */
  readonly name: string;
  readonly image: string;
  readonly platform?: string | undefined;
  readonly mounts: readonly Mount[];
  /** The volume that disk faults hit; absent for a companion. */
  readonly dataVolume?: string;
}

/** A path in a volume of the run. An empty subpath is the root of the volume. */
export interface Location {
  readonly volume: string;
  readonly subpath: string;
}

export type PlannedMount =
  /** The original on the host: read-only, unless it is a socket or a device. */
  | { readonly kind: 'host'; readonly bind: string }
  | {
      readonly kind: 'volume';
      readonly at: Location;
      readonly target: string;
      readonly readOnly: boolean;
      /** Whether Docker fills an empty volume with the image's files at the target. */
      readonly inheritsImage: boolean;
    };

/** What a location holds before any service starts. */
export interface Seed {
  readonly at: Location;
  readonly from:
    | { readonly kind: 'empty' }
    | { readonly kind: 'directory' | 'file'; readonly path: string }
    /** A directory of an image. Docker itself copies it only to the root of a volume. */
    | ({ readonly kind: 'image'; readonly path: string } & Pick<MountOwner, 'image' | 'platform'>);
}

export interface MountPlan {
  /** The volumes to create, in addition to the nodes' own. */
  readonly volumes: readonly string[];
  readonly seeds: readonly Seed[];
  /** By the name of the owner. Every owner has an entry. */
  readonly mounts: ReadonlyMap<string, readonly PlannedMount[]>;
  /** The paths at which nodes can write to a mount that disk faults do not affect. */
  readonly sharedTargets: readonly string[];
}

/** The `wipe` command of `disk-tool.pl` empties directories with this prefix instead of removing them. */
const subdirectoryPrefix = '.dtest-mount-';

/** Kernel interfaces and runtime state, which cannot be copied. */
const systemPath = /^\/(?:(?:proc|sys)(?:\/.*)?|dev|run|var\/run|var\/lib\/docker(?:\/.*)?)?$/;

/**
 * Decides where each mount of each service lives during a run, so that nothing writes to the user's files or volumes.
 *
 * - Volumes and writable directories that only one node uses are its data, and go on its data volume.
 * - Any other writable bind mount is copied once. Every mount at or below its source uses that copy.
 * - Any other volume is created for the run, and is shared by the services that name it.
 * - An isolated cluster also gets copies of read-only mounts, whose sockets would lead to this machine.
 */
export function planMounts(
  owners: readonly MountOwner[],
  volumePrefix: string,
  { isIsolated = false }: { readonly isIsolated?: boolean } = {},
): MountPlan {
  const uses = owners.flatMap((owner) =>
    owner.mounts.map((mount) => ({
      owner,
      given: mount,
      mount: resolveLinks(mount),
    })),
  );
  if (isIsolated) for (const { mount } of uses) assertCanCopy(mount);
  const data = new Set(uses.filter((use) => isNodeData(use, uses)));
  const copied = uses.flatMap((use) =>
    !data.has(use) && use.mount.kind === 'bind' && (isIsolated || needsCopy(use.mount))
      ? [use.mount.source]
      : [],
  );
  const seeds: Seed[] = [];
  const shared = new Map<unknown, Location>();

  const locateShared = (key: unknown, from: Seed['from']): Location => {
    const known = shared.get(key);
    if (known !== undefined) return known;
    const volume = `${volumePrefix}-mount-${shared.size}`;
    const at = { volume, subpath: from.kind === 'file' ? 'file' : '' };
    shared.set(key, at);
    seeds.push({ at, from });
    return at;
  };
  const locateData = (use: Use, volume: string): Location => {
    const { mount } = use;
    const siblings = [...data].filter(({ owner }) => owner === use.owner);
    const isRoot = siblings.length === 1 || mount.target === dataDir;
    const at = { volume, subpath: isRoot ? '' : `${subdirectoryPrefix}${siblings.indexOf(use)}` };
    const { image, platform } = use.owner;
    const fromImage = { kind: 'image', image, platform, path: mount.target } as const;
    if (mount.kind === 'bind') seeds.push({ at, from: describeSource(mount.source) });
    else seeds.push({ at, from: isRoot ? { kind: 'empty' } : fromImage });
    return at;
  };
  const plan = (use: Use): PlannedMount => {
    const { mount, owner } = use;
    const { target, readOnly } = mount;
    const common = {
      kind: 'volume',
      target,
      readOnly,
      inheritsImage: mount.kind === 'volume',
    } as const;
    if (data.has(use) && owner.dataVolume !== undefined) {
      return { ...common, at: locateData(use, owner.dataVolume) };
    }
    if (mount.kind === 'volume') {
      return { ...common, at: locateShared(mount.name ?? use, { kind: 'empty' }) };
    }
    const [root] = copied
      .filter((path) => containsPath(path, mount.source))
      .sort((one, other) => one.length - other.length);
    if (root === undefined || isSpecial(mount.source))
      return { kind: 'host', bind: formatBind(use.given as BindMount) };
    const { volume, subpath } = locateShared(root, describeSource(root));
    const below = relative(root, mount.source);
    return { ...common, at: { volume, subpath: below === '' ? subpath : below } };
  };

  const mounts = new Map(
    owners.map((owner) => [owner.name, uses.filter((use) => use.owner === owner).map(plan)]),
  );
  const unaffected = uses.filter((use) => !data.has(use) && mayHoldNodeData(use, uses));
  return {
    volumes: [...shared.values()].map(({ volume }) => volume),
    seeds,
    mounts,
    sharedTargets: [...new Set(unaffected.map(({ mount }) => mount.target))],
  };
}

interface Use {
  readonly owner: MountOwner;
  readonly given: Mount;
  /** The same, with the links in its source resolved. */
  readonly mount: Mount;
}

/** Docker follows links in a source on the host, so a link in a copy would lead back to the user's files. */
function resolveLinks(mount: Mount): Mount {
  return mount.kind === 'bind' ? { ...mount, source: resolveRealPath(mount.source) } : mount;
}

function resolveRealPath(path: string): string {
  if (existsSync(path)) return realpathSync(path);
  return join(resolveRealPath(dirname(path)), basename(path));
}

function isNodeData(use: Use, uses: readonly Use[]): boolean {
  const { mount } = use;
  if (!mayHoldNodeData(use, uses) || isProject(mount)) return false;
  return !uses.some((other) => other !== use && overlaps(mount, other.mount));
}

/** Whether a node can write to a volume or a directory. */
function mayHoldNodeData({ owner, mount }: Use, uses: readonly Use[]): boolean {
  if (owner.dataVolume === undefined || mount.readOnly) return false;
  if (mount.kind === 'bind')
    return needsCopy(mount) && describeSource(mount.source).kind !== 'file';
  // A volume such as /app/node_modules only hides a part of the source code that is mounted at /app.
  return !uses.some(
    (other) =>
      other.owner === owner &&
      isProject(other.mount) &&
      mount.target === join(other.mount.target, 'node_modules'),
  );
}

function overlaps(mount: Mount, other: Mount): boolean {
  if (mount.kind === 'volume') {
    return other.kind === 'volume' && mount.name !== null && other.name === mount.name;
  }
  return (
    other.kind === 'bind' &&
    !other.containsProject &&
    (containsPath(other.source, mount.source) || containsPath(mount.source, other.source))
  );
}

function isProject(mount: Mount): boolean {
  return mount.kind === 'bind' && mount.containsProject;
}

function needsCopy(mount: Mount): boolean {
  return mount.kind === 'bind' && !mount.readOnly && canCopy(mount);
}

function canCopy({ source }: BindMount): boolean {
  return !isSpecial(source) && !systemPath.test(source);
}

function assertCanCopy(mount: Mount): void {
  if (mount.kind !== 'bind' || canCopy(mount)) return;
  throw new UsageError(
    `expected only mounts that dtest can copy, because generated requests must not reach this machine, got ${mount.source}; remove that mount, or leave its service out`,
  );
}

/** A socket, a device or a pipe. */
function isSpecial(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && !stats.isFile() && !stats.isDirectory();
}

/** Docker treats a missing source as an empty directory. */
function describeSource(path: string): Seed['from'] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return { kind: 'empty' };
  return { kind: stats.isDirectory() ? 'directory' : 'file', path };
}

function formatBind({ source, target, readOnly, options }: BindMount): string {
  const access = isSpecial(source) && !readOnly ? 'rw' : 'ro';
  return `${source}:${target}:${[access, ...options].join(',')}`;
}
