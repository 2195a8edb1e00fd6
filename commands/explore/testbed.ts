import { setTimeout as sleep } from 'node:timers/promises';
import type { Address, Cluster, Node } from '../../core/cluster/cluster.ts';
import { type Database, findDatabaseAddress } from '../../core/system/database.ts';
import { type Role, listStartStages, mapNodeNames } from '../../core/system/roles.ts';
import {
  type Statement,
  type StatementConnection,
  type StatementInterceptor,
  type StatementProxies,
  type StatementReply,
  clientCaller,
} from '../../core/system/statement.ts';
import type { System } from '../../core/system/system.ts';
import type { ClusterWatch } from '../../runner/cluster-watch.ts';
import { waitForReadiness } from '../../runner/phases/readiness.ts';
import type { Session } from '../../runner/session.ts';
import { toRoleEndpoint } from '../../systems/custom/database-role.ts';
import type { RoleEndpoint } from '../../systems/custom/peer.ts';
import { type DatabaseClient, openDatabase } from '../../systems/databases/database-client.ts';
import { realClock } from '../../worlds/shared/real-clock.ts';
import { NodeProblems } from './node-problems.ts';

/** A role as the scenario reaches it: through the proxies. */
export interface TestbedRole {
  readonly name: string;
  readonly endpoint: RoleEndpoint;
  readonly addresses: readonly Address[];
  /** Its client and its URL bypass the proxies. `isOwn` says that dtest started the server. */
  readonly database?: {
    readonly protocol: Database['protocol'];
    readonly client: DatabaseClient;
    readonly url: string;
    readonly isOwn: boolean;
  };
}

/** A start with data may take longer than the first one, and giving up would leave a failure unconfirmed. */
const defaultRestartTimeoutMs = 180_000;
/** How long a worker may need to send its first statement, and from then to take jobs. */
const workerStartMs = { load: 15_000, subscribe: 2000 };

/** The running system, which all cases share. It restarts the application's processes, never a database. */
export class Testbed implements AsyncDisposable {
  readonly roles: readonly TestbedRole[];
  /** The nodes that are not databases. */
  readonly programs: readonly Node[];
  /** The roles without a port. */
  readonly workers: readonly Role[];
  readonly proxies: StatementProxies;
  /** Whether a process has started since the scenario last ran without faults. */
  isCold = true;
  /** Whether a failed case may have left damage in the processes. */
  needsReset = false;
  /** How long the processes took to become ready at first. */
  startMs = 0;
  /** Attributes exits and log lines to cases. */
  readonly watch: NodeProblems;
  /** Covers a whole scenario, and so what happens between its cases. */
  readonly scenarioWatch: NodeProblems;
  /** Sees every reply, also between cases. */
  onReply: ((statement: Statement, reply: StatementReply) => void) | undefined;
  readonly #system: System;
  readonly #cluster: Cluster;
  readonly #topology: readonly Role[];
  readonly #names: ReadonlyMap<string, string>;
  readonly #restarts = new Set<Promise<void>>();
  /** For each node, when its current process was first seen to send a statement. */
  readonly #loadedMs = new Map<string, number>();
  #interceptor: StatementInterceptor = {};

  constructor(
    { test: { system }, cluster }: Session,
    watch: ClusterWatch,
    scenarioWatch: ClusterWatch,
  ) {
    if (cluster.statements === undefined) {
      throw new Error(`expected statement proxies for ${system.name}, got none`);
    }
    const { databases } = system.launch;
    const roles = system.traits.roles ?? [];
    this.proxies = cluster.statements;
    this.watch = new NodeProblems(watch, cluster.nodes, roles);
    this.scenarioWatch = new NodeProblems(scenarioWatch, cluster.nodes, roles);
    const startTimeoutMs = system.traits.startTimeoutMs ?? defaultRestartTimeoutMs;
    this.#system = { ...system, traits: { ...system.traits, startTimeoutMs } };
    this.#cluster = cluster;
    this.#topology = roles;
    this.workers = roles.filter(({ listens }) => listens === false);
    this.#names = mapNodeNames({ nodes: cluster.nodes.length, roles });
    this.programs = cluster.nodes.filter(
      ({ id }) => !databases.some(({ server }) => server === id),
    );
    const programRoles = roles.filter(({ name }) => !databases.some(({ role }) => role === name));
    this.roles = [
      ...databases.map((database) => this.#describeDatabase(database)),
      ...programRoles.map((role) => this.#describeProgram(role)),
    ];
  }

  /** Returns the role of a caller or a callee. */
  readonly getRole = (id: string): string =>
    this.#topology.find(({ nodes }) => nodes.includes(id))?.name ?? this.getName(id);

  getName(id: string): string {
    return id === clientCaller ? 'test' : (this.#names.get(id) ?? id);
  }

  /** Replaces the interceptor, also for pending statements: a worker may wait for a job across cases. */
  intercept(interceptor: StatementInterceptor): void {
    this.#interceptor = interceptor;
    this.proxies.intercept({
      before: (statement) => {
        this.#noteLoaded(statement.caller);
        return this.#interceptor.before?.(statement);
      },
      after: (statement, reply) => {
        this.onReply?.(statement, reply);
        return this.#interceptor.after?.(statement, reply);
      },
      onLost: (statement) => this.#interceptor.onLost?.(statement),
    });
  }

  /** Returns the node of a caller that faults may kill or pause. */
  findFaultableNode(caller: string): Node | undefined {
    const isFaultable = this.#topology.some(
      (role) => role.hasFaults && role.nodes.includes(caller),
    );
    return isFaultable ? this.programs.find(({ id }) => id === caller) : undefined;
  }

  /** Starts a node once it has ended, as a supervisor would. */
  restart(node: Node, ended = Promise.resolve()): Promise<void> {
    this.isCold = true;
    const restart = ended
      .then(() => this.#start([node]))
      .finally(() => this.#restarts.delete(restart));
    this.#restarts.add(restart);
    return restart;
  }

  async waitForRestarts(): Promise<void> {
    await Promise.allSettled(this.#restarts);
  }

  /** A node without a port counts as ready before it has loaded, so its first jobs are late. */
  async waitForWorkers(signal: AbortSignal | undefined): Promise<void> {
    const endMs = performance.now() + workerStartMs.load;
    for (const { caller } of this.proxies.listBusyConnections()) this.#noteLoaded(caller);
    for (const id of this.workers.flatMap(({ nodes }) => nodes)) {
      while (performance.now() < (this.#loadedMs.get(id) ?? Infinity) + workerStartMs.subscribe) {
        if (performance.now() > endMs) this.#noteLoaded(id);
        await sleep(50, undefined, { signal });
      }
    }
  }

  /** Ends every process of the application, and the transactions that were left open. */
  async stop(): Promise<void> {
    this.needsReset = true;
    await this.waitForRestarts();
    await Promise.all(this.programs.map((node) => node.kill()));
    for (const { id } of this.proxies.listBusyConnections()) this.proxies.closeConnection(id);
  }

  /** Replaces every process of the application. */
  async reset(): Promise<void> {
    await this.stop();
    await this.watch.takeExits();
    this.isCold = true;
    for (const ids of listStartStages({ nodes: 0, roles: this.#topology })) {
      await this.#start(this.programs.filter(({ id }) => ids.includes(id)));
    }
    await this.watch.takeLogs();
    this.needsReset = false;
  }

  listTransactions(): readonly StatementConnection[] {
    return this.proxies.listBusyConnections().filter(({ transaction }) => transaction !== 'idle');
  }

  /** Returns the database of a pending statement, and the ID of its session there. */
  findSession({ connection, callee }: Statement): {
    readonly database: TestbedRole['database'];
    readonly pid: number | undefined;
  } {
    return {
      database: this.roles.find(({ name }) => name === this.getRole(callee))?.database,
      pid: this.proxies.listBusyConnections().find(({ id }) => id === connection)?.backendPid,
    };
  }

  /** Asks an SQL server whether a statement waits for a lock. */
  async waitsForLock(statement: Statement): Promise<boolean> {
    const { database, pid } = this.findSession(statement);
    const client = database?.client;
    if (pid === undefined || client?.waitsForLock === undefined) return false;
    // A pooler invents process IDs, and a user may lack the privilege. The wait then counts as a stall.
    return client.waitsForLock(pid).catch(() => false);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.waitForRestarts();
    const closed = this.roles.map(async ({ database }) => database?.client[Symbol.asyncDispose]());
    // A query of an abandoned scenario may wait for a lock until the cluster is removed.
    await Promise.race([Promise.allSettled(closed), sleep(1000, undefined, { ref: false })]);
  }

  #noteLoaded(id: string): void {
    if (!this.#loadedMs.has(id)) this.#loadedMs.set(id, performance.now());
  }

  async #start(nodes: readonly Node[]): Promise<void> {
    if (nodes.length === 0) return;
    for (const { id } of nodes) this.#loadedMs.delete(id);
    await Promise.all(nodes.map((node) => node.start()));
    // Other nodes may be down: they start later, or their exit is reported separately.
    const awaited: Node[] = [];
    for (const node of this.#cluster.nodes) {
      if (nodes.includes(node) || (await node.isRunning())) awaited.push(node);
    }
    const cluster = { ...this.#cluster, nodes: awaited };
    await waitForReadiness({ system: this.#system, clock: realClock }, cluster, {});
  }

  #describeDatabase(database: Database): TestbedRole {
    const { role: name, protocol, server } = database;
    const direct = findDatabaseAddress(database, this.#cluster.nodes);
    const address =
      this.proxies.getClientAddress(typeof server === 'string' ? server : name) ?? direct;
    const url = database.formatUrl(direct);
    return {
      name,
      endpoint: toRoleEndpoint(address, database.formatUrl(address)),
      addresses: [address],
      database: {
        protocol,
        client: openDatabase(protocol, url),
        url,
        isOwn: typeof server === 'string',
      },
    };
  }

  #describeProgram({ name, nodes }: Role): TestbedRole {
    const addresses = this.programs
      .filter(({ id }) => nodes.includes(id))
      .flatMap(
        (node) => this.proxies.getClientAddress(node.id) ?? Object.values(node.addresses)[0] ?? [],
      );
    return { name, addresses, endpoint: toRoleEndpoint(addresses[0] ?? { host: '', port: 0 }) };
  }
}
