// The steps that a recording of simulated programs adds: the linked incidents of their machines, what
// became of a lost value, and what a process did last.
import type { TimedEvent } from '../../core/run/timeline.ts';
import { findRespondingNode } from '../../core/history/history.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { visitOperations } from '../../diagnosis/evidence/witness.ts';
import { dropColors, shorten } from '../../core/visible-text.ts';
import { type Candidate, formatNodes, formatSeconds, weights } from './explanation.ts';
import { listIncidentSteps } from './incident-steps.ts';
import type { Links } from './links/links.ts';
import type { Recording } from '../../diagnosis/links/recording.ts';
import type { LinkedViolation } from '../../diagnosis/links/violations.ts';
import { type Scene, getEndNs, isStall } from '../../diagnosis/scene.ts';

const maxLogLines = 8;

/** Lists the steps in the order of the recording, which the story keeps for those of one instant. */
export function listMachineSteps(links: Links): Candidate[] {
  return [
    ...listIncidentSteps(links),
    ...links.evidence.flatMap((each) => listValueSteps(each, links.recording)),
    ...listLastInputs(links),
  ].sort((one, other) => (one.position ?? 0) - (other.position ?? 0));
}

/** The messages with a lost value that did not arrive, and the calls with which the program dropped it. */
function listValueSteps(
  { loss, nodes: involved }: LinkedViolation,
  recording: Recording,
): Candidate[] {
  if (loss === undefined) return [];
  const { name, undelivered, drops, possibleWrites } = loss.trail;
  const describeRest = ({ node }: TimedEvent): string =>
    possibleWrites.some((write) => write.node === node)
      ? `, which had the last certain copy of ${name}`
      : `; after this, dtest finds ${name} in none of its files (it cannot search encoded data)`;
  const sends = [...Map.groupBy(undelivered, ({ node }) => node)].map(([node, messages]) => ({
    timeNs: messages[0]?.timeNs ?? 0,
    position: recording.events.findIndex((event) => event === messages[0]),
    nodes: [node],
    label: 'not delivered',
    text: `${node} sends the value ${name} to ${formatNodes(messages.flatMap(({ peer }) => peer ?? []))}, where it does not arrive before the wrong result`,
  }));
  const removals = drops
    .filter(({ node }) => involved.includes(node))
    .map((drop) => ({
      timeNs: drop.timeNs,
      position: recording.events.indexOf(drop),
      nodes: [drop.node],
      label: 'value dropped',
      text: `${describeDrop(drop, loss.write.invoke.timeNs, recording)}${describeRest(drop)}`,
    }));
  return [...sends, ...removals].map((step) => ({
    ...step,
    kind: 'observation',
    weight: weights.cause,
  }));
}

/** Names the restart of the calling process if that came after the write, because it may have no step. */
function describeDrop(drop: TimedEvent, writeNs: number, { processes }: Recording): string {
  const { node, kind, text } = drop;
  const { startNs = -Infinity } = processes.find(({ events }) => events.includes(drop)) ?? {};
  const restart = startNs > writeNs ? ` (restarted at ${formatSeconds(startNs)})` : '';
  return `${node}${restart} itself ${kind === 'write' ? `overwrote ${text}` : text}`;
}

/** A process handles its input within this time, unless it is stalled. */
const maxReactionNs = 1e6;

/** The message or request at which a process has crashed, or has logged a failure. */
function listLastInputs({ evidence, recording }: Links): Candidate[] {
  return evidence.flatMap(({ kind, nodes, atNs, finding }): Candidate | [] => {
    const input = recording.events.findLast(
      (each) =>
        ['receive', 'part', 'invoke'].includes(each.kind) &&
        each.node === nodes[0] &&
        each.timeNs <= atNs &&
        each.timeNs > atNs - maxReactionNs,
    );
    if (kind !== 'crash' || input === undefined) return [];
    const { node, timeNs, text, id } = input;
    const event = finding?.kind === 'logged-failure' ? 'it logs the failure' : 'its crash';
    // The rest of a message that TCP has split comes later, and only its sender's event has the data.
    const { output = '' } =
      input.kind === 'part' ? (recording.events.find((each) => each.id === id) ?? input) : input;
    return {
      kind: 'observation',
      timeNs,
      nodes: [node],
      position: recording.events.indexOf(input),
      label: 'last input',
      text: `just before ${event}, ${node} gets ${input.kind === 'invoke' ? 'a request' : `a message ${text}`}: ${shorten(output, 200)}`,
      weight: weights.suspect,
    };
  });
}

/** The violation with which the story begins, unless it is the one that the verdict quotes. */
export function listEarlierEvidence({ evidence, skipsEarliest }: Links): Candidate[] {
  const subject = skipsEarliest
    ? 'the replayed bug shows'
    : 'the first thing that is known to be wrong';
  return evidence.flatMap(
    ({ isQuoted, finding, summary, listedAs = summary, atNs, nodes }): Candidate | [] => {
      if (isQuoted) return [];
      return {
        kind: 'observation',
        timeNs: atNs,
        nodes,
        label: 'first evidence',
        text: `${subject}: ${listedAs}`,
        ...(finding?.log && {
          log: finding.log.slice(0, maxLogLines).map(dropColors),
        }),
        weight: weights.named,
      };
    },
  );
}

/** Where the programs were blocked when the run gave up on them. */
export function listStackSteps(scene: Scene): Candidate[] {
  const { log, node, signature } = scene.finding;
  if (log === undefined || !isStall(scene)) return [];
  return [
    ...(signature === signatures.deadlock && node !== undefined ? describeHang(node, scene) : []),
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

/** dtest learns of a deadlock only at the end, so its step is the last sign that the node worked. */
function describeHang(node: string, { history }: Scene): Candidate[] {
  let timeNs = -Infinity;
  visitOperations(history, (each) => {
    if (each.complete?.phase === 'ok' && findRespondingNode(each) === node)
      timeNs = Math.max(timeNs, getEndNs(each));
  });
  if (timeNs === -Infinity) return [];
  const text = `${node} completes an operation for the last time; at the end, it hangs at a lock`;
  const step = { timeNs, endNs: null, nodes: [node], label: 'hangs at a lock', text };
  return [{ ...step, kind: 'observation', isBlamed: true, weight: weights.named }];
}
