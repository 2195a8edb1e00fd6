// What the measured systems were, and in what they were not on equal terms.
import { isObject } from '../../core/json.ts';
import type { Bench, BenchSubject } from '../../core/run/bench.ts';
import type { Durability } from '../../core/system/durability.ts';
import { shorten } from '../../core/visible-text.ts';
import { digits, joinWithAnd } from '../format.ts';
import type { Column, Table } from '../table.ts';

/** A system of a benchmark, with what its rounds say about it. */
export interface MeasuredSubject extends BenchSubject {
  /** The load generator's CPU time per operation in the cheapest cell, in which idling counts least. */
  readonly clientCpuUs: number;
  /** How its nodes reached each other, such as `proxies` or `namespaces`. */
  readonly network: string | null;
  /** Its setting `electionMs`, which decides what the loss of a leader costs. Absent without a fault. */
  readonly electionMs?: string | undefined;
}

/** Lists the systems that have a round. */
export function listMeasuredSubjects(bench: Bench): MeasuredSubject[] {
  const byCell = Map.groupBy(bench.rounds, ({ cell }) => cell);
  const { clusters } = bench.facts;
  return (bench.subjects ?? []).flatMap((subject) => {
    const cells = bench.cells.filter((cell) => cell.subject === subject.name);
    const medians = cells.flatMap(({ id }) => {
      const costs = (byCell.get(id) ?? []).map(({ generator }) => generator.cpuPerOperationUs);
      return costs.sort((one, other) => one - other)[costs.length >> 1] ?? [];
    });
    if (medians.length === 0) return [];
    const facts = isObject(clusters) ? clusters[cells[0]?.system ?? ''] : undefined;
    const network = isObject(facts) && typeof facts.network === 'string' ? facts.network : null;
    const electionMs = cells.find(({ fault }) => fault !== null)?.settings.electionMs;
    return { ...subject, clientCpuUs: Math.min(...medians), network, electionMs };
  });
}

const durabilityTexts: Readonly<Record<Durability, string>> = {
  synced: 'synced to disk',
  unsynced: 'not synced',
  memory: 'in memory',
};

interface Term {
  readonly title: string;
  readonly describe: (subject: MeasuredSubject) => string;
}

const terms: readonly Term[] = [
  { title: 'guarantee', describe: ({ guarantee }) => guarantee },
  {
    title: 'durability',
    describe: ({ durability }) => (durability === null ? 'unknown' : durabilityTexts[durability]),
  },
  {
    title: 'nodes',
    describe: ({ roles }) =>
      roles === undefined
        ? 'all alike'
        : joinWithAnd(Object.entries(roles).map(([role, nodes]) => `${nodes} ${role}`)),
  },
  { title: 'network', describe: ({ network }) => network ?? 'default' },
];

const clientCost: Term = {
  title: 'client CPU per operation',
  describe: ({ clientCpuUs }) => `${digits(clientCpuUs)} µs`,
};

const electionTimeout: Term = {
  title: 'election timeout',
  describe: ({ electionMs }) => (electionMs === undefined ? 'unknown' : `${electionMs} ms`),
};

/** The client's cost varies between rounds, and a smaller ratio may be that noise. */
const minClientCostRatio = 2;

/** Describes each term in which the systems differ: `durability: synced to disk (raft) against in memory (kv)`. */
export function listUnequalTerms(subjects: readonly MeasuredSubject[]): string[] {
  const costs = subjects.map(({ clientCpuUs }) => clientCpuUs);
  const costsDiffer = Math.max(...costs) >= minClientCostRatio * Math.min(...costs);
  return [...terms, electionTimeout, ...(costsDiffer ? [clientCost] : [])].flatMap(
    ({ title, describe }) => {
      const groups = [...Map.groupBy(subjects, describe)].map(([value, own]) => {
        const names = joinWithAnd(own.map(({ name }) => shorten(name, 60)));
        return `${shorten(value, 80)} (${names})`;
      });
      return groups.length > 1 ? `${title}: ${groups.join(' against ')}` : [];
    },
  );
}

/** Builds the table of the systems, with their versions and terms. */
export function buildSubjectTable(rows: readonly MeasuredSubject[]): Table<MeasuredSubject> {
  const columns: Column<MeasuredSubject>[] = [
    { title: 'system', kind: 'header', cell: ({ name }) => name },
    { title: 'version', kind: 'text', cell: ({ version }) => version ?? 'unknown' },
    ...[...terms, clientCost].map(({ title, describe }) => ({ title, cell: describe })),
  ];
  return { rows, columns };
}
