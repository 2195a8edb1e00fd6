import type { Node } from '../../core/cluster/cluster.ts';
import type { Role } from '../../core/system/roles.ts';
import { formatFinding } from '../../core/verdict/finding.ts';
import type { Problem } from '../../core/run/exploration.ts';
import { createNodeNamer } from '../../reports/node-names.ts';
import type { ClusterWatch } from '../../runner/cluster-watch.ts';
import { type Crash, describeCrashKind, isViolation } from '../../runner/verdict/crashes.ts';

export interface LogFindings {
  readonly problem: Problem | undefined;
  readonly gaps: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Turns what a watch finds into the problems of cases. An exploration runs in the local world,
 * where every process is a node, and so has no services.
 */
export class NodeProblems {
  readonly #watch: ClusterWatch;
  readonly #nodes: readonly Node[];
  readonly #nameNodes: (text: string) => string;

  constructor(watch: ClusterWatch, nodes: readonly Node[], roles: readonly Role[]) {
    this.#watch = watch;
    this.#nodes = nodes;
    this.#nameNodes = createNodeNamer({ nodes: nodes.length, roles });
  }

  /** An exit without a problem has an excuse, such as `expectedExits`. */
  async takeExits(): Promise<readonly { readonly node: Node; readonly problem?: Problem }[]> {
    const exits = await this.#watch.takeExits();
    return this.#nodes.flatMap((node) =>
      exits
        .filter((exit) => exit.node === node.id)
        .map((exit) => (isViolation(exit) ? { node, problem: this.#describe(exit) } : { node })),
    );
  }

  async takeLogs(): Promise<LogFindings> {
    const { crashes, logVerdicts, logGaps, logWarnings } = await this.#watch.takeFindings();
    const logged = crashes.find((crash) => crash.atNs === null && isViolation(crash));
    let problem: Problem | undefined = logged && { ...this.#describe(logged), kind: 'log' };
    for (const { valid, summary } of logVerdicts) {
      if (valid !== 'invalid') continue;
      problem ??= { kind: 'log', message: this.#nameNodes(summary), log: [] };
    }
    const doubts = logVerdicts
      .flatMap(({ findings = [] }) => findings)
      .filter(({ status }) => status === 'doubt');
    return {
      problem,
      gaps: [...logGaps, ...doubts.map(formatFinding)].map(this.#nameNodes),
      warnings: logWarnings.map(this.#nameNodes),
    };
  }

  #describe(crash: Crash): Problem {
    const { node, lastMessage, log } = crash;
    const message = `${this.#nameNodes(node)} ${describeCrashKind(crash)}${lastMessage === '' ? '' : `: ${lastMessage}`}`;
    return { kind: 'crash', message, log, cause: lastMessage || describeCrashKind(crash) };
  }
}
