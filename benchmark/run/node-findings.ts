import type { Cluster } from '../../core/cluster.ts';
import { isMonitored } from '../../core/incarnation.ts';
import type { Verdict } from '../../core/verdict.ts';
import { checkExcerpts } from '../../runner/logs/analyze.ts';
import { type Logs, readLogs } from '../../runner/logs/read.ts';
import { examineNodes, listLifetimes } from '../../runner/monitor.ts';
import type { ExcuseContext } from '../../runner/verdict/crash-excuses.ts';
import type { Crash } from '../../runner/verdict/crashes.ts';

/** What the processes and logs of a round's nodes show. */
export interface NodeFindings {
  readonly exits: readonly Crash[];
  readonly logVerdicts: readonly Verdict[];
  readonly logGaps: readonly string[];
}

/** Applies the rules of a run for crashes and logs to a round whose load has ended. */
export async function collectNodeFindings(
  { nodes }: Cluster,
  context: ExcuseContext & { readonly startupLogs: Logs; readonly nowNs: () => number },
): Promise<NodeFindings> {
  const { system, nemeses, windows, startupLogs, nowNs } = context;
  const logs = await readLogs(nodes, context);
  const lifetimes = await listLifetimes(nodes, nowNs);
  const found = examineNodes({ lifetimes, startupLogs, logs, wentDown: [] }, context);
  const excerpts = new Map(logs.excerpts);
  for (const node of nodes.filter((each) => !isMonitored(each))) {
    const log = await node.logs();
    if (log !== '') excerpts.set(node.id, log);
  }
  const mayPanic = (node: string): boolean =>
    windows.some(
      ({ fault, targets }) =>
        targets.includes(node) &&
        nemeses.get(fault)?.effects?.mayCrashNodes === true &&
        system.traits?.mustSurvive?.includes(fault) !== true,
    );
  const { verdicts } = await checkExcerpts(excerpts, {
    ...context,
    crashes: found.crashes,
    mayPanic,
  });
  return { exits: found.crashes, logVerdicts: verdicts, logGaps: found.logs.gaps };
}
