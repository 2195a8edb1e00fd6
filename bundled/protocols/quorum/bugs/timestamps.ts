import { emptyCell } from '../../cell.ts';
import type { QuorumState } from '../state.ts';
import { type QuorumBug, mutate, mapIncoming, mapOutgoing } from './mutate.ts';
import { laggingNodes, quietWriters, wrongClocks } from './repro-args.ts';

/** Bugs in the ordering of writes. */
export const stampBugs: readonly QuorumBug[] = [
  {
    name: 'abd-local-timestamp',
    summary: 'Writers use a local counter instead of querying a quorum for the highest timestamp.',
    source: 'Lynch and Shvartsman 1997 (why writers ask first)',
    anomaly: 'an acknowledged write is never seen',
    reproArgs: quietWriters,
    plant: stampedAfter((state) => state.lastCount),
  },
  {
    name: 'abd-wall-clock',
    summary: 'Writes are ordered by the wall clock of their coordinator (last write wins).',
    source: 'how stores with last-write-wins order what they hold',
    anomaly: 'an acknowledged write is lost',
    reproArgs: wrongClocks,
    // Real nodes on one machine share a clock, so this needs a clock fault.
    plant: stampedAfter((_, nowMs) => Math.floor(1000 * nowMs)),
  },
  {
    name: 'abd-tie',
    summary: 'Timestamps omit the writer id, so two writes can have the same one.',
    source: 'Lynch and Shvartsman 1997 (why stamps name the writer)',
    anomaly: 'replicas diverge permanently, and reads alternate',
    reproArgs: laggingNodes,
    plant: mutate({
      after: mapOutgoing((item) =>
        'cell' in item ? { ...item, cell: { ...item.cell, writer: '' } } : item,
      ),
    }),
  },
];

/** Makes writers ignore the query phase and continue from the given counter. */
function stampedAfter(countOf: (state: QuorumState, nowMs: number) => number): QuorumBug['plant'] {
  return mutate({
    before(state, input, nowMs) {
      const forget = mapIncoming((item) => {
        const isWrite = state.operations.get(item.id)?.write !== undefined;
        return item.kind === 'told' && isWrite ? { ...item, cell: emptyCell } : item;
      });
      for (const operation of state.operations.values()) {
        if (operation.write === undefined || operation.phase === 'storing') continue;
        operation.cell = { ...emptyCell, count: countOf(state, nowMs) };
      }
      return forget(state, input, nowMs);
    },
  });
}
