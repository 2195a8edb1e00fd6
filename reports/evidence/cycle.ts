import type {
  DependencyKind,
  EvidenceDependency,
  EvidenceTransaction,
  TransactionCycle,
} from '../../core/evidence.ts';
import type { Json } from '../../core/json.ts';
import { isObject, parseArray, parseName, parsePhase, parseSpan } from './json.ts';

const kinds: readonly string[] = [
  'ww',
  'wr',
  'rw',
  'process',
  'realtime',
] satisfies DependencyKind[];

/**
 * Parses a transaction cycle. Returns `null` if it is malformed, so that no diagram shows a guess.
 */
export function parseCycle(value: Json): TransactionCycle | null {
  if (!isObject(value)) return null;
  const { anomaly, summary } = value;
  const transactions = parseArray(value.transactions, parseTransaction);
  const dependencies = parseArray(value.dependencies, parseDependency);
  if (typeof anomaly !== 'string' || typeof summary !== 'string') return null;
  if (transactions === null || dependencies === null || transactions.length === 0) return null;
  return transactions.length === dependencies.length
    ? { anomaly, summary, transactions, dependencies }
    : null;
}

function parseTransaction(value: Json): EvidenceTransaction | null {
  if (!isObject(value)) return null;
  const { name, process, node, label } = value;
  const phase = parsePhase(value.phase);
  const span = parseSpan(value.callNs, value.returnNs);
  if (typeof name !== 'string' || typeof process !== 'number') return null;
  if (typeof label !== 'string' || phase === null || span === null) return null;
  return { name, process, node: parseName(node), phase, ...span, label };
}

function parseDependency(value: Json): EvidenceDependency | null {
  if (!isObject(value)) return null;
  const { kind, why } = value;
  if (typeof kind !== 'string' || typeof why !== 'string') return null;
  return isKind(kind) ? { kind, why } : null;
}

function isKind(text: string): text is DependencyKind {
  return kinds.includes(text);
}
