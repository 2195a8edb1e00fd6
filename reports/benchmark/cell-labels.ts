import type { BenchCell, Mix } from '../../core/bench.ts';
import { count, digits, plural, rate } from '../format.ts';

/**
 * Describes the conditions of a cell in words, such as `64 clients, writes only`. Apart from the
 * load, it names only what differs between the given cells.
 */
export function describeCell(cell: BenchCell, all: readonly BenchCell[]): string {
  const shared = listSharedConditions(all);
  const varying = listConditions(cell).filter((text) => !shared.includes(text));
  const { load } = cell;
  const clients = plural(load.clients, 'client');
  const offered = load.kind === 'open' ? `${rate(load.rate)} from ${clients}` : clients;
  return [offered, ...varying].join(', ');
}

/** Describes a cell in words, with its system: `raft, 64 clients, writes only`. */
export function describeSubjectCell(cell: BenchCell, all: readonly BenchCell[]): string {
  return `${cell.subject}, ${describeCell(cell, all)}`;
}

/** Describes the conditions that all cells share, such as `3 nodes, 128-byte values, no fault`. */
export function describeSharedConditions(cells: readonly BenchCell[]): string {
  return listSharedConditions(cells).join(', ');
}

/** Every cell of a benchmark is described against the same list. */
const sharedConditions = new WeakMap<readonly BenchCell[], readonly string[]>();

function listSharedConditions(cells: readonly BenchCell[]): readonly string[] {
  const known = sharedConditions.get(cells);
  if (known !== undefined) return known;
  const [first = [], ...others] = cells.map(listConditions);
  const shared = first.filter((text, at) => others.every((each) => each[at] === text));
  sharedConditions.set(cells, shared);
  return shared;
}

function listConditions({ nodes, mix, valueBytes, fault }: BenchCell): readonly string[] {
  return [
    plural(nodes, 'node'),
    describeMix(mix),
    `${count(valueBytes)}-byte values`,
    fault === null ? 'no fault' : `fault ${fault}`,
  ];
}

/** Describes a mix of reads and writes by its shares, and a named workload by its name. */
export function describeMix({ name, shares: { read = 0 } }: Mix): string {
  if (!/^r[\d.]+$/u.test(name)) return name;
  if (read === 0) return 'writes only';
  return read === 1 ? 'reads only' : `${digits(100 * read)} % reads`;
}
