import type { BenchCell, KeyChoice, Load, Mix } from '../../../core/run/bench.ts';
import type { WorldName } from '../../../core/cluster/cluster.ts';
import { type Geography, formatGeography } from '../../../core/cluster/geography.ts';
import type { Settings } from '../../../core/options/settings.ts';

/** A named system configuration to benchmark. */
export interface Subject {
  readonly name: string;
  readonly system: string;
  readonly settings: Settings;
  /** Returns the settings with the defaults that suit a cell's distances. */
  readonly scaleSettings?: (cell: CellParameters) => Settings;
}

/** The parameters of a benchmark. Every combination of their values is one cell. */
export interface Axes {
  readonly subjects: readonly Subject[];
  readonly world: WorldName;
  readonly nodes: readonly number[];
  /** `undefined` means no added delay, which is the default. */
  readonly geographies?: readonly (Geography | undefined)[] | undefined;
  readonly loads: readonly Load[];
  readonly mixes: readonly Mix[];
  readonly keys: KeyChoice;
  readonly valueBytes: readonly number[];
  /** `null` means no fault (steady state). */
  readonly faults: readonly (string | null)[];
}

/**
 * Builds a benchmark cell for every combination of fault, cluster size, value size, operation mix,
 * load and subject (a system with its settings). Subjects vary fastest, so that compared systems
 * run back to back and machine drift affects them equally.
 */
export function buildCells(axes: Axes): readonly BenchCell[] {
  const { world, keys } = axes;
  const cells: BenchCell[] = [];
  for (const fault of axes.faults)
    for (const parameters of listCellParameters(axes))
      for (const load of axes.loads)
        for (const subject of axes.subjects)
          cells.push(createCell(subject, { world, ...parameters, load, keys, fault }));
  return cells;
}

/** The parameters of a cell that a rate search does not vary. */
export type CellParameters = Pick<BenchCell, 'geography' | 'nodes' | 'valueBytes' | 'mix'>;

export function listCellParameters(axes: Omit<Axes, 'faults'>): readonly CellParameters[] {
  const all: CellParameters[] = [];
  for (const geography of axes.geographies ?? [undefined])
    for (const nodes of axes.nodes)
      for (const valueBytes of axes.valueBytes)
        for (const mix of axes.mixes)
          all.push({ nodes, valueBytes, mix, ...(geography && { geography }) });
  return all;
}

/**
 * Creates a benchmark cell (one combination of system, size and load) with an ID that lists its
 * parameters.
 */
export function createCell(
  { name, system, settings, scaleSettings }: Subject,
  rest: Omit<BenchCell, 'id' | 'subject' | 'system' | 'settings'>,
): BenchCell {
  const { nodes, load, mix, valueBytes, fault, geography } = rest;
  const scaled = scaleSettings?.(rest) ?? settings;
  const idParts = [
    name,
    `n${nodes}`,
    `c${load.clients}`,
    ...(load.kind === 'open' ? [`${load.rate}/s`] : []),
    mix.name,
    `v${valueBytes}`,
    ...(fault === null ? [] : [fault]),
    ...(geography === undefined ? [] : [`@${formatGeography(geography)}`]),
  ];
  return { id: idParts.join(' '), subject: name, system, settings: scaled, ...rest };
}

/** One scheduled measurement. */
export interface PlannedRound {
  readonly cell: BenchCell;
  /** 1-based. */
  readonly round: number;
}

/**
 * Orders the measurements of a benchmark: round 1 of every cell (parameter combination), then round
 * 2, and so on. The compared systems are rotated between rounds, so that none always runs first
 * after a pause.
 */
export function scheduleRounds(
  cells: readonly BenchCell[],
  { subjects, rounds }: { readonly subjects: number; readonly rounds: number },
): readonly PlannedRound[] {
  const planned: PlannedRound[] = [];
  for (let round = 1; round <= rounds; round++) {
    for (let group = 0; group < cells.length; group += subjects) {
      for (let place = 0; place < subjects; place++) {
        const cell = cells[group + ((place + round - 1) % subjects)];
        if (cell !== undefined) planned.push({ cell, round });
      }
    }
  }
  return planned;
}
