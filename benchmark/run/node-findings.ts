import type { Cluster } from '../../core/cluster/cluster.ts';
import { isMonitored } from '../../core/cluster/incarnation.ts';
import type { JudgedVerdict } from '../../runner/findings/findings.ts';
import { checkExcerpts } from '../../runner/logs/analyze.ts';
import { type LogSources, type Logs, readLogs } from '../../runner/logs/read.ts';
import { examineNodes } from '../../runner/monitor.ts';
import { listIncarnationSpans } from '../../runner/verdict/incarnation-spans.ts';
import type { Circumstances } from '../../runner/findings/observation.ts';
import type { JudgedCrash } from '../../runner/verdict/crashes.ts';

/** What the processes and logs of a round's nodes show. */
export interface NodeFindings {
  readonly exits: readonly JudgedCrash[];
  readonly logVerdicts: readonly JudgedVerdict[];
  readonly logGaps: readonly string[];
}

/** Applies the rules of a run for crashes and logs to a round whose load has ended. */
export async function collectNodeFindings(
  { nodes }: Cluster,
  context: Circumstances &
    LogSources & { readonly startupLogs: Logs; readonly nowNs: () => number },
): Promise<NodeFindings> {
  const { startupLogs, nowNs } = context;
  const logs = await readLogs(nodes, context);
  const incarnations = await listIncarnationSpans(nodes, nowNs);
  const found = examineNodes(
    { incarnations, startupLogs, logs, wentDown: [] },
    { ...context, restarts: 'gives-up' },
  );
  const excerpts = new Map(logs.excerpts);
  for (const node of nodes.filter((each) => !isMonitored(each))) {
    const log = await node.logs();
    if (log !== '') excerpts.set(node.id, log);
  }
  const { verdicts } = await checkExcerpts(excerpts, {
    ...context,
    crashes: found.crashes,
  });
  return { exits: found.crashes, logVerdicts: verdicts, logGaps: found.logs.gaps };
}
