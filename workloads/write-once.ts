/*
 * A lost update goes unnoticed if a later one overwrites it, or if an indeterminate one makes up for
 * it. So some updates go to a key of their own, which nothing else uses until the final reads.
 */
import type { OpEvent } from '../core/history/event.ts';
import type { GeneratorContext } from '../core/workload/generator.ts';

/** Selects these updates, for every node and in every period between two changes of the faults. */
export interface Sampler {
  readonly period: number;
  /** The updates that were drawn, less `minUpdatesPerSample` for each selected one. */
  readonly credit: number;
  /** The node that last acknowledged an update of each worker. */
  readonly nodes: readonly string[];
  readonly progress: Readonly<Record<string, Progress>>;
}

/** The number of updates that a node has acknowledged in this period, and at which a sample is due. */
interface Progress {
  readonly acknowledged: number;
  readonly dueAt: number;
}

/** Most updates must still contend for the same keys, however frequent the faults are. */
const minUpdatesPerSample = 5;
/** The gaps between samples grow, so that a high rate adds few keys to the final reads. */
const firstGap = 3;
const gapGrowth = 6;
const noProgress: Progress = { acknowledged: 0, dueAt: 0 };

export function createSampler(workers: number): Sampler {
  const nodes = Array.from({ length: workers }, (_, worker) => `node of worker ${worker}`);
  return { period: 0, credit: 0, nodes, progress: {} };
}

/** Decides whether the update of the first free worker goes to a key of its own. */
export function sampleUpdate(
  before: Sampler,
  { faults, free: [worker = 0] }: GeneratorContext,
): { readonly isSelected: boolean; readonly sampler: Sampler } {
  const period = faults === undefined ? 0 : faults.injected + faults.healed;
  const progress = period === before.period ? before.progress : {};
  const sampler = { period, credit: before.credit + 1, nodes: before.nodes, progress };
  const node = sampler.nodes[worker] ?? '';
  const { acknowledged, dueAt } = progress[node] ?? noProgress;
  if (period === 0 || acknowledged < dueAt || sampler.credit < minUpdatesPerSample) {
    return { isSelected: false, sampler };
  }
  const next = { acknowledged, dueAt: gapGrowth * acknowledged + firstGap };
  const credit = sampler.credit - minUpdatesPerSample;
  return {
    isSelected: true,
    sampler: { ...sampler, credit, progress: { ...progress, [node]: next } },
  };
}

/** Counts an acknowledged update. Failures do not count, so an outage does not use up the samples. */
export function countAcknowledgment(sampler: Sampler, { process, node = '' }: OpEvent): Sampler {
  const { nodes, progress } = sampler;
  const worker = process % nodes.length;
  const { acknowledged, dueAt } = progress[node] ?? noProgress;
  return {
    ...sampler,
    nodes: nodes[worker] === node ? nodes : nodes.with(worker, node),
    progress: { ...progress, [node]: { acknowledged: acknowledged + 1, dueAt } },
  };
}
