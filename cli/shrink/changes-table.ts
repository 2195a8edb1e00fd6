import type { Plan } from '../../core/run/run.ts';
import { duration } from '../../reports/format.ts';
import { textTable } from '../../reports/text-table.ts';

/** Formats a table of the plan's size before and after shrinking. */
export function formatChangesTable(before: Plan, after: Plan): string {
  const now = new Map(measurePlan(after));
  return textTable(
    [{ title: '' }, { title: 'before', right: true }, { title: 'after', right: true }],
    measurePlan(before).map(([name, size]) => [name, size, now.get(name) ?? '']),
  );
}

function measurePlan(plan: Plan): [string, string][] {
  const { operations, faults, nodes, conditions } = plan;
  if (operations === undefined) {
    return [
      ['main phase', duration(plan.timeMs)],
      ['faults', String(faults.length + (plan.fullRestart ? 1 : 0))],
      ['keys', String(plan.keys)],
      ['clients', String(plan.concurrency)],
    ];
  }
  const distinct = (values: readonly unknown[]): string => String(new Set(values).size);
  const percent = (value: number): string => `${(100 * value).toFixed(1)} %`;
  const lastMs = Math.max(0, ...operations.map(({ atNs }) => atNs)) / 1e6;
  const sizes: [string, string][] = [
    ['operations', String(operations.length)],
    ['clients', distinct(operations.map(({ worker }) => worker))],
    ['keys', distinct(operations.map(({ key }) => key))],
    ['faults', String(faults.length)],
    ['time under faults', duration(faults.reduce((sum, { durationMs }) => sum + durationMs, 0))],
    ['nodes', String(nodes)],
    ['last operation after', duration(lastMs)],
  ];
  if (conditions === undefined) return sizes;
  const { network, disk, clocks } = conditions;
  return [
    ...sizes,
    ['network delay', `${network.delayMs.join('–')} ms`],
    ['loss', percent(network.loss)],
    ['duplication', percent(network.duplication)],
    ['reordering', percent(network.reordering)],
    ['sync', `${disk.syncMs.join('–')} ms`],
    ['clock drift', percent(clocks.drift)],
  ];
}
