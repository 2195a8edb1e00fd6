import type Docker from 'dockerode';
import { join } from 'node:path/posix';
import { settleAll } from '../core/concurrent/settle-all.ts';
import { demultiplex, tailOf } from './demultiplex.ts';
import type { Engine } from './engine.ts';
import type { MountPlan, PlannedMount, Seed } from './mount-plan.ts';

/** A container's mounts, as the Docker API takes them. */
export interface PreparedMounts {
  readonly binds: readonly string[];
  readonly volumes: readonly Docker.MountSettings[];
}

/** Returns the mounts of the container of that name. Throws if the plan does not include it. */
type GetMounts = (name: string) => PreparedMounts;

export interface MountOptions {
  readonly helperImage: string;
  readonly labels: Record<string, string>;
  readonly report: (message: string) => void;
}

const maxCopyMb = 2048;
const copyTimeoutMs = 600_000;

/** Arguments: the kind of seed and the destination. The source is at /from. */
const seedScript = `set -e
if [ "$1" = empty ]; then mkdir -p "$2"; chmod 777 "$2"; exit; fi
size=$(du -sm /from | cut -f1)
if [ "$size" -gt ${maxCopyMb} ]; then echo "it has $size MB, and the limit is ${maxCopyMb} MB"; exit 1; fi
cp -aT /from "$2"`;

/** Creates and fills the volumes of a plan. They carry the cluster's labels and are removed with it. */
export async function prepareMounts(
  engine: Engine,
  plan: MountPlan,
  options: MountOptions,
): Promise<GetMounts> {
  const { docker } = engine;
  await settleAll(
    plan.volumes.map((Name) => docker.createVolume({ Name, Labels: options.labels })),
  );
  // Seeds of one volume run in order, those of different volumes concurrently.
  const byVolume = Map.groupBy(plan.seeds, ({ at }) => at.volume);
  await settleAll(
    [...byVolume.values()].map(async (seeds) => {
      for (const seed of seeds) await applySeed(engine, seed, options);
    }),
  );
  const prepared = new Map<string, PreparedMounts>();
  for (const [name, mounts] of plan.mounts) prepared.set(name, await convertMounts(docker, mounts));
  return (name) => {
    const mounts = prepared.get(name);
    if (mounts !== undefined) return mounts;
    throw new Error(`Expected the mounts of ${name} to be planned, but they were not.`);
  };
}

/** Copies in a container, which preserves ownership and can read files that the user cannot. */
async function applySeed(
  { docker, streams }: Engine,
  { at, from }: Seed,
  options: MountOptions,
): Promise<void> {
  const binds = [`${at.volume}:/to`];
  if (from.kind === 'image') {
    const extracted = `${at.volume}${at.subpath}`;
    await extractFromImage(docker, from, extracted, options);
    binds.push(`${extracted}:/from:ro`);
  } else if (from.kind !== 'empty') {
    options.report(`copying ${from.path}, so that the run does not write to it`);
    binds.push(`${from.path}:/from:ro`);
  }
  const container = await docker.createContainer({
    Image: options.helperImage,
    Labels: options.labels,
    Cmd: ['sh', '-c', seedScript, 'sh', from.kind, join('/to', at.subpath)],
    HostConfig: { NetworkMode: 'none', Binds: binds, SecurityOpt: ['label=disable'] },
  });
  await container.start();
  const abortSignal = AbortSignal.timeout(copyTimeoutMs);
  const { StatusCode: exitCode } = (await streams
    .getContainer(container.id)
    .wait({ abortSignal })) as {
    readonly StatusCode: number;
  };
  if (exitCode === 0) return;
  const output = demultiplex(await container.logs({ stdout: true, stderr: true, follow: false }));
  const source = from.kind === 'empty' ? at.volume : from.path;
  throw new Error(
    `Expected to copy the mount ${source} for the run, but could not: ${tailOf(output, 500).trim()}. ` +
      'Use a named volume, or mount it read-only (:ro), which only the workload api copies.',
  );
}

/** Docker copies an image's directory into an empty volume when it creates a container. */
async function extractFromImage(
  docker: Docker,
  { image, platform, path }: Extract<Seed['from'], { readonly kind: 'image' }>,
  volume: string,
  { labels }: MountOptions,
): Promise<void> {
  await docker.createVolume({ Name: volume, Labels: labels });
  await docker.createContainer({
    Image: image,
    ...(platform === undefined ? {} : { platform }),
    Labels: labels,
    Entrypoint: ['never-started'],
    HostConfig: { NetworkMode: 'none', Binds: [`${volume}:${path}`] },
  });
}

/** Docker before API 1.45 mounts only whole volumes, so a subpath is bound from the volume's path on the daemon's host. */
async function convertMounts(
  docker: Docker,
  mounts: readonly PlannedMount[],
): Promise<PreparedMounts> {
  const binds: string[] = [];
  const volumes: Docker.MountSettings[] = [];
  for (const mount of mounts) {
    if (mount.kind === 'host') {
      binds.push(mount.bind);
      continue;
    }
    const { at, target, readOnly, inheritsImage } = mount;
    if (at.subpath === '') {
      const VolumeOptions = { NoCopy: !inheritsImage } as NonNullable<
        Docker.MountSettings['VolumeOptions']
      >;
      volumes.push({
        Type: 'volume',
        Source: at.volume,
        Target: target,
        ReadOnly: readOnly,
        VolumeOptions,
      });
      continue;
    }
    const { Mountpoint: root } = await docker.getVolume(at.volume).inspect();
    binds.push(`${join(root, at.subpath)}:${target}:${readOnly ? 'ro' : 'rw'}`);
  }
  return { binds, volumes };
}
