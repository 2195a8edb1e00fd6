import { type NodeId, nodeIds } from '../../../core/cluster/node-id.ts';
import type { Administration } from '../../../core/protocol/protocol.ts';
import type { Consensus, ConsensusInput } from '../consensus.ts';
import { Disk, type DiskWrite } from './disk.ts';
import { type ConsensusResponse, Host } from './host.ts';
import { formatCommand } from './machine.ts';
import type { SentMessage } from './node.ts';
import type { Command } from './transcript.ts';

/** Formats a protocol's messages, records and state for transcripts. */
export interface TranscriptText<State, Message> {
  readonly consensus: Consensus<State, Message>;
  message(message: Message): string;
  record(record: unknown): string;
  /** Describes a node's state in a few lines. */
  state(state: State): readonly string[];
}

interface ScriptedNode<State, Message> {
  readonly disk: Disk;
  host: Host<State, Message> | undefined;
}

/**
 * A manually driven cluster: nothing is delivered, synced or ticked without one of the commands that
 * `scenario.ts` lists. Everything that happens is recorded as output lines.
 */
export class ScriptedCluster<State, Message> {
  readonly #text: TranscriptText<State, Message>;
  readonly #settings: Command['named'];
  readonly #ids: readonly NodeId[];
  readonly #nodes = new Map<NodeId, ScriptedNode<State, Message>>();
  readonly #lines: string[] = [];
  /** Oldest first. */
  readonly #inFlight: SentMessage<Message>[] = [];
  #nowMs = 0;
  #requestCount = 0;

  constructor(text: TranscriptText<State, Message>, nodes: number, settings: Command['named']) {
    this.#text = text;
    this.#settings = settings;
    this.#ids = nodeIds(nodes);
    for (const id of this.#ids) {
      this.#nodes.set(id, { disk: new Disk(), host: undefined });
      this.#start(id);
    }
  }

  /** Executes a command, and returns its output. */
  execute(command: Command): readonly string[] {
    const [node = '', ...rest] = command.positionals;
    const nodesOrAll = node === '' ? this.#ids : command.positionals;
    switch (command.verb) {
      case 'tick':
        this.#tick(node);
        break;
      case 'wait':
        this.#nowMs += Number(node);
        break;
      case 'propose':
        for (const each of rest) {
          this.#input(node, { kind: 'propose', id: ++this.#requestCount, command: each });
        }
        break;
      case 'read':
        this.#input(node, { kind: 'read', id: ++this.#requestCount });
        break;
      case 'members':
        this.#administer(node, { op: 'members', nodes: rest });
        break;
      case 'transfer':
        this.#administer(node, { op: 'transfer', to: rest[0] ?? '' });
        break;
      case 'deliver':
      case 'drop':
      case 'repeat':
        this.#route(node, command);
        break;
      case 'sync':
        this.#sync(node);
        break;
      case 'stabilize':
        this.#stabilize(nodesOrAll);
        break;
      case 'crash':
        this.#getNode(node).host = undefined;
        this.#getNode(node).disk.crash(Number(command.named.keep ?? 0));
        break;
      case 'start':
        this.#start(node);
        break;
      case 'compact':
        this.#getHost(node).compact();
        break;
      case 'show':
        return nodesOrAll.flatMap((id) => this.#formatState(id));
      case 'mail':
        return this.#inFlight.map((sent) => this.#formatMessage(sent));
      default:
        throw new Error(`expected a command of scenario.ts, got ${command.verb}`);
    }
    return this.#lines.splice(0);
  }

  #getNode(id: NodeId): ScriptedNode<State, Message> {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`expected one of ${this.#ids.join(', ')}, got ${id}`);
    return node;
  }

  #getHost(id: NodeId): Host<State, Message> {
    const { host } = this.#getNode(id);
    if (host === undefined) throw new Error(`expected ${id} to be up, it is down`);
    return host;
  }

  #start(id: NodeId): void {
    const node = this.#getNode(id);
    if (node.host !== undefined) throw new Error(`expected ${id} to be down, it is up`);
    const print = (output: string): void => void this.#lines.push(`  ${id} ${output}`);
    node.host = new Host<State, Message>({
      consensus: this.#text.consensus,
      settings: this.#settings,
      compactEvery: Infinity,
      self: id,
      nodes: this.#ids,
      seed: 1,
      disk: node.disk,
      callbacks: {
        nowMs: () => this.#nowMs,
        send: (to, message) => {
          this.#inFlight.push({ from: id, to, message });
          print(`sends ${to} ${this.#text.message(message)}`);
        },
        wrote: (effect) => print(this.#formatWrite(effect)),
        applied: ({ index, term, command }) =>
          print(`applies ${index}/${term} ${formatCommand(command)}`),
        restored: ({ index, machine }) => print(`restores ${index} ${machine}`),
        answered: (response) => print(formatResponse(response)),
      },
    });
  }

  /** Advances the shared clock to the node's next timer, and ticks only that node. */
  #tick(id: NodeId): void {
    const host = this.#getHost(id);
    const wakeAtMs = this.#text.consensus.wakeAt(host.state);
    if (wakeAtMs === Infinity) throw new Error(`expected ${id} to wait for something, it does not`);
    this.#nowMs = Math.max(this.#nowMs, wakeAtMs);
    host.input({ kind: 'tick' });
  }

  #input(id: NodeId, input: ConsensusInput<Message>): void {
    this.#getHost(id).input(input);
    this.#endTurn(id);
  }

  #administer(id: NodeId, request: Administration): void {
    this.#input(id, { kind: 'administer', id: ++this.#requestCount, request });
  }

  /** Makes all of the node's writes durable. Returns false if there were none pending. */
  #sync(id: NodeId): boolean {
    const { synced, written } = this.#getNode(id).disk;
    if (synced === written) return false;
    this.#lines.push(`${id} synced ${written}`);
    this.#getHost(id).sync(written);
    this.#endTurn(id);
    return true;
  }

  /** Flushes the work that the protocol deferred to the end of the turn. */
  #endTurn(id: NodeId): void {
    const host = this.#getHost(id);
    if (this.#text.consensus.wakeAt(host.state) === -Infinity) host.input({ kind: 'tick' });
  }

  #route(to: NodeId, { verb, named: { from, count = 'Infinity' } }: Command): void {
    const wanted = this.#inFlight.filter(
      (each) => each.to === to && (from === undefined || each.from === from),
    );
    for (const sent of wanted.slice(0, Number(count))) {
      if (verb === 'repeat') this.#inFlight.push({ ...sent });
      this.#take(sent, verb === 'drop');
    }
  }

  /** Removes an in-flight message, and delivers or drops it. */
  #take(sent: SentMessage<Message>, isDropped = false): void {
    const { from, to, message } = sent;
    const line = this.#formatMessage(sent);
    this.#inFlight.splice(this.#inFlight.indexOf(sent), 1);
    if (isDropped || this.#getNode(to).host === undefined) {
      this.#lines.push(`${line} (${isDropped ? 'dropped' : 'down'})`);
      return;
    }
    this.#lines.push(line);
    this.#input(to, { kind: 'message', from, message });
  }

  /** Syncs and delivers in rounds. Throws if the protocol never becomes idle. */
  #stabilize(ids: readonly NodeId[]): void {
    const maxRounds = 1000;
    for (let round = 0; round < maxRounds; round++) {
      const synced = ids.filter((id) => this.#sync(id));
      const among = this.#inFlight.filter(({ from, to }) => ids.includes(from) && ids.includes(to));
      for (const sent of among) this.#take(sent);
      if (synced.length === 0 && among.length === 0) return;
    }
    throw new Error(`expected the nodes to come to rest within ${maxRounds} rounds, they did not`);
  }

  #formatState(id: NodeId): readonly string[] {
    const { host } = this.#getNode(id);
    const lines = host === undefined ? ['down'] : this.#text.state(host.state);
    return lines.map((line) => `${id} ${line}`);
  }

  #formatMessage({ from, to, message }: SentMessage<Message>): string {
    return `${from} > ${to} ${this.#text.message(message)}`;
  }

  #formatWrite(effect: DiskWrite): string {
    const records = effect.records.map((record) => this.#text.record(record)).join(', ');
    return effect.kind === 'persist'
      ? `writes ${records}`
      : `compacts to ${effect.snapshot.index}, keeps ${records}`;
  }
}

function formatResponse(response: ConsensusResponse): string {
  const { id } = response;
  switch (response.kind) {
    case 'proposed':
      return `proposed ${id} at ${response.index}/${response.term}`;
    case 'rejected':
      return `rejected ${id}: ${response.reason}${response.leader === undefined ? '' : `, ask ${response.leader}`}`;
    case 'administered':
      return `answers ${id}: ${response.reply.kind === 'ok' ? 'done' : response.reply.reason}`;
    case 'readable':
      return `readable ${id} at ${response.index}`;
  }
}
