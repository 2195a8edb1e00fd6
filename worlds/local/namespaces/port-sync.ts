import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { mutex } from '../../../core/concurrent/mutex.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { settleAll } from '../../../core/concurrent/settle-all.ts';
import type { Shell } from '../../links/shell.ts';
import { type NodeSockets, type PublishedPort, planForwarding } from './forwarding.ts';
import { type Addressing, restartUdpFlows, restoreNat } from './layout.ts';
import { type Listener, listenersScript, parseListeners } from './listeners.ts';
import type { Relays } from './relays.ts';

/** Keeps the NAT rules and the published ports in line with the sockets that programs open and close. */
export interface PortSync extends AsyncDisposable {
  /** Looks at one node now. Default: at all nodes and the host. */
  refresh(node?: NodeId): Promise<void>;
  /** Like `refresh`, but leaves a failure to `assertHealthy`. */
  refreshQuietly(node?: NodeId): Promise<void>;
  /** Returns the listeners at the last refresh: of a node, or of other programs on the host. */
  getListeners(node?: NodeId): readonly Listener[];
  /** Throws if a background refresh has failed, because clients may then have lost a node. */
  assertHealthy(): void;
}

export interface PortSyncOptions {
  readonly addressing: Addressing;
  readonly hub: string;
  readonly iptables: string;
  readonly nodes: readonly SyncedNode[];
  readonly hostShell: Shell;
  readonly relays: Relays;
  /** Ports that are published whether or not anything listens behind them. */
  readonly permanent: readonly PublishedPort[];
}

export interface SyncedNode extends Omit<NodeSockets, 'listeners'> {
  readonly id: NodeId;
  readonly shell: Shell;
}

/** Clients on the host depend on it. The packets of nodes cause a refresh themselves. */
const refreshIntervalMs = 400;

/** Starts to refresh periodically, until it is disposed. */
export function startPortSync(options: PortSyncOptions): PortSync {
  const serialize = mutex();
  const listeners = new Map<Shell, readonly Listener[]>();
  const update = createUpdater(options, listeners);
  const stopped = new AbortController();
  // Callers share a refresh that has not begun. One that has may have missed their port.
  const waiting = new Map<NodeId | undefined, Promise<void>>();
  const refresh = (node?: NodeId): Promise<void> => {
    const run = async (): Promise<void> => {
      waiting.delete(node);
      if (!stopped.signal.aborted) await update(node);
    };
    const shared = waiting.get(node) ?? Promise.resolve().then(() => serialize(run));
    waiting.set(node, shared);
    return shared;
  };
  let failure: Error | undefined;
  const recordFailure = (error: unknown): void => {
    if (!stopped.signal.aborted) failure ??= error as Error;
  };
  const repeat = async (): Promise<void> => {
    for (;;) {
      await sleep(refreshIntervalMs, undefined, { signal: stopped.signal });
      await refresh();
    }
  };
  repeat().catch(recordFailure);
  return {
    refresh,
    refreshQuietly: (node) => refresh(node).catch(recordFailure),
    getListeners: (node) =>
      listeners.get(options.nodes.find(({ id }) => id === node)?.shell ?? options.hostShell) ?? [],
    assertHealthy() {
      if (failure !== undefined) throw failure;
    },
    async [Symbol.asyncDispose]() {
      stopped.abort();
      await refresh();
    },
  };
}

function createUpdater(
  options: PortSyncOptions,
  listeners: Map<Shell, readonly Listener[]>,
): (only?: NodeId) => Promise<void> {
  const { addressing, hub, iptables, nodes, hostShell, relays, permanent } = options;
  const hostAddresses = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ family, internal }) => family === 'IPv4' && !internal)
    .map(({ address }) => address);
  const appliedScripts = new Map<Shell, string>();
  let hasUdpPorts = false;
  const readListeners = async (shell: Shell): Promise<void> => {
    const found = parseListeners(await shell.run(listenersScript));
    listeners.set(
      shell,
      shell === hostShell ? found.filter((each) => !relays.isPublished(each)) : found,
    );
  };
  const applyRules = async (
    shell: Shell,
    rules: readonly string[],
    udpPorts: readonly number[],
  ): Promise<void> => {
    hasUdpPorts ||= udpPorts.length > 0;
    const nat = restoreNat(iptables, rules);
    const script = hasUdpPorts ? `${nat} && ${restartUdpFlows(iptables, udpPorts)}` : nat;
    if (appliedScripts.get(shell) !== script) await shell.run(script);
    appliedScripts.set(shell, script);
  };
  return async (only) => {
    const shells = nodes.filter(({ id }) => id === (only ?? id)).map(({ shell }) => shell);
    await settleAll((only === undefined ? [...shells, hostShell] : shells).map(readListeners));
    const { rules, undeclaredUdpPorts, published } = planForwarding({
      addressing,
      hub,
      nodes: nodes.map((node) => ({ ...node, listeners: listeners.get(node.shell) ?? [] })),
      hostListeners: listeners.get(hostShell) ?? [],
      hostAddresses,
    });
    await settleAll(
      nodes.map(({ shell }, index) => applyRules(shell, rules[index] ?? [], undeclaredUdpPorts)),
    );
    await relays.publish([...permanent, ...published]);
  };
}
