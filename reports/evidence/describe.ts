import type { EvidenceOperation, LinearizabilityFailure } from '../../core/evidence.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { Witness, WitnessFault } from '../../core/witness.ts';
import { formatSeconds } from '../explanation/explanation.ts';
import { shorten } from '../markup/visible.ts';

/**
 * Formats an operation's process and node: `51 on n2`, or `51 on n2, answered by n3` after a
 * redirect.
 */
export function describeProcess({ process, node, raw }: EvidenceOperation): string {
  const contacted = node === null ? '' : ` on ${shorten(node, 24)}`;
  const answeredBy = raw?.answeredBy;
  const isRedirected = answeredBy !== undefined && answeredBy !== node;
  return `${String(process)}${contacted}${isRedirected ? `, answered by ${shorten(answeredBy, 40)}` : ''}`;
}

/** Formats a counterexample's anomaly and key: `lost write, key 27`. */
export function describeAnomaly({ anomaly, key }: Witness): string {
  return shorten(key === null ? anomaly : `${anomaly}, key ${key}`, 200);
}

/**
 * Returns a warning for a dirty read, which a client also produces if it reports an indeterminate
 * write as failed. Returns null for other anomalies.
 */
export function describeCaveat({ anomaly, operations }: Witness): string | null {
  const failed = operations.find(({ phase }) => phase === 'fail');
  if (anomaly !== 'dirty read' || failed === undefined) return null;
  const error = failed.error === undefined ? '' : ` (${shorten(failed.error, 400)})`;
  return `The client reported the write as failed${error}. If that does not guarantee that the write had no effect, the client must report it as indeterminate.`;
}

/** An injection that takes longer than this is shown as two events, because operations can succeed meanwhile. */
const slowInjectionNs = 5e6;

/**
 * Returns whether the delay between starting a fault's injection and its taking effect exceeded
 * `slowInjectionNs`.
 */
export function wasInjectedSlowly({ beginNs, activeNs }: WitnessFault): boolean {
  return activeNs !== null && activeNs - beginNs > slowInjectionNs;
}

/** Formats when a fault was active: `1.742 s (in effect by 1.982 s) to 4.000 s`. */
export function describeInterval(fault: WitnessFault): string {
  const { beginNs, activeNs, endNs } = fault;
  const active = wasInjectedSlowly(fault)
    ? ` (in effect by ${formatSeconds(activeNs ?? beginNs)})`
    : '';
  return `${formatSeconds(beginNs)}${active} to ${endNs === null ? 'the end' : formatSeconds(endNs)}`;
}

/**
 * Lists the checker name and summary of every invalid leaf verdict under `verdict`, except `shown`
 * and those under it.
 */
export function listOtherViolations(verdict: Verdict, shown: Verdict): string[] {
  if (verdict.valid !== 'invalid' || verdict === shown) return [];
  const { parts = [], checker, summary } = verdict;
  if (parts.length === 0) return [`${checker}: ${summary}`];
  return parts.flatMap((part) => listOtherViolations(part, shown));
}

/**
 * Describes when a fault was active relative to a counterexample's operations: `during write 5888`.
 */
export function describeTiming({ timing, operations }: WitnessFault, witness: Witness): string {
  if (timing === 'before') return 'ended earlier';
  if (timing === 'between') return 'between these operations';
  const labels = operations.map((at) => shorten(witness.operations[at]?.label ?? '', 40));
  if (labels.length === 0) return 'active at the violation';
  return labels.length > 3
    ? `during ${labels.length} of these operations`
    : `during ${labels.join(', ')}`;
}

/** Converts a counterexample to the input of the operations table and the timeline. */
export function toDrawable({ key, summary, operations }: Witness): LinearizabilityFailure {
  return {
    key,
    model: '',
    summary,
    window: {
      fromNs: Math.min(...operations.map(({ callNs }) => callNs)),
      toNs: Math.max(...operations.map(({ callNs, returnNs }) => returnNs ?? callNs)),
    },
    operations: operations.map((operation) => ({
      ...operation,
      note: operation.isCulprit === true ? 'shows the violation' : outcomeNotes[operation.phase],
    })),
    linearization: [],
    stuck: operations.flatMap(({ isCulprit }, at) => (isCulprit === true ? at : [])),
    omitted: 0,
  };
}

const outcomeNotes = { ok: 'ok', fail: 'failed', info: 'indeterminate' } as const;
