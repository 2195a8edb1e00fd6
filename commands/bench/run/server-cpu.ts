import { realClock } from '../../../worlds/shared/real-clock.ts';
import type { Node } from '../../../core/cluster/cluster.ts';
import { hasCpuControl } from '../../../core/cluster/cpu-control.ts';
import { isMonitored } from '../../../core/cluster/incarnation.ts';

/** The CPU time that all nodes used between two times of a round's clock. */
export interface CpuUsage {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly cpuMs: number;
  readonly busiestNodeMs: number;
}

export interface CpuUsageOptions {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly nowNs: () => number;
  readonly signal: AbortSignal;
}

/**
 * Measures the CPU time of the nodes between two times in the future. Resolves with null if the
 * world cannot measure it, or if a node stopped or restarted, which loses its count.
 */
export async function measureCpuUsage(
  nodes: readonly Node[],
  { fromNs, untilNs, nowNs, signal }: CpuUsageOptions,
): Promise<CpuUsage | null> {
  const sampleAt = async (dueNs: number): Promise<CpuSample | null> => {
    await realClock.sleep(Math.max(0, dueNs - nowNs()) / 1e6, signal);
    return signal.aborted ? null : sampleCpuTime(nodes, nowNs).catch(() => null);
  };
  const first = await sampleAt(fromNs);
  if (first === null) return null;
  const last = await sampleAt(untilNs);
  if (last?.starts !== first.starts) return null;
  const usedMs = last.timesMs.map((timeMs, at) => timeMs - (first.timesMs[at] ?? 0));
  if (usedMs.some((each) => each < 0)) return null;
  const cpuMs = usedMs.reduce((sum, each) => sum + each, 0);
  return { fromNs: first.atNs, untilNs: last.atNs, cpuMs, busiestNodeMs: Math.max(...usedMs) };
}

interface CpuSample {
  readonly atNs: number;
  /** The CPU time of each node. */
  readonly timesMs: readonly number[];
  /** How often nodes have been started. */
  readonly starts: number;
}

async function sampleCpuTime(
  nodes: readonly Node[],
  nowNs: () => number,
): Promise<CpuSample | null> {
  if (!nodes.every(hasCpuControl)) return null;
  const beginNs = nowNs();
  const times = await Promise.all(nodes.map((node) => node.readCpuTimeMs()));
  const atNs = (beginNs + nowNs()) / 2;
  if (!times.every((time) => time !== null)) return null;
  const incarnations = await Promise.all(
    nodes.map(async (node) => (isMonitored(node) ? node.incarnations() : [])),
  );
  return { atNs, timesMs: times, starts: incarnations.flat().length };
}
