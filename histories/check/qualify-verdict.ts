import { minRecordedOperations } from '../record.ts';
import { models } from '../../checkers/models/index.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { messageOf } from '../../core/failure.ts';
import type { CheckerSelection, ChosenChecker } from './choose-checker.ts';
import { type ReadDiagnostics, unknown } from './check-request.ts';
import type { Witness } from './witness.ts';

/** The facts about a history that can make its verdict inconclusive. */
export interface VerdictContext {
  readonly chosen: ChosenChecker;
  readonly selection: CheckerSelection;
  readonly witness: Witness;
  readonly diagnostics: ReadDiagnostics;
}

/** These checkers need no successful operations, or report their absence themselves. */
const needNoResponses: ReadonlySet<string> = new Set(['stats', 'log-patterns']);

/** These checkers compare reads with each other, so the writes need not be in the history. */
const needNoWrites: ReadonlySet<string> = new Set([
  ...needNoResponses,
  'monotonic',
  'convergence',
  'leader-election',
]);

/** These checkers order operations by their process, and not by time. */
const needProcessOrder: ReadonlySet<string> = new Set([
  'sequential',
  'sessions',
  'monotonic-reads',
  'read-your-writes',
  'monotonic-writes',
  'writes-follow-reads',
]);

/**
 * Changes a verdict to `unknown` if the history proves nothing, or if missing information could
 * explain the violation.
 */
export function qualifyVerdict(verdict: Verdict, context: VerdictContext): Verdict {
  const { chosen, witness, diagnostics } = context;
  const missingOrder = describeMissingOrder(verdict, context);
  if (missingOrder !== null) return unknown(missingOrder, verdict.checker);
  const [doubt] = diagnostics.doubts;
  if (verdict.valid === 'invalid' && doubt !== undefined) {
    return { ...verdict, valid: 'unknown', summary: `${doubt}; otherwise ${verdict.summary}` };
  }
  if (verdict.valid !== 'valid' || chosen.names.every((name) => needNoResponses.has(name))) {
    return verdict;
  }
  const summary =
    witness.nothingProved() ?? describeMissingWrite(context) ?? describeOutage(context);
  return summary === null ? verdict : { ...verdict, valid: 'unknown', summary };
}

/** A run of dtest has judged its own faults, and knew the cluster and its guarantees. */
function describeOutage({ selection, witness }: VerdictContext): string | null {
  return selection.savedRun === undefined ? witness.describeOutage() : null;
}

function describeMissingOrder(
  { valid }: Verdict,
  { chosen, witness, diagnostics }: VerdictContext,
): string | null {
  if (!chosen.names.every((name) => needProcessOrder.has(name))) return null;
  const counts = Object.values(witness.countOperations());
  const operations = counts.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
  if (operations < minRecordedOperations) return null;
  const describe = (problem: string): string =>
    `this guarantee is about the order of each client's operations, but ${problem}; name the client's field with --map process=FIELD, or use --write-mapping`;
  if (diagnostics.hasMissingClient()) return describe('some operations have no client');
  return valid === 'valid' && !witness.hasProcessOrder()
    ? describe('no process has more than one')
    : null;
}

function describeMissingWrite({ chosen, selection, witness }: VerdictContext): string | null {
  if (chosen.names.every((name) => needNoWrites.has(name))) return null;
  if (!witness.hasWrite()) return 'no write succeeded, so the reads prove nothing';
  // A custom model or workload may give other meanings to the names of operations.
  const { savedRun, model } = selection;
  if (savedRun !== undefined || (model !== undefined && models[model.name] !== model)) return null;
  if (witness.hasSeenWrite(chosen.names.includes('linearizable'))) return null;
  return 'no successful read saw a write, so the history proves nothing';
}

/**
 * Creates the `unknown` verdict for a checker that threw. The error proves nothing about the
 * system.
 */
export function createErrorVerdict({ name }: Checker, error: unknown): Verdict {
  return unknown(`the checker ${name} itself failed: ${messageOf(error)}`, name);
}
