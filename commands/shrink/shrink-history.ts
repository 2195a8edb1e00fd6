import { basename, dirname, join } from 'node:path';
import type { Checker } from '../../core/verdict/checker.ts';
import type { History, Operation } from '../../core/history/history.ts';
import { type Verdict, findDecidingPart } from '../../core/verdict/verdict.ts';
import { plural } from '../../reports/format.ts';
import { ddmin } from '../../runner/shrink/ddmin.ts';
import { type HistoryParts, selectKey, splitHistory } from '../../runner/shrink/history-parts.ts';
import { writeArtifacts } from '../../results/run-directory.ts';
import { UsageError } from '../../core/failure.ts';
import { findSavedWorkload } from '../shared/saved-data/saved-paths.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { findSymptom, hasSameSymptom } from '../../diagnosis/evidence/symptom.ts';
import type { FailedRun, ShrinkWork } from './failed-run.ts';

/** The file in a run's directory that holds its shrunk history. */
export const shrunkFile = 'shrunk.jsonl';

/** The search limit for one candidate. A candidate that takes longer to check is not simpler. */
const maxSteps = 1_000_000;

/** The result of shrinking a history. */
export interface ShrunkHistory {
  readonly kind: 'history';
  /** The file with the shrunk history. */
  readonly path: string;
  readonly signature: string;
  /** How many candidates were checked. */
  readonly checks: number;
  /** The number of operations before and after shrinking. */
  readonly before: number;
  readonly after: number;
  /** The checker's summary for the remaining operations. */
  readonly reason: string;
  readonly operations: readonly Operation[];
}

/**
 * Reduces the recorded history of a failed run to a minimal subset that fails in the same way, and
 * writes it to the run's directory.
 */
export async function shrinkHistory(saved: FailedRun, work: ShrinkWork): Promise<ShrunkHistory> {
  const { directory, signature, test, history } = saved;
  const { plan, workload } = await findSavedWorkload(test, saved.origin, work.system);
  const checker = workload.checker(plan);
  const failing = { name: directory.path, history, checker, signature };
  return shrinkFailingHistory(failing, join(directory.path, shrunkFile), work);
}

/** A history that fails its checker. */
export interface FailingHistory {
  /** Used in messages. */
  readonly name: string;
  readonly history: History;
  readonly checker: Checker;
  readonly signature: string;
}

/**
 * Writes a minimal subset of a history that fails in the same way. It tries the key of the verdict alone, or
 * else removes whole keys, and then operations together with those that depend on them. The anomaly, its key and its node stay
 * the same, and the faults and the indeterminate operations that explain it remain.
 */
export async function shrinkFailingHistory(
  { name, history, checker, signature }: FailingHistory,
  path: string,
  work: ShrinkWork,
): Promise<ShrunkHistory> {
  const verdict = await checker.check(history, { maxSteps });
  const original = findSymptom(history, { verdict });
  if (original?.signature !== signature) {
    throw new UsageError(
      `expected the history in ${name} to fail again with "${signature}", but it does not; dtest report shows its present verdict`,
    );
  }
  const pinned = new Set(
    [...original.uncertain, ...original.suspects].map(({ invoke }) => invoke.index),
  );
  const failsAlike = async (candidate: History): Promise<boolean> => {
    const found = await checker.check(candidate, { maxSteps });
    if (findCustomMessage(found) !== findCustomMessage(verdict)) return false;
    const cause = findSymptom(candidate, { verdict: found });
    return (
      hasSameSymptom(original, cause) && cause?.key === original.key && cause.node === original.node
    );
  };
  // The dependencies of a long history take far more memory than its events, and one key usually suffices.
  const ofKey = original.key === null ? null : selectKey(history, original.key);
  const keyParts = ofKey && splitHistory(ofKey, original.faultIds);
  const isKeyEnough =
    keyParts?.operations.filter(({ invoke }) => pinned.has(invoke.index)).length === pinned.size &&
    (await failsAlike(keyParts.historyOf(keyParts.operations)));
  const parts = isKeyEnough ? keyParts : splitHistory(history, original.faultIds);
  const fails = (some: readonly Operation[]): Promise<boolean> => failsAlike(parts.historyOf(some));
  const { left, checks } = await search(parts, work, { pinned, fails });
  const lines = [...parts.historyOf(left).events()].map((event) => `${JSON.stringify(event)}\n`);
  await writeArtifacts({ path: dirname(path) }, [
    { path: basename(path), content: lines.join('') },
  ]);
  return {
    kind: 'history',
    path,
    signature,
    checks,
    before: countOperations(history),
    after: left.length,
    reason: (await checker.check(parts.historyOf(left), { maxSteps })).summary,
    operations: left,
  };
}

function countOperations(history: History): number {
  let count = 0;
  for (const { phase } of history.events()) if (phase === 'invoke') count++;
  return count;
}

/**
 * Returns the message of a custom checker's violation. dtest does not know which operations it
 * depends on, and removing those would create a different violation, so the message must not change.
 */
function findCustomMessage(verdict: Verdict): string | undefined {
  const part = findDecidingPart(verdict);
  return part?.evidence?.kind === 'custom' ? part.summary : undefined;
}

/** What every candidate must satisfy. */
interface Requirements {
  /** The indexes of the invocations that must remain. */
  readonly pinned: ReadonlySet<number>;
  readonly fails: (left: readonly Operation[]) => Promise<boolean>;
}

async function search(
  parts: HistoryParts,
  { budget: text, signal, onProgress }: ShrinkWork,
  { pinned, fails }: Requirements,
): Promise<{ readonly left: readonly Operation[]; readonly checks: number }> {
  const budget = createBudget(text, signal);
  let best = parts.operations;
  const isPinned = ({ invoke }: Operation): boolean => pinned.has(invoke.index);
  const attempt = async (left: readonly Operation[]): Promise<boolean> => {
    const closed = parts.closed([...left, ...best.filter(isPinned)]);
    if (closed.length >= best.length || budget.isSpent()) return false;
    if (closed.filter(isPinned).length < pinned.size) return false;
    const smallest = plural(best.length, 'operation');
    onProgress?.({ phase: 'shrinking', tried: budget.runs(), smallest });
    budget.spend();
    if (!(await fails(closed))) return false;
    best = closed;
    return true;
  };
  const keys = [...new Set(best.map(({ invoke }) => invoke.key))];
  const ofKeys = (some: readonly unknown[]): readonly Operation[] =>
    best.filter(({ invoke }) => some.includes(invoke.key));
  await ddmin(keys, (some) => attempt(ofKeys(some)));
  for (let before = -1; before !== best.length;) {
    before = best.length;
    // Dependent operations were removed too, so only those of the candidate that remain are tried.
    await ddmin(best, (some) => {
      const wanted = new Set(some);
      return attempt(best.filter((each) => wanted.has(each)));
    });
  }
  return { left: best, checks: budget.runs() };
}
