import { type Paxos, paxosBugs } from '../../../bundled/protocols/paxos/bugs/index.ts';
import type { PaxosMessage } from '../../../bundled/protocols/paxos/messages.ts';
import { paxos } from '../../../bundled/protocols/paxos/paxos.ts';
import { withSafetyOracle } from '../../../bundled/protocols/paxos/testing/safety-oracle.ts';
import { primaryBackup } from '../../../bundled/protocols/primary-backup/primary-backup.ts';
import { replicate } from '../../../bundled/protocols/replica/index.ts';
import { type RingProtocol, ring } from '../../../bundled/protocols/ring/ring.ts';
import type { AnyProtocol } from '../../../bundled/protocols/store.ts';
import { rngOf } from '../../../core/math/rng.ts';

/** Creates a store on this Paxos that throws if the safety oracle sees a violation. */
export function createObservedPaxos(consensus: Paxos): AnyProtocol {
  return replicate(withSafetyOracle(withMessageCounters(consensus)));
}

export function plantPaxosBug(name: string, base: Paxos): Paxos {
  return paxosBugs.find((bug) => bug.name === name)!.plant(base);
}

/** Counts the kinds of message for which Paxos has no counter of its own. */
function withMessageCounters(base: Paxos): Paxos {
  const counts = new WeakMap<object, Record<string, number>>();
  return {
    ...base,
    step(state, input, nowMs) {
      const own = counts.get(state) ?? {};
      counts.set(state, own);
      if (input.kind === 'message') {
        for (const name of classifyMessage(input.message)) own[name] = (own[name] ?? 0) + 1;
      }
      return base.step(state, input, nowMs);
    },
    counters: (state) => ({ ...base.counters(state), ...counts.get(state) }),
  };
}

function* classifyMessage(message: PaxosMessage): Generator<string> {
  if (message.kind === 'promise' && message.reports.length > 0) yield 'promisesWithReports';
  if (message.kind === 'promise' && message.next > 0) yield 'pagedPromises';
  if (message.kind === 'accept' && message.commands.length > 1) yield 'batchedAccepts';
  if (message.kind === 'snapshot' && message.offset > 0) yield 'laterSnapshotChunks';
  if (message.kind === 'probed' && !message.granted) yield 'refusedProbes';
  if (message.kind === 'behind') yield 'behindMessages';
}

/** Creates an incorrect store whose primary sends entries before their view is durable. */
export function createStoreWithEarlyEntries(): AnyProtocol {
  const consensus: typeof primaryBackup = {
    ...primaryBackup,
    step: (state, input, nowMs) =>
      primaryBackup.step(state, input, nowMs).map((effect) => {
        const isFeed = effect.kind === 'send' && effect.message.kind === 'feed';
        return isFeed ? { ...effect, early: true } : effect;
      }),
  };
  return replicate(consensus);
}

/** Creates an incorrect store that takes a duplicate of a forwarded request for a new one. */
export function createStoreWithoutDeduplication(): AnyProtocol {
  const base = replicate(paxos);
  let number = 1000;
  const store: typeof base = {
    ...base,
    step(state, input, nowMs) {
      if (input.kind !== 'message' || input.message.kind !== 'forward') {
        return base.step(state, input, nowMs);
      }
      const message = { ...input.message, number: ++number };
      return base.step(state, { ...input, message }, nowMs);
    },
  };
  return store;
}

/** Creates a ring in which single nodes occasionally get a new membership, independently of the others. */
export function createChurningRing(seed: number): RingProtocol {
  const rng = rngOf(seed, 'churn');
  let writes = 0;
  return {
    ...ring,
    step(state, input, nowMs) {
      if (input.kind === 'request' && input.request.op === 'set' && ++writes % 10 === 0) {
        const nodes = rng.shuffle(state.nodes).slice(rng.int(0, 2));
        ring.step(state, { kind: 'request', id: -1, request: { op: 'members', nodes } }, nowMs);
      }
      const effects = ring.step(state, input, nowMs);
      return effects.filter((effect) => effect.kind !== 'reply' || effect.id !== -1);
    },
  };
}
