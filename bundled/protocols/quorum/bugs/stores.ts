import type { QuorumState } from '../state.ts';
import { type QuorumBug, mutate, mapIncoming } from './mutate.ts';
import { failingPower, laggingNodes, missedDeletions, slowDisks } from './repro-args.ts';

/** Bugs in replica storage. */
export const storeBugs: readonly QuorumBug[] = [
  {
    name: 'abd-blind-store',
    summary: 'Replicas store every value without comparing timestamps.',
    source: 'Attiya, Bar-Noy and Dolev 1995 (why nodes compare)',
    anomaly: 'an overwritten value reappears',
    reproArgs: laggingNodes,
    plant: mutate({
      before: mapIncoming((item, state) => {
        if (item.kind === 'store') state.held.delete(item.key);
        return item;
      }),
    }),
  },
  {
    name: 'abd-amnesia',
    summary: 'A restarted node has lost all its data but still responds.',
    source: 'Attiya, Bar-Noy and Dolev 1995 (nodes that stop do not come back)',
    anomaly: 'an acknowledged write is lost',
    reproArgs: failingPower,
    plant: mutate({ init: (options) => ({ ...options, durable: { records: [] } }) }),
  },
  {
    name: 'abd-store-not-durable',
    summary: 'Replicas acknowledge a value before it is durable.',
    source: 'tikv/tikv#994; jepsen.io, NATS 2.12.1',
    anomaly: 'an acknowledged write is lost',
    reproArgs: slowDisks,
    plant: mutate({
      after: (_, effects) =>
        effects.map((effect) => (effect.kind === 'send' ? { ...effect, early: true } : effect)),
    }),
  },
  {
    name: 'abd-no-tombstone',
    summary: 'A replica removes a deleted key without keeping a tombstone.',
    source: 'Apache Cassandra documentation, Tombstones',
    anomaly: 'a deleted value reappears',
    reproArgs: missedDeletions,
    plant: mutate({
      after(state, effects) {
        forgetDeleted(state);
        return effects;
      },
    }),
  },
];

function forgetDeleted({ held, durable }: QuorumState): void {
  for (const [key, { cell, persist }] of held) {
    if (cell.value === null && persist <= durable) held.delete(key);
  }
}
