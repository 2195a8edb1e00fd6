import {
  type Link,
  type LinkImpairments,
  formatLink,
  hasDiskControl,
} from '../../../core/cluster/cluster.ts';
import { formatGiven } from '../../../core/options/definitions.ts';
import type { FaultNode } from '../../../core/faults/fault-cluster.ts';
import { type JsonObject, isObject } from '../../../core/json.ts';
import { messageOf } from '../../../core/message-of.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import type { Fault } from '../../../core/faults/nemesis.ts';
import type { DataFiles } from '../../../core/cluster/real-node.ts';
import { type Rng, rngOf } from '../../../core/math/rng.ts';
import { requireNode } from '../../../nemesis/targets.ts';
import { parseCommand } from '../commands.ts';
import { runFaultHook, runGuarded } from '../guarded.ts';
import { Changes } from './changes.ts';
import type { DescribedCluster } from './bound-nemesis.ts';
import type { FaultAbility, NemesisContext, NemesisNode, NodePair } from './nemesis-context.ts';
import type { Clock } from '../../../core/time/clock.ts';
import { createDeadline } from '../deadline.ts';
import { trackRequest } from '../simulated/hooks.ts';
import { getClock } from '../system-clock.ts';

/** A request to a node that another fault has paused must not hold up the healing of that fault. */
const requestTimeoutMs = 10_000;
const pollIntervalMs = 100;
/** The record of one call lists at most this many actions. */
const maxRecordedActions = 200;

/** One injection of a custom fault, from `inject` to the end of `heal`. */
export interface Injection {
  readonly fault: Fault;
  readonly uses: readonly FaultAbility[];
  readonly changes: Changes;
  readonly rng: Rng;
}

export function createInjection(fault: Fault, uses: readonly FaultAbility[]): Injection {
  return { fault, uses, changes: new Changes(), rng: rngOf(Number(fault.data.seed ?? 0)) };
}

/** An entry of a fault's `actions` in the history. */
interface Action extends JsonObject {
  readonly action: string;
  readonly node?: string;
}

/** One call of a user's hook. It checks, records and tracks the actions of that hook. */
export class HookCall {
  readonly #injection: Injection;
  readonly #cluster: DescribedCluster;
  readonly #signal: AbortSignal;
  readonly #clock: Clock;
  readonly #startNs: number;
  readonly #actions: Action[] = [];
  readonly #inFlight = new Set<Promise<unknown>>();
  #isOver = false;

  constructor(injection: Injection, cluster: DescribedCluster, signal: AbortSignal) {
    this.#injection = injection;
    this.#cluster = cluster;
    this.#signal = signal;
    this.#clock = getClock(cluster.nodes[0]);
    this.#startNs = this.#clock.nowNs();
  }

  /** Calls the hook, and resolves with the record of what it did and returned. */
  async run(hook: (context: NemesisContext) => unknown): Promise<JsonObject> {
    let returned: unknown;
    try {
      returned = await runFaultHook(
        this.#injection.fault.kind,
        this.#cluster.nodes[0],
        this.#signal,
        () => hook(this.#createContext()),
      );
    } catch (cause) {
      const done = this.#actions.map(({ action, node }) => [action, node].join(' ').trim());
      const after = done.length === 0 ? '' : ` (actions so far: ${done.join(', ')})`;
      throw new Error(`${messageOf(cause)}${after}`, { cause });
    } finally {
      // An action that outlived the hook would take effect after it was undone.
      this.#isOver = true;
      await Promise.allSettled(this.#inFlight);
    }
    const effect = JSON.stringify(returned ?? undefined) as string | undefined;
    return {
      ...(effect !== undefined && { effect: JSON.parse(effect) as JsonObject }),
      ...(this.#actions.length > 0 && { actions: this.#actions }),
    };
  }

  #createContext(): NemesisContext {
    const { fault, changes, rng } = this.#injection;
    const { network } = this.#cluster;
    const nodes = this.#cluster.nodes.map((node, index) => this.#createNode(node, index));
    return {
      nodes,
      targets: nodes.filter(({ id }) => fault.targets.includes(id)),
      rng,
      signal: this.#signal,
      nowMs: () => this.#nowMs(),
      sleep: (delayMs) => trackRequest(this.#sleep(delayMs)),
      findLeader: async () => {
        const id = await trackRequest(this.#findLeader());
        return nodes.find((node) => node.id === id);
      },
      cut: async (pairs) => {
        const links = this.#toLinks(pairs);
        const action = { action: 'cut', links: links.map(formatLink) };
        await this.#act(['cut'], action, () => changes.cut(network, links));
      },
      impair: async (pairs, given) => {
        const impairments = toImpairments(given);
        const links = this.#toLinks(pairs);
        const action = { action: 'impair', links: links.map(formatLink), ...given };
        const impaired = links.map((link) => ({ ...link, ...impairments }));
        await this.#act(['impair'], action, () => changes.impair(network, impaired));
      },
    };
  }

  #createNode(node: FaultNode, index: number): NemesisNode {
    const { changes } = this.#injection;
    const cluster = this.#cluster;
    const { createTarget } = cluster.system;
    const { id } = node;
    const change =
      (needs: readonly FaultAbility[], action: string, work: () => Promise<void>) => () =>
        this.#changeTarget(needs, { action, node: id }, work);
    return {
      ...createTarget(node, this.#signal),
      index,
      request: async (...request) => {
        using deadline = createDeadline(this.#clock, requestTimeoutMs);
        const signal = AbortSignal.any([this.#signal, deadline.signal]);
        return await createTarget(node, signal).request(...request);
      },
      kill: change(['kill'], 'kill', () => changes.kill(node)),
      start: change(['kill', 'wipe', 'files'], 'start', () => changes.start(node)),
      pause: change(['pause'], 'pause', () => changes.pause(requireNode(cluster, id, 'pause'))),
      resume: change(['pause'], 'resume', () => changes.resume(node)),
      wipe: change(['wipe'], 'wipe', async () => {
        await changes.kill(node);
        if (hasDiskControl(node)) await node.wipeDisk();
        else changes.count('wipedFiles', await requireNode(cluster, id, 'storage').storage.wipe());
      }),
      exec: async (given) => {
        const command = parseCommand(given);
        return this.#act(['exec'], { action: 'exec', node: id, command }, () => {
          const exec = () => requireNode(cluster, id, 'exec').exec(command, this.#signal);
          return runGuarded(this.#signal, exec).result;
        });
      },
      files: this.#createFiles(node),
      waitUntilReady: () => trackRequest(this.#waitUntilReady(node)),
    };
  }

  #createFiles(node: FaultNode): DataFiles {
    const { changes } = this.#injection;
    const { id } = node;
    const files = (): DataFiles => requireNode(this.#cluster, id, 'storage').storage.files;
    const change = (action: Action, work: () => Promise<void>): Promise<void> =>
      this.#changeTarget(['files'], { ...action, node: id }, async () => {
        await work();
        changes.count('fileChanges', 1);
      });
    return {
      list: () => this.#act(['files'], { action: 'list', node: id }, () => files().list()),
      read: (path) =>
        this.#act(['files'], { action: 'read', node: id, path }, () => files().read(path)),
      write: (path, content) =>
        change({ action: 'write', path }, () => files().write(path, content)),
      remove: (path) => change({ action: 'remove', path }, () => files().remove(path)),
      save: (name) =>
        this.#act(['files'], { action: 'save', node: id, name }, async () => {
          if (!changes.isPaused(node) && (await node.isRunning())) {
            throw new Error(
              `expected ${id} to be paused or killed while its files are saved, but it is running; call pause() first`,
            );
          }
          await files().save(name);
        }),
      restore: (name) =>
        change({ action: 'restore', name }, async () => {
          await changes.kill(node);
          await files().restore(name);
        }),
    };
  }

  /** Other faults choose their targets among the remaining nodes, and may start or stop those. */
  async #changeTarget(
    needs: readonly FaultAbility[],
    action: Action,
    work: () => Promise<void>,
  ): Promise<void> {
    const { targets } = this.#injection.fault;
    if (targets.includes(action.node ?? '')) return this.#act(needs, action, work);
    throw new Error(
      `expected ${action.action} of a target (${targets.join(', ') || 'none'}), got ${action.node}; with \`targets: 'all'\`, a fault may act on any node`,
    );
  }

  /** Performs an action, which one of the abilities in `needs` must allow. */
  async #act<Result>(
    needs: readonly FaultAbility[],
    action: Action,
    work: () => Promise<Result>,
  ): Promise<Result> {
    const { fault, uses } = this.#injection;
    if (!needs.some((each) => uses.includes(each))) {
      throw new Error(
        `expected \`uses\` of the fault ${fault.kind} to have '${needs[0]}', which ${action.action} needs`,
      );
    }
    this.#signal.throwIfAborted();
    if (this.#isOver) {
      throw new Error(`expected ${action.action} before its hook returned; await every action`);
    }
    const afterMs = Math.round(this.#nowMs());
    if (this.#actions.length < maxRecordedActions) this.#actions.push({ ...action, afterMs });
    const working = work();
    this.#inFlight.add(working);
    try {
      return await working;
    } finally {
      this.#inFlight.delete(working);
    }
  }

  #toLinks(pairs: readonly NodePair[]): Link[] {
    const ids = this.#cluster.nodes.map(({ id }) => id);
    const isNode = (end: unknown): boolean => isObject(end) && ids.includes(end.id as string);
    return [pairs].flat().map((pair: unknown) => {
      const isLink = isObject(pair) && isNode(pair.from) && isNode(pair.to);
      const { from, to } = pair as NodePair;
      if (isLink && from.id !== to.id) return { from: from.id, to: to.id };
      throw new Error(
        `expected a link to be { from, to } with two different members of \`nodes\`, got ${formatGiven(pair)}`,
      );
    });
  }

  #nowMs(): number {
    return (this.#clock.nowNs() - this.#startNs) / 1e6;
  }

  async #sleep(delayMs: number): Promise<void> {
    await this.#clock.sleep(delayMs, this.#signal);
    this.#signal.throwIfAborted();
  }

  async #findLeader(): Promise<string | undefined> {
    const { nodes, system } = this.#cluster;
    const statuses = await Promise.all(nodes.map((node) => system.inspect(node).catch(() => null)));
    const leaders = statuses.filter((status) => status?.role === 'leader');
    return leaders.sort((one, other) => (other?.term ?? 0) - (one?.term ?? 0))[0]?.id;
  }

  async #waitUntilReady(node: FaultNode): Promise<void> {
    for (;;) {
      const status = await this.#cluster.system.inspect(node).catch(() => null);
      if (status !== null && status.obstacle === undefined) return;
      if (!(await node.isRunning())) {
        throw new Error(`expected ${node.id} to become ready, but it is not running; see its log`);
      }
      await this.#sleep(pollIntervalMs);
    }
  }
}

/** The type makes the compiler check that the list is complete. */
const noImpairments: Required<Omit<LinkImpairments, 'distanceMs'>> = {
  loss: 0,
  duplication: 0,
  slowMs: 0,
  backlog: 0,
  afterMs: 0,
  delayMs: 0,
  correlation: 0,
  corruption: 0,
  bytesPerSecond: 0,
  pieceBytes: 0,
  resets: 0,
  closes: 0,
  idleCloses: 0,
};

function toImpairments(given: Partial<LinkImpairments> = {}): LinkImpairments {
  assertKnown(Object.keys(given), Object.keys(noImpairments), 'an impairment');
  for (const [name, amount] of Object.entries(given)) {
    if (Number.isFinite(amount) && amount >= 0) continue;
    throw new Error(`expected \`${name}\` to be a number, at least 0, got ${formatGiven(amount)}`);
  }
  return { loss: 0, duplication: 0, slowMs: 0, ...given };
}
