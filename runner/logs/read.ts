import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import { type LogCursor, isMonitored } from '../../core/cluster/incarnation.ts';
import { messageOf } from '../../core/message-of.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { RunListener } from '../test.ts';
import type { System } from '../../core/system/system.ts';
import type { Declarations } from '../findings/observation.ts';
import { listDeclaredPatterns } from './analyze.ts';
import { LogExcerpt } from './excerpt.ts';

/** The declarations of a system, and its log files. */
export type LogSources = Declarations & { readonly system: System };

/** The result of one pass over the logs of a cluster. */
export interface Logs {
  readonly excerpts: ReadonlyMap<NodeId, string>;
  /** Whether every log that exists was examined to its end. */
  readonly isWhole: boolean;
  /** Why a violation may have been missed. */
  readonly gaps: readonly string[];
  /** The patterns of `logs` that matched a file of some node. */
  readonly matched: readonly string[];
  /** A sentence for each of the other patterns. */
  readonly missing: readonly string[];
}

/** Scans the whole logs of the monitored nodes, in bounded memory. Never rejects. */
export async function readLogs(
  nodes: readonly Node[],
  declarations: LogSources,
  cursor?: LogCursor,
): Promise<Logs> {
  const gaps: string[] = [];
  const { logs: patterns = [] } = declarations.system.launch;
  const matched = new Set<string>();
  const reads = nodes.filter(isMonitored).map(async (node) => {
    const excerpt = new LogExcerpt(declarations);
    try {
      for await (const chunk of node.streamLogs(cursor)) {
        if (typeof chunk === 'string') excerpt.add(chunk);
        else matched.add(chunk.matched);
      }
    } catch (error) {
      gaps.push(`the log of ${node.id} could not be read to its end: ${messageOf(error)}`);
    }
    const text = excerpt.finish();
    if (excerpt.hasOverflowed) gaps.push(`${node.id} logged too many crashes to examine them all`);
    return [node.id, text] as const;
  });
  const excerpts = new Map(await Promise.all(reads));
  const unmatched = nodes.some(isMonitored) ? patterns.filter((each) => !matched.has(each)) : [];
  const missing = unmatched.map(
    (pattern) => `no node had a log file "${pattern}" that dtest could read; correct \`logs\``,
  );
  const found = { excerpts, isWhole: gaps.length === 0, matched: [...matched] };
  // A declared violation must be looked for in every run. Otherwise, one run of a campaign is enough.
  return listDeclaredPatterns(declarations).length > 0
    ? { ...found, gaps: [...gaps, ...missing], missing: [] }
    : { ...found, gaps, missing };
}

/** The last pass over the logs. It happens once, so the verdict is about the text that is saved. */
export interface FinalLogs extends AsyncDisposable {
  read(): Promise<Logs>;
}

/** Passes on the nodes' logs before the cluster stops, however the test ends. */
export function saveLogsOnDispose(
  { nodes }: Cluster,
  declarations: LogSources,
  onLog: RunListener['onLog'],
): FinalLogs {
  let logs: Promise<Logs> | undefined;
  const read = (): Promise<Logs> => (logs ??= readLogs(nodes, declarations));
  return {
    read,
    async [Symbol.asyncDispose]() {
      if (onLog === undefined) return;
      const { excerpts } = await read();
      for (const node of nodes) await onLog(node.id, excerpts.get(node.id) ?? (await node.logs()));
    },
  };
}
