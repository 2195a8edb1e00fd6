import {
  type ClockControl,
  type DiskControl,
  type Node,
  type Pausable,
  type PowerMoment,
  type PowerControl,
  healthyDisk,
} from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Inspectable, NodeStatus } from '../../core/system/system.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Dialable } from '../../core/wire/resp-connection.ts';
import { createAsyncMachine } from './async-machine.ts';
import { createDrive } from './drive.ts';
import { createClientConnections } from './client-connections.ts';
import {
  type MachineState,
  type MachineOptions,
  unlessHung,
  describeUnsyncedData,
  whileUp,
} from './machine-state.ts';
import { createMachineClock } from './local-clock.ts';
import { sampleMs } from './environment.ts';
import { mountDisk } from './mounted-disk.ts';
import type { MessageInFlight } from './message-codec.ts';
import { startProcess } from './process.ts';
import { createNodeStatus } from './status.ts';

/** A simulated machine: a disk, a clock and a process that may be running. */
export interface Machine
  extends Node, Pausable, PowerControl, ClockControl, DiskControl, Dialable, Inspectable {
  receive(from: NodeId, payload: MessageInFlight): void;
  /** Cuts the power at the end of the current turn, and restarts the machine immediately. */
  powerCycle(why: string): void;
  /** Stalls all syncs of this incarnation, then power-cycles the machine after the delay. */
  hangDisk(forMs: number, why: string): void;
  /** Adds a line to the node's log. */
  note(message: string): void;
  /** Returns the protocol's state, or undefined while the process is down. */
  protocolState(): unknown;
}

/** The delay between process start and its first disk access. */
const bootMs = [5, 50] as const;

/** Timeout for status requests, the same as for real nodes. */
const inspectMs = 500;

/** Creates a simulated machine with a disk, a clock and a restartable process. */
export function createMachine(options: MachineOptions): Machine {
  const { id, simulation, conditions, rng } = options;
  const failures = rng.split('failing power');
  const state: MachineState = {
    options,
    drive: createDrive(options.fileSystem),
    health: { fault: healthyDisk, failedCalls: 0, slowCalls: 0 },
    log: [],
    process: null,
    incarnation: 0,
    isUp: false,
    isPaused: false,
    hungIncarnation: null,
    failingIncarnation: null,
    failing: null,
    awaited: null,
    held: [],
    clock: createMachineClock(simulation, conditions.clocks, rng),
    onEnd: [],
    silent: new Error(`no answer from ${id}`),
    refused: new Error(`no connection to ${id}: connection refused`),
    sent: () => mayFail(state, 'sending', failures),
    synced: () => mayFail(state, 'syncing', failures),
    found: (protocolState) => mayFailAtCoveragePoint(state, protocolState, failures),
  };
  simulation.trace?.insight?.made(id, () => describeUnsyncedData(state));
  const connections = createClientConnections(state);
  return {
    id,
    addresses: {},
    protocolState: () => state.process?.state,
    start: () => asPromise(() => start(state)),
    kill: () => asPromise(() => exitProcess(state, 'killed')),
    isRunning: () => Promise.resolve(state.isUp),
    logs: () => Promise.resolve(state.log.map((line) => `${line}\n`).join('')),
    pause: () => asPromise(() => void (state.isPaused = state.isUp)),
    resume: () => asPromise(() => resume(state)),
    losePower: () => asPromise(() => losePower(state)),
    failAfter: (moment, share) => asPromise(() => void (state.failing = { moment, share })),
    moments: options.moments.map(({ name }) => name),
    failWhen: (moment) => asPromise(() => failAtCoveragePoint(state, moment)),
    neverFail: () => asPromise(() => void (state.failing = null)),
    jumpClock: (forwardMs) => asPromise(() => state.clock.jump(forwardMs)),
    setClockRate: (rate) =>
      asPromise(() => {
        state.clock.setRate(rate);
        // The fault has been healed.
        if (rate === 1) state.clock.synchronize();
      }),
    setDiskFault: (fault) => asPromise(() => void (state.health.fault = fault)),
    takeDiskTally() {
      const { failedCalls, slowCalls } = state.health;
      Object.assign(state.health, { failedCalls: 0, slowCalls: 0 });
      return { failedCalls, slowCalls };
    },
    flipBit: () => Promise.resolve(state.drive.flipBit(rng.split(`flip ${state.incarnation}`))),
    wipeDisk: () => asPromise(() => state.drive.wipe()),
    receive: (from, payload) => receive(state, from, payload),
    powerCycle: (why) => powerCycle(state, `lost power (${why})`),
    hangDisk: (forMs, why) => hangDisk(state, forMs, why),
    note: (message) => note(state, 'info', message),
    dial: connections.dial,
    inspect: () => inspect(state),
  };
}

function asPromise(act: () => void): Promise<void> {
  return new Promise((resolve) => {
    act();
    resolve();
  });
}

function start(state: MachineState): void {
  if (state.isUp) return;
  state.isUp = true;
  state.options.connections.setPower(state.options.id, true);
  state.incarnation++;
  note(state, 'info', 'started');
  const { simulation, rng } = state.options;
  const bootNs = 1e6 * sampleMs(bootMs, rng.split(`boot ${state.incarnation}`));
  simulation.after(
    bootNs,
    whileUp(state, () => void boot(state)),
  );
}

async function boot(state: MachineState): Promise<void> {
  const { id, nodes, protocol, settings, conditions, rng, simulation } = state.options;
  const { codec, send, onTurn, onSync, onFileChange, onThrow } = state.options;
  const bootIncarnation = state.incarnation;
  const isOver = (): boolean => bootIncarnation !== state.incarnation || !state.isUp;
  const processRng = rng.split(`life ${bootIncarnation}`);
  const guarded = guard(state, bootIncarnation);
  const print = (line: string): void => note(state, 'output', line);
  const disk = mountDisk({
    drive: state.drive,
    health: state.health,
    conditions: conditions.disk,
    rng: processRng.split('disk'),
    onAppend: (bytes) => simulation.trace?.note(id, 'writes', bytes),
    isOver,
    after: (delayMs, act) =>
      simulation.after(delayMs * 1e6, unlessHung(state, act, bootIncarnation)),
    onSync() {
      state.synced();
      onSync?.();
    },
    onFileChange,
  });
  try {
    const process = await startProcess({
      self: id,
      nodes,
      protocol,
      settings,
      disk,
      seed: processRng.int(0, 2 ** 31),
      segmentBytes: conditions.disk.segmentBytes,
      schedule: {
        soon: (act) => simulation.soon(guarded(act)),
        after: (delayMs, act) =>
          simulation.quietly.timer(
            state.clock.trueNs(delayMs),
            whileUp(state, act, bootIncarnation),
          ),
      },
      // The WAL continues through promises from here.
      onWrite: () => simulation.markPromisesPending(),
      nowMs: () => state.clock.nowMs(),
      codec,
      send(to, payload) {
        send(to, payload);
        state.sent();
      },
      log: (level, message) => note(state, level, message),
      print,
      createMachine: () => createAsyncMachine(state, processRng.split('files'), print),
      isOver,
      onThrow(thrown) {
        simulation.trace?.insight?.threw(id);
        onThrow?.(thrown);
      },
      onEnd: (reason) => {
        if (!isOver()) exitProcess(state, reason);
      },
      onTurn({ state: protocolState }) {
        onTurn(id, protocolState);
        if (state.awaited !== null) state.found(protocolState);
      },
    });
    if (!isOver()) state.process = process;
  } catch (error) {
    if (!isOver()) exitProcess(state, messageOf(error));
  }
}

/**
 * Like `whileUp`, but caches the wrapper for a callback that is scheduled repeatedly, such as the
 * loop's turn.
 */
function guard(state: MachineState, bootIncarnation: number): (act: () => void) => () => void {
  let last: () => void = () => undefined;
  let guarded = last;
  return (act) => {
    if (act === last) return guarded;
    last = act;
    guarded = whileUp(state, act, bootIncarnation);
    return guarded;
  };
}

function exitProcess(state: MachineState, reason: string): void {
  if (!state.isUp) return;
  note(state, reason === 'killed' ? 'info' : 'error', reason);
  state.options.simulation.trace?.insight?.ended(state.options.id, reason);
  state.process?.loop.stop();
  const { id, connections, rng } = state.options;
  if (state.process?.isAsync === true) connections.end(id, rng.split(`exit ${state.incarnation}`));
  if (state.process !== null) state.options.onDeath(state.process.state);
  state.process = null;
  state.isUp = false;
  state.isPaused = false;
  state.held = [];
  state.incarnation++;
  for (const listener of state.onEnd) listener();
}

function losePower(state: MachineState, reason = 'lost power'): void {
  state.options.connections.setPower(state.options.id, false);
  exitProcess(state, reason);
  state.drive.losePower(state.options.rng.split(`power ${state.incarnation}`));
}

/**
 * May cut the power after the turn that sent a message, or after a sync but before the protocol
 * learns of it.
 */
function mayFail(state: MachineState, moment: PowerMoment, rng: Rng): void {
  const { process, failing } = state;
  if (failing?.moment !== moment) return;
  const hasUnsyncedFiles = process?.isAsync === true && state.drive.unsynced().length > 0;
  const isHarmless =
    moment === 'sending' && (process?.wal.waitingBytes() ?? 0) === 0 && !hasUnsyncedFiles;
  if (isHarmless || rng.float() >= failing.share) return;
  if (admitPowerLoss(state, `while ${moment}`)) powerCycle(state);
}

/**
 * The chance per turn of failing at the awaited coverage point. Below 1, because the state may last
 * many turns.
 */
const failureProbability = 0.3;

function mayFailAtCoveragePoint(state: MachineState, protocolState: unknown, rng: Rng): void {
  if (state.awaited?.isReached(protocolState) !== true || rng.float() >= failureProbability) return;
  if (!admitPowerLoss(state, `in the state "${state.awaited.name}"`)) return;
  state.awaited = null;
  powerCycle(state);
}

function admitPowerLoss({ options: { id, simulation } }: MachineState, why: string): boolean {
  return simulation.admitAct({ kind: 'power', nodes: [id], text: `${id} lost power (${why})` });
}

/** Cuts the power and restarts the machine. */
function powerCycle(state: MachineState, reason?: string): void {
  const { simulation } = state.options;
  const act = (): void => {
    // Clients are notified through promises.
    if (reason !== undefined) simulation.markPromisesPending();
    losePower(state, reason);
    start(state);
  };
  state.failingIncarnation = state.incarnation;
  simulation.soon(whileUp(state, act));
}

function hangDisk(state: MachineState, forMs: number, why: string): void {
  state.hungIncarnation = state.incarnation;
  note(state, 'info', `its disk hangs (${why})`);
  const fail = whileUp(state, () => powerCycle(state, 'lost power (its disk hung)'));
  state.options.simulation.after(1e6 * forMs, fail);
}

function failAtCoveragePoint(state: MachineState, moment: string | null): void {
  const awaited = state.options.moments.find(({ name }) => name === moment) ?? null;
  if (moment !== null && awaited === null) {
    throw new Error(`expected a moment of this protocol, got ${moment}`);
  }
  state.awaited = awaited;
}

function resume(state: MachineState): void {
  state.isPaused = false;
  for (const act of state.held.splice(0)) state.options.simulation.soon(act);
}

/** Equivalent to `whileUp`, but avoids a closure per message. */
function receive(state: MachineState, from: NodeId, payload: MessageInFlight): void {
  if (state.isPaused) state.held.push(whileUp(state, () => deliver(state, from, payload)));
  else if (state.isUp) deliver(state, from, payload);
}

function deliver(state: MachineState, from: NodeId, payload: MessageInFlight): void {
  if (state.process?.loop.message(from, payload) === false) {
    throw new Error(`expected ${state.options.id} to understand what ${from} sent`);
  }
}

function inspect({ options, isPaused, process, silent }: MachineState): Promise<NodeStatus> {
  const { id, simulation } = options;
  if (process !== null && !isPaused) return Promise.resolve(createNodeStatus(id, process));
  const silence = isPaused ? simulation.clock.sleep(inspectMs) : Promise.resolve();
  return silence.then(() => Promise.reject(silent));
}

const maxLogLines = 10_000;

function note({ log, options }: MachineState, level: string, message: string): void {
  options.simulation.trace?.note(options.id, level === 'output' ? 'prints' : 'logs', message);
  const seconds = (options.simulation.nowNs() / 1e9).toFixed(6);
  if (log.length < maxLogLines) log.push(`${seconds} ${level} ${message}`);
}
