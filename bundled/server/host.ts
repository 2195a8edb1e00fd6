import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { HostConfig } from '../../core/protocol/host-config.ts';
import { type Protocol, getRoleInfo } from '../../core/protocol/protocol.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { FullStatus } from '../../core/system/system.ts';
import { defaultTransport } from '../../core/system/transport.ts';
import { type AsyncNodeState, isAsyncProtocol } from '../async-node/to-protocol.ts';
import { createEnvironment } from './faults/environment.ts';
import { createPages } from './http/pages.ts';
import { type HttpServer, createHttpServer } from './http/server.ts';
import type { Log } from './log.ts';
import { type Crash, type Loop, createLoop } from './loop.ts';
import { monotonicMs } from './monotonic.ts';
import type { Carrier } from './peers/carrier.ts';
import { loadCarrier } from './peers/load-carrier.ts';
import type { PeerTransport } from './peers/peer-transport.ts';
import { createPeerTransport } from './peers/transport.ts';
import { type RespServer, createRespServer } from './resp/server.ts';
import { createRoleLogger } from './role-logger.ts';
import { gauges, formatInfo, buildStatus } from './status.ts';
import type { StorageFailure } from './wal/disk.ts';
import { openOsDisk } from './wal/os-disk.ts';
import { selectWalOpener } from './wal/bugs/index.ts';
import type { Wal } from './wal/wal.ts';

/** A protocol whose state and messages are opaque to the host. */
export type AnyProtocol = Protocol<unknown, unknown>;

export interface HostOptions {
  readonly config: HostConfig;
  readonly protocol: AnyProtocol;
  readonly log: Log;
  readonly onStorageFailure: (failure: StorageFailure) => void;
  readonly onCrash: (crash: Crash) => void;
}

/** A running node. */
export interface Host {
  /** Stops listening, syncs all pending writes and closes all connections. */
  stop(): Promise<void>;
}

/** The components of a node. The WAL and the loop exist only after recovery. */
export interface HostComponents {
  readonly options: HostOptions;
  readonly carrier: Carrier;
  readonly peers: PeerTransport;
  readonly resp: RespServer;
  readonly http: HttpServer;
  readonly delay: ReturnType<typeof monitorEventLoopDelay>;
  running: { readonly wal: Wal; readonly loop: Loop } | null;
  /** When the health check first saw the current persist waiting. */
  stalled: { readonly persists: number; readonly sinceMs: number } | null;
}

const segmentBytes = 64 << 20;
/** The node is unhealthy if pending writes make no progress for this long. */
const maxDiskStallMs = 10_000;

/**
 * Starts a node. Ports are bound first, so that clients learn that it is recovering, and a second
 * process on the same directory fails before it touches a file.
 */
export async function startHost(options: HostOptions): Promise<Host> {
  const { config, log } = options;
  const { listen, id } = config.place;
  const components = createComponents(
    options,
    await loadCarrier(config.transport ?? defaultTransport),
  );
  await components.resp.start();
  await components.http.start();
  log('info', 'listening', { node: id, client: listen.client, http: listen.http });
  components.running = await recover(components);
  const { loop } = components.running;
  await components.peers.start((from, payload) => loop.message(from, payload));
  log('info', 'serving', { node: id, peer: listen.peer, protocol: config.protocol });
  return { stop: () => stop(components) };
}

function createComponents(options: HostOptions, carrier: Carrier): HostComponents {
  const { config, log } = options;
  const { place } = config;
  const { client, http, peer } = place.listen;
  if (client === undefined || http === undefined || peer === undefined) {
    throw new Error('expected addresses for the ports client, http and peer');
  }
  const peers = createPeerTransport({
    name: config.transport ?? defaultTransport,
    carrier,
    self: place.id,
    nodes: place.nodes,
    listen: peer,
    log,
    cluster: `${place.cluster}:${config.protocol}:${place.nodes.join(',')}`,
    peers: Object.fromEntries(
      Object.entries(place.peers).flatMap(([id, { peer: at }]) => (at ? [[id, at]] : [])),
    ),
    rng: rngOf(config.seed, `peers of ${place.id}`),
  });
  const components: HostComponents = {
    options,
    carrier,
    peers,
    delay: monitorEventLoopDelay({ resolution: 20 }),
    running: null,
    stalled: null,
    resp: createRespServer(client, {
      notReady: () => (components.running === null ? 'the node is recovering its log' : null),
      request: (request, onReply) => requireLoop(components).request(request, onReply),
      cancel: (id) => requireLoop(components).cancel(id),
      info: () => formatInfo(config, nodeStatus(components)),
      takesInvocations: options.protocol.takesInvocations,
      members: () => components.running?.loop.status().members ?? null,
    }),
    http: createHttpServer(
      http,
      createPages({
        gauges,
        unhealthy: () => unhealthyReason(components),
        status: () => nodeStatus(components),
      }),
    ),
  };
  components.delay.enable();
  return components;
}

function requireLoop(components: HostComponents): Loop {
  if (components.running === null) throw new Error('expected the log to be recovered by now');
  return components.running.loop;
}

async function recover(
  components: HostComponents,
): Promise<NonNullable<HostComponents['running']>> {
  const { config, protocol, log, onCrash, onStorageFailure } = components.options;
  const { place, settings, seed } = config;
  const startedMs = monotonicMs();
  const { disk, nowMs, schedule } = createEnvironment(
    await openOsDisk(join(place.dataDir, 'wal')),
    log,
  );
  const { wal, durable, notes } = await selectWalOpener(settings)({
    disk,
    segmentBytes,
    onDurable: (number) => requireLoop(components).durable(number),
    onFailure: onStorageFailure,
  });
  for (const note of notes) log('warn', note);
  const { id: self, nodes } = place;
  const state = protocol.init({ self, nodes, durable, seed, nowMs: nowMs(), settings });
  log('info', 'recovered the log', {
    records: durable.records.length,
    snapshot: durable.snapshot !== undefined,
    elapsedMs: Math.round(monotonicMs() - startedMs),
  });
  const onTurn = createRoleLogger(() => getRoleInfo(protocol, state), log);
  const send: PeerTransport['send'] = (to, payload) => {
    if (to === self) requireLoop(components).message(self, payload);
    else components.peers.send(to, payload);
  };
  const loop = createLoop({
    protocol,
    state,
    log: wal,
    codec: components.carrier.codec,
    send,
    onCrash,
    onTurn,
    onLog: (message) => log('info', message),
    nowMs,
    schedule,
  });
  if (isAsyncProtocol<object>(protocol))
    protocol.attach(state as AsyncNodeState, { wake: loop.wake });
  return { wal, loop };
}

function nodeStatus(components: HostComponents): FullStatus | null {
  if (components.running === null) return null;
  const { wal, loop } = components.running;
  return buildStatus(components.options.config.place.id, {
    protocol: loop.status(),
    counters: loop.counters(),
    loop: loop.stats(),
    wal: wal.stats(),
    peers: components.peers.stats,
    resp: components.resp.stats,
    delayMsP99: components.delay.percentile(99) / 1e6,
    delayMsMax: components.delay.max / 1e6,
  });
}

/**
 * Returns why the node is unhealthy, or null. Being called at all shows that the event loop is
 * alive.
 */
function unhealthyReason(components: HostComponents): string | null {
  if (components.running === null) return 'the node is recovering its log';
  const { waitingPersists, persists } = components.running.wal.stats();
  const nowMs = monotonicMs();
  if (waitingPersists === 0) components.stalled = null;
  else if (components.stalled?.persists !== persists)
    components.stalled = { persists, sinceMs: nowMs };
  const stalledMs = components.stalled === null ? 0 : nowMs - components.stalled.sinceMs;
  if (stalledMs < maxDiskStallMs) return null;
  return `the disk has made nothing durable for ${Math.round(stalledMs)} ms`;
}

async function stop(components: HostComponents): Promise<void> {
  const { running, peers, resp, http, delay } = components;
  running?.loop.stop();
  const closed = Promise.all([resp.close(), http.close(), peers.close()]);
  // Replies that wait only for the disk are still sent. All other requests are indeterminate.
  await running?.wal.close();
  running?.loop.abandon('the node is stopping');
  await closed;
  delay.disable();
}
