import type { BehaviorInvariant, DiskWrite } from '../../../core/protocol/behavior-invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import { type Ballot, compareBallots, higherBallot, noBallot } from '../paxos/ballot.ts';
import type { PaxosMessage } from '../paxos/messages.ts';
import type { PaxosRecord } from '../paxos/records.ts';

/** What an acceptor's disk contains. */
interface Disk {
  promised: Ballot;
  snapshotSlot: number;
  readonly slots: Set<number>;
}

export const paxosMessageRules: BehaviorInvariant<PaxosMessage> = {
  name: 'justified messages',
  summary:
    'An acceptor has on its disk what it promises or accepts, and responds to no ballot below one that it has promised (Paxos Made Simple §2.2, §2.5).',
  watch() {
    /** The highest ballot that each node has promised in a message, in any of its processes. */
    const promises = new Map<NodeId, Ballot>();
    return ({ self }) => {
      const disk: Disk = { promised: noBallot, snapshotSlot: 0, slots: new Set() };
      return {
        stored: (write) => recordWrite(disk, write),
        sent(_, message) {
          const { kind } = message;
          if (kind !== 'prepare' && kind !== 'promise' && kind !== 'accepted' && kind !== 'heard') {
            return null;
          }
          const { ballot } = message;
          const highest = promises.get(self) ?? noBallot;
          if (kind !== 'prepare' && compareBallots(ballot, highest) < 0) {
            return `${self} sent ${kind} for ballot ${format(ballot)} after it had promised ${format(highest)}`;
          }
          if (kind === 'heard') return null;
          if (compareBallots(disk.promised, ballot) < 0) {
            return `${self} sent ${kind} for ballot ${format(ballot)}, but its disk has only a promise for ${format(disk.promised)}`;
          }
          if (kind !== 'prepare') promises.set(self, ballot);
          const { from } = message;
          if (kind !== 'accepted' || from <= disk.snapshotSlot || disk.slots.has(from)) return null;
          return `${self} sent accepted for slot ${from}, but its disk has no value there`;
        },
      };
    };
  },
};

function recordWrite(disk: Disk, { snapshot, records, replacesAll }: DiskWrite): null {
  if (replacesAll) {
    disk.promised = noBallot;
    disk.snapshotSlot = (snapshot as ConsensusSnapshot | undefined)?.index ?? 0;
    disk.slots.clear();
  }
  for (const record of records as readonly PaxosRecord[]) {
    if (record.kind !== 'learn') disk.promised = higherBallot(disk.promised, record.ballot);
    if (record.kind === 'promise') continue;
    const { length } = record.kind === 'learn' ? record.values : record.commands;
    for (let at = 0; at < length; at++) disk.slots.add(record.from + at);
  }
  return null;
}

function format({ round, node }: Ballot): string {
  return `${round}/${node}`;
}
