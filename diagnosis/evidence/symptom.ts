import { type History, type Operation, findRespondingNode } from '../../core/history/history.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { findCounterexample } from './witness.ts';
import type { Checked } from '../findings.ts';

/** What a shrunk failure must have in common with the original, so that it has the same explanation. */
export interface Symptom {
  readonly signature: string | null;
  readonly anomaly: string;
  readonly key: string | null;
  /** The node that exposed the violation, and its role at that time if that is known. */
  readonly node: string | null;
  readonly role: string | null;
  /** The failed and indeterminate operations that the wrong result is known to depend on. */
  readonly uncertain: readonly Operation[];
  /** The indeterminate operations that may have contributed to it. */
  readonly suspects: readonly Operation[];
  /** The faults that were active while the damage occurred. */
  readonly faultIds: readonly number[];
}

/** Finds the symptom of an invalid result; null for other results. */
export function findSymptom(
  history: History,
  results: Checked,
  statusSamples: readonly StatusSample[] = [],
): Symptom | null {
  const counterexample = findCounterexample({ history, results });
  if (counterexample === null) return null;
  const { witness, members, violation } = counterexample;
  const culprit = members.findLast(({ relevance }) => relevance === 'culprit')?.record;
  // Every transaction of a cycle exposes it, so no node is special.
  const node =
    violation.kind === 'cycle'
      ? null
      : (witness.node ?? (culprit && findRespondingNode(culprit)) ?? null);
  const atNs = culprit?.invoke.timeNs ?? witness.atNs ?? Infinity;
  const status = statusSamples.findLast(({ timeNs }) => timeNs <= atNs)?.statuses[node ?? ''];
  const listUncertain = (...wanted: readonly string[]): Operation[] =>
    members
      .filter(
        ({ relevance, record }) => wanted.includes(relevance) && record.complete?.phase !== 'ok',
      )
      .map(({ record }) => record);
  return {
    signature: counterexample.finding.signature,
    anomaly: witness.anomaly,
    key: witness.key,
    node,
    // An invariant names the role itself, and is often violated between two status samples.
    role: culprit === undefined ? null : (status?.role ?? null),
    // Without a direct contradiction, the other operations of the order are only context.
    uncertain: listUncertain('named', ...(counterexample.followed.length > 0 ? ['cause'] : [])),
    suspects: listUncertain('suspect').filter(({ complete }) => complete?.phase !== 'fail'),
    faultIds: witness.faults
      .filter(({ timing }) => timing !== 'before')
      .map(({ faultId }) => faultId),
  };
}

/**
 * Whether a smaller run has the same anomaly on the same kind of node, and still depends on an
 * uncertain operation if the original did.
 */
export function hasSameSymptom(original: Symptom, candidate: Symptom | null): boolean {
  return (
    candidate?.signature === original.signature &&
    candidate.anomaly === original.anomaly &&
    (original.role === null || candidate.role === original.role) &&
    (original.uncertain.length === 0 || candidate.uncertain.length > 0)
  );
}

/**
 * Names the failure of a run on a real cluster, or returns null if it is the original's. Chance decides
 * there which node shows it and which anomaly the history proves. Only a proven loss must not become
 * a proven stale read, for which no fault may be needed.
 */
export function nameOtherFailure(
  original: Symptom | null,
  { signature, anomaly }: Symptom,
): string | null {
  if (signature !== original?.signature) return signature ?? anomaly;
  const isMilder = original.anomaly === 'lost write' && anomaly === 'stale read';
  return isMilder ? `${signature}: ${anomaly}` : null;
}
