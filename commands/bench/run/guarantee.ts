import { realClock } from '../../../worlds/shared/real-clock.ts';
import { type SessionPlan, type SessionSetting, planSession } from '../../../plan/session-plan.ts';
import type { TestFlags } from '../../../plan/options.ts';
import type { Node } from '../../../core/cluster/cluster.ts';
import type { OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { System } from '../../../core/system/system.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { decodeReadResult } from '../../../results/op-log/rows.ts';
import { rw } from '../../../workloads/rw.ts';
import type { WeakerGuarantee } from '../load/check/check-columns.ts';
import type { LoadJob } from '../load/job.ts';
import { isHashTable } from '../load/key-operations.ts';
import { adaptToJob } from '../load/look-up-system.ts';
import { textOf } from '../load/thread/adapter.ts';
import { createValueCodec, keyTextOf } from '../load/values.ts';

/** Returns what a system promises for the load of a benchmark, which is that of the workload `rw`. */
export function planGuarantee(
  system: System,
  flags: TestFlags,
  setting: SessionSetting,
): SessionPlan['plan'] {
  const { plan } = planSession(system, flags, { ...setting, workload: rw.name });
  // Under load, a hash table may return an old value or none.
  return isHashTable(system) ? { ...plan, checkerOptions: { staleReads: 'cache' } } : plan;
}

interface RoundSource {
  readonly system: System;
  readonly job: LoadJob;
  /** The nodes that serve clients. They must still run. */
  readonly nodes: readonly Node[];
  /** The round's clock. */
  readonly nowNs: () => number;
  readonly signal: AbortSignal;
}

const pollMs = 200;
/** Above the processes of the load. */
const firstReader = 2 ** 32;

/**
 * Returns the guarantee of a plan if it is weaker than linearizability. Where stale reads are allowed,
 * only a final read tells them from lost writes, so a key is read again until its replicas have converged.
 */
export function findWeakerGuarantee(
  plan: SessionPlan['plan'],
  source: RoundSource,
): WeakerGuarantee | undefined {
  const { name, mayHoldLater } = rw.guarantee?.(plan) ?? {};
  if (name === undefined) return undefined;
  const checker = rw.checker(plan);
  if (mayHoldLater === undefined)
    return { name, check: (events) => checker.check(historyOf(events)) };
  const { nowNs, signal } = source;
  const settleNs = (plan.checkerOptions?.settleMs ?? 0) * 1e6;
  const dependsOnRole = plan.checkerOptions?.staleReads === 'followers';
  let deadlineNs: number | undefined;
  return {
    name,
    async check(events) {
      deadlineNs ??= nowNs() + settleNs;
      for (;;) {
        const isLast = nowNs() > deadlineNs || signal.aborted;
        const final = await readOnEachNode(events[0]?.key as number, source);
        const all = [
          ...events,
          ...final.map((event, at) => ({ ...event, index: events.length + at })),
        ];
        const verdict = await checker.check(historyOf(all));
        if (verdict.valid === 'valid') return dependsOnRole ? unknownRole(verdict) : verdict;
        if (isLast) return verdict;
        await realClock.sleep(pollMs, signal);
      }
    },
  };
}

/** The log of a round does not name the node that served an operation. */
function unknownRole(verdict: Verdict): Verdict {
  const summary =
    "some reads were stale, and a benchmark does not record whether a follower served them; `dtest run` checks that, and `staleReads: 'allow'` accepts them here";
  return { ...verdict, valid: 'unknown', summary };
}

/** Resolves with the events of the reads that succeeded. */
async function readOnEachNode(
  key: number,
  { system, job, nodes, nowNs }: RoundSource,
): Promise<readonly Omit<OpEvent, 'index'>[]> {
  const { driver } = adaptToJob(system, job);
  const { numberOf } = createValueCodec(job.valueBytes);
  const options = { settings: job.settings, timeoutMs: job.timeoutMs, clock: realClock };
  const events: Omit<OpEvent, 'index'>[] = [];
  for (const [at, node] of nodes.entries()) {
    const read = {
      process: firstReader + at,
      op: 'read',
      key,
      node: node.id,
      stage: 'recovery',
    } as const;
    const invoke = { ...read, phase: 'invoke', value: null, timeNs: nowNs() } as const;
    await using client = await driver.connect(node, options).catch(() => undefined);
    const outcome = await client?.invoke({ op: 'read', key: keyTextOf(key), value: null });
    if (outcome?.phase !== 'ok') continue;
    const text = textOf(outcome.value);
    const value = text === null ? null : decodeReadResult(numberOf(text));
    events.push(invoke, { ...read, phase: 'ok', value, timeNs: nowNs() });
  }
  return events;
}
