import { pack, unpack } from 'msgpackr';
import type { NodeId } from '../../../core/node-id.ts';
import type { Rng } from '../../../core/rng.ts';
import { recordResponse } from './responses.ts';
import { type Disk, createDisk } from './disk.ts';
import { type Host, createHost } from './host.ts';
import { type Machine, machine } from './machine.ts';
import type { ClusterContext, TestNode } from './cluster-types.ts';
import { InvariantViolation } from './violation.ts';

interface NodeState<State, Message> {
  readonly id: NodeId;
  readonly world: ClusterContext<State, Message>;
  readonly rng: Rng;
  readonly disk: Disk;
  /** How far the node's clock is ahead of the cluster's. */
  readonly offsetMs: number;
  machine: Machine;
  host: Host<State, Message> | undefined;
  starts: number;
  paused: boolean;
  /** Actions deferred while the node is paused. */
  held: (() => void)[];
  syncing: boolean;
  /** When the next tick is due on the node's clock. */
  tickAtMs: number;
  /** The wake-up time of the last tick, or -Infinity if it was for deferred work. */
  tickedForMs: number;
  /** The latest time that the node's clock has shown. Rounding must not move it backwards. */
  shownMs: number;
}

/**
 * Creates a node of the in-memory test cluster, with its own disk, clock and state machine.
 * It does not run until `start` is called.
 */
export function createTestNode<State, Message>(
  id: NodeId,
  world: ClusterContext<State, Message>,
): TestNode<State, Message> {
  const rng = world.rng.split(id);
  const node: NodeState<State, Message> = {
    id,
    world,
    rng,
    offsetMs: 1000 * rng.int(0, 1000),
    disk: createDisk(),
    machine: machine(),
    host: undefined,
    starts: 0,
    paused: false,
    held: [],
    syncing: false,
    tickAtMs: Infinity,
    tickedForMs: 0,
    shownMs: 0,
  };
  const { consensus } = world.options;
  return {
    id,
    get state() {
      return node.host?.state;
    },
    get machine() {
      return node.machine;
    },
    status: () => node.host && consensus.status(node.host.state),
    counters: () => (node.host === undefined ? {} : consensus.counters(node.host.state)),
    localMs: () => localMs(node),
    input: (input) => whileUp(node, (host) => host.input(input))(),
    start: () => start(node),
    crash: (keepRecords = 0) => crash(node, keepRecords),
    pause: () => void (node.paused = node.host !== undefined),
    resume() {
      node.paused = false;
      for (const action of node.held.splice(0)) world.queue.add(world.nowMs(), action);
    },
  };
}

function localMs<State, Message>(node: NodeState<State, Message>): number {
  node.shownMs = Math.max(node.shownMs, node.offsetMs + node.world.nowMs());
  return node.shownMs;
}

/** Wraps an action so that it is dropped after a crash, and deferred while the node is paused. */
function whileUp<State, Message>(
  node: NodeState<State, Message>,
  action: (host: Host<State, Message>) => void,
): () => void {
  const { starts } = node;
  const guarded = (): void => {
    if (node.host === undefined || starts !== node.starts) return;
    if (node.paused) node.held.push(guarded);
    else action(node.host);
  };
  return guarded;
}

function start<State, Message>(node: NodeState<State, Message>): void {
  if (node.host !== undefined) return;
  const { id, world, disk } = node;
  const { consensus, settings = {}, seed, compactEvery = 0 } = world.options;
  const durable = roundTrip(disk.durable());
  node.starts += 1;
  const fresh = machine();
  node.machine = fresh;
  if (durable.snapshot !== undefined) fresh.restore(durable.snapshot);
  const state = consensus.init({
    self: id,
    nodes: world.ids,
    durable,
    settings,
    nowMs: localMs(node),
    seed: seed * 1000 + node.rng.int(0, 999),
  });
  world.ledger.restored(id, fresh.commands, 0);
  node.host = createHost<State, Message>({
    consensus,
    state,
    disk,
    machine: fresh,
    compactEvery,
    copy: roundTrip,
    outlets: {
      nowMs: () => localMs(node),
      send(to, message) {
        const copied: unknown = roundTrip(message);
        if (!consensus.isMessage(copied)) {
          throw new Error(`expected a message by isMessage, got ${JSON.stringify(copied)}`);
        }
        world.send({ from: id, to, message: copied });
      },
      wrote: () => beginSync(node),
      applied: (entry, appliedIndex) => world.ledger.applied(id, entry, appliedIndex),
      restored: (_, appliedIndex) => world.ledger.restored(id, fresh.commands, appliedIndex),
      answered: (answer) => recordResponse(world, answer),
      stepped: (input) => afterStep(node, state, input),
    },
  });
  scheduleTick(node, state);
}

function crash<State, Message>(node: NodeState<State, Message>, keepRecords: number): void {
  if (node.host === undefined) return;
  node.host = undefined;
  node.disk.crash(keepRecords);
  node.held = [];
  node.paused = false;
  node.syncing = false;
  node.tickAtMs = Infinity;
}

/** Only one sync runs at a time. Writes made meanwhile share the next. */
function beginSync<State, Message>(node: NodeState<State, Message>): void {
  const { disk, world, rng } = node;
  if (node.syncing || disk.synced === disk.written) return;
  node.syncing = true;
  const number = disk.written;
  const [lowMs, highMs] = world.options.fsyncMs ?? [1, 1];
  const done = whileUp(node, (host) => {
    node.syncing = false;
    host.synced(number);
    beginSync(node);
  });
  world.queue.add(world.nowMs() + lowMs + rng.float() * (highMs - lowMs), done);
}

function afterStep<State, Message>(
  node: NodeState<State, Message>,
  state: State,
  input: string,
): void {
  const { world, id } = node;
  const wakeAtMs = world.options.consensus.wakeAt(state);
  // A tick may defer work to the end of the turn, which does not count as a timer.
  const isDue = wakeAtMs !== -Infinity && wakeAtMs <= localMs(node);
  if (input === 'tick' && node.tickedForMs !== -Infinity && isDue) {
    const detail = `${id} was ticked at ${localMs(node)} and asks again for ${wakeAtMs}`;
    throw new InvariantViolation('wake-up', detail);
  }
  scheduleTick(node, state);
  world.check(id, state, input);
}

/** Schedules a tick. If it is obsolete when it fires, it schedules the next one. */
function scheduleTick<State, Message>(node: NodeState<State, Message>, state: State): void {
  const { world, offsetMs } = node;
  const { consensus } = world.options;
  const wakeAtMs = consensus.wakeAt(state);
  if (wakeAtMs >= node.tickAtMs || wakeAtMs === Infinity) return;
  node.tickAtMs = wakeAtMs;
  const tick = whileUp(node, (host) => {
    if (node.tickAtMs !== wakeAtMs) return;
    node.tickAtMs = Infinity;
    node.tickedForMs = wakeAtMs;
    node.shownMs = Math.max(node.shownMs, wakeAtMs);
    if (consensus.wakeAt(state) <= localMs(node)) host.input({ kind: 'tick' });
    else scheduleTick(node, state);
  });
  world.queue.add(Math.max(world.nowMs(), wakeAtMs - offsetMs), tick);
}

function roundTrip<T>(value: T): T {
  return unpack(pack(value)) as T;
}
