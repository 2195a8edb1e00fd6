// Measures each recovery, and compares it with `recoveryTimeoutMs` or its default.
//
// The steps do not give up at a short limit. They wait as usual, so the final reads still happen,
// and the user learns how long the recovery took. They only report the periods in which something
// was demonstrably missing, and this file adds those up from the last fault on. The time that dtest
// itself needs, as for reading a thousand keys, therefore never counts against the cluster.
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import { isFaultEvent } from '../../../core/history/event.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import type { ObservedOutage } from '../../findings/observation.ts';
import type { RecoveryTimer, RunContext, Shortfall } from '../../run-context.ts';
import { type RecoveryPolicy, getRecoveryPolicy } from '../../recovery-policy.ts';
import type { LongestRecovery } from '../../../core/verdict/waiver.ts';

type Context = Pick<RunContext, 'test' | 'cluster' | 'recorder'>;

export function createRecoveryTimer(context: Context): RecoveryTimer {
  const policy = getRecoveryPolicy(context.test);
  // The outage of a single node may be excused, and must not hide that the whole cluster was late.
  const ofCluster = new MissingTime(context, policy);
  const ofAnyScope = new MissingTime(context, policy);
  return {
    add(shortfall, fromNs, toNs) {
      ofAnyScope.add(shortfall, fromNs, toNs);
      if (shortfall.scope === 'cluster') ofCluster.add(shortfall, fromNs, toNs);
    },
    discardCurrent() {
      ofAnyScope.discardCurrent();
      ofCluster.discardCurrent();
    },
    getLongest() {
      const all = [...ofAnyScope.recoveries.values()];
      return all.sort((one, other) => other.minMs - one.minMs)[0] ?? { minMs: 0 };
    },
    listExceeded(lastingScope) {
      if (lastingScope === 'cluster') return [];
      const others = lastingScope === undefined ? ofAnyScope.exceeded : [];
      return [...new Map([...others, ...ofCluster.exceeded]).values()];
    },
  };
}

/** Adds up the periods in which something was missing. */
class MissingTime {
  /** By the index of the fault event before each. */
  readonly recoveries = new Map<number, LongestRecovery>();
  /** Those that took too long. */
  readonly exceeded = new Map<number, ObservedOutage>();
  readonly #context: Context;
  readonly #policy: RecoveryPolicy;
  #seenEvents = 0;
  #faultIndex = -1;
  #countedUntilNs = -Infinity;
  #totalNs = 0;

  constructor(context: Context, policy: RecoveryPolicy) {
    this.#context = context;
    this.#policy = policy;
  }

  add({ scope, what }: Shortfall, fromNs: number, toNs: number): void {
    const { test, cluster } = this.#context;
    this.#restartAtFaults();
    if (toNs <= Math.max(fromNs, this.#countedUntilNs)) return;
    this.#totalNs += toNs - Math.max(fromNs, this.#countedUntilNs);
    this.#countedUntilNs = toNs;
    this.recoveries.set(this.#faultIndex, { minMs: Math.ceil(this.#totalNs / 1e6), missing: what });
    const { limitMs, isDeclared } = this.#policy;
    if (this.#totalNs <= limitMs * 1e6) return;
    const failedCall = cluster.nodes.map((node) => node.getStart?.()?.failedCall).find(Boolean);
    const isSimulated = getNodeKind(test.plan) !== 'real';
    const limit = isDeclared ? `, but \`recoveryTimeoutMs\` allows ${limitMs / 1000} s` : '';
    this.exceeded.set(this.#faultIndex, {
      seen: { kind: 'outage', form: 'late-recovery', scope, isSimulated, isDeclared, failedCall },
      signature: isDeclared ? signatures.lateRecovery : signatures.longOutage,
      summary: `the recovery took at least ${(this.#totalNs / 1e9).toFixed(1)} s${limit} (${what})`,
    });
  }

  discardCurrent(): void {
    this.#restartAtFaults();
    this.recoveries.delete(this.#faultIndex);
    this.exceeded.delete(this.#faultIndex);
  }

  /** Each stop and restart of the recovery check gives the cluster its whole time again. */
  #restartAtFaults(): void {
    const events = this.#context.recorder.since(this.#seenEvents);
    this.#seenEvents += events.length;
    const last = events.findLast(isFaultEvent);
    if (last === undefined) return;
    this.#faultIndex = last.index;
    this.#countedUntilNs = last.timeNs;
    this.#totalNs = 0;
  }
}
