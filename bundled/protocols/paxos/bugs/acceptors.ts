import { compareBallots } from '../ballot.ts';
import type { PaxosRecord } from '../records.ts';
import {
  type PaxosBug,
  mutatePaxos,
  mutateReceived,
  mutateSent,
  sendBeforeSync,
  receivedMessage,
} from './mutate.ts';
import {
  bareMajorities,
  compactedLogs,
  longTails,
  returningLeaders,
  competingWriters,
  leaderChurn,
  slowDisks,
  suspectedLeaders,
} from './repro-args.ts';

/** Bugs in acceptors: promises, acceptances and their durability. */
export const acceptorBugs: readonly PaxosBug[] = [
  {
    name: 'paxos-promise-not-durable',
    summary: 'A promise is sent before it is durable.',
    source: 'palantir/atlasdb#1508',
    anomaly: 'two values are chosen for a slot',
    reproArgs: slowDisks,
    blackBoxReproArgs: returningLeaders,
    plant: mutatePaxos((base, ...args) => sendBeforeSync(base.step(...args), 'promise')),
  },
  {
    name: 'paxos-accepted-not-durable',
    summary: 'An acceptance is reported before it is durable.',
    source: 'Paxos Made Simple §2.5',
    anomaly: 'an acknowledged write is lost',
    whyHidden: 'It is externally visible, but rarely: first at seed 53.',
    reproArgs: slowDisks,
    plant: mutatePaxos((base, ...args) => sendBeforeSync(base.step(...args), 'accepted')),
  },
  {
    name: 'paxos-ballot-reuse',
    summary: 'Promises are not read back after a restart, so old ballots are used again.',
    source: 'Tencent/phxpaxos#145',
    anomaly: 'one ballot has two values',
    reproArgs: slowDisks,
    blackBoxReproArgs: returningLeaders,
    plant: (base) => ({
      ...base,
      init(options) {
        const all = options.durable.records as readonly PaxosRecord[];
        const records = all.filter(({ kind }) => kind !== 'promise');
        return base.init({ ...options, durable: { ...options.durable, records } });
      },
    }),
  },
  {
    name: 'paxos-wiped-acceptor',
    summary: 'A restarted acceptor has lost its promises and accepted values, but still votes.',
    source: 'palantir/atlasdb#1504, palantir/atlasdb#1508; Paxos Made Live §5.1',
    anomaly: 'two values are chosen for a slot',
    reproArgs: suspectedLeaders,
    plant: (base) => ({
      ...base,
      init: (options) => base.init({ ...options, durable: { ...options.durable, records: [] } }),
    }),
  },
  {
    name: 'paxos-accept-ignores-promise',
    summary: 'Acceptors accept any ballot.',
    source: 'Paxos Made Simple §2.2, P1a',
    anomaly: 'two values are chosen for a slot',
    reproArgs: suspectedLeaders,
    blackBoxReproArgs: competingWriters,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const { promised } = state;
      const ballot = receivedMessage(input, 'accept')?.ballot ?? promised;
      if (compareBallots(ballot, promised) < 0) state.promised = ballot;
      const effects = base.step(state, input, nowMs);
      if (compareBallots(promised, state.promised) > 0) state.promised = promised;
      return effects;
    }),
  },
  {
    name: 'paxos-accept-keeps-promise',
    summary: 'Accepting ballot b does not raise the promise to b.',
    source: 'apache/cassandra#1327; brooker.co.za, 2021-11-16',
    anomaly: 'two values are chosen for a slot',
    reproArgs: suspectedLeaders,
    blackBoxReproArgs: bareMajorities,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const { promised } = state;
      const effects = base.step(state, input, nowMs);
      const follows = receivedMessage(input, 'accept') ?? receivedMessage(input, 'heartbeat');
      if (follows !== undefined) state.promised = promised;
      return effects;
    }),
  },
  {
    name: 'paxos-telling-grants',
    summary:
      'An acceptor grants a probe while it is still sending a multi-page promise to another candidate.',
    source: 'Paxos Made Simple §2.4; found by a campaign of dtest, seed 308506',
    anomaly: 'candidates preempt each other forever',
    reproArgs: longTails,
    plant: mutatePaxos((base, state, input, nowMs) => {
      state.told = { from: 0, atMs: -Infinity };
      return base.step(state, input, nowMs);
    }),
  },
  {
    name: 'paxos-one-ballot-var',
    summary:
      'One variable holds the promised and the accepted ballot: a promise overwrites what was there.',
    source: 'arXiv 1906.10917 (EPaxos erratum)',
    anomaly: 'the wrong value wins phase 1',
    reproArgs: leaderChurn,
    plant: mutatePaxos((base, state, input, nowMs) =>
      base.step(state, input, nowMs).map((effect) =>
        mutateSent(effect, 'promise', ({ reports }) => ({
          reports: reports.map(([slot, , , command]) => {
            const { round, node } = state.promised;
            return [slot, round, node, command];
          }),
        })),
      ),
    ),
  },
  {
    name: 'paxos-gc-forgets',
    summary: 'Below its snapshot an acceptor answers prepare with "nothing accepted".',
    source: 'Made Moderately Complex §4',
    anomaly: 'a decided slot is decided again',
    reproArgs: compactedLogs,
    plant: mutatePaxos((base, state, input, nowMs) => {
      const asked = receivedMessage(input, 'prepare')?.from ?? Infinity;
      const from = state.log.base + 1;
      const above = (message: { readonly from: number }): { from: number } => ({
        from: Math.max(message.from, from),
      });
      const mutated = mutateReceived(mutateReceived(input, 'probe', above), 'prepare', above);
      const effects = base.step(state, mutated, nowMs);
      if (asked >= from) return effects;
      const first = (page: { readonly from: number }): { from?: number } =>
        page.from === from ? { from: asked } : {};
      return effects.map((effect) => mutateSent(effect, 'promise', first));
    }),
  },
];
