import { type NodeId, nodeIds } from '../../../core/node-id.ts';
import type { Consensus, ConsensusInput } from '../consensus.ts';
import { type Disk, type DiskWrite, createDisk } from './disk.ts';
import { type ConsensusResponse, type Host, type HostCallbacks, createHost } from './host.ts';
import { type Machine, machine } from './machine.ts';

/** Formats a protocol's messages, records and state for transcripts. */
export interface TranscriptText<State, Message> {
  readonly consensus: Consensus<State, Message>;
  message(message: Message): string;
  record(record: unknown): string;
  /** Describes a node's state in a few lines. */
  state(state: State): readonly string[];
}

export interface Envelope<Message> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

interface ScriptedNode<State, Message> {
  readonly disk: Disk;
  machine: Machine;
  host: Host<State, Message> | undefined;
}

/**
 * A manually driven cluster: nothing is delivered, synced or ticked without a command. Everything
 * that happens is recorded as output lines.
 */
export interface ScriptedCluster<State, Message> {
  readonly ids: readonly NodeId[];
  /** In-flight messages, oldest first. */
  readonly mail: readonly Envelope<Message>[];
  say(line: string): void;
  /** Returns the output since the last call. */
  takeLines(): readonly string[];
  state(id: NodeId): State;
  isUp(id: NodeId): boolean;
  input(id: NodeId, input: ConsensusInput<Message>): void;
  /** Advances the shared clock to the node's next timer, and ticks only that node. */
  tick(id: NodeId): void;
  wait(durationMs: number): void;
  /** Removes an in-flight message, and delivers it if `deliver` is set. */
  take(envelope: Envelope<Message>, deliver: boolean): void;
  /** Duplicates an in-flight message. */
  copy(envelope: Envelope<Message>): void;
  /** Makes all of the node's writes durable. Returns false if there were none pending. */
  sync(id: NodeId): boolean;
  crash(id: NodeId, keepRecords: number): void;
  start(id: NodeId): void;
  compact(id: NodeId): void;
}

interface ClusterState<State, Message> {
  readonly text: TranscriptText<State, Message>;
  readonly settings: Readonly<Record<string, string>>;
  readonly ids: readonly NodeId[];
  readonly actors: Map<NodeId, ScriptedNode<State, Message>>;
  readonly lines: string[];
  readonly mail: Envelope<Message>[];
  nowMs: number;
}

/** Creates a cluster that the commands of a scenario transcript drive step by step. */
export function createScriptedCluster<State, Message>(
  text: TranscriptText<State, Message>,
  nodes: number,
  settings: Readonly<Record<string, string>>,
): ScriptedCluster<State, Message> {
  const ids = nodeIds(nodes);
  const actors = new Map<NodeId, ScriptedNode<State, Message>>();
  const cluster = { text, settings, ids, actors, lines: [], mail: [], nowMs: 0 };
  for (const id of ids) {
    actors.set(id, { disk: createDisk(), machine: machine(), host: undefined });
    start(cluster, id);
  }
  return createCommands(cluster);
}

function createCommands<State, Message>(
  cluster: ClusterState<State, Message>,
): ScriptedCluster<State, Message> {
  const { ids, mail, lines } = cluster;
  const up = (id: NodeId): Host<State, Message> => getRunningHost(cluster, id);
  return {
    ids,
    mail,
    say: (line) => void lines.push(line),
    takeLines: () => lines.splice(0),
    state: (id) => up(id).state,
    isUp: (id) => getNode(cluster, id).host !== undefined,
    input: (id, input) => inTurn(cluster, id, (host) => host.input(input)),
    tick(id) {
      const wakeAtMs = cluster.text.consensus.wakeAt(up(id).state);
      if (wakeAtMs === Infinity)
        throw new Error(`expected ${id} to wait for something, it does not`);
      cluster.nowMs = Math.max(cluster.nowMs, wakeAtMs);
      up(id).input({ kind: 'tick' });
    },
    wait: (durationMs) => void (cluster.nowMs += durationMs),
    take(envelope, deliver) {
      mail.splice(mail.indexOf(envelope), 1);
      const { from, to, message } = envelope;
      const line = `${from} > ${to} ${cluster.text.message(message)}`;
      const host = getNode(cluster, to).host;
      if (!deliver || host === undefined) lines.push(`${line} (${deliver ? 'down' : 'dropped'})`);
      else {
        lines.push(line);
        inTurn(cluster, to, () => host.input({ kind: 'message', from, message }));
      }
    },
    copy: (envelope) => void mail.push({ ...envelope }),
    sync(id) {
      const { disk } = getNode(cluster, id);
      if (disk.synced === disk.written) return false;
      lines.push(`${id} synced ${disk.written}`);
      inTurn(cluster, id, (host) => host.synced(disk.written));
      return true;
    },
    crash(id, keepRecords) {
      const node = getNode(cluster, id);
      node.host = undefined;
      node.disk.crash(keepRecords);
    },
    start: (id) => start(cluster, id),
    compact(id) {
      const { machine: kept } = getNode(cluster, id);
      up(id).input({ kind: 'compact', index: kept.appliedIndex, machine: kept.snapshot() });
    },
  };
}

function getNode<State, Message>(
  cluster: ClusterState<State, Message>,
  id: NodeId,
): ScriptedNode<State, Message> {
  const node = cluster.actors.get(id);
  if (node === undefined) throw new Error(`expected one of ${cluster.ids.join(', ')}, got ${id}`);
  return node;
}

function getRunningHost<State, Message>(
  cluster: ClusterState<State, Message>,
  id: NodeId,
): Host<State, Message> {
  const { host } = getNode(cluster, id);
  if (host === undefined) throw new Error(`expected ${id} to be up, it is down`);
  return host;
}

/**
 * Runs a command on a node, then flushes the work that the protocol deferred to the end of the
 * turn.
 */
function inTurn<State, Message>(
  cluster: ClusterState<State, Message>,
  id: NodeId,
  act: (host: Host<State, Message>) => void,
): void {
  const host = getRunningHost(cluster, id);
  act(host);
  if (cluster.text.consensus.wakeAt(host.state) === -Infinity) host.input({ kind: 'tick' });
}

function start<State, Message>(cluster: ClusterState<State, Message>, id: NodeId): void {
  const { consensus } = cluster.text;
  const node = getNode(cluster, id);
  if (node.host !== undefined) throw new Error(`expected ${id} to be down, it is up`);
  const durable = node.disk.durable();
  node.machine = machine();
  if (durable.snapshot !== undefined) node.machine.restore(durable.snapshot);
  const { settings, ids: nodes, nowMs } = cluster;
  const state = consensus.init({ self: id, nodes, durable, seed: 1, nowMs, settings });
  const { disk, machine: kept } = node;
  const outlets = createCallbacks(cluster, id);
  const copy = <T>(value: T): T => structuredClone(value);
  node.host = createHost({ consensus, state, disk, machine: kept, compactEvery: 0, copy, outlets });
}

function createCallbacks<State, Message>(
  cluster: ClusterState<State, Message>,
  id: NodeId,
): HostCallbacks<Message> {
  const { text, mail } = cluster;
  const say = (output: string): void => void cluster.lines.push(`  ${id} ${output}`);
  return {
    nowMs: () => cluster.nowMs,
    send(to, message) {
      mail.push({ from: id, to, message: structuredClone(message) });
      say(`sends ${to} ${text.message(message)}`);
    },
    wrote: (effect) => say(formatWrite(text, effect)),
    applied: ({ index, term, command }) =>
      say(`applies ${index}/${term} ${formatCommand(command)}`),
    restored: ({ index, machine: held }) => say(`restores ${index} ${held}`),
    answered: (answer) => say(formatResponse(answer)),
    stepped: () => undefined,
  };
}

function formatWrite<State, Message>(
  text: TranscriptText<State, Message>,
  effect: DiskWrite,
): string {
  const records = effect.records.map((record) => text.record(record)).join(', ');
  return effect.kind === 'persist'
    ? `writes ${records}`
    : `compacts to ${effect.snapshot.index}, keeps ${records}`;
}

function formatResponse(answer: ConsensusResponse): string {
  switch (answer.kind) {
    case 'proposed':
      return `proposed ${answer.id} at ${answer.index}/${answer.term}`;
    case 'rejected':
      return `rejected ${answer.id}: ${answer.reason}${answer.leader === undefined ? '' : `, ask ${answer.leader}`}`;
    case 'administered': {
      const { kind } = answer.reply;
      return `answers ${answer.id}: ${kind === 'ok' ? 'done' : answer.reply.reason}`;
    }
    case 'readable':
      return `readable ${answer.id} at ${answer.index}`;
  }
}

function formatCommand(command: unknown): string {
  return typeof command === 'string' ? command : JSON.stringify(command);
}
