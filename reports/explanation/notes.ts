import { labelInvariant } from '../../core/display-labels.ts';
import { findRespondingNode } from '../../core/history.ts';
import type { Verdict } from '../../core/verdict.ts';
import { filterItems, isString } from '../evidence/json.ts';
import { visitOperations } from '../evidence/witness.ts';
import { jsonText } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import { describeFaultsOnNode } from './cluster-steps.ts';
import { formatSeconds } from './explanation.ts';
import { listCrashes } from './log-steps.ts';
import { type Scene, getEndNs } from './scene.ts';

const maxOtherViolations = 3;

const expectedExitHint =
  'If the system exits like this by design, declare it with `expectedExits` in the system file, or with --expected-exit.';

/** A client produces a dirty read too, if it reports an indeterminate write as failed. */
const failedWriteHint =
  'The client reported the write as failed. If its error does not guarantee that the write had no effect, the client must report it as indeterminate.';

/** Sentences about the run as a whole, which rule causes in or out. */
export function listNotes(scene: Scene): string[] {
  const { part, violation, followed, rule, settings = [], results } = scene;
  const invariant = violation.kind === 'invariant' ? violation.brokenInvariant.invariant : '';
  return [
    ...(rule === undefined ? [] : [`The invariant "${labelInvariant(invariant)}" states: ${rule}`]),
    ...describeFaultFreedom(scene),
    ...describeSpread(scene),
    ...(followed.some(({ write }) => write.complete?.phase === 'fail') ? [failedWriteHint] : []),
    ...describeOtherEvidence(scene),
    ...(listCrashes(scene).length > 0 ? [expectedExitHint] : []),
    ...filterItems(part.details?.problems, isString)
      .slice(0, 3)
      .map((each) => `Incomplete: ${shorten(each, 300)}.`),
    ...listOtherViolations(results.verdict, part)
      .slice(0, maxOtherViolations)
      .map((each) => `Also invalid: ${shorten(each, 400)}`),
    ...(settings.length === 0 ? [] : [`Settings: ${settings.join(', ')}.`]),
  ];
}

function describeFaultFreedom({ faults, toNs, fromNs, members, necessity, plan }: Scene): string[] {
  const begun = faults.filter(({ begin }) => begin.timeNs <= toNs);
  const { loss = 0, duplication = 0 } = plan?.conditions?.network ?? {};
  const impairments = [...(loss > 0 ? ['drops'] : []), ...(duplication > 0 ? ['duplicates'] : [])];
  const but =
    impairments.length === 0 ? '' : `, but its network ${impairments.join(' and ')} some messages`;
  // A bare history may not record its faults.
  if (faults.length === 0)
    return plan === undefined ? [] : [`No fault was injected in this run${but}.`];
  if (begun.length === 0)
    return [`The violation occurred before the first fault of this run${but}.`];
  if (necessity?.failsWithoutFaults === true)
    return [`This seed also fails in this way without injected faults${but}.`];
  const calmNs = Math.max(...begun.map(({ end }) => end?.timeNs ?? Infinity));
  return [
    ...(necessity === undefined
      ? []
      : ['Without injected faults, this seed does not fail in this way.']),
    ...(members.length > 0 && calmNs < fromNs
      ? [`No fault had been active since ${formatSeconds(calmNs)}.`]
      : []),
  ];
}

/** The share of the examples that must agree before their place is worth a note. */
const minShare = 0.7;

/** Whether the checker's other examples occurred in the same place, which points to a node or a fault. */
function describeSpread(scene: Scene): string[] {
  const { history, violation, examples, nodes } = scene;
  // Every transaction of a cycle exposes it, so no node is special.
  if (nodes.size === 0 || examples.length < 3 || violation.kind === 'cycle') return [];
  const sought = examples.flatMap(
    ({ references }) =>
      [
        {
          role: 'exposed it',
          reference: references.findLast(({ relevance }) => relevance === 'culprit'),
        },
        {
          role: 'came first',
          reference: references.find(({ isContradiction }) => isContradiction),
        },
      ] as const,
  );
  const places = { 'exposed it': [] as string[], 'came first': [] as string[] };
  const all = new Set<string>();
  visitOperations(history, (operation) => {
    const node = findRespondingNode(operation);
    if (node === undefined) return;
    if (operation.complete?.phase === 'ok') all.add(node);
    for (const { role, reference } of sought) {
      if (reference?.matches(operation) !== true) continue;
      const timeNs = getEndNs(operation);
      const [affliction] = describeFaultsOnNode({ ...scene, fromNs: timeNs }, node, timeNs);
      const when = affliction?.replace(/^restarted.*/u, 'just restarted');
      places[role].push(when === undefined ? node : `${node} (${when})`);
    }
  });
  return Object.entries(places).flatMap(([role, own]) => {
    const [place, same = []] =
      [...Map.groupBy(own, String)].sort(([, one], [, other]) => other.length - one.length)[0] ??
      [];
    const isTelling =
      own.length >= 3 &&
      same.length >= minShare * own.length &&
      (place?.includes('(') === true ||
        (role === 'exposed it' && all.size > 1 && same.length === own.length));
    return isTelling
      ? `In ${same.length} of ${own.length} examples of this violation, the operation that ${role} ran on ${place ?? ''}.`
      : [];
  });
}

/** Further examples, if they may add something, or else the details of a custom checker. */
function describeOtherEvidence({ part, violation, examples, members, witness }: Scene): string[] {
  const { details, summary } = part;
  if (violation.kind === 'other' && witness.node === undefined && details !== undefined) {
    const isOpaque = !JSON.stringify(details).includes(JSON.stringify(summary));
    return isOpaque ? [`Evidence: ${jsonText(details, 300)}`] : [];
  }
  // Keys fail independently, so the others may have another cause.
  const isTelling =
    violation.kind === 'failure' || (violation.kind === 'finding' && members.length === 0);
  return examples
    .filter((each) => isTelling && each.summary !== witness.summary)
    .slice(0, 2)
    .map((each) => `Also: ${shorten(each.summary, 300)}`);
}

/** Lists the checker and summary of every invalid verdict without parts, except `shown`. */
function listOtherViolations(verdict: Verdict, shown: Verdict): string[] {
  if (verdict.valid !== 'invalid' || verdict === shown) return [];
  const { parts = [], checker, summary } = verdict;
  if (parts.length === 0) return [`${checker}: ${summary}`];
  return parts.flatMap((part) => listOtherViolations(part, shown));
}
