import type { AmbushVariant } from '../../../core/faults/ambush.ts';
import type { CoveragePoint } from '../../../core/protocol/coverage-point.ts';
import { type ElectionContext, electionTriggers } from '../../../core/faults/election-triggers.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { FileChange } from '../mounted-disk.ts';

/** Observes node events and decides when to inject a fault. */
export interface Trigger {
  turned?(node: NodeId): void;
  /** Called before the message is sent. */
  sends?(node: NodeId): void;
  synced?(node: NodeId): void;
  changedFile?(node: NodeId, change: FileChange): void;
}

/** The observations and faults available to a trigger. */
export interface TriggerContext extends ElectionContext {
  /** Returns the coverage points that the node's current state satisfies. */
  coveragePoints(node: NodeId): readonly CoveragePoint[];
  /** Counts an event and decides whether to inject, with probability 1/n on its nth occurrence. */
  isRare(event: string): boolean;
  /** Stalls all syncs, then cuts the power after a delay. */
  hangDisk(node: NodeId, reason: string): void;
}

export const triggers: Readonly<Record<AmbushVariant, (context: TriggerContext) => Trigger>> = {
  files(context) {
    const { inject, synced } = aroundSync(context);
    return {
      synced,
      changedFile(node, change) {
        if (context.isRare(change)) inject(node, `file ${change}`);
      },
    };
  },
  sync(context) {
    const { inject, synced } = aroundSync(context);
    return { synced, turned: atCoveragePoints(context, inject) };
  },
  'cut-off': (context) => ({
    turned: atCoveragePoints(context, (node, reason) => context.isolate(node, reason)),
  }),
  ...electionTriggers,
  'hung-disk': (context) => ({ turned: stallCandidateDisks(context) }),
};

type InjectFault = (node: NodeId, reason: string) => void;

/** Cuts the power before the node's next sync, or right after it. */
function aroundSync(context: TriggerContext): {
  inject: InjectFault;
  synced: (node: NodeId) => void;
} {
  const waiting = new Map<NodeId, string>();
  return {
    inject(node, reason) {
      if (context.rng.float() < 0.5) context.cutPower(node, `${reason}, before the sync`);
      else waiting.set(node, reason);
    },
    synced(node) {
      const reason = waiting.get(node);
      waiting.delete(node);
      if (reason !== undefined) context.cutPower(node, `${reason}, after the next sync`);
    },
  };
}

/** Injects a fault in the turn in which a node reaches a coverage point. */
function atCoveragePoints(context: TriggerContext, inject: InjectFault): (node: NodeId) => void {
  const known = new Map(context.nodes.map((node) => [node, context.coveragePoints(node)]));
  return (node) => {
    const before = known.get(node) ?? [];
    const now = context.coveragePoints(node);
    known.set(node, now);
    const rare = now.find((each) => !before.includes(each) && context.isRare(each.name));
    if (rare !== undefined) inject(node, rare.name);
  };
}

/**
 * Stalls the disk of each candidate or leader, immediately or some turns later, so that what it
 * sends is not durable.
 */
function stallCandidateDisks(context: TriggerContext): (node: NodeId) => void {
  const turnsLeft = new Map<NodeId, { readonly term: number; left: number }>();
  return (node) => {
    const standing = context.standing(node);
    if (standing?.role !== 'candidate' && standing?.role !== 'leader') {
      turnsLeft.delete(node);
      return;
    }
    const { term, role } = standing;
    const known = turnsLeft.get(node);
    const countdown =
      known?.term === term ? known : { term, left: context.rng.pick([0, 8, 64, 256]) };
    turnsLeft.set(node, countdown);
    if (countdown.left-- === 0) context.hangDisk(node, `${role} in term ${term}`);
  };
}
