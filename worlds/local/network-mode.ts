import { join } from 'node:path';
import type { Launch, System } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { findLauncher } from './launchers.ts';
import type { Addressing } from './namespaces/layout.ts';
import {
  type NamespaceProblem,
  type NamespaceSupport,
  type NamespaceTools,
  detectNamespaces,
} from './namespaces/support.ts';
import { type PortsByNode, createNodeConfig } from './node-config.ts';
import { isToldItsPort } from '../shared/told-port.ts';

/** How the nodes of one cluster are connected. */
export type NetworkMode =
  | {
      readonly kind: 'direct';
      /** Why the nodes probably cannot share the host's address, and what to do, as a clause. */
      readonly warning?: string;
    }
  | {
      readonly kind: 'proxies';
      /** Why the system does not get the namespaces that it should have. */
      readonly fallback?: NamespaceProblem;
      readonly warning?: string;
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
    ? { problem: { reason: `${variable} is "proxies"`, remedy: `unset ${variable}` } }
    : detectNamespaces();
}

/**
 * Says how the nodes of a system can get a separate network, as an imperative clause. It names
 * Docker only if the system can run there.
 */
export function adviseOnProblem({ constraints }: System, { remedy }: NamespaceProblem): string {
  const runsInDocker = (constraints?.checkWorld?.('docker') ?? null) === null;
  if (remedy !== undefined) return runsInDocker ? `${remedy}, or use --world docker` : remedy;
  return runsInDocker ? 'use --world docker' : 'give the system an `image` for --world docker';
}

/** Whether link faults put the nodes of this system into network namespaces on this machine. */
export function usesNamespaces({ launch }: System): boolean {
  return prefersNamespaces(launch) && findNamespaceSupport().tools !== undefined;
}

/** Whether a system that turns out not to work in these namespaces may be given proxies instead. */
export function canFallBackToProxies({ launch }: System, addressing: Addressing): boolean {
  return addressing === 'loopback' && !launch.sharesAddresses && readPreference() !== 'namespaces';
}

/** Chooses the simplest network that supports the system and its faults. Throws if there is none. */
export function chooseNetworkMode(options: WorldOptions, reserved: PortsByNode): NetworkMode {
  const { launch, name } = options.system;
  if (options.isIsolated === true) return chooseIsolatedMode(options, reserved);
  const mayNeedAddresses = launch.fixedPorts !== false;
  if (launch.exchange !== undefined || !(options.linkFaults || mayNeedAddresses))
    return { kind: 'direct' };
  if (!prefersNamespaces(launch)) return { kind: options.linkFaults ? 'proxies' : 'direct' };
  const start = describeStart(options, reserved);
  const hasFixedPorts = launch.fixedPorts === 'auto' ? !start.passesPort : launch.fixedPorts;
  if (!hasFixedPorts && !options.linkFaults) return { kind: 'direct' };
  const { tools, problem } = findProblem(options, start.command) ?? findNamespaceSupport();
  if (tools !== undefined) {
    return { kind: 'namespaces', tools, addressing: hasFixedPorts ? 'per-node' : 'loopback' };
  }
  const explain = (need: string): string =>
    `expected a network namespace for each node, because the nodes of ${name} ${need}, but ${problem.reason}; ` +
    adviseOnProblem(options.system, problem);
  if (launch.fixedPorts === true) throw new Error(explain('listen on fixed ports'));
  // Fixed ports that are only inferred do not justify a refusal.
  const need = 'are given no port and so probably listen on a fixed one';
  const warning = hasFixedPorts && {
    warning: `${explain(need)}, or pass each node its \`port\` in \`command\` or \`env\``,
  };
  if (!options.linkFaults) return { kind: 'direct', ...warning };
  if (launch.sharesAddresses) {
    throw new Error(`${explain('advertise their addresses')}, or choose faults that spare links`);
  }
  return { kind: 'proxies', fallback: problem, ...warning };
}

/** Only namespaces can keep the nodes from this machine and from others. */
function chooseIsolatedMode(options: WorldOptions, reserved: PortsByNode): NetworkMode {
  const { launch, name } = options.system;
  const { command, passesPort } = describeStart(options, reserved);
  const { tools, problem } = findLauncherProblem(options, command) ?? findNamespaceSupport();
  if (tools === undefined) {
    throw new Error(
      `expected a network namespace for each node of ${name}, so that generated requests can reach nothing else, but ${problem.reason}; ${problem.remedy === undefined ? '' : `${problem.remedy}, or `}use --world sim`,
    );
  }
  const hasFixedPorts = launch.fixedPorts === 'auto' ? !passesPort : launch.fixedPorts;
  return { kind: 'namespaces', tools, addressing: hasFixedPorts ? 'per-node' : 'loopback' };
}

function readPreference(): string {
  const value = process.env[variable] ?? '';
  if (['', 'auto', 'namespaces', 'proxies'].includes(value)) return value;
  throw new Error(`expected ${variable} to be auto, namespaces or proxies, got "${value}"`);
}

/** Systems that dtest configures itself are known to use the proxies' addresses. */
function prefersNamespaces(launch: Launch): boolean {
  const mayBypassProxies = launch.mayBypassProxies || launch.sharesAddresses;
  return launch.exchange === undefined && (mayBypassProxies || readPreference() === 'namespaces');
}

function findProblem(options: WorldOptions, command: string): NamespaceSupport | null {
  if (options.needsStreams === true) {
    const reason = 'the fault congestion:drip needs proxies';
    return { problem: { reason, remedy: 'leave out congestion:drip' } };
  }
  return readPreference() === 'namespaces' ? null : findLauncherProblem(options, command);
}

function findLauncherProblem(
  { system, workDir }: WorldOptions,
  command: string,
): NamespaceSupport | null {
  const launcher = findLauncher(command, system.launch.cwd ?? workDir);
  if (launcher === undefined) return null;
  const reason = `${launcher} would start the nodes outside their network namespaces`;
  return { problem: { reason, remedy: `start the nodes without ${launcher}` } };
}

/** Finds out how the first node would be started, and whether it would learn its reserved port. */
function describeStart(options: WorldOptions, listens: PortsByNode) {
  const { runId, nodes, system, settings, workDir } = options;
  const [id = ''] = nodes;
  const directory = join(workDir, id);
  const config = createNodeConfig({ cluster: runId, id, nodes, listens, dial: [], directory });
  const command = system.launch.command(config, settings).join(' ');
  return { command, passesPort: isToldItsPort(system.launch, config, settings) };
}
