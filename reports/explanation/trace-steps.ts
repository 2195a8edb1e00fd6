import { type Operation, findRespondingNode } from '../../core/history/history.ts';
import {
  changesWithRequests,
  hasLog,
  isContent,
  isKeyedData,
  isMachineKey,
  isRebuilt,
  isRequestRecord,
} from '../../core/protocol/state-labels.ts';
import type { StateSummary } from '../../core/protocol/state-summary.ts';
import { duration } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { type Candidate, decay, formatNodes, formatSeconds, weights } from './explanation.ts';
import { readLeads, serving, unsettled } from '../../diagnosis/roles.ts';
import { type Scene, getEndNs, isStall } from '../../diagnosis/scene.ts';
import {
  type Change,
  type Focus,
  type Message,
  type Turn,
  formatChange,
  rateChange,
} from '../../diagnosis/trace.ts';

/** The steps of the nodes that are in the causal past of the violation and touched what it is about. */
export function listTraceSteps(scene: Scene): Candidate[] {
  const { trace } = scene;
  if (trace === undefined) return [];
  const past = findCausalPast(trace.turns, scene);
  const chain = findChain(past, scene);
  const links = chain.map((turn, depth) => ({
    ...describeTurn(turn, scene.focus),
    ...(depth === 0 && scene.witness.node !== undefined && { isBlamed: true as const }),
    weight: depth === 0 ? weights.culprit : weights.cause - 7 * depth,
  }));
  const others = past.filter((turn) => !chain.includes(turn));
  return [
    ...links,
    ...listFocusSteps(others, scene),
    ...listOutputSteps(past, scene),
    ...(scene.members.length > 0 ? [] : listRecentSteps(others, scene)),
    // An exit follows the node's other steps of the same instant.
    ...listRestartSteps(past, scene),
    ...(isStall(scene) ? listTrafficSteps(trace.turns) : []),
    ...listStateSteps(trace.turns, scene, trace.endNs),
  ];
}

/** Keeps the turns from which a chain of messages leads to one of the involved nodes. */
function findCausalPast(turns: readonly Turn[], { nodes, witness }: Scene): Turn[] {
  // A violation that no single step exposed may depend on every node.
  if (witness.node === undefined) return [...turns];
  const frontier = new Map([...nodes].map((node) => [node, Infinity]));
  const past = turns.toReversed().filter(({ id, node, received }) => {
    if (id > (frontier.get(node) ?? -1)) return false;
    for (const { from, sender } of received)
      frontier.set(from, Math.max(frontier.get(from) ?? -1, sender));
    return true;
  });
  return past.reverse();
}

const maxChain = 4;
const maxDepth = 12;

/**
 * The step that violated an invariant or threw, and the steps that directly caused it, latest first.
 * If no single step did, the chain starts at the last change of the key that the violation names.
 */
function findChain(turns: readonly Turn[], { witness, members, focus }: Scene): Turn[] {
  if (members.length > 0) return [];
  let turn = turns.findLast(({ node, changes }) =>
    witness.node === undefined
      ? changes.some((each) => rateChange(each, focus) > 0)
      : node === witness.node,
  );
  const chain: Turn[] = [];
  for (let depth = 0; turn !== undefined && depth < maxDepth && chain.length < maxChain; depth++) {
    const { id, node, received, changes, sent, isRestart } = turn;
    const [trigger] = rankMessages(received, focus);
    // A step that only replies is evident from the step that receives the reply.
    const isReply =
      changes.length === 0 &&
      trigger !== undefined &&
      sent.length > 0 &&
      sent.every(({ to }) => to === trigger.from);
    if (depth === 0 || (!isReply && isEventful(turn))) chain.push(turn);
    if (isRestart) break;
    turn = turns.findLast((each) =>
      trigger === undefined
        ? each.id < id && each.node === node && isEventful(each)
        : each.id === trigger.sender,
    );
  }
  return chain;
}

function isEventful({ changes, received }: Turn): boolean {
  return changes.length + received.length > 0;
}

/** Each exit of a node, with what its restart lost. */
function listRestartSteps(turns: readonly Turn[], scene: Scene): Candidate[] {
  const steps = turns.flatMap((turn, at): Candidate[] => {
    const { node, exit, timeNs, state } = turn;
    // The step with the stack trace reports an exception that is the violation.
    if (
      exit === undefined ||
      (exit.includes('threw') && scene.witness.anomaly === 'uncaught exception')
    )
      return [];
    const restart = turns.slice(at + 1).find((each) => each.node === node);
    const lost = (restart?.changes ?? []).filter(
      ({ name, from }) =>
        from !== undefined && !isRebuilt(name) && !(hasLog(state) && isMachineKey(name)),
    );
    const isOnScene =
      scene.nodes.has(node) || lost.some((each) => rateChange(each, scene.focus) > 0);
    const isInTime = scene.members.length === 0 || (restart?.timeNs ?? Infinity) >= scene.fromNs;
    // The fault's own step says that a node was killed.
    if (
      exit === 'killed' &&
      (!isOnScene || restart === undefined || (lost.length === 0 && !hasLog(state)))
    )
      return [];
    // A node that describes no state may have lost anything.
    const same = Object.keys(state).length > 1 ? ' with the same durable state' : '';
    const difference =
      lost.length === 0 ? same : ` with another state: ${formatChanges(lost, scene.focus)}`;
    const log = [...turn.log, ...(restart?.log ?? [])].slice(0, 3);
    return [
      {
        kind: 'trace',
        timeNs,
        endNs: restart?.timeNs ?? null,
        nodes: [node],
        label: exit,
        text: `${node}${formatRole(state)} stops: ${shorten(exit, 300)}${restart === undefined ? '' : `; it restarts at ${formatSeconds(restart.timeNs)}${difference}`}`,
        ...(log.length > 0 && { log }),
        weight:
          (isOnScene ? weights.suspect : weights.context) +
          (lost.length > 0 ? 20 : -10) -
          (isInTime ? 0 : 30),
      },
    ];
  });
  return decay(steps, 12);
}

/** The steps that changed a followed value or its key. A change that several nodes made is one step. */
function listFocusSteps(turns: readonly Turn[], { focus, members, fromNs }: Scene): Candidate[] {
  const rated = turns.flatMap((turn) => {
    const rating = Math.max(0, ...turn.changes.map((each) => rateChange(each, focus)));
    const isInTime = members.length === 0 || turn.timeNs >= fromNs;
    if (rating === 0 || turn.isRestart || !isInTime) return [];
    const changes = turn.changes.filter((each) => rateChange(each, focus) === rating);
    return { turn, rating, effect: changes.map(({ name, to }) => `${name} ${to ?? ''}`).join() };
  });
  const groups = [...Map.groupBy(rated, ({ effect }) => effect).values()];
  const hasValue = rated.some(({ rating }) => rating === 2);
  const steps = groups.flatMap(([first, ...rest]): Candidate[] => {
    if (first === undefined) return [];
    const step = describeTurn(first.turn, focus);
    const nodes = [...new Set([first, ...rest].map(({ turn }) => turn.node))];
    const same =
      nodes.length === 1
        ? ''
        : `; likewise ${formatNodes(nodes.slice(1))} by ${formatSeconds(rest.at(-1)?.turn.timeNs ?? 0)}`;
    const weight =
      first.rating === 2 ? weights.suspect + 10 : hasValue ? weights.background : weights.suspect;
    return [{ ...step, nodes, text: `${step.text}${same}`, weight }];
  });
  return decay(steps, 4);
}

const maxOutputLines = 5;

/** For each node, the last lines that it logged about the followed values, and then its last other ones. */
function listOutputSteps(turns: readonly Turn[], { nodes, focus }: Scene): Candidate[] {
  const lines = turns.flatMap(({ node, timeNs, output }) =>
    output.map((text) => ({ node, timeNs, text })),
  );
  const steps = [...Map.groupBy(lines, ({ node }) => node)].map(([node, own]): Candidate => {
    const about = own.filter(({ text }) => focus.hasValue(text)).slice(-2);
    const others = own.filter((line) => !about.includes(line)).slice(about.length - maxOutputLines);
    const shown = own.filter((line) => about.includes(line) || others.includes(line));
    return {
      kind: 'log',
      timeNs: shown.at(-1)?.timeNs ?? 0,
      nodes: [node],
      label: 'log lines',
      text: `${node} has logged:`,
      log: shown.map(
        ({ timeNs, text }) =>
          `${formatSeconds(timeNs)}  ${shorten(text.split('\n', 1).join(), 200)}`,
      ),
      weight: nodes.has(node) || about.length > 0 ? weights.suspect + 5 : weights.context,
    };
  });
  return decay(steps, 5);
}

/** The last changes of state on the involved nodes, one of each kind, for a violation without operations. */
function listRecentSteps(turns: readonly Turn[], { nodes, focus }: Scene): Candidate[] {
  const isRoutine = ({ name, to }: Change): boolean =>
    changesWithRequests(name) || (name === 'role' && (to === serving || to === unsettled));
  const own = turns.filter(
    ({ node, changes, isRestart, timeNs }) =>
      (nodes.size === 0 || nodes.has(node)) &&
      !isRestart &&
      timeNs > 0 &&
      !changes.every(isRoutine) &&
      changes.every(
        (each) =>
          rateChange(each, focus) === 0 &&
          !(each.name === 'role' && readLeads(each.to) !== undefined),
      ),
  );
  const kinds = Map.groupBy(own, ({ node, changes }) =>
    [node, ...changes.filter((each) => !isRoutine(each)).map(({ name }) => name)].join(),
  );
  const steps = [...kinds.values()].flatMap((same) =>
    same.slice(-2).map((turn) => ({ ...describeTurn(turn, focus), weight: weights.suspect - 5 })),
  );
  return decay(steps, 5);
}

const trafficNs = 3e9;
const maxKinds = 7;

/** The messages that the nodes of a stalled cluster still exchanged, and those that had no effect. */
function listTrafficSteps(turns: readonly Turn[]): Candidate[] {
  const endNs = turns.at(-1)?.timeNs ?? 0;
  const last = turns.filter(({ timeNs }) => timeNs > endNs - trafficNs);
  const kinds = Map.groupBy(
    last.flatMap(({ sent }) => sent),
    ({ kind }) => kind,
  );
  const details = [...kinds].slice(0, maxKinds).map(([kind, all]) => {
    const [senders, receivers] = (['from', 'to'] as const).map((end) =>
      formatNodes([...new Set(all.map((each) => each[end]))].sort()),
    );
    const handlers = last.filter(
      ({ received }) => received.length > 0 && received.every((each) => each.kind === kind),
    );
    // A step may also send what a timer has made due, so only the usual reactions count.
    const reactions = [...kinds.keys()].filter(
      (reply) =>
        2 * handlers.filter(({ sent }) => sent.some((each) => each.kind === reply)).length >
        handlers.length,
    );
    const effect =
      handlers.length === 0
        ? ''
        : `; the receiver usually sends ${reactions.join(', ') || 'nothing'}`;
    return `${all.length} × ${formatMessage(all.at(-1) as Message)} from ${senders} to ${receivers}${effect}`;
  });
  const text = `in the last ${trafficNs / 1e9} s, the nodes send ${details.length === 0 ? 'no message' : 'these kinds of messages'}`;
  const step = { kind: 'observation', nodes: [], label: 'messages' } as const;
  return [{ ...step, timeNs: endNs, text, details, weight: weights.cause }];
}

const maxStates = 5;

/** The fields in which the nodes differed when the violation showed. */
function listStateSteps(turns: readonly Turn[], scene: Scene, endNs: number): Candidate[] {
  const states = [...findLastStates(turns)].sort(
    ([one], [other]) => Number(scene.nodes.has(other)) - Number(scene.nodes.has(one)),
  );
  const differs = (name: string): boolean =>
    new Set(states.map(([, state]) => state[name])).size > 1;
  const lines = states.map(([node, state]) => {
    const fields = Object.entries(state).filter(
      ([name, text]) =>
        isShown(name, text, scene.focus) &&
        (differs(name) || isStall(scene) || scene.focus.hasValue(`${name} ${text}`)),
    );
    return {
      node,
      text: fields.map(([name, text]) => (name === 'role' ? text : `${name} = ${text}`)).join('; '),
    };
  });
  const groups = [...Map.groupBy(lines, ({ text }) => text)];
  const isAboutFocus = lines.some(({ text }) => scene.focus.hasKey(text));
  if (!isAboutFocus && !isStall(scene) && (groups.length < 2 || scene.members.length > 0))
    return [];
  const details = groups
    .slice(0, maxStates)
    .map(
      ([text, own]) =>
        `${formatNodes(own.map(({ node }) => node))}: ${shorten(abbreviate(text), 280) || 'none of these'}`,
    );
  const text = `the state of the nodes${isStall(scene) ? '' : ', where they differ'}`;
  const step = { kind: 'observation', nodes: [], label: 'states' } as const;
  return [{ ...step, timeNs: endNs, text, details, weight: weights.suspect + 12 }];
}

/** Returns the last state of each node. That of a node that is down says so in its role. */
export function findLastStates(turns: readonly Turn[]): Map<string, StateSummary> {
  return new Map(
    turns.map(({ node, state, exit }) => [
      node,
      exit === undefined ? state : { ...state, role: 'down' },
    ]),
  );
}

/** Hides the keys, log entries and sessions that the violation is not about. */
function isShown(name: string, text: string, focus: Focus): boolean {
  if (isRequestRecord(name)) return focus.hasValue(`${name} ${text}`);
  return !isKeyedData(name) || focus.hasKey(`${name} ${text}`);
}

/** Describes how a node handled an operation: the messages that it waited for, and who had the value. */
export function describeHandling(operation: Operation, scene: Scene): string[] {
  const { trace } = scene;
  const { invoke, complete } = operation;
  const node = findRespondingNode(operation);
  const endNs = getEndNs(operation);
  if (trace === undefined || node === undefined || complete?.phase !== 'ok' || endNs > trace.endNs)
    return [];
  const later = trace.turns.filter(({ timeNs }) => timeNs >= invoke.timeNs);
  const during = later.filter((turn) => turn.node === node && turn.timeNs <= endNs);
  const received = during.flatMap((turn) => turn.received);
  const lines = [
    received.length === 0
      ? `${node} received no message from another node meanwhile`
      : `${node} meanwhile received ${formatMessages(received, scene.focus, 2)}`,
  ];
  for (const [at, { write, value }] of scene.followed.entries()) {
    if (write.invoke.index !== invoke.index) continue;
    const arrivals = later.filter((turn) =>
      turn.received.some(({ carries }) => carries.includes(at)),
    );
    const lost = later.flatMap(({ sent }) =>
      sent.filter(({ carries, deliveries }) => carries.includes(at) && deliveries === 0),
    );
    const reached = new Set(
      arrivals.filter(({ timeNs }) => timeNs <= endNs).map((turn) => turn.node),
    );
    const missed = new Set(lost.map(({ to }) => to)).difference(
      new Set([node, ...arrivals.map((turn) => turn.node)]),
    );
    reached.delete(node);
    if (arrivals.length + lost.length === 0) continue;
    const rest =
      missed.size === 0
        ? ''
        : `; those to ${formatNodes([...missed])} had not arrived at the violation`;
    lines.push(
      `by the acknowledgment, messages with ${JSON.stringify(value)} had reached ${formatNodes([...reached]) || 'no other node'}${rest}`,
    );
  }
  return lines;
}

function describeTurn(turn: Turn, focus: Focus): Omit<Candidate, 'weight'> {
  const { node, timeNs, received, sent, changes, state, isRestart, hasSynced, request } = turn;
  const news = formatChanges(changes, focus);
  const causes = [
    ...(isRestart ? ['restarts'] : []),
    ...(received.length === 0 ? [] : [`receives ${formatMessages(received, focus, 2, timeNs)}`]),
    ...(request === undefined ? [] : [`gets the client request ${shorten(request, 80)}`]),
  ];
  const clauses = [
    causes.join(' and ') || (hasSynced ? 'finishes a disk sync' : 'acts on a timer'),
    ...(news === '' ? [] : [`⇒ ${news}`]),
  ];
  const [first] = rankMessages(sent, focus);
  // Messages without a kind are alike only if their fields are.
  const isAlike = ({ kind, fields }: Message): boolean =>
    kind === first?.kind && (kind !== 'message' || fields === first.fields);
  const targets = [...new Set(sent.filter(isAlike).map(({ to }) => to))];
  const role = changes.some(({ name }) => name === 'role') ? '' : formatRole(state);
  return {
    kind: 'trace',
    timeNs,
    nodes: [node],
    label: news || (received[0]?.kind ?? first?.kind ?? 'step'),
    text: `${node}${role} ${clauses.join(' ')}`,
    ...(first && {
      details: [
        `sends ${formatMessage(first)} to ${formatNodes(targets)}${first.isUnsynced ? ', with writes not synced' : ''}`,
      ],
    }),
  };
}

function formatRole({ role = serving }: StateSummary): string {
  return role === serving || role === unsettled ? '' : ` (${role})`;
}

const maxChanges = 5;

function formatChanges(changes: readonly Change[], focus: Focus): string {
  const hasFocus = changes.some((each) => rateChange(each, focus) > 0);
  return changes
    .filter((each) => !hasFocus || rateChange(each, focus) > 0 || !isContent(each.name))
    .sort((one, other) => rateChange(other, focus) - rateChange(one, focus))
    .slice(0, maxChanges)
    .map((each) => shorten(abbreviate(formatChange(each)), 160))
    .join('; ');
}

/** Orders messages by their relevance, and then latest first. */
function rankMessages(messages: readonly Message[], focus: Focus): Message[] {
  const rate = ({ carries, fields }: Message): number =>
    carries.length > 0 || focus.hasValue(fields) ? 2 : Number(focus.hasKey(fields));
  return messages.toReversed().sort((one, other) => rate(other) - rate(one));
}

/** A message that took longer than this is reported as delayed. */
const lateNs = 25e6;

function formatMessages(
  messages: readonly Message[],
  focus: Focus,
  limit: number,
  nowNs = -Infinity,
): string {
  const groups = [...Map.groupBy(rankMessages(messages, focus), formatMessage)];
  const texts = groups.slice(0, limit).map(([text, own]) => {
    const ageNs = nowNs - Math.min(...own.map(({ sentNs }) => sentNs));
    const notes = [
      ...(ageNs > lateNs ? [`sent ${duration(ageNs / 1e6)} earlier`] : []),
      ...(own.some(({ isUnsynced }) => isUnsynced) ? ['sent with writes not synced'] : []),
      ...(own.some(({ deliveries }) => deliveries > 1) ? ['delivered twice'] : []),
    ];
    const senders = formatNodes([...new Set(own.map(({ from }) => from))]);
    return `${text} from ${senders}${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`;
  });
  const hidden = groups.slice(limit).flatMap(([, own]) => own).length;
  return [...texts.reverse(), ...(hidden > 0 ? [`${hidden} more`] : [])].join(' and ');
}

function formatMessage({ kind, fields }: Message): string {
  return fields === '' ? kind : `${kind} {${shorten(abbreviate(fields), 150)}}`;
}

/** Shortens random identifiers to their last digits, which still tell them apart. */
function abbreviate(text: string): string {
  return text.replaceAll(/\d{7,}(\d{4})\b/gu, '…$1');
}
