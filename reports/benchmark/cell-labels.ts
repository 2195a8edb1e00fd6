import type { Bench, BenchCell, Mix, ObjectiveFound } from '../../core/run/bench.ts';
import { formatGeography } from '../../core/cluster/geography.ts';
import { count, digits, plural, rate } from '../format.ts';

/**
 * Describes the conditions of a cell in words, such as `64 clients, writes only`. Apart from the
 * load, it names only what differs between the given cells.
 */
export function describeCell(cell: BenchCell, all: readonly BenchCell[]): string {
  const shared = listSharedParameters(all);
  const varying = listParameters(cell, all).filter((text) => !shared.includes(text));
  const { load } = cell;
  const clients = plural(load.clients, 'client');
  const offered = load.kind === 'open' ? `${rate(load.rate)} from ${clients}` : clients;
  return [offered, ...varying].join(', ');
}

/** Describes a cell in words, with its system: `raft, 64 clients, writes only`. */
export function describeSubjectCell(cell: BenchCell, all: readonly BenchCell[]): string {
  return `${cell.subject}, ${describeCell(cell, all)}`;
}

/** Describes the cell with this ID in words, with its system. */
export function describeCellById({ cells }: Pick<Bench, 'cells'>, id: string): string {
  const cell = cells.find((each) => each.id === id);
  return cell === undefined ? id : describeSubjectCell(cell, cells);
}

/** Formats the value of `ObjectiveFound.conditions`: `n3 r0.5 v16`. */
export function formatParametersId({
  nodes,
  mix,
  valueBytes,
  geography,
}: Pick<BenchCell, 'nodes' | 'mix' | 'valueBytes' | 'geography'>): string {
  const distance = geography === undefined ? '' : ` @${formatGeography(geography)}`;
  return `n${nodes} ${mix.name} v${valueBytes}${distance}`;
}

/** Describes the conditions of a rate search in words: `3 nodes, 50 % reads, 16-byte values`. */
export function describeSearch(
  { cells }: Pick<Bench, 'cells'>,
  { conditions = '' }: ObjectiveFound,
): string {
  const cell = cells.find((each) => formatParametersId(each) === conditions);
  return cell === undefined ? conditions : listParameters(cell, cells).slice(0, -1).join(', ');
}

/** Describes the conditions that all cells share, such as `3 nodes, 128-byte values, no fault`. */
export function describeSharedParameters(cells: readonly BenchCell[]): string {
  return listSharedParameters(cells).join(', ');
}

/** Every cell of a benchmark is described against the same list. */
const sharedParameters = new WeakMap<readonly BenchCell[], readonly string[]>();

function listSharedParameters(cells: readonly BenchCell[]): readonly string[] {
  const known = sharedParameters.get(cells);
  if (known !== undefined) return known;
  const [first = [], ...others] = cells.map((cell) => listParameters(cell, cells));
  const shared = first.filter((text, at) => others.every((each) => each[at] === text));
  sharedParameters.set(cells, shared);
  return shared;
}

function listParameters(cell: BenchCell, all: readonly BenchCell[]): readonly string[] {
  const { nodes, mix, valueBytes, fault } = cell;
  return [
    plural(nodes, 'node'),
    describeMix(mix),
    `${count(valueBytes)}-byte values`,
    ...([cell, ...all].some(({ geography }) => geography !== undefined)
      ? [describeDistance(cell)]
      : []),
    fault === null ? 'no fault' : `fault ${fault}`,
  ];
}

/** Describes the network of a cell: `20 ms round trip`, `regions world`. */
export function describeDistance({ geography = { rttMs: 0 } }: BenchCell): string {
  return 'regions' in geography ? `regions ${geography.name}` : `${geography.rttMs} ms round trip`;
}

/** Describes a mix of reads and writes by its shares, and a named workload by its name. */
export function describeMix({ name, shares: { read = 0 } }: Mix): string {
  if (!/^r[\d.]+$/u.test(name)) return name;
  if (read === 0) return 'writes only';
  return read === 1 ? 'reads only' : `${digits(100 * read)} % reads`;
}
