import { type Key, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { Json } from '../core/json.ts';
import type { SectionOptions } from './critical-sections.ts';
import { toToken } from './fencing-token.ts';
import { pending } from './generators/combinators.ts';

/** A lock that has yet to be acquired or released, and the worker that tries next. */
interface Attempt {
  readonly key: Key;
  readonly worker: number;
  readonly tries: number;
  readonly refusals: number;
  /** Set once the lock has been acquired. */
  readonly token: Json | undefined;
  /** Infinity while an operation is in flight. */
  readonly fromNs: number;
}

const triesPerLease = 4;
/** Within this many leases some client must get the lock, regardless of its last holder. */
const maxLeases = 8;
const maxTries = maxLeases * triesPerLease;

/** Acquires and releases every lock once more, to show that none is stuck with a crashed holder. */
export function lastAcquisitions(options: SectionOptions): OpGenerator {
  const untried = { tries: 0, refusals: 0, token: undefined, fromNs: 0 };
  const all = options.locks.map((key, at) => ({ key, worker: at % options.workers, ...untried }));
  return turns(all, options);
}

function turns(all: readonly Attempt[], options: SectionOptions): OpGenerator {
  const self: OpGenerator = {
    next({ free, timeNs }) {
      if (all.length === 0) return { kind: 'done' };
      const possible = all.filter(({ worker }) => free.includes(worker));
      const turn = possible.find(({ fromNs }) => fromNs <= timeNs);
      if (turn === undefined)
        return pending(Math.min(...possible.map(({ fromNs }) => fromNs)), self);
      const { key, worker, token } = turn;
      const op =
        token === undefined
          ? { op: 'acquire', key, value: { leaseMs: options.leaseMs } }
          : { op: 'release', key, value: token };
      const then = turns(all.with(all.indexOf(turn), { ...turn, fromNs: Infinity }), options);
      return { kind: 'op', draw: { op, worker }, then };
    },
    update(event) {
      if (isFaultEvent(event) || event.phase === 'invoke') return self;
      const isAnswered = ({ key, fromNs }: Attempt): boolean =>
        key === event.key && fromNs === Infinity;
      const left = all.flatMap((turn) =>
        isAnswered(turn) ? (after(turn, event, options) ?? []) : turn,
      );
      return turns(left, options);
    },
  };
  return self;
}

/** Returns the next attempt on this lock, or null if it is finished. */
function after(turn: Attempt, event: OpEvent, options: SectionOptions): Attempt | null {
  const { leaseMs, workers } = options;
  const { worker, tries, refusals, token } = turn;
  if (token !== undefined) return null;
  if (event.phase === 'ok') return { ...turn, token: toToken(event.value, options), fromNs: 0 };
  const fromNs = event.timeNs + (leaseMs * 1e6) / triesPerLease;
  if (event.phase === 'info' || event.reason === 'mismatch') {
    return tries + 1 < maxTries ? { ...turn, tries: tries + 1, fromNs } : null;
  }
  // A follower may reject the request, and a removed node may never respond. The next worker uses
  // another node.
  if (refusals >= workers + triesPerLease) return null;
  return { ...turn, worker: (worker + 1) % workers, refusals: refusals + 1, fromNs };
}
