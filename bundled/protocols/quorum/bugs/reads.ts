import type { Request } from '../../../../core/protocol/protocol.ts';
import type { Quorum } from '../quorum.ts';
import type { QuorumEffect, QuorumState } from '../state.ts';
import { type QuorumBug, type QuorumInput, mutate, mapIncoming } from './mutate.ts';
import { laggingNodes } from './repro-args.ts';

/** Bugs in the read path. */
export const readBugs: readonly QuorumBug[] = [
  {
    name: 'abd-no-write-back',
    summary: 'Reads return the newest value they see without writing it back.',
    source: 'Attiya, Bar-Noy and Dolev 1995 (why readers write)',
    anomaly: 'a read returns the new value, and a later read the previous one',
    reproArgs: laggingNodes,
    plant: mutate({ before: skipWriteBack }),
  },
  {
    name: 'abd-cas',
    summary: 'A cas is a read, and then a write if the value was the expected one.',
    source: 'Herlihy 1991 (registers cannot agree on anything)',
    anomaly: 'two cas from one value are both ok',
    reproArgs: ['register', ...laggingNodes.slice(1)],
    operations: ['cas'],
    plant: withCas,
  },
];

/** Treats every value that a read sees as settled, which skips the write-back. */
function skipWriteBack(state: QuorumState, input: QuorumInput, nowMs: number): QuorumInput {
  for (const operation of state.operations.values()) {
    if (operation.write === undefined) operation.isSettled = true;
  }
  return markAllSettled(state, input, nowMs);
}

const markAllSettled = mapIncoming((item) =>
  item.kind === 'told' ? { ...item, isSettled: true } : item,
);

type Cas = Extract<Request, { readonly op: 'cas' }>;

/** Keeps internal reads distinct from client request ids. */
const firstReadId = 2 ** 40;

function withCas(base: Quorum): Quorum {
  /** Pending cas requests, by the id of their read. */
  const inFlight = new WeakMap<QuorumState, Map<number, Cas>>();
  const readsOf = (state: QuorumState): Map<number, Cas> => {
    const known = inFlight.get(state) ?? new Map<number, Cas>();
    inFlight.set(state, known);
    return known;
  };
  return {
    ...base,
    step(state, input, nowMs) {
      const reads = readsOf(state);
      const continueCas = (effects: QuorumEffect[]): QuorumEffect[] =>
        effects.flatMap((effect): QuorumEffect[] => {
          const cas = effect.kind === 'reply' ? reads.get(effect.id) : undefined;
          if (effect.kind !== 'reply' || cas === undefined) return [effect];
          reads.delete(effect.id);
          const id = effect.id - firstReadId;
          const { reply } = effect;
          if (reply.kind !== 'ok') return [{ ...effect, id }];
          if (reply.value !== cas.from) {
            const mismatch = { kind: 'refused', reason: 'cas-mismatch' } as const;
            return [{ kind: 'reply', id, reply: mismatch, early: true }];
          }
          const request = { op: 'set', key: cas.key, value: cas.to } as const;
          return continueCas(base.step(state, { kind: 'request', id, request }, nowMs));
        });
      if (input.kind !== 'request' || input.request.op !== 'cas') {
        return continueCas(base.step(state, input, nowMs));
      }
      const { id, request } = input;
      reads.set(firstReadId + id, request);
      const read = { op: 'get', key: request.key } as const;
      return continueCas(
        base.step(state, { kind: 'request', id: firstReadId + id, request: read }, nowMs),
      );
    },
  };
}
