import type { Node } from '../core/cluster/cluster.ts';
import type { LogCursor } from '../core/cluster/incarnation.ts';
import type { Problem } from '../reports/exploration/exploration.ts';
import { createNodeNamer } from '../reports/node-names.ts';
import { checkExcerpts } from '../runner/logs/analyze.ts';
import { type LogSources, type Logs, readLogs } from '../runner/logs/read.ts';
import { findCrashes, findExits } from '../runner/monitor.ts';
import { listIncarnationSpans } from '../runner/verdict/incarnation-spans.ts';
import { type Crash, describeCrashKind, isViolation } from '../runner/verdict/crashes.ts';
import { formatFinding } from '../core/verdict/finding.ts';

export interface LogFindings extends Pick<Logs, 'gaps' | 'warnings'> {
  readonly problem: Problem | undefined;
}

/** Applies the crash detection and the log analysis of runs to what is new since the last call. */
export class NodeWatch {
  readonly #nodes: readonly Node[];
  readonly #declarations: LogSources;
  readonly #nameNodes: (text: string) => string;
  readonly #cursor: LogCursor = new Map();
  readonly #exitCounts = new Map<Node, number>();
  #startupLogs: Logs | undefined;

  constructor(nodes: readonly Node[], declarations: LogSources, startupLogs: Logs) {
    const { roles } = declarations.system.traits ?? {};
    this.#nodes = nodes;
    this.#declarations = declarations;
    this.#nameNodes = createNodeNamer({ nodes: nodes.length, roles });
    this.#startupLogs = startupLogs;
  }

  /** An exit without a problem has an excuse, such as `expectedExits`. */
  async takeExits(): Promise<readonly { readonly node: Node; readonly problem?: Problem }[]> {
    const found = [];
    for (const node of this.#nodes) {
      const exits = await findExits(this.#declarations, [node]);
      for (const exit of exits.slice(this.#exitCounts.get(node))) {
        found.push(isViolation(exit) ? { node, problem: this.#describe(exit) } : { node });
      }
      this.#exitCounts.set(node, exits.length);
    }
    return found;
  }

  async takeLogs(): Promise<LogFindings> {
    const logs = await readLogs(this.#nodes, this.#declarations, this.#cursor);
    const incarnations = await listIncarnationSpans(this.#nodes, () => 0);
    const circumstances = { ...this.#declarations, nemeses: new Map(), windows: [] };
    const crashes = findCrashes(
      { incarnations, logs, startupLogs: this.#startupLogs, wentDown: [] },
      circumstances,
    );
    this.#startupLogs = undefined;
    const logged = crashes.find((crash) => crash.atNs === null && isViolation(crash));
    let problem: Problem | undefined = logged && { ...this.#describe(logged), kind: 'log' };

    const { verdicts, warnings } = await checkExcerpts(logs.excerpts, {
      ...circumstances,
      crashes,
    });
    for (const { valid, summary } of verdicts) {
      if (valid !== 'invalid') continue;
      problem ??= { kind: 'log', message: this.#nameNodes(summary), log: [] };
    }
    const doubts = verdicts
      .flatMap(({ findings = [] }) => findings)
      .filter(({ status }) => status === 'doubt');
    const handled = warnings.map(({ summary, log }) => [summary, ...log].join(': '));
    return {
      problem,
      gaps: [...logs.gaps, ...doubts.map(formatFinding)].map(this.#nameNodes),
      warnings: [...logs.warnings, ...handled].map(this.#nameNodes),
    };
  }

  #describe(crash: Crash): Problem {
    const { node, cause, log } = crash;
    const message = `${this.#nameNodes(node)} ${describeCrashKind(crash)}${cause === '' ? '' : `: ${cause}`}`;
    return { kind: 'crash', message, log, cause: cause || describeCrashKind(crash) };
  }
}
