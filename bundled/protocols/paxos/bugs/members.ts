import { splitArguments } from '../../../../core/protocol/bug.ts';
import { initialMembers } from '../../members.ts';
import {
  listSnapshotConfigurations,
  configuration,
  isQuorum,
  latestConfiguration,
  votersOf,
} from '../membership.ts';
import type { PaxosState } from '../state.ts';
import {
  type PaxosBug,
  type PaxosInput,
  mutateReceived,
  mutatePaxos,
  receivedMessage,
} from './mutate.ts';
import { slowChanges, suddenChanges } from './repro-args.ts';

/**
 * Two of three members are replaced, and the network is partitioned between old and new members.
 * Many slots remain with the old members, and logs are so short that lagging nodes need a snapshot.
 */
const swappedMembers = splitArguments(
  'register -n 5 --rate 200 --time 10s --set members=n1,n2,n3 --set maxBatch=1 ' +
    '--set alpha=100 --set snapshotEntries=50 --set heartbeatMs=20 --set electionMs=100 ' +
    '--nemesis membership:swap,partition:majority,kill --nemesis-interval 600ms',
);

/** Bugs in reconfiguration. */
export const memberBugs: readonly PaxosBug[] = [
  {
    name: 'paxos-config-at-once',
    summary: 'A new configuration takes effect in the next slot instead of α slots later.',
    source: 'Reconfiguring a State Machine (Lamport, Malkhi, Zhou 2010) §3.1',
    anomaly: 'two disjoint quorums decide the same slot',
    whyHidden: 'It is externally visible, but rarely: first at seed 107.',
    reproArgs: swappedMembers,
    plant: mutatePaxos((base, state, input, nowMs) => {
      activateImmediately(state);
      const effects = base.step(state, adjustSnapshotMembers(state, input), nowMs);
      activateImmediately(state);
      return effects;
    }),
  },
  {
    name: 'paxos-old-quorum',
    summary:
      'Phase 1 contacts only the new members, although the old configuration still has open slots.',
    source: 'Paxos Made Simple §3; Reconfiguring a State Machine §3.1',
    anomaly: 'an acknowledged write is lost',
    reproArgs: swappedMembers,
    blackBoxReproArgs: slowChanges,
    plant: mutatePaxos((base, state, input, nowMs) => {
      skipOldQuorum(state, input);
      return base.step(state, input, nowMs);
    }),
  },
  {
    name: 'paxos-enter-unprepared',
    summary: 'A leader proposes to new members without running phase 1 with them.',
    source: 'Reconfiguring a State Machine §3.1',
    anomaly: 'two values are chosen for a slot',
    reproArgs: swappedMembers,
    blackBoxReproArgs: suddenChanges,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const { role } = state;
      if (role.kind === 'leading') {
        const { nodes } = role.promises;
        nodes.push(...votersOf(state).filter((node) => !nodes.includes(node)));
      }
      return base.step(state, input, nowMs);
    }),
  },
  {
    name: 'paxos-snapshot-without-members',
    summary: 'Snapshots omit the membership, so the receiver keeps its old configuration.',
    source: 'Paxos Made Live §5.5',
    anomaly: 'two disjoint quorums decide the same slot',
    reproArgs: swappedMembers,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const kept = mutateReceived(input, 'snapshot', ({ index }) => ({
        members: listSnapshotConfigurations(state, index),
      }));
      return base.step(state, kept, nowMs);
    }),
  },
  {
    name: 'paxos-members-not-durable',
    summary: 'A restarted node reverts to the initial configuration.',
    source: 'Paxos Made Live §5.5',
    anomaly: 'two disjoint quorums decide the same slot',
    reproArgs: swappedMembers,
    plant: (base) => ({
      ...base,
      init(options) {
        const state = base.init(options);
        const first = { slot: 0, members: initialMembers(options) };
        state.configurations = [configuration(first, state.settings.alpha)];
        return state;
      },
    }),
  },
];

function activateImmediately(state: PaxosState): void {
  const { configurations } = state;
  if (configurations.every(({ slot, from }) => from === slot + 1)) return;
  state.configurations = configurations.map((each) =>
    each.from === each.slot + 1 ? each : { ...each, from: each.slot + 1 },
  );
}

/**
 * Adjusts a snapshot so that its first configuration is already active, as it was for the sender.
 */
function adjustSnapshotMembers({ settings: { alpha } }: PaxosState, input: PaxosInput): PaxosInput {
  return mutateReceived(input, 'snapshot', ({ index, members }) => ({
    members: members.map((each, at) =>
      at > 0 ? each : { ...each, slot: Math.max(0, Math.min(each.slot, index + 1 - alpha)) },
    ),
  }));
}

/** Once a quorum of the latest members has promised, counts all other nodes as having promised. */
function skipOldQuorum(state: PaxosState, input: PaxosInput): void {
  const { role } = state;
  const last = receivedMessage(input, 'promise');
  if (role.kind !== 'preparing' || input.kind !== 'message' || last?.next !== 0) return;
  const { nodes } = role.promises;
  const promised = [...nodes, input.from];
  if (!isQuorum(latestConfiguration(state), promised)) return;
  nodes.push(...votersOf(state).filter((node) => !promised.includes(node)));
}
