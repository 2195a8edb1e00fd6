import { formatValue } from '../models/value.ts';
import { type Explainer, describeTransaction, missingReason, type Link } from './evidence.ts';
import { type Grouping, range, groupRows } from './grouping.ts';
import { formatRegisterKey, registerLabel, explainWr } from './register-format.ts';
import { initial } from './registers.ts';
import type { VersionEdges } from './version-edges.ts';
import type { Accesses } from './weak-order.ts';

/** Creates formatters that describe register transactions and why one depends on another. */
export function createRegisterExplainer(accesses: Accesses, edges: VersionEdges): Explainer {
  const { registers } = accesses;
  let known: Grouping | null = null;
  const context = (): ExplainContext => {
    known ??= groupRows(
      range(edges.count),
      (edge) => edges.before[edge] ?? 0,
      registers.writer.length,
    );
    return { accesses, edges, known };
  };
  return {
    label: (transaction) => registerLabel(registers, transaction),
    why(link) {
      if (link.kind === 'wr') return explainWr(registers, link);
      return link.kind === 'ww' ? explainWw(context(), link) : explainRw(context(), link);
    },
  };
}

interface ExplainContext {
  readonly accesses: Accesses;
  readonly edges: VersionEdges;
  /** The known pairs of versions, by the first of them. */
  readonly known: Grouping;
}

/** The known pair of a version and one that the transaction wrote. */
function edgeTo(
  { accesses, edges, known }: ExplainContext,
  before: number,
  writer: number,
): number | null {
  for (let each = known.start[before] ?? 0; each < (known.start[before + 1] ?? 0); each++) {
    const edge = known.rows[each] ?? 0;
    if (accesses.registers.writer[edges.after[edge] ?? 0] === writer) return edge;
  }
  return null;
}

function explainWw(context: ExplainContext, { from, to, names: [one, other] }: Link): string {
  const { registers, writes } = context.accesses;
  const { start, rows } = writes.byWriter;
  for (let each = start[from] ?? 0; each < (start[from + 1] ?? 0); each++) {
    const before = rows[each] ?? 0;
    const edge = edgeTo(context, before, to);
    if (edge === null) continue;
    const key = formatRegisterKey(registers, registers.keyOf[before] ?? 0);
    const after = context.edges.after[edge] ?? 0;
    const [first, then] = [before, after].map((version) => formatValue(registers.valueOf(version)));
    return `${one} wrote ${first} to ${key} before ${other} wrote ${then}, because ${explainVersionOrder(context, edge)}`;
  }
  throw missingReason();
}

function explainRw(context: ExplainContext, { from, to, names: [one, other] }: Link): string {
  const { registers, reads, writes } = context.accesses;
  for (let each = reads.start[from] ?? 0; each < (reads.start[from + 1] ?? 0); each++) {
    const key = reads.key[each] ?? 0;
    const before = reads.version[each] ?? initial;
    const read = `${one} read ${formatRegisterKey(registers, key)} as ${formatValue(registers.valueOf(before))}`;
    if (before === initial) {
      const written = writes.find(to, key);
      if (written === null) continue;
      return `${read}, before ${other} wrote ${formatValue(registers.valueOf(written))}`;
    }
    const edge = edgeTo(context, before, to);
    if (edge === null) continue;
    const then = formatValue(registers.valueOf(context.edges.after[edge] ?? 0));
    if (context.edges.reason(edge) === 'update')
      return `${read}, which ${other} replaced by ${then}`;
    return `${read}, before ${other} wrote ${then}, because ${explainVersionOrder(context, edge)}`;
  }
  throw missingReason();
}

/** Explains why one version precedes another. */
function explainVersionOrder(
  { accesses: { registers }, edges }: ExplainContext,
  edge: number,
): string {
  const value = (version: number | undefined): string =>
    formatValue(registers.valueOf(version ?? 0));
  const first = value(edges.before[edge]);
  const then = value(edges.after[edge]);
  const witness = describeTransaction(registers.transactions, edges.witness[edge] ?? 0);
  switch (edges.reason(edge)) {
    case 'update':
      return `${witness} read ${first} and wrote ${then}`;
    case 'seen':
      return `${witness} had seen the transaction that wrote ${first}, and read ${then}`;
    case 'process':
      return `${witness} saw ${then} after its process had seen ${first}`;
    case 'causal':
      return `${witness} depends on the transaction that wrote ${first}, and read ${then}`;
    case 'realtime':
      return `${witness} saw ${then}, and ${first} was written before it began`;
  }
}
