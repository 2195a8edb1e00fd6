import { join, relative } from 'node:path';
import { crc32 } from 'node:zlib';
import type { SimulatedEnvironment } from '../../../core/simulation/environment.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { Launch, NodeConfig } from '../../../core/system/system.ts';
import type { Simulation } from '../virtual-time.ts';
import { createClientMachine } from './client-programs.ts';
import { ContentStore } from './files/content.ts';
import type { FileSystem } from './files/file-system.ts';
import { installText, virtualPaths } from './files/initial-files.ts';
import type { Guests, Invocation } from './guest.ts';
import { Launcher } from './launcher.ts';
import { clientIp, configureNodes, formatHosts, getNodeIp } from './layout.ts';
import { LinuxMachine, type LinuxMachineOptions } from './machine.ts';
import { IpHost, type IpNetwork } from './network/ip.ts';
import { loopback } from './network/socket-address.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import { NodeLog } from './node-log.ts';
import { RecentEvents } from './recent-events.ts';
import { includesData } from '../../local/data-files.ts';
import { type NodeEvent, createMessageNamer, nameSize } from './node-event.ts';

export interface MachinesOptions
  extends
    Pick<IpNetwork, 'transmit' | 'drawEnding' | 'backlog' | 'hold'>,
    Pick<LinuxMachineOptions, 'onEvent'> {
  readonly time: Simulation;
  readonly nodes: readonly NodeId[];
  readonly launch: Launch;
  readonly settings: Settings;
  readonly conditions: SimulatedEnvironment;
  readonly rng: Rng;
  readonly guests: Guests;
  readonly electionMs: number;
}

/** Machines that have not been started. Disposal removes their processes and files. */
export interface LinuxMachines extends Disposable {
  readonly machines: readonly LinuxMachine[];
  readonly recentEvents: RecentEvents;
  readonly clientLog: NodeLog;
  /** Returns a checksum of every byte that was sent or printed so far, with its time. */
  getChecksum(): string;
  listRealFiles(): readonly string[];
  /** Whether the first node is started in the same way whether or not it has data. */
  hasUniformStarts(): boolean;
  /** Whether either node has ever sent data to the other. */
  readonly haveCommunicated: (one: NodeId, other: NodeId) => boolean;
}

export function createLinuxMachines(options: MachinesOptions): LinuxMachines {
  const { time, nodes, launch, settings, conditions, rng, guests } = options;
  const configs = configureNodes(launch, nodes, settings);
  let checksum = 0;
  const record = (who: string, what: string, bytes: Uint8Array): void => {
    checksum = crc32(bytes, (checksum ^ time.nowNs()) >>> 0);
    time.trace?.note(who, what, bytes);
  };
  const observe = createMessageObserver(options, (index, event) => machines[index]?.observe(event));
  const receivers = new Map<NodeId | null, Set<NodeId | null>>(nodes.map((id) => [id, new Set()]));
  const hasSent = (from: NodeId, to: NodeId): boolean => receivers.get(from)?.has(to) === true;
  const network: IpNetwork = {
    time,
    hosts: new Map(),
    portOwners: configs[0]?.host === loopback ? new Map() : undefined,
    reserved: new Set(configs.flatMap(listPorts)),
    transmit: options.transmit,
    drawEnding: options.drawEnding,
    announce(from, to, bytes) {
      record(from.node ?? 'a client', 'sends', bytes);
      receivers.get(from.node)?.add(to.node);
      observe('send', from, to, bytes.length);
    },
    onArrival: ({ from, to }, bytes) => observe('receive', to, from, bytes.length),
    backlog: options.backlog,
    hold: options.hold,
  };

  using cleanup = new DisposableStack();
  const launcher = cleanup.use(new Launcher(nodes.length));
  const store = cleanup.use(new ContentStore(launcher.directory));
  const installation = { cwd: launch.cwd, hosts: formatHosts(nodes) };
  const common = { time, conditions, store, installation, launcher };
  const clients = {
    host: new IpHost(network, null, clientIp, rng.split('clients')),
    rng: rng.split('client programs'),
    createClientGuest: guests.createClientGuest,
  };
  const clientLog = new NodeLog(time);
  const virtualNetwork = createClientMachine({ ...common, ...clients }, clientLog);
  const recentEvents = new RecentEvents();
  const machines: readonly LinuxMachine[] = configs.map((config, index) => {
    const { id } = config;
    const host = new IpHost(network, id, getNodeIp(index), rng.split(`${id} sockets`));
    for (const port of listPorts(config)) network.portOwners?.set(port, host);
    const guest = guests.getGuest(id);
    return new LinuxMachine({
      ...common,
      id,
      addresses: config.listen,
      rng: rng.split(id),
      host,
      guest,
      virtualNetwork,
      recentEvents,
      fileSystem: launch.fileSystem ?? 'ext4',
      onEvent: options.onEvent,
      logFiles: launch.logs ?? [],
      includesData: (paths) =>
        includesData(
          paths.map((path) => relative(config.dataDir, path)),
          { system: { launch }, settings },
          config,
        ),
      prepareStart: (start, files) => prepareStart({ ...config, start }, files, options),
      onOutput: (bytes) => record(id, 'prints', bytes),
    });
  });
  const owned = cleanup.move();
  return {
    machines,
    recentEvents,
    clientLog,
    getChecksum: () => checksum.toString(16).padStart(8, '0'),
    haveCommunicated: (one, other) => hasSent(one, other) || hasSent(other, one),
    listRealFiles: () => [...store.originalPaths],
    hasUniformStarts: () => hasUniformStarts(configs[0] as NodeConfig, options),
    [Symbol.dispose]: () => owned.dispose(),
  };
}

/** Creates a function that turns a message into an event of the machine `own`. */
function createMessageObserver(
  { time, nodes, electionMs }: MachinesOptions,
  emit: (index: number, event: NodeEvent) => void,
): (kind: 'send' | 'receive', own: IpHost, other: IpHost, bytes: number) => void {
  const silenceMs = electionMs / 2;
  const namers = { send: createMessageNamer(silenceMs), receive: createMessageNamer(silenceMs) };
  return (kind, own, other, bytes) => {
    if (own.node === null || own === other) return;
    const index = nodes.indexOf(own.node);
    if (other.node !== null) {
      const link = index * nodes.length + nodes.indexOf(other.node);
      emit(index, { kind, name: namers[kind](link, bytes, time.nowNs()) });
    } else if (kind === 'send') {
      emit(index, { kind: 'reply', name: nameSize(bytes) });
    }
  };
}

function listPorts({ listen }: NodeConfig): number[] {
  return Object.values(listen).map(({ port }) => port);
}

function hasUniformStarts(config: NodeConfig, { launch, settings }: MachinesOptions): boolean {
  const [first, restart] = (['first', 'restart'] as const).map((start) => {
    const place = [{ ...config, start }, settings] as const;
    return [launch.command(...place), launch.environment?.(...place), launch.files?.(...place)];
  });
  return sameData(first, restart);
}

function prepareStart(
  config: NodeConfig,
  files: FileSystem,
  { launch, settings }: MachinesOptions,
): Invocation {
  const command = launch.command(config, settings);
  for (const [path, content] of Object.entries(launch.files?.(config, settings) ?? {}))
    installText(files, join(config.dataDir, path), content);
  installText(files, virtualPaths.assertions, '');
  const environment = {
    ...launch.environment?.(config, settings),
    ANTITHESIS_SDK_LOCAL_OUTPUT: virtualPaths.assertions,
  };
  return { command, environment };
}
