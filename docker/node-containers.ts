import type Docker from 'dockerode';
import { basename, dirname } from 'node:path/posix';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../core/cluster/cluster.ts';
import type { Container } from '../core/system/container.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { StartKind } from '../core/cluster/incarnation-start.ts';
import { sameData } from '../core/collections/same-data.ts';
import type { PortSpec } from '../core/system/system.ts';
import type { Version } from './container-node.ts';
import type { Reach } from './endpoint.ts';
import type { Engine } from './engine.ts';
import { toCreateOptions, toHostConfig } from './container-options.ts';
import type { LinkEnd } from '../worlds/links/link-end.ts';
import type { Program } from '../worlds/local/node-start.ts';
import { snapshotLabel } from './labels.ts';
import type { PreparedMounts } from './mounts.ts';
import { dataDir } from './node-config.ts';
import { createShell } from './shell.ts';
import { type TarEntry, createTar } from './tar.ts';

/** Rotation would discard evidence. These options override a limit in the daemon's configuration. */
const logFiles = { 'max-size': '1000g', 'max-file': '2' };

export interface PodSpec {
  readonly id: NodeId;
  readonly name: string;
  readonly labels: Record<string, string>;
  readonly network: string;
  /** The DNS names of the node. Default: its ID. */
  readonly aliases?: readonly string[];
  /** Default: its ID. */
  readonly hostname?: string | undefined;
  /** Entries of `/etc/hosts`, as `host:address`. */
  readonly extraHosts?: readonly string[] | undefined;
  readonly address: string;
  readonly ports: readonly PortSpec[];
  readonly reach: Reach;
  readonly helperImage: string;
  readonly hasDistances?: boolean | undefined;
  /** Whether only the names of the cluster resolve. Docker would otherwise ask the machine's resolver for any other. */
  readonly isIsolated?: boolean | undefined;
  /** The deadline of each script in the holder. Default: 10 s. */
  readonly scriptTimeoutMs?: number;
}

/**
 * The container that owns a node's address, name, ports and link rules, and outlives the system's
 * process.
 */
export interface Holder extends LinkEnd {
  readonly container: Docker.Container;
  readonly addresses: Readonly<Record<string, Address>>;
}

/** The minimum for writing firewall rules: NET_ADMIN, and NET_RAW for iptables. */
const holderPrivileges = {
  CapDrop: ['ALL'],
  CapAdd: ['NET_ADMIN', 'NET_RAW'],
  SecurityOpt: ['no-new-privileges'],
  Init: true,
};

/** Starts a node's holder, which owns the network namespace. */
export async function startHolder({ docker, streams }: Engine, spec: PodSpec): Promise<Holder> {
  const published = publishedPorts(spec);
  const container = await docker.createContainer({
    name: `${spec.name}-holder`,
    Image: spec.helperImage,
    Hostname: spec.hostname ?? spec.id,
    Labels: spec.labels,
    ExposedPorts: Object.fromEntries(published.map(({ port }) => [`${String(port)}/tcp`, {}])),
    HostConfig: {
      ...(spec.hasDistances && { Sysctls: { 'net.ipv4.tcp_congestion_control': 'reno' } }),
      ...(spec.isIsolated && { Dns: ['127.0.0.1'] }),
      NetworkMode: spec.network,
      ...holderPrivileges,
      PortBindings: portBindings(spec),
      ExtraHosts: [...(spec.extraHosts ?? [])],
    },
    NetworkingConfig: {
      EndpointsConfig: {
        [spec.network]: {
          IPAMConfig: { IPv4Address: spec.address },
          Aliases: [...(spec.aliases ?? [spec.id])],
        },
      },
    },
  });
  await container.start();
  const addresses = await findClientAddresses(container, spec);
  const [at] = Object.values(addresses);
  const ports = spec.ports.filter(({ name }) => name in addresses).map(({ port }) => port);
  return {
    id: spec.id,
    address: spec.address,
    container,
    shell: createShell(streams.getContainer(container.id), spec.name, spec.scriptTimeoutMs),
    addresses,
    ...(at === undefined ? {} : { forClients: { ports, at } }),
  };
}

/** Starts a container with a holder's capabilities and no network, for probing mechanisms. */
export async function startSandbox(
  docker: Docker,
  spec: {
    readonly name: string;
    readonly image: string;
    readonly labels: Record<string, string>;
  },
): Promise<Docker.Container> {
  const container = await docker.createContainer({
    name: spec.name,
    Image: spec.image,
    Labels: spec.labels,
    HostConfig: { NetworkMode: 'none', ...holderPrivileges },
  });
  await container.start();
  return container;
}

export interface SystemSpec {
  readonly name: string;
  readonly image: string;
  /** Called before each start. An empty command stands for that of the image. */
  readonly getProgram: (start: StartKind) => Program;
  /** Further container options, from a Compose file. */
  readonly container?: Container | undefined;
  readonly mounts: PreparedMounts;
  /**
   * Log files to collect, as paths or patterns. Relative ones are resolved against the data
   * directory.
   */
  readonly fileLogs: readonly string[];
  /**
   * The bundled image needs no capabilities. A third-party image keeps the defaults, which its
   * entry point may rely on.
   */
  readonly dropCapabilities: boolean;
  /** Rejects if the node must not be started on its volume. */
  readonly checkVolume: () => Promise<unknown>;
}

export function dataVolumeName({ name }: PodSpec): string {
  return `${name}-data`;
}

/**
 * Creates the container of the system under test in the holder's network namespace, without
 * starting it.
 */
export async function createSystemContainer(
  docker: Docker,
  spec: PodSpec,
  holder: Holder,
  system: SystemSpec,
): Promise<Version> {
  const toOptions = (program: Program) => toSystemOptions(spec, holder, system, program);
  let current = system.getProgram('first');
  let container = await docker.createContainer(toOptions(current));
  const containers = [container];
  // Some engines refuse to copy into a container that has a mount on a link, as on /etc/localtime.
  let porter: Promise<Docker.Container> | undefined;
  const put = async (entries: readonly TarEntry[]): Promise<unknown> => {
    porter ??= createPorter(docker, spec, system.mounts);
    return (await porter).putArchive(await createTar(entries), { path: dirname(dataDir) });
  };
  // A third-party image may run as any user, and a new volume belongs to root. A volume that is also mounted
  // elsewhere keeps the owner and the mode that its contents came with.
  const isMountedOnce = system.mounts.volumes.every(
    ({ Source: source }) => source !== dataVolumeName(spec),
  );
  if (!system.dropCapabilities && isMountedOnce)
    await put([{ path: `${basename(dataDir)}/`, mode: 0o777 }]);
  const prepare = async (start: StartKind): Promise<void> => {
    await system.checkVolume();
    const next = start === 'first' ? current : system.getProgram(start);
    if (!sameData([next.command, next.environment], [current.command, current.environment])) {
      const options = { ...toOptions(next), name: `${system.name}-${containers.length + 1}` };
      const unset = Object.keys(current.environment).filter((name) => !(name in next.environment));
      container = await createSuccessor(docker, container, options, unset);
      containers.push(container);
      current = next;
    }
    const entries = Object.entries(next.files).map(([path, content]) => ({
      path: `${basename(dataDir)}/${path}`,
      mode: 0o666,
      content,
    }));
    if (entries.length > 0) await put(entries);
  };
  return {
    getContainer: () => container,
    listContainers: () => containers,
    prepare,
    fileLogs: system.fileLogs,
  };
}

/** Creates a container that has only the mount of a node's data directory, and is never started. */
function createPorter(
  docker: Docker,
  spec: PodSpec,
  mounts: PreparedMounts,
): Promise<Docker.Container> {
  return docker.createContainer({
    Image: spec.helperImage,
    Labels: spec.labels,
    HostConfig: { NetworkMode: 'none', Mounts: listVolumes(spec, mounts).filter(isDataDir) },
  });
}

function listVolumes(spec: PodSpec, { volumes }: PreparedMounts): Docker.MountSettings[] {
  const dataVolume = { Type: 'volume', Source: dataVolumeName(spec), Target: dataDir } as const;
  return volumes.some(isDataDir) ? [...volumes] : [dataVolume, ...volumes];
}

function isDataDir({ Target: target }: Docker.MountSettings): boolean {
  return target === dataDir;
}

function toSystemOptions(
  spec: PodSpec,
  holder: Holder,
  system: SystemSpec,
  { command: [program, ...args], environment }: Program,
): Docker.ContainerCreateOptions {
  return {
    name: system.name,
    Image: system.image,
    ...(system.container === undefined ? {} : toCreateOptions(system.container)),
    ...(program === undefined ? {} : { Entrypoint: [program], Cmd: args }),
    Env: Object.entries(environment).map((each) => each.join('=')),
    Labels: spec.labels,
    HostConfig: {
      ...(system.container === undefined ? {} : toHostConfig(system.container)),
      NetworkMode: `container:${holder.container.id}`,
      // As PID 1, Node.js would ignore SIGTERM and would not reap zombies.
      Init: system.container?.hasInit ?? true,
      Binds: [...system.mounts.binds],
      Mounts: listVolumes(spec, system.mounts),
      LogConfig: { Type: 'json-file', Config: logFiles },
      ...(system.dropCapabilities ? { CapDrop: ['ALL'], SecurityOpt: ['no-new-privileges'] } : {}),
    },
  };
}

/**
 * Docker cannot change the command or the environment of a container. Its successor starts from a
 * snapshot and inherits its volumes, so that no file is lost that a restart would have kept.
 */
async function createSuccessor(
  docker: Docker,
  previous: Docker.Container,
  options: Docker.ContainerCreateOptions,
  unsetVariables: readonly string[],
): Promise<Docker.Container> {
  const snapshot = (await previous.commit({ changes: `LABEL ${snapshotLabel}=1` })) as {
    readonly Id: string;
  };
  return docker.createContainer({
    ...options,
    Image: snapshot.Id,
    // A name without a value removes the variable that the snapshot has.
    Env: [...(options.Env ?? []), ...unsetVariables],
    HostConfig: { ...options.HostConfig, VolumesFrom: [previous.id] },
  });
}

function publishedPorts(spec: PodSpec): readonly PortSpec[] {
  if (spec.reach.kind === 'address') return [];
  return spec.ports.filter((port) => port.reachedBy !== 'peers');
}

function portBindings(spec: PodSpec): Docker.PortMap {
  const bind = spec.reach.kind === 'published' ? spec.reach.bind : '';
  return Object.fromEntries(
    publishedPorts(spec).map(({ port }) => [
      `${String(port)}/tcp`,
      [{ HostIp: bind, HostPort: '' }],
    ]),
  );
}

async function findClientAddresses(
  container: Docker.Container,
  spec: PodSpec,
): Promise<Record<string, Address>> {
  const { reach } = spec;
  const ports = spec.ports.filter((port) => port.reachedBy !== 'peers');
  if (reach.kind === 'address') {
    return Object.fromEntries(ports.map(({ name, port }) => [name, { host: spec.address, port }]));
  }
  const addresses: Record<string, Address> = {};
  for (const { name, port } of ports) {
    addresses[name] = { host: reach.host, port: await waitForHostPort(container, port, spec.id) };
  }
  return addresses;
}

const publishTimeoutMs = 10_000;
const publishPollIntervalMs = 50;

/** Docker Desktop publishes ports only after `start` has returned (https://github.com/moby/moby/issues/42860). */
async function waitForHostPort(
  container: Docker.Container,
  port: number,
  id: NodeId,
): Promise<number> {
  const deadlineMs = performance.now() + publishTimeoutMs;
  for (;;) {
    const isLate = performance.now() > deadlineMs;
    const { Ports: ports } = (await container.inspect()).NetworkSettings;
    // Until then, any level may be null or empty, and the port may be 0.
    const bindings = (ports as typeof ports | null)?.[`${port}/tcp`] ?? [];
    const published = bindings.map((each) => Number(each.HostPort)).find((each) => each > 0);
    if (published !== undefined) return published;
    if (isLate) {
      throw new Error(
        `Expected Docker to publish port ${port} of ${id} within ${publishTimeoutMs / 1000} s, but it did not. Check the daemon's log, or restart it.`,
      );
    }
    await sleep(publishPollIntervalMs);
  }
}
