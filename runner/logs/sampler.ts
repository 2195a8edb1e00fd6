import { commonPatterns, findLogPattern } from '../../checkers/log-patterns.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { parseAssertion } from './assertions.ts';
import type { LogSample } from './line-times.ts';
import { type LogSources, readLogs } from './read.ts';
import { findUncaughtExceptions, normalizeLine } from './uncaught-exceptions.ts';

/** Notes what real nodes have logged so far, which orders their lines and the faults. */
export class LogSampler {
  readonly samples: LogSample[] = [];
  readonly #nodes: readonly Node[];
  readonly #sources: LogSources;

  constructor(nodes: readonly Node[], sources: LogSources) {
    this.#nodes = nodes;
    this.#sources = sources;
  }

  /** Never rejects. The lines of a log that cannot be read to its end get a less exact time. */
  async take(faultId: number, phase: LogSample['phase']): Promise<void> {
    const reads = this.#nodes.map(async (node) => {
      const { excerpts, isWhole } = await readLogs([node], this.#sources);
      const log = excerpts.get(node.id);
      if (log === undefined) return;
      this.samples.push({
        node: node.id,
        faultId,
        phase,
        isWhole,
        counts: countSuspiciousLines(log),
      });
    });
    await Promise.all(reads);
  }
}

function countSuspiciousLines(log: string): Map<string, number> {
  const exceptions = new Set(findUncaughtExceptions(log).map(({ at }) => at));
  const suspicious = log
    .split('\n')
    .filter(
      (line, at) =>
        exceptions.has(at) ||
        findLogPattern(line, commonPatterns) !== undefined ||
        typeof parseAssertion(line) === 'object',
    );
  const groups = Map.groupBy(suspicious, normalizeLine);
  return new Map([...groups].map(([text, same]) => [text, same.length]));
}
