// The steps for the linked incidents of simulated machines: failed calls, damage and ends of processes.
import type { TimedEvent } from '../../core/run/timeline.ts';
import { describeFailedCall } from '../../core/simulation/failed-call.ts';
import { describeDamage } from '../../core/simulation/file-damage.ts';
import { shorten } from '../../core/visible-text.ts';
import { describeDurability } from './durability.ts';
import {
  type Candidate,
  decay,
  describeEnd,
  formatNodes,
  formatSeconds,
  weights,
} from './explanation.ts';
import { listCalledPaths } from '../../diagnosis/links/file-ranges.ts';
import type { IncidentLink } from './links/incident-links.ts';
import { type DamageEvent, type Incident, resolutionNs } from '../../diagnosis/links/incidents.ts';
import type { Links } from './links/links.ts';
import type { Recording } from '../../diagnosis/links/recording.ts';

const maxDetails = 4;
const maxLostLength = 120;
const maxCalls = 7;
const newProcess = '(a new process starts)';

export function listIncidentSteps(links: Links): Candidate[] {
  // A power loss of several nodes is one event.
  const events = Map.groupBy(
    links.incidents.filter(({ isMinor, lastRestart }) => isMinor !== true || lastRestart),
    ({ incident: { timeNs, node, end, failedCalls } }) =>
      failedCalls.length === 0 ? `${timeNs} ${end?.text}` : `${timeNs} ${node}`,
  );
  return decay(
    [...events.values()].flatMap((same) => describeIncident(same, links) ?? []),
    4,
  );
}

function describeIncident(same: readonly IncidentLink[], links: Links): Candidate | undefined {
  const main = same.find(({ damage }) => damage.length > 0) ?? same[0];
  if (main === undefined) return undefined;
  const { events } = links.recording;
  const { node, timeNs, failedCalls } = main.incident;
  // The crash of the evidence has its own step, which must follow this one although times are rounded.
  const crash = links.evidence.find(
    ({ kind, atNs }) =>
      kind === 'crash' && Math.abs(atNs - (main.incident.end?.timeNs ?? Infinity)) <= resolutionNs,
  );
  const end = crash === undefined ? main.incident.end : undefined;
  const restart =
    end &&
    events.slice(events.indexOf(end)).find((each) => each.kind === 'start' && each.node === node);
  const nodes = same.map(({ incident }) => incident.node);
  const damage = same.flatMap((link) => link.damage);
  const first = failedCalls[0] ?? main.incident.end ?? main.incident.damage[0];
  return {
    kind: 'fault',
    ...(first && { position: events.indexOf(first) }),
    timeNs: Math.min(timeNs, crash?.atNs ?? Infinity),
    nodes,
    label: failedCalls.length > 0 ? 'failed call' : (endLabels[end?.kind ?? ''] ?? 'damage'),
    text: [
      `${formatNodes(nodes)}${describeEvents(main.incident, end)}`,
      ...(restart ? [`restarted at ${formatSeconds(restart.timeNs)}`] : []),
      ...(main.reason === '' ? [] : [main.reason]),
    ].join('; '),
    details: isUnlinkedDamage(damage, main.incident, links)
      ? [describeUnlinkedDamage(damage)]
      : [
          ...damage.slice(0, maxDetails).map((each) => describeLoss(each, nodes.length > 1)),
          ...(damage.length > maxDetails
            ? [`and ${damage.length - maxDetails} more, in timeline.log`]
            : []),
          ...describeLostWrites(main, links),
          ...(end?.kind === 'power' || end?.kind === 'kill' ? describeLastCalls(main, links) : []),
        ],
    ...(end?.kind === 'exit' && { log: listLastWords(end, links.recording) }),
    weight: damage.length + failedCalls.length > 0 ? weights.named - 1 : weighRestart(same),
  };
}

function weighRestart(same: readonly IncidentLink[]): number {
  return same.some(({ lastRestart }) => lastRestart) ? weights.lastChange : weights.cause;
}

/** Whether the story is about lost values, and the records connect none of this damage to them. */
function isUnlinkedDamage(
  damage: readonly DamageEvent[],
  { failedCalls }: Incident,
  { evidence }: Links,
): boolean {
  if (damage.length === 0 || failedCalls.length > 0) return false;
  return evidence.every(
    ({ loss, link }) =>
      loss !== undefined &&
      link.kind === 'fault' &&
      !damage.some(({ node, damage: { path } }) => loss.trail.files.get(node)?.has(path) === true),
  );
}

/** The files keep their names in the story, because a program can lose a value with an index that refers to it. */
function describeUnlinkedDamage(damage: readonly DamageEvent[]): string {
  const paths = [...new Set(damage.map((each) => each.damage.path))];
  const more = paths.length > maxDetails ? ` and ${paths.length - maxDetails} more` : '';
  return `dtest found no connection between the lost value and the files that this damaged (${paths.slice(0, maxDetails).join(', ')}${more})`;
}

function describeLostWrites({ damage }: IncidentLink, { evidence, recording }: Links): string[] {
  const trails = evidence.flatMap(({ loss }) => loss?.trail ?? []);
  const facts = damage
    .slice(0, maxDetails)
    .flatMap((event) => trails.flatMap((trail) => describeDurability(event, trail, recording)));
  return [...new Set(facts)];
}

const endLabels: Readonly<Record<string, string>> = {
  power: 'power loss',
  kill: 'kill',
  exit: 'exit',
};

/** Returns the words that follow the name of the node. */
function describeEvents({ failedCalls, damage }: Incident, end: TimedEvent | undefined): string {
  const calls = new Set(failedCalls.map(({ failedCall }) => describeFailedCall(failedCall)));
  const failures = [...calls].slice(0, maxDetails).join(', and ');
  if (failures !== '')
    return `: ${failures}${end === undefined ? '' : `, and the process ${describeEnd(end)}`}`;
  if (end !== undefined) return ` ${describeEnd(end)}`;
  return damage.some((each) => each.damage.cause === 'failed sync')
    ? ' drops the data of a failed sync from its page cache'
    : ' has its files damaged';
}

function describeLoss(event: DamageEvent, namesNode: boolean): string {
  const lost = shorten(event.output ?? '', maxLostLength);
  return [namesNode && event.node, describeDamage(event.damage), lost].filter(Boolean).join(': ');
}

function listLastWords({ node, timeNs }: TimedEvent, { events }: Recording): string[] {
  return events
    .filter((each) => each.kind === 'log' && each.node === node && each.timeNs === timeNs)
    .slice(0, maxDetails)
    .map(({ output = '' }) => output);
}

/** Shows how the damaged files were written, or else the change that the end of a process may have interrupted. */
function describeLastCalls(
  { incident, damage, lastRestart }: IncidentLink,
  { evidence, recording }: Links,
): string[] {
  if (lastRestart === 'only') return [];
  const { node, timeNs, end } = incident;
  const damaged = damage.map((each) => each.damage);
  const isRelevant =
    damaged.length > 0 || evidence.some(({ kind }) => kind === 'crash' || kind === 'outage');
  if (!isRelevant || damaged.some(({ cause }) => cause === 'failed sync')) return [];
  const own = recording.events.filter((each) => each.node === node && each.timeNs <= timeNs);
  const earlier = own.slice(0, end && own.indexOf(end));
  const calls = listLastCalls(earlier, new Set(damaged.map(({ path }) => path)));
  const subject = damaged.length > 0 ? 'the damaged files' : 'its files';
  return calls.every((call) => call === newProcess)
    ? []
    : [`the last calls of ${node} on ${subject}: ${calls.join('; ')}`];
}

/** Follows some files back through their renames. Without any paths, it lists the calls on all files. */
function listLastCalls(events: readonly TimedEvent[], paths: Set<string>): string[] {
  const isAboutAll = paths.size === 0;
  const calls: string[] = [];
  let next: TimedEvent | undefined;
  for (const event of events.toReversed()) {
    const { kind, change, sync } = event;
    const isOnFile = isAboutAll || listCalledPaths(event).some((path) => paths.has(path));
    if (kind !== 'start' && !(['write', 'file', 'sync'].includes(kind) && isOnFile)) continue;
    if (change?.verb === 'renamed') paths.add(change.oldPath);
    // Only a sync that has not completed needs its beginning.
    if (sync?.isComplete === false && next?.sync?.isComplete === true) continue;
    next = event;
    const call = nameCall(event);
    if (call !== calls[0] && calls.unshift(call) === maxCalls) break;
  }
  return calls;
}

function nameCall(event: TimedEvent): string {
  if (event.kind === 'start') return newProcess;
  return event.kind === 'write' ? `wrote to ${event.access?.path}` : event.text;
}
