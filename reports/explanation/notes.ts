import type { LinearizabilityFailure } from '../../core/evidence.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict.ts';
import { collectEvidence } from '../evidence/evidence.ts';
import { isList, isObject } from '../evidence/json.ts';
import { visitOperations } from '../evidence/witness.ts';
import { jsonText } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import { describeAffliction } from './cluster-steps.ts';
import { formatSeconds } from './explanation.ts';
import { listCrashNotes } from './log-steps.ts';
import { type Records, type Scene, getNode } from './scene.ts';

const maxOtherViolations = 3;

/** Sentences about the run as a whole, which rule causes in or out. */
export function listNotes(scene: Scene, records: Records): string[] {
  const { evidence } = scene;
  const { rule, settings = [], results } = records;
  const invariant = evidence.kind === 'invariant' ? evidence.brokenInvariant.invariant : '';
  const { problems } = evidence.part.details ?? {};
  return [
    ...(rule === undefined ? [] : [`The invariant "${invariant}" states: ${rule}`]),
    ...describeFaultFreedom(scene, records),
    ...describeSpread(scene, records),
    ...describeFailedWrite(scene),
    ...describeOtherEvidence(scene),
    ...listOtherKeys(scene),
    ...listCrashNotes(scene),
    ...(isList(problems) ? problems.slice(0, 3) : [])
      .filter((each) => typeof each === 'string')
      .map((each) => `Incomplete: ${shorten(each, 300)}.`),
    ...listOtherViolations(results.verdict, evidence.part)
      .slice(0, maxOtherViolations)
      .map((each) => `Also invalid: ${shorten(each, 400)}`),
    ...(settings.length === 0 ? [] : [`Settings: ${settings.join(', ')}.`]),
  ];
}

function describeFaultFreedom(
  { faults, toNs, fromNs, members }: Scene,
  { necessity, plan }: Records,
): string[] {
  const begun = faults.filter(({ begin }) => begin.timeNs <= toNs);
  const { loss = 0, duplication = 0 } = plan?.conditions?.network ?? {};
  const flaws = [...(loss > 0 ? ['drops'] : []), ...(duplication > 0 ? ['duplicates'] : [])];
  const but = flaws.length === 0 ? '' : `, but its network ${flaws.join(' and ')} some messages`;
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
function describeSpread(scene: Scene, { history }: Records): string[] {
  const { evidence, nodes } = scene;
  const { failures = [] } = collectEvidence(evidence.part)[0] ?? {};
  const examples = listExamples(scene).map(({ events }) => (isList(events) ? events : []));
  if (nodes.size === 0 || failures.length + examples.length < 3) return [];
  const places = { 'exposed it': [] as string[], 'came first': [] as string[] };
  const all = new Set<string>();
  visitOperations(history, (operation) => {
    const { invoke, complete = invoke } = operation;
    const node = getNode(operation);
    if (node === undefined) return;
    if (complete.phase === 'ok') all.add(node);
    const has = (index: Json | undefined): boolean =>
      index === invoke.index || index === complete.index;
    const isAt = (failure: LinearizabilityFailure, at = -1): boolean =>
      failure.operations[at]?.process === invoke.process &&
      failure.operations[at].callNs === invoke.timeNs;
    const exposed =
      examples.filter((each) => has(each.at(-1))).length +
      failures.filter((each) => isAt(each, each.stuck.at(-1))).length;
    const first =
      examples.filter((each) => each.length === 2 && has(each[0])).length +
      failures.filter((each) => isAt(each, each.contradictedBy)).length;
    if (exposed + first === 0) return;
    const [affliction] = describeAffliction(
      { ...scene, fromNs: complete.timeNs },
      node,
      complete.timeNs,
    );

    const when = affliction?.replace(/^restarted.*/u, 'just restarted');
    const place = when === undefined ? node : `${node} (${when})`;
    places['exposed it'].push(...Array<string>(exposed).fill(place));
    places['came first'].push(...Array<string>(first).fill(place));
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

/** The examples of the same kind as the witness, including it. */
function listExamples({ evidence }: Scene): JsonObject[] {
  if (evidence.kind !== 'finding') return [];
  return (
    Object.values(evidence.part.details ?? {})
      .map((found) =>
        isObject(found) && isList(found.examples) ? found.examples.filter(isObject) : [],
      )
      .find((examples) => examples.includes(evidence.example)) ?? []
  );
}

/** The evidence of a violation that names no operations: further examples, or a custom checker's details. */
function describeOtherEvidence(scene: Scene): string[] {
  const { evidence, members, witness } = scene;
  const { details, summary } = evidence.part;
  if (members.length > 0 || details === undefined) return [];
  const isOpaque =
    evidence.kind === 'other' &&
    witness.node === undefined &&
    !JSON.stringify(details).includes(JSON.stringify(summary));
  if (isOpaque) return [`Evidence: ${jsonText(details, 300)}`];
  return listExamples(scene)
    .flatMap(({ words }) =>
      typeof words === 'string' && words !== witness.summary ? `Also: ${shorten(words, 300)}` : [],
    )
    .slice(0, 2);
}

/** Keys fail independently, so the others may have another cause. */
function listOtherKeys({ evidence }: Scene): string[] {
  if (evidence.kind !== 'failure') return [];
  const { failures = [] } = collectEvidence(evidence.part)[0] ?? {};
  return failures
    .filter(({ summary }) => summary !== evidence.failure.summary)
    .slice(0, 2)
    .map(({ summary }) => `Also: ${shorten(summary, 300)}`);
}

/** A client produces a dirty read too, if it reports an indeterminate write as failed. */
function describeFailedWrite({ followed }: Scene): string[] {
  if (!followed.some(({ write }) => write.complete?.phase === 'fail')) return [];
  return [
    'The client reported the write as failed. If its error does not guarantee that the write had no effect, the client must report it as indeterminate.',
  ];
}

/** Lists the checker and summary of every invalid verdict without parts, except `shown`. */
function listOtherViolations(verdict: Verdict, shown: Verdict): string[] {
  if (verdict.valid !== 'invalid' || verdict === shown) return [];
  const { parts = [], checker, summary } = verdict;
  if (parts.length === 0) return [`${checker}: ${summary}`];
  return parts.flatMap((part) => listOtherViolations(part, shown));
}
