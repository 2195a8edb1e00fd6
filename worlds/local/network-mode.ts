import { join } from 'node:path';
import type { Launch, System, WorldOptions } from '../../core/system.ts';
import { findLauncher } from './launchers.ts';
import type { Addressing } from './namespaces/layout.ts';
import {
  type NamespaceSupport,
  type NamespaceTools,
  detectNamespaces,
} from './namespaces/support.ts';
import { type PortsByNode, createNodeConfig } from './node-config.ts';

/** How the nodes of one cluster are connected. */
type NetworkMode =
  | { readonly kind: 'direct' }
  | {
      readonly kind: 'proxies';
      /** Why the system does not get the namespaces that it should have, as a clause. */
      readonly fallbackReason?: string;
    }
  | {
      readonly kind: 'namespaces';
      readonly tools: NamespaceTools;
      readonly addressing: Addressing;
    };

const variable = 'DTEST_LOCAL_NETWORK';

/** Returns whether network namespaces work on this machine and the user has not turned them off. */
export function findNamespaceSupport(): NamespaceSupport {
  return readPreference() === 'proxies'
    ? { reason: `${variable} is "proxies"` }
    : detectNamespaces();
}

/** Whether link faults put the nodes of this system into network namespaces on this machine. */
export function usesNamespaces({ launch }: System): boolean {
  return prefersNamespaces(launch) && findNamespaceSupport().tools !== undefined;
}

/** Whether a system that turns out not to work in these namespaces may be given proxies instead. */
export function canFallBackToProxies({ launch }: System, addressing: Addressing): boolean {
  return (
    addressing === 'loopback' &&
    launch.sharesAddresses !== true &&
    readPreference() !== 'namespaces'
  );
}

/** Chooses the simplest network that supports the system and its faults. Throws if there is none. */
export function chooseNetworkMode(options: WorldOptions, reserved: PortsByNode): NetworkMode {
  const { launch, name } = options.system;
  const mayNeedAddresses = (launch.fixedPorts ?? false) !== false;
  if (launch.exchange !== undefined || !(options.linkFaults || mayNeedAddresses))
    return { kind: 'direct' };
  if (!prefersNamespaces(launch)) return { kind: options.linkFaults ? 'proxies' : 'direct' };
  const start = describeStart(options, reserved);
  const hasFixedPorts =
    launch.fixedPorts === 'auto' ? !start.passesPort : launch.fixedPorts === true;
  if (!hasFixedPorts && !options.linkFaults) return { kind: 'direct' };
  const obstacle = findObstacle(options, start.command);
  const { tools, reason } = obstacle === null ? findNamespaceSupport() : { reason: obstacle };
  if (tools !== undefined) {
    return { kind: 'namespaces', tools, addressing: hasFixedPorts ? 'per-node' : 'loopback' };
  }
  if (launch.fixedPorts === true) {
    throw new Error(
      `expected a network namespace for each node, because the nodes of ${name} listen on fixed ports, but ${reason}; use --world docker`,
    );
  }
  if (!options.linkFaults) return { kind: 'direct' };
  if (launch.sharesAddresses === true) {
    throw new Error(
      `expected a network namespace for each node, because the nodes of ${name} advertise their addresses, but ${reason}; ` +
        'use --world docker, or faults that do not affect links',
    );
  }
  return { kind: 'proxies', fallbackReason: reason };
}

function readPreference(): string {
  const value = process.env[variable] ?? '';
  if (['', 'auto', 'namespaces', 'proxies'].includes(value)) return value;
  throw new Error(`expected ${variable} to be auto, namespaces or proxies, got "${value}"`);
}

/** Systems that dtest configures itself are known to use the proxies' addresses. */
function prefersNamespaces(launch: Launch): boolean {
  const mayBypassProxies = launch.mayBypassProxies === true || launch.sharesAddresses === true;
  return launch.exchange === undefined && (mayBypassProxies || readPreference() === 'namespaces');
}

function findObstacle(
  { needsStreams, system, workDir }: WorldOptions,
  command: string,
): string | null {
  if (needsStreams === true) return 'the fault congestion:drip needs proxies';
  const launcher = findLauncher(command, system.launch.folder ?? workDir);
  if (launcher === undefined || readPreference() === 'namespaces') return null;
  return `${launcher} would start the nodes outside their network namespaces`;
}

/** Finds out how the first node would be started, and whether it would learn its reserved port. */
function describeStart(options: WorldOptions, listens: PortsByNode) {
  const { runId, nodes, system, settings, workDir } = options;
  const [id = ''] = nodes;
  const folder = join(workDir, id);
  const config = createNodeConfig({ cluster: runId, id, nodes, listens, dial: [], folder });
  const command = system.launch.command(config, settings).join(' ');
  const texts = [
    command,
    ...Object.values(system.launch.environment?.(config, settings) ?? {}),
    ...Object.values(system.launch.files?.(config, settings) ?? {}),
  ];
  const ports = Object.values(config.listen).map(({ port }) => String(port));
  return { command, passesPort: texts.some((text) => ports.some((port) => text.includes(port))) };
}
