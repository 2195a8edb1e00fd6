import type { Link } from '../../../core/cluster/cluster.ts';
import type { Monitored, NodeExit } from '../../../core/cluster/incarnation.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import type { FaultCluster, FaultNode } from '../../../core/faults/fault-cluster.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import type { Clock } from '../../../core/time/clock.ts';
import type { BugName } from '../bugs.ts';
import type { Subject } from '../case.ts';
import type { TraitName } from '../traits.ts';
import { createClientNetwork } from './client-network.ts';
import { Links } from './links.ts';
import { Process } from './process.ts';
import type { Host, Program } from './program.ts';
import type { ClusterRecord, Damage, NodeEvent } from './record.ts';

export interface ClusterOptions {
  readonly subject: Subject;
  readonly createProgram: (host: Host, seed: number) => Program;
  readonly isMachineSlow: boolean;
  readonly clock: Clock;
  readonly rng: Rng;
  /** The time of the cluster's creation, since 1970. */
  readonly createdAtMs: number;
  readonly record: ClusterRecord;
}

/** Without a prefix, dtest would search for unused keys, in a range that the seed does not determine. */
export const keyPrefix = 'key-';

/** By this factor, a slow machine stretches each of the durations below. */
const slowdown = 8;
const durationsMs = { request: 6, start: 100, signal: 10, linkChange: 30 };
/** The time that the traits `slow-requests` and `slow-start` add. */
const addedMs = { request: 150, start: 4000 };

/** The machines on which a subject runs. dtest gets them as a `Cluster`, and the program as a `Host`. */
export class SubjectCluster implements Host {
  readonly nodes: readonly string[];
  readonly clock: Clock;
  readonly rng: Rng;
  readonly bug: BugName | undefined;
  readonly maxDelayMs: number;
  readonly #options: ClusterOptions;
  readonly #port: { readonly name: string; readonly port: number };
  readonly #links: Links;
  readonly #processes = new Map<string, Process[]>();
  readonly #logs = new Map<string, string>();
  readonly #program: Program;

  constructor({ nodes, system }: WorldOptions, options: ClusterOptions) {
    const [port] = system.launch.ports;
    if (port === undefined) throw new Error(`expected ${system.name} to have a port`);
    this.#options = options;
    this.#port = port;
    this.nodes = nodes;
    this.clock = options.clock;
    this.rng = options.rng;
    this.bug = options.subject.bug;
    this.maxDelayMs =
      (this.#getMs('request') + (this.has('slow-requests') ? addedMs.request : 0)) / 2;
    this.#links = new Links({
      nodes,
      clock: this.clock,
      changeMs: this.#getMs('linkChange'),
      isSending: (node) => options.subject.kind !== 'service' && this.#getProcess(node).isActive,
      onChange: (cut) => this.#noteCut(cut),
    });
    this.#program = options.createProgram(this, options.record.seed);
  }

  /** Starts all nodes. `onEnd` is called when dtest removes the cluster. */
  open(onEnd: () => void): FaultCluster {
    const delays = this.rng.split('delays');
    const network = createClientNetwork({
      clock: this.clock,
      isChunked: this.has('chunked'),
      drawDelayMs: () => this.maxDelayMs * (0.5 + delays.float() / 2),
      findNode: (host) => {
        const id = this.nodes.find((node) => this.#formatHost(node) === host) ?? host;
        return { id, process: this.#getProcess(id) };
      },
      respond: (node, request) => this.#program.respond(node, request),
    });
    for (const node of this.nodes) this.#start(node);
    return {
      world: 'local',
      nodes: this.nodes.map((node) => this.#createNode(node, network)),
      network: this.#links,
      facts: {},
      isIsolated: true,
      keyPrefix,
      [Symbol.asyncDispose]: () => {
        this.#program.onEnd?.();
        onEnd();
        return Promise.resolve();
      },
    };
  }

  has(trait: TraitName): boolean {
    return this.#options.subject.traits.includes(trait);
  }

  nowMs(): number {
    return this.clock.nowNs() / 1e6;
  }

  formatNow(): string {
    return this.#formatDate(this.nowMs());
  }

  formatBootTime(node: string): string {
    return this.#formatDate(this.#getProcess(node).startedMs);
  }

  formatOrigin(node: string): string {
    return new URL(`http://${this.#formatHost(node)}:${this.#port.port}`).origin;
  }

  isRunning(node: string): boolean {
    return this.#getProcess(node).isRunning;
  }

  areConnected(one: string, other: string): boolean {
    return (
      this.#getProcess(one).isActive && this.#getProcess(other).isActive && !this.isCut(one, other)
    );
  }

  isCut(one: string, other: string): boolean {
    return this.#links.isCut(one, other) || this.#links.isCut(other, one);
  }

  log(node: string, message: string): void {
    this.#logs.set(node, `${this.#logs.get(node) ?? ''}${message}\n`);
  }

  crash(node: string, message: string): void {
    this.log(node, message);
    this.#end(node, 'crashed', { code: 2, signal: null, log: `${message}\n` });
  }

  recordEvent(kind: NodeEvent['kind'], node: string): void {
    this.#options.record.events.push({ kind, node, atMs: this.nowMs() });
  }

  recordDamage(damage: Damage): void {
    this.#options.record.damage.push(damage);
  }

  #createNode(id: string, virtualNetwork: VirtualNetwork): FaultNode & Monitored {
    const signal = async (act: () => void): Promise<void> => {
      act();
      await this.clock.sleep(this.#getMs('signal'));
    };
    const readLog = (): string => this.#logs.get(id) ?? '';
    return {
      id,
      addresses: { [this.#port.name]: { host: this.#formatHost(id), port: this.#port.port } },
      virtualNetwork,
      start: () => signal(() => this.#start(id)),
      kill: () => signal(() => this.#end(id, 'killed')),
      stop: () => signal(() => this.#end(id, 'stopped')).then(() => true),
      pause: () => signal(() => this.#pause(id)),
      resume: () => signal(() => this.#resume(id)),
      getStart: () => this.#getProcess(id).start,
      isRunning: () => Promise.resolve(this.isRunning(id)),
      incarnations: () => Promise.resolve(this.#listProcesses(id).map((each) => each.describe())),
      logs: () => Promise.resolve(readLog()),
      async *streamLogs(cursor) {
        const log = await Promise.resolve(readLog());
        yield log.slice(cursor?.get(id) ?? 0);
        cursor?.set(id, log.length);
      },
      ...{ storesData: () => Promise.resolve(true) },
    };
  }

  #start(node: string): void {
    const earlier = this.#listProcesses(node);
    if (earlier.at(-1)?.isRunning === true) return;
    const process = new Process(earlier.length === 0 ? 'first' : 'restart', () => this.nowMs());
    this.#processes.set(node, [...earlier, process]);
    const listen = (): void =>
      this.#change(() => {
        process.isListening = true;
        this.#program.onStart?.(node);
      });
    const startMs = this.#getMs('start') + (this.has('slow-start') ? addedMs.start : 0);
    this.clock.after(startMs, () => process.perform(listen));
  }

  #end(node: string, how: 'killed' | 'stopped' | 'crashed', exit?: NodeExit): void {
    const process = this.#getProcess(node);
    if (!process.isRunning) return;
    this.recordEvent(how, node);
    this.#change(() => {
      process.end(exit);
      this.#program.onExit?.(node, how);
    });
    // The answers that are in flight still arrive.
    this.clock.after(this.maxDelayMs, () => {
      for (const connection of [...process.connections]) connection.error('ECONNRESET');
    });
  }

  #pause(node: string): void {
    this.recordEvent('paused', node);
    this.#change(() => this.#getProcess(node).pause());
  }

  #resume(node: string): void {
    const process = this.#getProcess(node);
    this.#links.countHeartbeats();
    const postponed = process.resume();
    this.#program.onChange?.();
    for (const step of postponed) process.perform(step);
  }

  #change(act: () => void): void {
    this.#links.countHeartbeats();
    act();
    this.#program.onChange?.();
  }

  #noteCut(cut: readonly Link[]): void {
    for (const node of new Set(cut.flatMap(({ from, to }) => [from, to])))
      this.recordEvent('cut-off', node);
    this.#program.onChange?.();
  }

  #listProcesses(node: string): readonly Process[] {
    return this.#processes.get(node) ?? [];
  }

  #getProcess(node: string): Process {
    const process = this.#listProcesses(node).at(-1);
    if (process === undefined) throw new Error(`expected a node of the cluster, got ${node}`);
    return process;
  }

  #getMs(step: keyof typeof durationsMs): number {
    return durationsMs[step] * (this.#options.isMachineSlow ? slowdown : 1);
  }

  /** The addresses are reserved for documentation (RFC 5737), and no socket is ever opened to them. */
  #formatHost(node: string): string {
    return `192.0.2.${this.nodes.indexOf(node) + 1}`;
  }

  #formatDate(sinceCreationMs: number): string {
    return new Date(this.#options.createdAtMs + sinceCreationMs).toISOString();
  }
}
