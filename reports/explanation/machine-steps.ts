// The steps that a recording of simulated programs adds: the linked incidents of their machines, what
// became of a lost value, and what a process did last.
import { shorten } from '../markup/visible.ts';
import {
  parseAccess,
  parseDamage,
  parseFailedCall,
  parseFileChange,
} from '../messages/file-events.ts';
import { type Candidate, decay, formatNodes, formatSeconds, weights } from './explanation.ts';
import type { IncidentLink, Recording } from './links/incident-links.ts';
import { type TimedEvent, resolutionNs } from './links/incidents.ts';
import type { Links } from './links/links.ts';
import { getReceiver } from './links/value-trail.ts';
import { type Scene, isStall } from './scene.ts';

const maxDetails = 4;
const maxLostLength = 120;
const maxCalls = 6;

export function listMachineSteps(links: Links): Candidate[] {
  // A power loss of several nodes is one event.
  const events = Map.groupBy(links.incidents, ({ incident: { timeNs, node, end, failedCalls } }) =>
    failedCalls.length === 0 ? `${timeNs} ${end?.text}` : `${timeNs} ${node}`,
  );
  return [
    ...decay(
      [...events.values()].flatMap((same) => describeIncident(same, links) ?? []),
      4,
    ),
    ...listValueSteps(links),
    ...listLastInputs(links),
  ];
}

function describeIncident(
  same: readonly IncidentLink[],
  { recording, evidence }: Links,
): Candidate | undefined {
  const main = same.find(({ damage }) => damage.length > 0) ?? same[0];
  if (main === undefined) return undefined;
  const { timeNs, failedCalls, end } = main.incident;
  const nodes = same.map(({ incident }) => incident.node);
  // The crash of the evidence has its own step.
  const isEvidence = evidence.some(
    ({ kind, atNs }) =>
      kind === 'crash' && Math.abs(atNs - (end?.timeNs ?? Infinity)) <= resolutionNs,
  );
  const clauses = [
    ...new Set(failedCalls.flatMap((each) => parseFailedCall(each) ?? [])),
    ...(end === undefined || isEvidence ? [] : [end.text]),
  ];
  const restart = end && !isEvidence && findNextStart(end, recording);
  const damage = same.flatMap((link) => link.damage);
  const describe = (each: TimedEvent): string =>
    shorten(
      `${nodes.length > 1 ? `${each.node}: ` : ''}${[parseDamage(each).description, shorten(each.output ?? '', maxLostLength)].filter(Boolean).join(': ')}`,
      300,
    );
  return {
    kind: 'fault',
    timeNs,
    nodes,
    label:
      failedCalls.length > 0
        ? 'failed call'
        : end === undefined
          ? 'damage'
          : (endLabels[end.kind] ?? ''),
    text: [
      `${formatNodes(nodes)}${failedCalls.length > 0 ? ':' : ''} ${clauses.join(', and the process ') || 'loses data'}`,
      ...(restart ? [`restarted at ${formatSeconds(restart.timeNs)}`] : []),
      main.reason,
    ].join('; '),
    details: [
      ...damage.slice(0, maxDetails).map(describe),
      ...(damage.length > maxDetails
        ? [`and ${damage.length - maxDetails} more, in timeline.log`]
        : []),
      ...(end?.kind === 'power' || end?.kind === 'kill'
        ? listLastCalls(main, evidence, recording)
        : []),
    ],
    ...(end?.kind === 'exit' && !isEvidence && { log: listLastWords(end, recording) }),
    weight: damage.length + failedCalls.length > 0 ? weights.named - 1 : weights.cause,
  };
}

const endLabels: Readonly<Record<string, string>> = {
  power: 'power loss',
  kill: 'kill',
  exit: 'exit',
};

function findNextStart(
  { node, timeNs }: TimedEvent,
  { events }: Recording,
): TimedEvent | undefined {
  return events.find(
    (each) => each.kind === 'start' && each.node === node && each.timeNs >= timeNs,
  );
}

function listLastWords({ node, timeNs }: TimedEvent, { events }: Recording): string[] {
  return events
    .filter((each) => each.kind === 'log' && each.node === node && each.timeNs === timeNs)
    .slice(0, maxDetails)
    .map(({ output = '' }) => output);
}

/** Shows how the damaged files were written, or else the change that the end of a process may have interrupted. */
function listLastCalls(
  { incident, damage }: IncidentLink,
  evidence: Links['evidence'],
  { events }: Recording,
): string[] {
  const { node, timeNs } = incident;
  const damaged = damage.map(parseDamage);
  const isRelevant =
    damaged.length > 0 || evidence.some(({ kind }) => kind === 'crash' || kind === 'outage');
  if (!isRelevant || damaged.some(({ isOfFailedSync }) => isOfFailedSync)) return [];
  const paths = new Set(damaged.map(({ path }) => path));
  const calls: string[] = [];
  for (const event of events
    .filter((each) => each.node === node && each.timeNs <= timeNs)
    .reverse()) {
    const { kind, text } = event;
    if (!['write', 'file', 'sync'].includes(kind)) continue;
    const isOnFile = [...paths].some((path) =>
      ` ${text.replaceAll(',', '')} `.includes(` ${path} `),
    );
    if (damaged.length > 0 && !isOnFile) continue;
    const { movedFrom } = parseFileChange(event) ?? {};
    if (movedFrom !== undefined) paths.add(movedFrom);
    // Only a sync that is still in progress needs its beginning.
    if (text.startsWith('began') && calls.some((call) => call.startsWith('synced'))) continue;
    const call = kind === 'write' ? `wrote to ${parseAccess(event)?.path}` : text;
    if (call !== calls[0] && calls.unshift(call) === maxCalls) break;
  }
  const subject = damaged.length > 0 ? 'the damaged files' : 'its files';
  return calls.length === 0 ? [] : [`the last calls of ${node} on ${subject}: ${calls.join('; ')}`];
}

/** The messages with a lost value that did not arrive, and the calls with which the program dropped it. */
function listValueSteps({ loss, evidence }: Links): Candidate[] {
  if (loss === undefined) return [];
  const { name, undelivered, drops } = loss.trail;
  const involved = evidence.at(-1)?.nodes ?? [];
  const sends = [...Map.groupBy(undelivered, ({ node }) => node)].map(([node, messages]) => ({
    timeNs: messages[0]?.timeNs ?? 0,
    nodes: [node],
    label: 'not delivered',
    text: `${node} sends the value ${name} to ${formatNodes(messages.map(getReceiver))}, where it does not arrive before the wrong result`,
  }));
  const removals = drops
    .filter(({ node }) => involved.includes(node))
    .map(({ node, timeNs, kind, text }) => ({
      timeNs,
      nodes: [node],
      label: 'value dropped',
      text: `${node} itself ${kind === 'write' ? `overwrote ${text}` : text}; those bytes were its last copy of ${name} as text`,
    }));
  return [...sends, ...removals].map((step) => ({
    ...step,
    kind: 'observation',
    weight: weights.cause,
  }));
}

/** A process handles its input within this time, unless it is stalled. */
const maxReactionNs = 1e6;

/** The message or request at which a process has crashed. */
function listLastInputs({ evidence, recording }: Links): Candidate[] {
  return evidence.flatMap(({ kind, nodes, atNs }): Candidate | [] => {
    const input = recording.events.findLast(
      (each) =>
        ['receive', 'invoke'].includes(each.kind) &&
        each.node === nodes[0] &&
        each.timeNs <= atNs &&
        each.timeNs > atNs - maxReactionNs,
    );
    if (kind !== 'crash' || input === undefined) return [];
    const { node, timeNs, text, output = '' } = input;
    return {
      kind: 'observation',
      timeNs,
      nodes: [node],
      label: 'last input',
      text: `just before its crash, ${node} gets ${input.kind === 'invoke' ? 'a request' : `a message ${text}`}: ${shorten(output, 200)}`,
      weight: weights.suspect,
    };
  });
}

/** The violation that precedes the one that the verdict quotes. */
export function listEarlierEvidence({ evidence }: Links): Candidate[] {
  return evidence.flatMap(({ finding, atNs, nodes }): Candidate | [] => {
    if (finding === undefined) return [];
    return {
      kind: 'observation',
      timeNs: atNs,
      nodes,
      label: 'first evidence',
      text: `the first thing that is known to be wrong: ${finding.summary}`,
      ...(finding.log && { log: finding.log.slice(0, 2 * maxDetails) }),
      weight: weights.named,
    };
  });
}

/** Where the programs were blocked when the run gave up on them. */
export function listStackSteps(scene: Scene): Candidate[] {
  const { log } =
    scene.results.findings?.find(
      ({ kind, status }) => kind === 'outage' && status === 'violation',
    ) ?? {};
  if (log === undefined || !isStall(scene)) return [];
  return [
    {
      kind: 'observation',
      timeNs: Infinity,
      nodes: [],
      label: 'stacks',
      text: 'At the end, the nodes are blocked here (timeline.log has all stacks):',
      details: log,
      weight: weights.named,
    },
  ];
}
