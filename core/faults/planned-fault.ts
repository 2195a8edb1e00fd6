import type { Fault, Intensity } from './nemesis.ts';
import type { NodeId } from '../cluster/node-id.ts';
import { type Topology, mapNodeNames } from '../system/roles.ts';

/** What the chooser needs to pick the targets and parameters of a fault. */
export interface FaultAim {
  readonly kind: string;
  readonly variant: string;
  /** The seed for the choice of targets. */
  readonly draw: number;
  /** Fixed targets, which may be a majority. */
  readonly nodes?: readonly NodeId[];
  /** The leader when the targets were chosen. If another node leads, they move with it. */
  readonly leader?: NodeId;
  /** Its variant was named, so on real nodes it waits until the leader is known and has no other fault. */
  readonly needsLeader?: true;
  /** The role among whose nodes it chooses targets. Default: any role that allows faults. */
  readonly role?: string;
  /** The role at the other end of the links that it affects. Default: all nodes. */
  readonly peerRole?: string;
  readonly intensity?: Intensity;
  /** The file that `corrupt` damages. */
  readonly file?: string;
}

/** Formats the roles or the node at which a fault is aimed, as `--nemesis` names them. Empty if there are none. */
export function formatAim(
  { role, nodes, peerRole }: Pick<FaultAim, 'role' | 'nodes' | 'peerRole'>,
  topology: Topology,
): string {
  const target = nodes?.map((node) => mapNodeNames(topology).get(node)).join() ?? role;
  return [target, peerRole].filter((name) => name !== undefined).join('/');
}

/** When a fault begins and ends. */
export interface FaultTrigger {
  readonly atMs: number;
  /** From the time at which the fault is verified to be active. A recorded fault includes its injection. */
  readonly durationMs: number;
  /** It begins only after all earlier faults of the plan are healed and the nodes have recovered. */
  readonly isSerial?: true;
  /** The fault waits until this many elections have been observed since the run began. */
  readonly afterElections?: number;
  /**
   * The fault isolates or kills the node that accepts writes until another node takes over. `durationMs` is
   * then the upper limit, and other faults do not overlap it.
   */
  readonly until?: 'failover';
}

/** Where a fault comes from, which decides what the verdict demands of it. Default: the seed. */
export interface FaultOrigin {
  /** The user did not ask for it, so the run may be valid if it cannot be injected or has no effect. */
  readonly isOptional?: true;
  /** A schedule or a record lists this very fault, so the run is not valid without it. */
  readonly isScheduled?: true;
  /** The fault as it was injected in the run that this plan replays. It replaces the aim. */
  readonly fault?: Fault;
}

/** Whether the time and the targets of a fault are fixed, so that no limit or pace applies to it. */
export function isExact(planned: FaultAim & FaultTrigger & FaultOrigin): boolean {
  if (planned.afterElections !== undefined || planned.until !== undefined) return false;
  return (
    planned.fault !== undefined || (planned.isScheduled === true && planned.nodes !== undefined)
  );
}
