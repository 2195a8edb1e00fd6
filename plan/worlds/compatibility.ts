import type { WorldName } from '../../core/cluster/cluster.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { type SettingSpec, type Settings, defaultOf } from '../../core/options/settings.ts';
import { type StatementRoute, clientCaller } from '../../core/system/statement.ts';
import { listStatementRoutes } from '../../core/system/statement-routes.ts';
import type { System } from '../../core/system/system.ts';
import { explainUnsupportedFault } from '../../worlds/existing/fault-actions.ts';
import { adviseOnProblem, findNamespaceSupport } from '../../worlds/local/network-mode.ts';
import { UsageError } from '../../core/failure.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { nemeses } from '../../nemesis/index.ts';
import { whySimulatedFaultUnsupported } from '../../worlds/simulator/go/support.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { whyFaultErasesMemory } from './in-memory.ts';
import { NeedsLinux, needsLinux, whyNoContainer } from './needs-linux.ts';

/** Why a system cannot run in a world, as a clause; null if it can. */
export function whyWorldUnsupported(system: System, world: WorldName): string | null {
  if (system.existing !== undefined) {
    return world === 'existing' ? null : 'it is an existing cluster (its file has `addresses`)';
  }
  if (world === 'existing') return 'dtest has to start it: its file has no `addresses`';
  if (world === 'kubernetes' && system.kubernetes === undefined) {
    return 'it needs a system file with `kubernetes: { manifest, nodes }`';
  }
  if (world === 'sim' && system.launch.isUserProgram)
    return system.constraints?.checkWorld?.(world) ?? whyMachineUnsuitable(system);
  if (world === 'sim' && system.simulation?.createProtocol === undefined) {
    return 'its built-in client cannot be simulated; use --world docker or local, or write a system file for it';
  }
  return system.constraints?.checkWorld?.(world) ?? null;
}

function whyMachineUnsuitable(system: System): string | null {
  const reason = whyMachineUnsupported();
  if (reason === null) return null;
  const worlds = (['local', 'docker'] as const).filter(
    (world) => whyWorldUnsupported(system, world) === null,
  );
  const remedies = [
    ...(needsLinux(system) ? ['use the dtest command, which starts a Linux container'] : []),
    ...(worlds.length > 0 ? [`use --world ${worlds.join(' or ')}`] : []),
  ];
  return remedies.length === 0 ? reason : `${reason}; ${remedies.join(', or ')}`;
}

/** Why a command of dtest cannot simulate a system, neither here nor in a container, as a clause; null if it can. */
export async function whyNotSimulatedByCommand(system: System): Promise<string | null> {
  return needsLinux(system) ? await whyNoContainer(system) : whyWorldUnsupported(system, 'sim');
}

export function assertWorldSupported(system: System, world: WorldName): void {
  const reason = whyWorldUnsupported(system, world);
  if (reason === null) return;
  const message = `the system "${system.name}" cannot run in --world ${world}: ${reason}`;
  throw world === 'sim' && needsLinux(system)
    ? new NeedsLinux(message, system)
    : new UsageError(message);
}

/**
 * Throws if the settings are invalid in combination, or the definition refers to calls that do not
 * exist.
 */
export function assertValidSettings(system: System, settings: Settings, nodes: number): void {
  const reason = system.constraints?.checkSettings?.(settings, nodeIds(nodes)) ?? null;
  if (reason !== null) throw new UsageError(reason);
}

/** Lists the settings that have a non-default value but no effect in this world. */
export function listIneffectiveSettings(
  system: System,
  settings: Settings,
  world: WorldName,
): readonly SettingSpec[] {
  return system.settings.filter((spec) => {
    const defaultValue = defaultOf(spec, settings);
    return (
      spec.worlds?.includes(world) === false &&
      (settings[spec.name] ?? defaultValue) !== defaultValue
    );
  });
}

/** Throws for a setting without effect, which the run would otherwise appear to have tested. */
export function assertSettingsEffective(
  system: System,
  settings: Settings,
  world: WorldName,
): void {
  const [spec] = listIneffectiveSettings(system, settings, world);
  if (spec === undefined) return;
  const { name, worlds = [] } = spec;
  throw new UsageError(
    `the setting ${name}=${settings[name] ?? ''} has no effect in --world ${world}, only in ${worlds.join(' and ')}; ` +
      `leave it out, or set ${name}=${defaultOf(spec, settings)}`,
  );
}

/** Why a fault cannot be injected into a system in this world, as a clause; null if it can. */
export function whyFaultUnsupported(
  system: System,
  fault: string,
  world: WorldName,
): string | null {
  const notSimulated = world === 'sim' ? whySimulatedFaultUnsupported(system, fault) : null;
  if (notSimulated !== null) return notSimulated;
  const erasure = whyFaultErasesMemory(system, fault);
  if (erasure !== null) return erasure;
  const custom = system.extensions?.nemeses?.find(({ name }) => name === fault);
  if (custom !== undefined) {
    const others = custom.requires.like.filter((each) => each !== fault);
    return others.flatMap((each) => whyFaultUnsupported(system, each, world) ?? [])[0] ?? null;
  }
  if (system.existing !== undefined) return explainUnsupportedFault(fault, system.existing.actions);
  const needs = nemeses[fault]?.requires;
  if (needs === undefined) return null;
  const needsSockets = needs.impairsLinks || needs.cutsClients;
  const needsLinks = needsSockets || needs.setsCuts;
  if (needs.holdsTraffic && !worldTraits[world].hasVirtualTime) {
    return whyFaultUnsupported(system, 'reset', world) ?? whyLeaderUnknown(system);
  }
  const { ports, sharesAddresses } = system.launch;
  const isConnected = system.launch.exchange === undefined;
  if (!isConnected && needsSockets) {
    return 'its nodes have no connections: their messages go through dtest, which can cut links';
  }
  if (needsLinks && world === 'local' && sharesAddresses) {
    const { problem } = findNamespaceSupport();
    if (problem !== undefined) {
      return `its nodes advertise their addresses and ${problem.reason}; to cut links, ${adviseOnProblem(system, problem)}`;
    }
  }
  const isSilent = isConnected && ports.every(({ reachedBy }) => reachedBy === 'clients');
  if (needsLinks && !needs.cutsClients && isSilent) {
    return 'its nodes do not talk to each other';
  }
  if (
    needs.intercepts === 'nodes' &&
    !listRoutes(system).some(({ caller }) => caller !== clientCaller)
  ) {
    return 'it has no role that calls a database or another role';
  }
  if (needs.intercepts === 'all' && !system.launch.mayBypassProxies) {
    return 'its nodes do not serve HTTP';
  }
  if (
    needs.changes === 'clock' &&
    !worldTraits[world].hasVirtualTime &&
    !system.launch.usesServerClockAndDisk
  ) {
    return 'only the bundled server has a monotonic clock that dtest can set; use wall-clock';
  }
  if (system.traits.hasNoLeader && needs.administers === 'leader')
    return 'the system has no leader';
  return system.driver.administer === undefined && needs.administers !== undefined
    ? `the system has no API to change its members or its leader${system.file === undefined ? '' : `; add \`${fault}\` to its file`}`
    : null;
}

function whyLeaderUnknown({ driver, traits, file }: System): string | null {
  if (traits.hasNoLeader) return 'the system has no leader';
  if (driver.reportsLeader !== false) return null;
  return `the system reports no leader${file === undefined ? '' : '; add `leader` to its file'}`;
}

function listRoutes(system: System): readonly StatementRoute[] {
  return listStatementRoutes(system, system.traits.roles?.flatMap(({ nodes }) => nodes) ?? []);
}

/** Why a fault cannot be injected into a cluster of this size, as a clause; null if it can. */
export function whyTooFewNodes(fault: string, nodes: number): string | null {
  return nodes === 1 && nemeses[fault]?.requires.needsPeers
    ? 'the cluster has one node only'
    : null;
}
