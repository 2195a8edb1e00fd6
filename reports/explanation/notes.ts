import { readOperations, selectPeriod } from '../../core/history/read-history.ts';
import { apiOps } from '../../core/api/description.ts';
import { describeFault } from '../../core/faults/fault-spans.ts';
import type { JsonObject } from '../../core/json.ts';
import { labelInvariant } from '../../core/protocol/display-labels.ts';
import { describeLink, isLinked, isStorageLink } from '../../core/verdict/cause.ts';
import type { Member } from '../../diagnosis/evidence/dependencies.ts';
import { filterItems, isFiniteNumber, isString } from '../../diagnosis/evidence/json.ts';
import type { TimedEvent } from '../../core/run/timeline.ts';
import { count, joinWithAnd, jsonText, plural } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { type ExplainedStep, describeEnd, formatNodes, formatSeconds } from './explanation.ts';
import { describeFailedCall } from '../../core/simulation/failed-call.ts';
import { type Incident, resolutionNs } from '../../diagnosis/links/incidents.ts';
import { describeShortestRun, summarizeExperiment } from './lead.ts';
import type { Links } from './links/links.ts';
import { mayExitByDesign } from './log-steps.ts';
import type { LinkedViolation } from '../../diagnosis/links/violations.ts';
import { describeOddResponse } from './oddities.ts';
import { type Scene, isLocated } from '../../diagnosis/scene.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { type Verdict, getEvidence } from '../../core/verdict/verdict.ts';
import { listAnomalies } from '../../diagnosis/findings.ts';
import type { OpEvent } from '../../core/history/event.ts';

const maxOtherViolations = 3;
const maxFailedStatuses = 2;

const expectedExitHint =
  'If the system exits like this by design, declare it with `expectedExits` in the system file, or with --expected-exit.';

/** A client produces a dirty read too, if it reports an indeterminate write as failed. */
const failedWriteHint =
  'The client reported the write as failed. If its error does not guarantee that the write had no effect, the client must report it as indeterminate.';

const mismatchHint =
  'A cas that reports a mismatch is checked as a read. If the response may also mean contention or a refusal, use --failed-cas drop.';

function describeReportedFailure({ members, followed }: Scene): string[] {
  if (members.some(isFalseMismatch)) return [mismatchHint];
  return followed.some(({ write }) => write.complete?.phase === 'fail') ? [failedWriteHint] : [];
}

function isFalseMismatch({ relevance, record: { complete } }: Member): boolean {
  return relevance === 'culprit' && complete?.op === 'cas' && complete.phase === 'fail';
}

/** Sentences about the run as a whole, which rule causes in or out. */
export function listNotes(scene: Scene, links: Links, steps: readonly ExplainedStep[]): string[] {
  const { settings = [] } = scene;
  return [
    ...describeInvariant(scene),
    ...describeShortestRun(links.first),
    ...describeCauses(links),
    ...describeOddResponse(links.first.scene),
    ...describeVerdict(scene),
    ...describeWeakerGuarantee(scene, links),
    ...describeStoredKey(links.first.scene),
    ...links.evidence.flatMap(describeUnacknowledgedWrite),
    ...links.evidence.flatMap(describeTrail),
    ...(isLocated(scene) ? describeOtherFaults(scene, links, steps) : describeUnlocated(scene)),
    ...describeFaultFreedom(scene),
    ...listAdvice(scene, links),
    ...explainNumbers(scene, steps),
    ...(settings.length === 0 ? [] : [`Settings: ${settings.join(', ')}.`]),
  ];
}

/** Lists the notes for which the terminal has room, the most important first. */
export function listMainNotes(scene: Scene, links: Links): string[] {
  return [
    ...(isLocated(scene) ? [] : describeUnlocated(scene)),
    ...describeInvariant(scene),
    ...describeCauses(links),
    ...describeOddResponse(links.first.scene),
    ...describeWeakerGuarantee(scene, links),
    ...describeFaultFreedom(scene),
    ...listAdvice(scene, links),
    ...describeStoredKey(links.first.scene),
  ];
}

function describeInvariant({ violation, rule }: Scene): string[] {
  const invariant = violation.kind === 'invariant' ? violation.brokenInvariant.invariant : '';
  return rule === undefined ? [] : [`The invariant "${labelInvariant(invariant)}" states: ${rule}`];
}

/**
 * The workload `api` sends one request at a time, so the last one is the suspect of a crash. A line in a log may
 * have no time, and the suspects are then the requests that got no answer or a server error.
 */
function describeSuspectRequest({ history, toNs, plan, witness }: Scene): string[] {
  if (plan?.concurrency !== 1) return [];
  if (witness.atNs === null) return describeFailedRequests(history);
  let last: OpEvent | undefined;
  for (const event of selectPeriod(history, -Infinity, toNs)) {
    if (event.phase === 'invoke') last = event;
  }
  return last?.op === apiOps.write && isString(last.value)
    ? [`The last request was ${last.value}`]
    : [];
}

/** Has a sentence for each status. No answer and 500 come first, because a service sends 501 or 503 on purpose. */
function describeFailedRequests(history: Scene['history']): string[] {
  const failed = [...readOperations(history)].flatMap(({ invoke: { op, value }, complete }) => {
    if (!Object.values<string>(apiOps).includes(op) || !isString(value)) return [];
    const answer = complete?.error ?? complete?.value;
    const isSilent = complete?.reason === 'timeout';
    const status = isSilent ? 0 : Number.parseInt(isString(answer) ? answer : '', 10);
    return isSilent || status >= 500 ? { request: value, status } : [];
  });
  return [...Map.groupBy(failed, ({ status }) => status)]
    .sort(([one], [other]) => one - other)
    .slice(0, maxFailedStatuses)
    .map(([status, same]) => {
      const answer = status === 0 ? 'no answer' : `the status ${status}`;
      return `${plural(same.length, 'request')} got ${answer}, beginning with ${same[0]?.request}`;
    });
}

/** What may settle the violation, and what else is wrong. */
function listAdvice(scene: Scene, links: Links): string[] {
  const { details } = scene.part;
  const evidence = getEvidence(scene.part);
  return [
    ...describeSuspectRequest(scene),
    ...describeReportedFailure(scene),
    ...(evidence.kind === 'reports' && evidence.advice !== undefined ? [evidence.advice] : []),
    ...(mayExitByDesign(scene) ? [expectedExitHint] : []),
    ...filterItems(details?.problems, isString)
      .slice(0, 3)
      .map((each) => `Incomplete: ${shorten(each, 300)}.`),
    ...links.others.slice(0, maxOtherViolations).map(describeOtherViolation),
  ];
}

/** If the only violation has no link, other notes say so. */
function describeCauses({ evidence, skipsEarliest, experiment }: Links): string[] {
  const first = skipsEarliest ? 'The replayed' : 'An earlier';
  const subjects = evidence.length === 1 ? ['The'] : [first, 'The reported'];
  return evidence.flatMap(({ link, saved }, at) => {
    // The lead has the experiment on the first one.
    if (at > 0 && saved?.experiment !== undefined)
      return `For the reported violation, ${summarizeExperiment(saved.experiment)}.`;
    // That a fault concerned the node says less than the experiment, and would seem to contradict it.
    if (experiment !== undefined && !isStorageLink(link)) return [];
    if (!isLinked(link) && evidence.length === 1) return [];
    return `${subjects[at]} violation occurred ${describeLink(link)}.`;
  });
}

function describeOtherViolation(violation: LinkedViolation): string {
  const { finding, scene, summary, listedAs = summary, link, saved } = violation;
  const shown = saved?.experiment ? `; ${summarizeExperiment(saved.experiment)}` : '';
  const checker = finding === undefined ? `${scene.part.checker}: ` : '';
  const cause = isLinked(link) ? `, ${describeLink(link)}` : '';
  return `Also invalid${cause}: ${checker}${shorten(listedAs, 400)}${shown}`;
}

/** A run avoids the keys of earlier ones, so its requests, files and logs may have other keys than its history. */
function describeStoredKey({ witness: { key }, facts = {} }: Scene): string[] {
  const { keyPrefix, keyOffset } = facts;
  if (key === null) return [];
  const shifted = isFiniteNumber(keyOffset) ? keyOffset + Number(key) : Number.NaN;
  const stored = isString(keyPrefix) ? `${keyPrefix}${key}` : shifted;
  return Number.isNaN(stored) ? [] : [`The system knows key ${key} as ${stored}.`];
}

/** A program does not see what happens to single packets, because TCP sends them again. */
function describeNetwork({ plan }: Scene): string {
  const { loss = 0, duplication = 0 } = plan?.conditions?.network ?? {};
  const impairments = [...(loss > 0 ? ['drops'] : []), ...(duplication > 0 ? ['duplicates'] : [])];
  if (plan === undefined || getNodeKind(plan) !== 'program')
    return impairments.length === 0
      ? ''
      : `, but its network ${impairments.join(' and ')} some messages`;
  return plan.nodes === 1 ? '' : ', but data between nodes can arrive late, and in parts';
}

function describeFaultFreedom(scene: Scene): string[] {
  const { faults, toNs, fromNs, members, plan } = scene;
  const begun = faults.filter(({ begin }) => begin.timeNs <= toNs);
  const but = describeNetwork(scene);
  // The history does not show a crash in the first start.
  if (begun.length === 0 && plan?.conditions?.firstStartCrash !== undefined) return [];
  // A bare history may not record its faults.
  if (faults.length === 0)
    return plan === undefined ? [] : [`No fault was injected in this run${but}.`];
  if (begun.length === 0)
    return [`The violation occurred before the first fault of this run${but}.`];
  const calmNs = Math.max(...begun.map(({ end }) => end?.timeNs ?? Infinity));
  const wasCalm = members.length > 0 && calmNs < fromNs;
  return wasCalm ? [`No fault had been active since ${formatSeconds(calmNs)}.`] : [];
}

/** Explains the times and process numbers that would look like mistakes. */
function explainNumbers({ plan, members }: Scene, steps: readonly ExplainedStep[]): string[] {
  if (plan === undefined) return [];
  const hasEarlyStep = steps.some(({ timeNs }) => timeNs < 0);
  const { concurrency = Infinity } = plan;
  const hasHighProcess = members.some(({ record }) => record.invoke.process >= concurrency);
  return [
    ...(hasEarlyStep ? ['A negative time is before the workload began.'] : []),
    ...(hasHighProcess
      ? [
          `Each of the ${plural(concurrency, 'client')} gets a new process number after an indeterminate operation.`,
        ]
      : []),
  ];
}

/** Counts the faults without a link, and lists the linked ones for which the steps had no room. */
function describeOtherFaults(
  { isTimed, faults: all, toNs }: Scene,
  { faults, incidents, unlinked, hasEvidence }: Links,
  steps: readonly ExplainedStep[],
): string[] {
  if (!isTimed) return [];
  const isShown = (timeNs: number): boolean =>
    steps.some((step) => step.kind === 'fault' && Math.abs(step.timeNs - timeNs) <= resolutionNs);
  const hidden = [
    ...faults.map(({ begin }) => ({ timeNs: begin.timeNs, text: describeFault(begin) })),
    ...incidents.map(({ incident }) => ({
      timeNs: incident.timeNs,
      text: describeIncident(incident),
    })),
  ]
    .filter(({ timeNs }) => !isShown(timeNs))
    .map(({ text, timeNs }) => `${text} at ${formatSeconds(timeNs)}`);
  const begun = all.filter(({ begin }) => begin.timeNs <= toNs).length;
  const left = hasEvidence ? unlinked.length : begun;
  const counted = hasEvidence
    ? `The steps leave out ${plural(left, 'other fault')}, for which dtest found no connection to the violation.`
    : `${plural(left, 'fault')} came before the violation, but dtest found no evidence that a fault caused it.`;
  return [
    ...(hidden.length === 0 ? [] : [`Further linked faults: ${hidden.join('; ')}.`]),
    ...(left === 0 ? [] : [counted]),
  ];
}

function describeIncident({ node, end, failedCalls: [first] }: Incident): string {
  if (first !== undefined) return `on ${node}, the ${describeFailedCall(first.failedCall)}`;
  return `${node} ${end === undefined ? 'had a disk error' : describeEnd(end)}`;
}

/** A client can read a value before it is durable, and so before its write is acknowledged. */
function describeUnacknowledgedWrite({ loss }: LinkedViolation): string[] {
  if (loss?.lastRead === undefined || loss.write.complete?.phase === 'ok') return [];
  return [`The value ${loss.trail.name} was read, but its write was never acknowledged.`];
}

const maxListedFiles = 9;

/** Says where a lost value has been, if the recording shows it as text. */
function describeTrail({ loss }: LinkedViolation): string[] {
  if (loss?.trail.isText !== true) return [];
  const { name, writes, possibleWrites, receivers } = loss.trail;
  const reached = receivers.size === 0 ? '' : `, and sent to ${formatNodes([...receivers].sort())}`;
  const possible = `Directly after its key, it also seems to have been written to ${listWrites(possibleWrites)}.`;
  return [
    `The value ${name} was written to ${listWrites(writes)}${reached}.`,
    ...(possibleWrites.length > 0 ? [possible] : []),
  ];
}

/** A program may write all its data again in every operation, so the list counts what lies between the first and the last. */
function listWrites(writes: readonly TimedEvent[]): string {
  const byFile = Map.groupBy(
    writes,
    ({ node, access }) => `${access?.path ?? 'a file'} on ${node}`,
  );
  const places = [...byFile].map(([place, own]) => {
    const times = own.map(({ timeNs }) => formatSeconds(timeNs));
    return times.length <= 2
      ? `${place} at ${joinWithAnd([...new Set(times)])}`
      : `${place} ${count(times.length)} times from ${String(times[0])} to ${String(times.at(-1))}`;
  });
  const hidden = places.length - maxListedFiles;
  const rest = hidden > 0 ? [`and ${plural(hidden, 'more file')} (see timeline.log)`] : [];
  return [...places.slice(0, maxListedFiles), ...rest].join('; ');
}

function showsLossOrDivergence({ finding, loss, scene: { examples } }: LinkedViolation): boolean {
  const { drops = [], fatalDamage = [] } = loss?.trail ?? {};
  return (
    finding?.kind === 'diverged-replicas' ||
    drops.length + fatalDamage.length > 0 ||
    examples.some(({ anomaly }) => anomaly === 'lost write' || anomaly === 'split brain')
  );
}

/** What the headline leaves out for brevity. */
function describeVerdict(scene: Scene): string[] {
  const { violation, examples } = scene;
  const { guarantee, invalidKeys } = getDetails(scene);
  const keys = examples
    .flatMap((each) =>
      each.kind === 'failure' ? `key ${shorten(String(each.failure.key), 40)}` : [],
    )
    .slice(0, maxOtherViolations);
  const named = keys.length > 1 ? `, including ${keys.join(', ')}` : '';
  return [
    isString(violation.proof) && `Evidence: ${violation.proof}.`,
    Number(invalidKeys) > 1 && `At least ${Number(invalidKeys)} keys have a violation${named}.`,
    isString(guarantee) && `Guarantee checked: ${guarantee}.`,
  ].filter((note) => note !== false);
}

function describeWeakerGuarantee(scene: Scene, { evidence, others }: Links): string[] {
  const { weakerGuarantee } = getDetails(scene);
  // The history alone may look like a lag, while the other records show that more has gone wrong.
  if ([...evidence, ...others].some(showsLossOrDivergence)) return [];
  return isString(weakerGuarantee) ? [`A weaker guarantee allows this: ${weakerGuarantee}`] : [];
}

function getDetails({ results, finding, part }: Scene): JsonObject {
  const hasFinding = (check: Verdict): boolean =>
    listAnomalies(check).some(({ signature }) => signature === finding.signature);
  const { details } = results.verdict.parts?.find(hasFinding) ?? part;
  return { ...part.details, ...details };
}

/** Without steps, the checker's further examples or its details are all that can be shown. */
function describeUnlocated({ part, violation, examples }: Scene): string[] {
  const evidence = getEvidence(part);
  const data = evidence.kind === 'custom' ? evidence.data : part.details;
  const isShown = violation.kind === 'other' && data !== undefined;
  return [
    'The checker named no operation, so no steps are shown.',
    ...(isShown ? [`Evidence: ${jsonText(data, 300)}`] : []),
    ...examples.slice(1, 3).map(({ summary }) => `Also: ${shorten(summary, 300)}`),
  ];
}
