import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Counters } from '../../core/protocol/protocol.ts';
import type { NodeStatus } from '../../core/system/system.ts';
import type { Process } from './process.ts';

/** Returns a node's status. Counters are computed lazily, because most callers do not read them. */
export function createNodeStatus(id: NodeId, process: Process): NodeStatus {
  return new Status(id, process);
}

/** A class, because object literals with getters are expensive to create. */
class Status implements NodeStatus {
  readonly id: NodeId;
  readonly role: NodeStatus['role'];
  readonly term: number;
  declare readonly leader?: NodeId;
  declare readonly members?: readonly NodeId[];
  readonly commitIndex: number;
  readonly appliedIndex: number;
  declare readonly isDegraded?: boolean;
  readonly #process: Process;

  constructor(id: NodeId, process: Process) {
    const { role, term, leader, members, commitIndex, appliedIndex, isDegraded } =
      process.loop.status();
    this.id = id;
    this.role = role;
    this.term = term;
    if (leader !== undefined) this.leader = leader;
    if (members !== undefined) this.members = members;
    this.commitIndex = commitIndex;
    this.appliedIndex = appliedIndex;
    if (isDegraded !== undefined) this.isDegraded = isDegraded;
    this.#process = process;
  }

  get counters(): Counters {
    return collectCounters(this.#process);
  }
}

/** The WAL counters have the same names as in the other worlds. */
function collectCounters({ loop, wal }: Process): Counters {
  const { persists, syncs, writtenBytes, compactions } = wal.stats();
  return {
    walPersists: persists,
    walSyncs: syncs,
    walWrittenBytes: writtenBytes,
    walCompactions: compactions,
    ...loop.counters(),
  };
}
