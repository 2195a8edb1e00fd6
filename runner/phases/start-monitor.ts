import type { Clock } from '../../core/time/clock.ts';
import { type Cluster, type Node, isContainer } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { removeTimeLabel } from '../logs/line-times.ts';

/** Tells the user what a slow start is waiting for. Dispose of it when the cluster is ready. */
export interface StartMonitor extends Disposable {
  /** Records the current problem, and the nodes whose logs may explain it. Default: all nodes. */
  readonly update: (problem: string, suspects?: readonly NodeId[]) => void;
}

type LogSource = Pick<Node, 'id' | 'logs'>;

const firstNoteMs = 5000;
const noteIntervalMs = 15_000;
const maxNodes = 3;
const maxLogLines = 3;
const maxLineLength = 300;

/** Starts to report the problem and the nodes' last log lines, at intervals. */
export function monitorStart(
  nodes: readonly Node[],
  clock: Pick<Clock, 'after'>,
  onNote: ((line: string) => void) | undefined,
): StartMonitor {
  let problem = 'waiting for the nodes';
  let suspects = nodes;
  let isEnded = false;
  let cancel = (): void => undefined;

  const report = async (elapsedMs: number): Promise<void> => {
    const heading = `still starting after ${elapsedMs / 1000} s: ${problem}`;
    const tails = await Promise.all(suspects.slice(0, maxNodes).map(readLogTail));
    if (isEnded) return;
    for (const line of [heading, ...tails.flat()]) onNote?.(line);
    cancel = clock.after(noteIntervalMs, () => void report(elapsedMs + noteIntervalMs));
  };
  if (onNote !== undefined) cancel = clock.after(firstNoteMs, () => void report(firstNoteMs));

  return {
    update(text, ids = []) {
      problem = text;
      suspects = ids.length === 0 ? nodes : nodes.filter(({ id }) => ids.includes(id));
    },
    [Symbol.dispose]() {
      isEnded = true;
      cancel();
    },
  };
}

async function readLogTail(node: Node): Promise<readonly string[]> {
  return takeLast(await readLines(node)).map((line) => `  ${node.id} | ${line}`);
}

/** Quotes what the first few nodes printed last, in one sentence for each. */
export async function quoteLogEnds(nodes: readonly LogSource[]): Promise<string[]> {
  const quotes: string[] = [];
  for (const node of nodes) {
    const lines = (await readLines(node)).map(removeTimeLabel);
    const last = takeLast(lines.filter((line) => !line.startsWith('[dtest] ')));
    if (last.length > 0) quotes.push(`the log of ${node.id} ends with "${last.join('", "')}"`);
  }
  return quotes.slice(0, maxNodes);
}

/** Quotes the services of a cluster that have failed, and the nodes that Docker keeps restarting. */
export async function quoteFailedMembers({ nodes, services = [] }: Cluster): Promise<string[]> {
  const failed: LogSource[] = [];
  for (const service of services) {
    const { code = 0, hasRestarted } = (await service.listExits()).at(-1) ?? {};
    const id = `the service ${service.name}, which exited with code ${code},`;
    if (code !== 0 && hasRestarted === false) failed.push({ id, logs: () => service.logs() });
  }
  for (const node of nodes) {
    const id = `${node.id}, which its restart policy has started again,`;
    if (isContainer(node) && (await node.hasRetriedStart()))
      failed.push({ id, logs: () => node.logs() });
  }
  return quoteLogEnds(failed);
}

async function readLines(node: LogSource): Promise<readonly string[]> {
  const log = await node.logs().catch(() => '');
  return log.split('\n').filter((line) => line.trim() !== '');
}

function takeLast(lines: readonly string[]): string[] {
  return lines.slice(-maxLogLines).map((line) => maskSecrets(line).slice(0, maxLineLength));
}
