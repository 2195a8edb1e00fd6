/* Derives other system files from what a trial has observed. `try-hypotheses.ts` tests them. */
import type { Node } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { isMonitored } from '../../core/cluster/incarnation.ts';
import { hasDataDirectory } from '../../core/cluster/real-node.ts';
import type { Outcome } from '../../core/history/event.ts';
import type { Role } from '../../core/system/roles.ts';
import type { ClusterTrial } from './create-trial.ts';
import { marker, mayBeAcknowledgment } from './first-write.ts';
import { describeMisplacedPorts, findCommonPort, listPortLists } from './ports.ts';
import { type Trial, createUpdate, invokeOnce, readUntil } from './trial.ts';
import type { FieldChange, TryCheck } from './try-check.ts';

/** How far a cluster came: its nodes were ready, a write was read back, or through every node. */
export type Milestone = 'ready' | 'writable' | 'replicated';

/** An edit of the system file that may solve a problem. */
export interface Hypothesis {
  /** The check that it explains. */
  readonly finding: TryCheck;
  readonly changes: readonly [FieldChange, ...FieldChange[]];
  /** What the changed cluster must reach for the edit to be proposed. */
  readonly goal: Milestone;
  /** What to say with the proposal. */
  readonly explanation: string;
}

const passed = 'dtest started the cluster again with the proposed edit, and this check passed';

/** A node may try only once to join another. Only local nodes start at the same time. */
export function suspectStartOrder(
  { system, world, nodes }: ClusterTrial,
  finding: TryCheck,
  goal: Milestone,
): readonly Hypothesis[] {
  if (
    !worldTraits[world.name].runsCommands ||
    nodes < 2 ||
    system.launch.startIntervalMs !== undefined
  )
    return [];
  const changes = [{ field: 'startIntervalMs', value: '3000' }] as const;
  return [{ finding, changes, goal, explanation: passed }];
}

/** Lists what may be wrong with the file of a cluster that accepted no write, the likeliest first. */
export async function suspectLayout(
  trial: Trial,
  finding: TryCheck,
): Promise<readonly Hypothesis[]> {
  return [
    ...(await suspectJobs(trial, finding)),
    ...(await suspectPorts(trial, finding)),
    ...(await suspectSlowStart(trial, finding)),
    ...(await suspectOtherWriters(trial, finding)),
  ];
}

async function suspectPorts(trial: Trial, finding: TryCheck): Promise<readonly Hypothesis[]> {
  const common = { finding, goal: 'writable', explanation: passed } as const;
  const lists = (await listPortLists(trial)).map((ports): Hypothesis => ({
    ...common,
    changes: [{ field: 'nodePorts', value: `[${ports.join(', ')}]` }],
  }));
  const port = await findCommonPort(trial);
  if (port === undefined) return lists;
  const fixed = { field: 'fixedPorts', value: 'true' };
  const [declared, other] = trial.system.launch.ports;
  // Of several named ports, dtest could not tell which one this is.
  const isDeclared = declared?.port === port || other !== undefined;
  const changes = isDeclared ? [] : [{ field: 'port', value: String(port) }];
  return [{ ...common, changes: [fixed, ...changes] }];
}

/** A trial waits only briefly for a node of `nodePorts` that has opened its other ports. */
async function suspectSlowStart(trial: Trial, finding: TryCheck): Promise<readonly Hypothesis[]> {
  const { launch, traits } = trial.system;
  if (launch.nodePorts === undefined || traits.startTimeoutMs !== undefined) return [];
  if ((await describeMisplacedPorts(trial)) === null) return [];
  const changes = [{ field: 'startTimeoutMs', value: '60_000' }] as const;
  return [{ finding, changes, goal: 'ready', explanation: passed }];
}

/** A Compose service whose containers have all exited with 0 is no node. */
async function suspectJobs(
  { system, cluster }: Trial,
  finding: TryCheck,
): Promise<readonly Hypothesis[]> {
  const services = Map.groupBy(cluster.nodes, ({ id }) => system.launch.container?.(id)?.service);
  const jobs: string[] = [];
  const kept: string[] = [];
  for (const [name, nodes] of services) {
    if (name === undefined) return [];
    const isJob = (await Promise.all(nodes.map(hasCompleted))).every(Boolean);
    (isJob ? jobs : kept).push(name);
  }
  if (jobs.length === 0 || kept.length === 0) return [];
  const ended = jobs.flatMap((name) => services.get(name) ?? []).map(({ id }) => id);
  const nodes = { within: ['compose'], field: 'nodes', value: formatList(kept) };
  const explanation = `${jobs.join(' and ')} exited with code 0, as a job does that prepares the cluster. Outside \`compose.nodes\`, a service still runs, and dtest waits for it. ${passed}`;
  const changes = [nodes, ...removeFromRoles(system.traits.roles ?? [], ended)] as const;
  return [{ finding, changes, goal: 'ready', explanation }];
}

async function hasCompleted(node: Node): Promise<boolean> {
  if (!isMonitored(node) || (await node.isRunning())) return false;
  return (await node.incarnations()).at(-1)?.exit?.code === 0;
}

function removeFromRoles(roles: readonly Role[], ended: readonly string[]): readonly FieldChange[] {
  const removed = roles
    .filter(({ nodes }) => nodes.every((id) => ended.includes(id)))
    .map(({ name }) => name);
  return roles.flatMap((role): readonly FieldChange[] => {
    if (removed.includes(role.name)) return [{ within: ['roles'], field: role.name, value: '' }];
    const names = role.nodeNames.filter((_, at) => !ended.includes(role.nodes[at] ?? ''));
    const used = role.dependsOn.filter((name) => !removed.includes(name));
    return [
      ...(names.length < role.nodes.length ? [setField(role, 'nodes', formatList(names))] : []),
      ...(used.length < role.dependsOn.length
        ? [setField(role, 'dependsOn', formatList(used))]
        : []),
    ];
  });
}

/** The file may send the clients to a replica or a monitor, and keep them from the primary. */
async function suspectOtherWriters(
  trial: Trial,
  finding: TryCheck,
): Promise<readonly Hypothesis[]> {
  const { roles = [] } = trial.system.traits;
  const entries = roles.filter(({ hasClients }) => hasClients);
  const hypotheses: Hypothesis[] = [];
  for (const role of roles.filter(({ hasClients, listens }) => !hasClients && listens !== false)) {
    if (!(await mayAcceptUpdate(trial, listNodes(trial, [role.name])))) continue;
    const names = entries.map(({ name }) => name).join(' and ');
    hypotheses.push({
      finding: { ...finding, weakensTest: true },
      changes: [
        setField(role, 'clients', 'true'),
        ...entries.map((each) => setField(each, 'clients', 'false')),
      ],
      goal: 'writable',
      explanation: `${role.name} accepts writes, and ${names} did not. ${passed}. Clients then never use ${names}, so --apply does not write this edit. Make it yourself, unless they are meant to`,
    });
  }
  return hypotheses;
}

async function mayAcceptUpdate(trial: Trial, nodes: readonly Node[]): Promise<boolean> {
  const outcomes = nodes.flatMap((node) => {
    const update = createUpdate(trial, marker);
    return update === undefined ? [] : invokeOnce(trial, node, update);
  });
  return (await Promise.all(outcomes)).some(mayBeAcknowledgment);
}

/**
 * Finds a role that is declared stateless, but has data files, and returns a value while the roles
 * behind it are dead. Those stay down, so this comes after the checks.
 */
export async function suspectState(trial: Trial, serving: Node): Promise<readonly Hypothesis[]> {
  const { roles = [] } = trial.system.traits;
  const { operations } = trial.system.driver;
  const canReadBack = operations.includes('write') && operations.includes('read');
  if (!canReadBack || trial.whyUnsupported('kill') !== null) return [];
  for (const role of roles.filter(
    ({ kind, listens }) => kind === 'replicas' && listens !== false,
  )) {
    if (!(await keepsData(trial, role, serving))) continue;
    const finding: TryCheck = {
      did: `write ${marker}, kill ${role.dependsOn.join(' and ')}, then read through ${role.name}`,
      came: `${role.name} returned the value, and has files in its data directory`,
      expected: 'no data in a role of the kind `replicas`',
      result: 'wrong',
    };
    const kind = role.nodes.length === 1 ? 'server' : 'quorum';
    const explanation =
      'stateless replicas get no failover and no partitions among themselves. The checks below ran with the proposed edit';
    const changes = [setField(role, 'kind', `'${kind}'`)] as const;
    return [{ finding, changes, goal: 'writable', explanation }];
  }
  return [];
}

async function keepsData(trial: Trial, role: Role, serving: Node): Promise<boolean> {
  const nodes = listNodes(trial, [role.name]);
  const backends = listNodes(trial, role.dependsOn);
  if (backends.length === 0) return false;
  for (const node of nodes) if (!hasDataDirectory(node) || !(await node.storesData())) return false;
  const key = trial.highKey();
  const returnsValue = async (node: Node, settleMs?: number): Promise<boolean> => {
    const read = await readUntil({ ...trial, settleMs }, [node], key, isMarker);
    return isMarker(read);
  };
  await invokeOnce(trial, serving, { op: 'write', key, value: marker });
  for (const node of nodes) if (!(await returnsValue(node))) return false;
  await Promise.all(backends.map((node) => node.kill()));
  return (await Promise.all(nodes.map((node) => returnsValue(node, 0)))).every(Boolean);
}

function isMarker(read: Outcome): boolean {
  return read.phase === 'ok' && read.value === marker;
}

function listNodes({ system, cluster }: Trial, names: readonly string[]): readonly Node[] {
  const { roles = [] } = system.traits;
  const ids = roles.flatMap(({ name, nodes }) => (names.includes(name) ? nodes : []));
  return cluster.nodes.filter(({ id }) => ids.includes(id));
}

function setField({ name }: Role, field: string, value: string): FieldChange {
  return { within: ['roles', name], field, value };
}

/** The names of services and roles have no quotes. */
function formatList(names: readonly string[]): string {
  return `[${names.map((name) => `'${name}'`).join(', ')}]`;
}
