// Finds the violations that only follow from the failure of a process, and so are no further bugs.
//
// A known crash then covers them too, so each rule asks for evidence in the records, and a run with such a
// consequence never counts as conclusive.
import { findRespondingNode } from '../../core/history/history.ts';
import { isLinked } from '../../core/verdict/cause.ts';
import { visitOperations } from '../evidence/witness.ts';
import { maxReactionNs } from './storage-links.ts';
import type { LinkedViolation } from './violations.ts';

/** Returns the earliest crash or logged failure from which a violation follows, if there is one. */
export function findOrigin(
  violation: LinkedViolation,
  all: readonly LinkedViolation[],
): LinkedViolation | undefined {
  const earlier = all.slice(0, all.indexOf(violation));
  return earlier.find(
    (each) => each.kind === 'crash' && Number.isFinite(each.atNs) && followsFrom(violation, each),
  );
}

function followsFrom(violation: LinkedViolation, failure: LinkedViolation): boolean {
  switch (violation.kind) {
    case 'crash':
      return isSameEnd(violation, failure);
    case 'result':
      return isLostIn(violation, failure);
    case 'outage':
      return hasStoppedServing(violation, failure);
    case 'reports':
      return false;
  }
}

/** A process logs its defect as it ends. Two crashes are of two processes, and two lines may be of two defects. */
function isSameEnd(violation: LinkedViolation, failure: LinkedViolation): boolean {
  const crashes = [violation, failure].filter(({ finding }) => finding?.kind === 'crash');
  const isSameNode = violation.node !== undefined && violation.node === failure.node;
  return isSameNode && crashes.length === 1 && violation.atNs - failure.atNs <= maxReactionNs;
}

/** The value was last seen before a node that had served it crashed, and no fault is linked to its loss. */
function isLostIn(
  { loss, link, nodes }: LinkedViolation,
  { finding, node, atNs }: LinkedViolation,
): boolean {
  if (loss === undefined || isLinked(link) || finding?.kind !== 'crash') return false;
  const isBetween = loss.seenNs <= atNs && atNs <= loss.symptom.invoke.timeNs;
  return isBetween && node !== undefined && nodes.includes(node);
}

/** What is out of service had served until the failure, and has not done so since. */
function hasStoppedServing({ node, scene }: LinkedViolation, failure: LinkedViolation): boolean {
  if (node !== undefined && node !== failure.node) return false;
  let servedNs = -Infinity;
  visitOperations(scene.history, (operation) => {
    const { complete } = operation;
    if (complete?.phase === 'ok' && (node === undefined || findRespondingNode(operation) === node))
      servedNs = Math.max(servedNs, complete.timeNs);
  });
  return Math.abs(servedNs - failure.atNs) <= maxReactionNs;
}
