import { type Condition, adaptCondition, decide } from '../../core/verdict/decision.ts';
import { isMonitored } from '../../core/cluster/incarnation.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { checkExcerpts } from '../../runner/logs/analyze.ts';
import { readLogs } from '../../runner/logs/read.ts';
import { findCrashes } from '../../runner/monitor.ts';
import { listIncarnationSpans } from '../../runner/verdict/incarnation-spans.ts';
import { type JudgedCrash, checkCrashes } from '../../runner/verdict/crashes.ts';
import {
  type ObservedServiceExit,
  checkServiceExits,
  listServiceExits,
} from '../../runner/verdict/service-exits.ts';
import {
  defineCheck,
  logsShowNoBug,
  logsWereRead,
  noNodeCrashed,
} from '../../runner/verdict/shared-conditions.ts';
import type { TryCheck } from './try-check.ts';
import type { Trial } from './trial.ts';

interface NodeFacts {
  readonly crashes: readonly JudgedCrash[];
  readonly verdicts: readonly Verdict[];
  readonly gaps: readonly string[];
  readonly serviceExits: readonly ObservedServiceExit[];
}

const conditions: readonly Condition<NodeFacts>[] = [
  adaptCondition(noNodeCrashed, ({ crashes }) => checkCrashes(crashes)),
  adaptCondition(logsShowNoBug, ({ verdicts }) => verdicts),
  adaptCondition(logsWereRead, ({ gaps }) => gaps),
  // The checks kill nodes, which may end a service too.
  defineCheck('services-ran', ({ serviceExits }: NodeFacts) =>
    checkServiceExits(serviceExits.filter(({ atNs, code }) => atNs <= 0 || code === 0)),
  ),
];

/** Reports the exits and logs that would keep a run from being valid. The checks began at `startNs`. */
export async function tryNodeHealth(
  { system, settings, cluster: { nodes, services = [] }, clock }: Trial,
  startNs: number,
): Promise<TryCheck[]> {
  if (!nodes.some(isMonitored)) return [];
  const context = { system, plan: { settings }, nemeses: new Map(), windows: [] };
  const logs = await readLogs(nodes, context);
  const incarnations = await listIncarnationSpans(nodes, () => clock.nowNs() - startNs);
  const crashes = findCrashes(
    { incarnations, logs, startupLogs: logs, wentDown: [] },
    { ...context, restarts: nodes.length > 1 ? 'all-at-once' : 'retries' },
  );
  const { verdicts } = await checkExcerpts(logs.excerpts, { ...context, crashes });
  const serviceExits = await listServiceExits(services, () => clock.nowNs() - startNs);
  const [problem] = decide(conditions, { crashes, verdicts, gaps: logs.gaps, serviceExits }).unmet;
  if (problem === undefined) return [];
  const finding = {
    did: 'watch the processes and their logs',
    came: problem.reason,
    expected: 'no crash, and readable logs without a violation',
  };
  return problem.status === 'violated'
    ? [
        {
          ...finding,
          result: 'wrong',
          concernsService: true,
          next: 'a run reports this as a violation; `expectedExits` declares the exits that are intended',
        },
      ]
    : [{ ...finding, result: 'unclear' }];
}
