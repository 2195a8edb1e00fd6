import { maskSecrets } from '../core/secrets/mask.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { type LogCursor, isMonitored } from '../core/cluster/incarnation.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { type Condition, adaptCondition } from '../core/verdict/decision.ts';
import type { JudgedVerdict } from './findings/findings.ts';
import type { Circumstances } from './findings/observation.ts';
import { checkExcerpts } from './logs/analyze.ts';
import { type LogSources, type Logs, readLogs } from './logs/read.ts';
import { type ExitContext, examineNodes, findExits } from './monitor.ts';
import { type JudgedCrash, checkCrashes } from './verdict/crashes.ts';
import { listIncarnationSpans } from './verdict/incarnation-spans.ts';
import {
  type ObservedServiceExit,
  checkServiceExits,
  listServiceExits,
} from './verdict/service-exits.ts';
import {
  type CheckAssessment,
  defineCheck,
  logsShowNoBug,
  logsWereRead,
  noNodeCrashed,
} from './verdict/shared-conditions.ts';

/** What the processes, the logs and the services of a cluster show. */
export interface NodeFacts {
  /** All exits in the order of time, then the crashes that only a new line of a log shows. */
  readonly crashes: readonly JudgedCrash[];
  readonly logVerdicts: readonly JudgedVerdict[];
  readonly logGaps: readonly string[];
  readonly logWarnings: readonly string[];
  readonly serviceExits: readonly ObservedServiceExit[];
  /** The faults that may excuse the exit of a service. Default: none. */
  readonly circumstances?: Circumstances;
}

/** What every command that starts nodes requires of them. */
export const nodeConditions: readonly Condition<NodeFacts, CheckAssessment>[] = [
  adaptCondition(noNodeCrashed, ({ crashes }) => checkCrashes(crashes)),
  adaptCondition(logsShowNoBug, ({ logVerdicts }) => logVerdicts),
  defineCheck('services-ran', ({ serviceExits, circumstances }) =>
    checkServiceExits(serviceExits, circumstances),
  ),
  adaptCondition(logsWereRead, ({ logGaps }) => logGaps),
];

/** The faults that a command has injected, and what it does about a node that fails at a restart. */
export type Disturbances = Partial<Pick<ExitContext, 'nemeses' | 'windows' | 'restarts'>>;

const noLogs: Logs = { excerpts: new Map(), isWhole: true, gaps: [], matched: [], missing: [] };

/** Applies the rules of a run for crashes, logs and services to what is new since the last call. */
export class ClusterWatch {
  readonly #cluster: Cluster;
  readonly #declarations: LogSources;
  readonly #nowNs: () => number;
  readonly #cursor: LogCursor = new Map();
  readonly #exitCounts = new Map<NodeId, number>();
  #startupLogs: Logs;

  constructor(cluster: Cluster, declarations: LogSources, startupLogs: Logs, nowNs: () => number) {
    this.#cluster = cluster;
    this.#declarations = declarations;
    this.#startupLogs = startupLogs;
    this.#nowNs = nowNs;
  }

  /** Lists the new exits of nodes. It reads no logs, and so may be called often. */
  async takeExits(): Promise<readonly JudgedCrash[]> {
    const found: JudgedCrash[] = [];
    for (const node of this.#cluster.nodes) {
      const exits = await findExits(this.#declarations, [node]);
      found.push(...exits.slice(this.#exitCounts.get(node.id)));
      this.#exitCounts.set(node.id, exits.length);
    }
    return found;
  }

  async takeFindings(disturbances: Disturbances = {}): Promise<NodeFacts> {
    const { nodes, services = [] } = this.#cluster;
    const { system, plan } = this.#declarations;
    const context = { system, plan, nemeses: new Map(), windows: [], ...disturbances };
    // Logs first: an exit after this point has no exception in them that would count twice.
    const logs = await readLogs(nodes, context, this.#cursor);
    const incarnations = await listIncarnationSpans(nodes, this.#nowNs);
    // After a restart of all nodes, the cluster forms again, as it did at the start.
    const startupLogs = context.restarts === 'all-at-once' ? logs : this.#startupLogs;
    this.#startupLogs = noLogs;
    const found = examineNodes({ incarnations, startupLogs, logs, wentDown: [] }, context);
    const { crashes } = found;
    const excerpts = new Map(logs.excerpts);
    for (const node of nodes.filter((each) => !isMonitored(each))) {
      const log = await node.logs();
      if (log !== '') excerpts.set(node.id, maskSecrets(log));
    }
    const { verdicts, warnings } = await checkExcerpts(excerpts, { ...context, crashes });
    return {
      crashes,
      logVerdicts: verdicts,
      logGaps: [...found.logs.gaps, ...logs.missing],
      logWarnings: [...warnings.map(({ summary, log }) => [summary, ...log].join(': '))],
      serviceExits: await listServiceExits(services, this.#nowNs),
      circumstances: context,
    };
  }
}
