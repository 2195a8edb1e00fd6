import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Topology } from '../views/topology.ts';
import { createViewLog } from '../views/view-log.ts';
import type { View } from '../views/view.ts';

/**
 * The chain topology: each node replicates its log to its successor, so an entry at the tail is on
 * all nodes. A joining node copies the log from the tail.
 */
export const chainTopology: Topology = {
  name: 'chain',
  upstream({ members }, node) {
    const at = members.indexOf(node);
    return at < 0 ? members.at(-1) : members[at - 1];
  },
  decider: tailOf,
  // A member asks the tail for its commit index while it confirms the view. If it forwarded the
  // read, the tail's confirmation would be a second round trip.
  reader: (view, node) => (view.members.includes(node) ? node : tailOf(view)),
  commitsElsewhere: true,
  // The tail can infer that its predecessors have an entry on disk only because they forward it
  // after syncing.
  isEager: false,
};

function tailOf({ members }: View): NodeId | undefined {
  return members.at(-1);
}

/**
 * Chain replication (van Renesse and Schneider 2004). Writes enter at the head and commit when they
 * reach the tail. Every read asks the tail, or only some do (CRAQ, Terrace and Freedman 2009).
 */
export const chain = createViewLog(chainTopology);
