import { listValues } from '../charts/axes.ts';
import { type ChartDefinition, type Series, roundValue } from '../charts/definition.ts';
import {
  type Group,
  type MeasuredCell,
  formatLoad,
  loadSize,
  groupBySubject,
  identifySeries,
} from './cells.ts';
import { summarizeValues } from './summary.ts';

const metrics = [
  { name: 'server-cpu', title: 'Server CPU time per operation', unit: 'µs' },
  { name: 'messages', title: 'Messages per operation', unit: 'messages' },
  { name: 'bytes', title: 'Bytes between nodes per operation', unit: 'bytes' },
  { name: 'fsyncs', title: 'fsyncs per operation', unit: 'fsyncs' },
] as const;

/** Builds charts of the cluster-wide cost per operation at each load. */
export function buildCostCharts(group: Group, number: number): ChartDefinition[] {
  const loads = new Map(
    [...group.cells]
      .sort((a, b) => loadSize(a.cell.load) - loadSize(b.cell.load))
      .map(({ cell }) => [loadSize(cell.load), formatLoad(cell.load)]),
  );
  return metrics.flatMap(({ name, title, unit }): ChartDefinition | [] => {
    const series = groupBySubject(group.cells).flatMap((cells): Series[] => {
      const means = [...loads.keys()].map((load) => {
        const found = cells.find(({ cell }) => loadSize(cell.load) === load);
        return found === undefined ? null : meanOf(found, name);
      });
      if (means.every((each) => each === null)) return [];
      return [{ ...identifySeries(cells), drawn: 'bars', x: means.map((_, at) => at), y: means }];
    });
    if (series.length === 0) return [];
    const max = Math.max(0, ...listValues(series));
    return {
      name: `${name}-${String(number)}`,
      title,
      subtitle: `${group.name}; total over all nodes, per successful operation`,
      description: `${title}: ${series.map(({ label, y }) => `${label} ${[...loads.values()].map((load, at) => `${String(y[at] ?? '–')} at ${load}`).join(', ')}`).join('; ')}.`,
      xAxis: 'names',
      names: [...loads.values()],
      xLabel: 'load',
      xMax: loads.size,
      yLabel: `${unit} per operation`,
      yUnit: unit,
      yScale: 'linear',
      yMin: 0,
      yMax: (max > 0 ? max : 1) * 1.15,
      series,
      faults: [],
    };
  });
}

function meanOf(
  { rounds, serverCpuMs }: MeasuredCell,
  name: (typeof metrics)[number]['name'],
): number | null {
  if (name === 'server-cpu')
    return serverCpuMs === null ? null : roundValue(1000 * serverCpuMs.mean);
  const values = rounds.flatMap(({ costs }) => (costs === null ? [] : [costs[name]]));
  const summary = summarizeValues(values);
  return summary === null ? null : roundValue(summary.mean);
}
