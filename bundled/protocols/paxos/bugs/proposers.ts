import { type PaxosBug, mutatePaxos, mutateReceived, receivedMessage } from './mutate.ts';
import { grantProbe } from './without-leader-stability.ts';
import { duels, lateResponses, lostLeaders } from './repro-args.ts';
import { lastSlot } from '../slot-log.ts';

/** Bugs in proposers: counting promises and recovering values. */
export const proposerBugs: readonly PaxosBug[] = [
  {
    name: 'paxos-own-value',
    summary: 'After phase 1 the leader proposes its own values though others were reported.',
    source: 'Paxos Made Simple §2.2',
    anomaly: 'an acknowledged write is lost',
    reproArgs: lostLeaders,
    plant: mutatePaxos((base, state, input, nowMs) =>
      base.step(
        state,
        mutateReceived(input, 'promise', () => ({ reports: [] })),
        nowMs,
      ),
    ),
  },
  {
    name: 'paxos-recover-own-tail',
    summary: "Phase 1 goes only up to the new leader's own last slot.",
    source: 'trex-paxos/trex#13',
    anomaly: 'acknowledged writes are overwritten',
    reproArgs: lostLeaders,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const last = lastSlot(state.log);
      const mutated = mutateReceived(input, 'promise', ({ reports }) => ({
        reports: reports.filter(([slot]) => slot <= last),
      }));
      return base.step(state, mutated, nowMs);
    }),
  },
  {
    name: 'paxos-stale-promise',
    summary: 'Promises of an earlier ballot count for the current one.',
    source: 'luohaha/MyPaxos#18',
    anomaly: 'two values are chosen for a slot',
    reproArgs: lateResponses,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const { role } = state;
      if (role.kind !== 'preparing' || input.kind !== 'message') {
        return base.step(state, input, nowMs);
      }
      const from = role.promises.pages[input.from] ?? 0;
      const mutated = mutateReceived(input, 'promise', ({ ballot }) =>
        ballot.node === state.self && from > 0 ? { ballot: role.ballot, from } : {},
      );
      return base.step(state, mutated, nowMs);
    }),
  },
  {
    name: 'paxos-flex-disjoint',
    summary: 'Phase 1 and phase 2 quorums need not intersect.',
    source: 'Flexible Paxos (Howard et al. 2016)',
    anomaly: 'an acknowledged write is lost',
    reproArgs: lostLeaders,
    plant: mutatePaxos((base, state, input, nowMs) => {
      for (const each of state.configurations) {
        const { length } = each.members;
        const majority = Math.floor(length / 2) + 1;
        const quorum = state.role.kind === 'leading' ? length - majority : majority;
        Object.assign(each, { quorum });
      }
      return base.step(state, input, nowMs);
    }),
  },
  {
    name: 'paxos-duel',
    summary:
      'A rejected proposer immediately retries with a higher ballot, even if there is a leader.',
    source: 'Paxos Made Simple §2.4',
    anomaly: 'no progress',
    reproArgs: duels,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const granted = grantProbe(state, input);
      if (granted !== null) return granted;
      const effects = base.step(state, input, nowMs);
      if (receivedMessage(input, 'reject') !== undefined) state.deadlineMs = nowMs;
      return effects;
    }),
  },
];
