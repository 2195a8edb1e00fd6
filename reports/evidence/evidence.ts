import type { LinearizabilityFailure, TransactionCycle } from '../../core/evidence.ts';
import type { InvariantViolation } from '../../core/invariant.ts';
import type { Json } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict.ts';
import { parseCycle } from './cycle.ts';
import { parseFailure } from './failure.ts';
import { isFiniteNumber, isList, isObject } from './json.ts';

/** The parsed evidence of a verdict. Items in an unknown format are kept in `unreadable`. */
export interface Evidence {
  readonly checker: string;
  readonly failures: readonly LinearizabilityFailure[];
  readonly cycles: readonly TransactionCycle[];
  readonly invariantViolations: readonly InvariantViolation[];
  readonly unreadable: readonly Json[];
}

/** Collects the evidence of a verdict and of all its parts, in order. */
export function collectEvidence(verdict: Verdict): Evidence[] {
  const own = ownEvidence(verdict);
  return [
    ...(own === null ? [] : [own]),
    ...(verdict.parts ?? []).flatMap((part) => collectEvidence(part)),
  ];
}

function ownEvidence({ checker, valid, details, parts }: Verdict): Evidence | null {
  const failures = readAll(details?.failures, parseFailure);
  const cycles = readAll(details?.cycles, parseCycle);
  const invariantViolations = readAll(details?.breaches, parseInvariantViolation);
  const read = {
    failures: failures.read,
    cycles: cycles.read,
    invariantViolations: invariantViolations.read,
  };
  if (failures.found + cycles.found + invariantViolations.found > 0) {
    const unreadable = [failures, cycles, invariantViolations].flatMap((each) => each.unreadable);
    return { checker, ...read, unreadable };
  }
  // Keep the details of a checker with a custom evidence format, so that they can be shown as JSON.
  const isLeaf = parts === undefined || parts.length === 0;
  if (valid !== 'invalid' || !isLeaf || details === undefined) return null;
  return { checker, ...read, unreadable: [details] };
}

function readAll<T>(value: Json | undefined, read: (item: Json) => T | null) {
  const candidates = isList(value) ? value : [];
  const items = candidates.map((each) => ({ each, item: read(each) }));
  return {
    found: candidates.length,
    read: items.flatMap(({ item }) => (item === null ? [] : [item])),
    unreadable: items.flatMap(({ each, item }) => (item === null ? [each] : [])),
  };
}

/** Parses an invariant violation. Returns `null` if it is malformed. */
function parseInvariantViolation(value: Json): InvariantViolation | null {
  if (!isObject(value)) return null;
  const { invariant, node, timeNs, summary } = value;
  if (typeof invariant !== 'string' || typeof summary !== 'string') return null;
  if (!isFiniteNumber(timeNs)) return null;
  if (node === undefined) return { invariant, timeNs, summary };
  return typeof node === 'string' ? { invariant, node, timeNs, summary } : null;
}
