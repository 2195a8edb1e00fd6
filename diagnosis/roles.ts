import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeStatus } from '../core/cluster/node-status.ts';
import type { RoleInfo } from '../core/protocol/protocol.ts';
import { shorten } from '../core/visible-text.ts';
import type { RunTrace } from './trace.ts';

/** A node took a role, such as `leader in term 4`. */
export interface RoleChange {
  readonly timeNs: number;
  /** The time of the node's next change; null if there is none. */
  endNs: number | null;
  readonly node: string;
  /** In words. */
  readonly role: string;
  readonly leads: Leads;
  /** Whether the time is that of a status sample, and so later than the change. */
  readonly isSampled: boolean;
}

/** The role of a node in a system without leaders. */
export const serving = 'serving';
export const notServing = 'not serving';
/** A node without terms is a candidate while it is joining or repairing its routes. */
export const unsettled = 'not settled';
export const silent = 'not answering status requests';

/** What a node leads: the whole cluster, some of its groups, or nothing. */
type Leads = 'cluster' | 'groups' | undefined;

const groupLeader = 'leader of group ';

/** The inverse of `describeRole`, for the state summaries of a trace, which consist of text. */
export function readLeads(role: string | undefined): Leads {
  if (role?.startsWith(groupLeader) === true) return 'groups';
  return role?.split(' ', 1).join() === 'leader' ? 'cluster' : undefined;
}

function getLeads({ role, shards }: NodeStatus): Leads {
  if (role !== 'leader' && role !== 'follower') return undefined;
  if (Object.values(shards ?? {}).some((shard) => shard.role === 'leader')) return 'groups';
  return role === 'leader' ? 'cluster' : undefined;
}

export function describeRole({
  role,
  term,
  leader,
  shards,
}: RoleInfo & Pick<NodeStatus, 'shards'>): string {
  if (shards !== undefined && (role === 'leader' || role === 'follower')) {
    const led = Object.keys(shards).filter((name) => shards[name]?.role === 'leader');
    return led.length === 0 ? role : `${groupLeader}${shorten(led.join(', '), 40)}`;
  }
  if (role === 'equal') return serving;
  if (role === 'other' && term === 0) return notServing;
  if (role === 'candidate' && term === 0) return unsettled;
  const ofTerm = term === 0 ? '' : ` in term ${term}`;
  if (role === 'follower') return `follower of ${leader ?? 'no known leader'}${ofTerm}`;
  return `${role === 'other' ? 'bystander' : role}${ofTerm}`;
}

/** Lists the changes of role: exact ones as far as a trace goes, and then those of the status samples. */
export function listRoleChanges(
  trace?: RunTrace,
  statusSamples: readonly StatusSample[] = [],
): RoleChange[] {
  const traced = (trace?.turns ?? []).map(({ timeNs, node, state, exit }) => ({
    timeNs,
    node,
    role: exit === undefined ? (state.role ?? '') : 'down',
    leads: exit === undefined ? readLeads(state.role) : undefined,
    isSampled: false,
  }));
  const sampled = statusSamples
    .filter(({ timeNs }) => timeNs > (trace?.endNs ?? -Infinity))
    .flatMap(({ timeNs, statuses }) =>
      Object.entries(statuses).map(([node, status]) => ({
        timeNs,
        node,
        role: status === null ? silent : describeRole(status),
        leads: status === null ? undefined : getLeads(status),
        isSampled: true,
      })),
    );
  const current = new Map<string, RoleChange>();
  return [...traced, ...sampled].flatMap((each) => {
    const previous = current.get(each.node);
    if (previous?.role === each.role) return [];
    if (previous !== undefined) previous.endNs = each.timeNs;
    const change = { ...each, endNs: null };
    current.set(each.node, change);
    return change;
  });
}

/** Returns the last change of each node's role up to a time. */
export function findRolesAt(
  changes: readonly RoleChange[],
  timeNs: number,
): Map<string, RoleChange> {
  return new Map(changes.filter((each) => each.timeNs <= timeNs).map((each) => [each.node, each]));
}

/** Whether a role is that of the leader of the whole cluster. */
export function isSoleLeader({ leads }: RoleChange): boolean {
  return leads === 'cluster';
}
