import type Docker from 'dockerode';
import { readFile } from 'node:fs/promises';
import { messageOf } from '../core/message-of.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { settleAll } from '../core/concurrent/settle-all.ts';
import { type DataAccess, type DiskTool, diskToolPath } from '../worlds/local/storage/disk-tool.ts';
import { ignoreStatus } from './errors.ts';
import { execute } from './execute.ts';
import { createTar } from './tar.ts';

export interface DisksSpec {
  readonly name: string;
  readonly image: string;
  readonly labels: Record<string, string>;
  /** The names of the volumes to create for the nodes. */
  readonly volumes: ReadonlyMap<NodeId, string>;
  /** Why plain volumes must be used instead of loop devices, or null. */
  readonly unwanted: string | null;
}

/** Capabilities that allow changing the files of any user. */
const fileCapabilities = ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'];

/** The only devices that the container may open are loop devices and `/dev/loop-control`. */
const mountPrivileges = {
  CapAdd: [...fileCapabilities, 'SYS_ADMIN'],
  DeviceCgroupRules: ['b 7:* rw', 'c 10:237 rw'],
  Binds: ['/dev:/dev'],
  SecurityOpt: ['no-new-privileges', 'apparmor=unconfined'],
};

/**
 * Creates the nodes' volumes, and one helper container that mounts and modifies them all. If Docker
 * allows it, each volume is a file system on a loop device, which the kernel frees when the
 * cluster's containers are removed.
 */
export async function startDisks(
  docker: Docker,
  spec: DisksSpec,
): Promise<ReadonlyMap<NodeId, DataAccess>> {
  if (spec.unwanted !== null) return createPlainDisks(docker, spec, spec.unwanted);
  const devices = await createLoopDevices(docker, spec).catch(messageOf);
  if (typeof devices === 'string') {
    await ignoreStatus(docker.getContainer(spec.name).remove({ force: true, v: true }), 404);
    return createPlainDisks(docker, spec, `Docker cannot mount one (${devices})`);
  }
  for (const { volume, device } of devices) {
    await docker.createVolume({
      Name: volume,
      Labels: spec.labels,
      DriverOpts: { type: 'ext4', device },
    });
  }
  return new Map(devices.map(({ id, tool }) => [id, { tool, noVolume: null }]));
}

async function createLoopDevices(docker: Docker, spec: DisksSpec) {
  await docker.createVolume({ Name: spec.name, Labels: spec.labels });
  const toolFor = await startDiskHelper(docker, spec, {
    ...mountPrivileges,
    Mounts: [{ Type: 'volume', Source: spec.name, Target: '/disks' }],
  });
  return settleAll(
    [...spec.volumes].map(async ([id, volume]) => {
      const tool = toolFor(id);
      return { id, volume, tool, device: await tool('create') };
    }),
  );
}

async function createPlainDisks(
  docker: Docker,
  spec: DisksSpec,
  noVolume: string,
): Promise<ReadonlyMap<NodeId, DataAccess>> {
  const volumes = [...spec.volumes];
  for (const [, volume] of volumes)
    await docker.createVolume({ Name: volume, Labels: spec.labels });
  const toolFor = await startDiskHelper(docker, spec, {
    CapAdd: fileCapabilities,
    Mounts: volumes.map(([id, volume]) => ({
      Type: 'volume',
      Source: volume,
      Target: `/disks/${id}/data`,
    })),
  });
  return new Map(volumes.map(([id]) => [id, { tool: toolFor(id), noVolume }]));
}

async function startDiskHelper(
  docker: Docker,
  { name, image, labels, volumes }: DisksSpec,
  config: Docker.HostConfig,
): Promise<(id: NodeId) => DiskTool> {
  const container = await docker.createContainer({
    name,
    Image: image,
    Labels: labels,
    HostConfig: { NetworkMode: 'none', CapDrop: ['ALL'], ...config },
  });
  const program = {
    path: 'disk-tool.pl',
    mode: 0o644,
    content: await readFile(diskToolPath, 'utf8'),
  };
  const homes = [...volumes.keys()].map((id) => ({ path: `disks/${id}/`, mode: 0o755 }));
  await container.putArchive(await createTar([program, ...homes]), { path: '/' });
  await container.start();
  return (id) =>
    (...args) =>
      execute(container, ['perl', '/disk-tool.pl', `/disks/${id}`, ...args.map(String)]);
}
