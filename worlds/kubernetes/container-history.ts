/* Records every run of every container of one node, across its pods: logs, exits and restarts. */
import { appendFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Incarnation, NodeExit } from '../../core/cluster/incarnation.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import { messageOf } from '../../core/message-of.ts';
import { IncarnationStart } from '../../core/cluster/incarnation-start.ts';
import { collectLogEnd, readLogEnd, streamLogFile } from '../local/log-file.ts';
import { sidecarName } from './instrument.ts';
import type { Lifecycle } from './lifecycle.ts';
import {
  type ClusterEvent,
  type ContainerStatus,
  type Pod,
  type Termination,
  isTerminating,
  listContainerStatuses,
} from './resources.ts';

/** One run of one container. Times are those of `performance.now()`. */
export interface ContainerRun {
  readonly pod: Pod;
  readonly container: string;
  readonly start: IncarnationStart;
  /** The start on the clock of the pod's machine, which events also use. */
  readonly startedAt: string;
  readonly startedMs: number;
  endedMs?: number;
  termination?: Termination;
  /** Set if its end is not the container's own doing. */
  endedBy?: 'kill' | 'deletion' | 'probe';
  wasPaused?: boolean;
  /** Whether the kubelet has started the container again in the same pod. */
  wasRestarted?: boolean;
  readonly logPath: string;
  /** Set when the log is no longer followed: to the error, or else to the empty string. */
  logEnd?: string;
  /** Resolves when the log is complete. */
  logged?: Promise<unknown>;
}

export interface ContainerHistory {
  observePod(pod: Pod, isDeleted: boolean): void;
  observeEvent(event: ClusterEvent): void;
  /** Ends all runs in a pod whose processes dtest has killed, including those not yet reported. */
  recordKill(pod: Pod): void;
  /** Lists the runs of the node's own container, oldest first. */
  listRuns(): readonly ContainerRun[];
  /** Exits until now belong to the deployment, during which programs often exit until their peers are up. */
  endDeployment(): void;
  /** Describes a container that has failed too often to be waited for, or returns null. */
  findCrashLoop(): Promise<string | null>;
  listIncarnations(): Promise<readonly Incarnation[]>;
  /** Describes each restart of a container by the kubelet. */
  listRestarts(): readonly string[];
  readLogs(): Promise<string>;
  streamLogs(): AsyncIterable<string>;
}

/** The kubelet's delays before these restarts add up to half a minute. */
const maxFailedStarts = 4;
const logTimeoutMs = 5000;
const killedExitCode = 128 + constants.signals.SIGKILL;
const terminatedExitCode = 128 + constants.signals.SIGTERM;

/** `nodeContainer` is the container whose process is the node. The paths of its logs begin with `logPrefix`. */
export function createContainerHistory(
  nodeContainer: string,
  lifecycle: Pick<Lifecycle, 'spawn' | 'signal'>,
  logPrefix: string,
): ContainerHistory {
  const runs = new Map<string, ContainerRun>();
  const killedPods = new Set<string | undefined>();
  let deployedMs = Infinity;
  const listAll = (): ContainerRun[] => [...runs.values()];
  const listRuns = (): ContainerRun[] =>
    listAll().filter(({ container }) => container === nodeContainer);
  const listOfPod = (uid: string | undefined): ContainerRun[] =>
    listAll().filter(({ pod }) => pod.metadata.uid === uid);

  const observeRun = (pod: Pod, container: string, seen: SeenRun): void => {
    const { id, startedAt = '', termination } = seen;
    let run = runs.get(id);
    if (run === undefined) {
      for (const earlier of listOfPod(pod.metadata.uid)) {
        if (earlier.container !== container) continue;
        earlier.wasRestarted = true;
        earlier.endedMs ??= performance.now();
      }
      // A container may fail several times during the deployment.
      const hasResponded = listRuns().some(({ start }) => start.respondedMs !== undefined);
      const start = new IncarnationStart(hasResponded ? 'restart' : 'first');
      const logPath = `${logPrefix}-${runs.size}.log`;
      run = { pod, container, start, startedAt, startedMs: performance.now(), logPath };
      runs.set(id, run);
      if (killedPods.has(pod.metadata.uid)) endKilledRun(run);
      if (!lifecycle.signal.aborted) followLog(run, seen.isPrevious, lifecycle);
    }
    if (run.termination !== undefined) return;
    if (isTerminating(pod)) run.endedBy ??= 'deletion';
    if (termination === undefined) return;
    run.termination = termination;
    run.endedMs ??= performance.now();
  };

  return {
    observePod(pod, isDeleted) {
      for (const status of listContainerStatuses(pod)) {
        if (status.name === sidecarName) continue;
        for (const seen of listSeenRuns(status)) observeRun(pod, status.name, seen);
      }
      if (!isDeleted) return;
      for (const run of listOfPod(pod.metadata.uid)) run.endedMs ??= performance.now();
    },
    observeEvent({ reason, message = '', involvedObject, lastTimestamp }) {
      if (reason !== 'Killing' || !/failed \w+ probe/.test(message)) return;
      const run = listOfPod(involvedObject.uid).findLast(
        ({ container, startedAt }) =>
          involvedObject.fieldPath?.endsWith(`{${container}}`) === true &&
          startedAt < (lastTimestamp ?? ''),
      );
      if (run !== undefined) run.endedBy ??= 'probe';
    },
    recordKill({ metadata: { uid } }) {
      killedPods.add(uid);
      for (const run of listOfPod(uid)) if (run.endedMs === undefined) endKilledRun(run);
    },
    listRuns,
    endDeployment() {
      deployedMs = performance.now();
    },
    findCrashLoop: () => findCrashLoop(listAll()),
    listIncarnations: () => listIncarnations(listRuns(), deployedMs),
    listRestarts: () => listRestarts(listAll(), deployedMs),
    readLogs: () => collectLogEnd(streamLogs(listAll(), nodeContainer)),
    streamLogs: () => streamLogs(listAll(), nodeContainer),
  };
}

async function findCrashLoop(runs: readonly ContainerRun[]): Promise<string | null> {
  const failed = runs.filter(({ termination }) => termination !== undefined);
  const groups = [...Map.groupBy(failed, ({ container }) => container).values()];
  const last = groups.find(({ length }) => length >= maxFailedStarts)?.at(-1);
  if (last === undefined) return null;
  const { log } = await readExit(last);
  return `${describeEnd(last)}, ${maxFailedStarts} times in a row; its log:\n${summarizeLog(log)}`;
}

async function listIncarnations(
  runs: readonly ContainerRun[],
  deployedMs: number,
): Promise<Incarnation[]> {
  const exits = await Promise.all(
    runs.map(async (run): Promise<Pick<Incarnation, 'exit' | 'exitAfterStop'>> => {
      if (isCrash(run, deployedMs)) return { exit: await readExit(run) };
      const wasStopped = run.endedBy === 'deletion' && run.termination !== undefined;
      return wasStopped ? { exitAfterStop: await readExit(run) } : {};
    }),
  );
  const nowMs = performance.now();
  return runs.map(({ start: { respondedMs }, startedMs, endedMs }, index) => ({
    startedAgoMs: nowMs - startedMs,
    ...(respondedMs === undefined ? {} : { respondedAgoMs: nowMs - respondedMs }),
    ...(endedMs === undefined ? {} : { endedAgoMs: nowMs - endedMs }),
    ...exits[index],
  }));
}

function listRestarts(runs: readonly ContainerRun[], deployedMs: number): string[] {
  return runs
    .filter(({ wasRestarted, endedBy }) => wasRestarted === true && endedBy !== 'kill')
    .map((run) => {
      const isEarly = (run.endedMs ?? 0) < deployedMs;
      return `${describeEnd(run)}${isEarly ? ' during the deployment' : ''}`;
    });
}

function endKilledRun(run: ContainerRun): void {
  run.endedBy ??= 'deletion';
  run.endedMs = performance.now();
}

/** A run as a container's status shows it. */
interface SeenRun {
  readonly id: string;
  readonly startedAt: string | undefined;
  readonly termination: Termination | undefined;
  /** Whether another run has followed it. */
  readonly isPrevious: boolean;
}

function listSeenRuns({ containerID, state, lastState }: ContainerStatus): SeenRun[] {
  const seen: SeenRun[] = [];
  const current = state?.running ?? state?.terminated;
  const last = lastState?.terminated;
  if (last?.containerID !== undefined) {
    const isPrevious = current !== undefined;
    seen.push({ id: last.containerID, startedAt: last.startedAt, termination: last, isPrevious });
  }
  if (current !== undefined && containerID !== undefined) {
    const { startedAt } = current;
    seen.push({ id: containerID, startedAt, termination: state?.terminated, isPrevious: false });
  }
  return seen;
}

/** Logs are deleted with their pod, so each is followed from its start. */
function followLog(
  run: ContainerRun,
  isPrevious: boolean,
  lifecycle: Pick<Lifecycle, 'spawn'>,
): void {
  const mode = isPrevious ? '--previous' : '--follow';
  const child = lifecycle.spawn(['logs', run.pod.metadata.name, '-c', run.container, mode]);
  const append = (data: Buffer | string): void => {
    try {
      appendFileSync(run.logPath, data);
    } catch (error) {
      run.logEnd ??= messageOf(error);
    }
  };
  append('');
  child.stdout.on('data', append);
  run.logged = child.ended.then((errors) => {
    if (errors !== '') append(`[dtest] this log is incomplete: ${errors}\n`);
    run.logEnd ??= errors;
  });
}

async function waitForLog({ logged }: ContainerRun): Promise<void> {
  await Promise.race([logged, sleep(logTimeoutMs, undefined, { ref: false })]);
}

/** Joins the logs by pod. The node's own container comes last, because errors quote the last line. */
async function* streamLogs(
  runs: readonly ContainerRun[],
  nodeContainer: string,
): AsyncGenerator<string> {
  await Promise.all(runs.filter(({ endedMs }) => endedMs !== undefined).map(waitForLog));
  const isOwn = ({ container }: ContainerRun): number => Number(container === nodeContainer);
  const ordered = [...Map.groupBy(runs, ({ pod }) => pod.metadata.uid).values()].flatMap((ofPod) =>
    ofPod.toSorted((one, other) => isOwn(one) - isOwn(other)),
  );
  for (const { pod, container, startedAt, logPath } of ordered) {
    yield `[dtest] pod/${pod.metadata.name}, container ${container}, started at ${startedAt}\n`;
    yield* streamLogFile(logPath);
  }
  for (const { pod, start, endedMs, logEnd } of runs) {
    // A container that never served may be gone before kubectl reaches it.
    if (start.respondedMs === undefined || logEnd === undefined) continue;
    if (logEnd === '' && endedMs !== undefined) continue;
    throw new Error(`kubectl logs pod/${pod.metadata.name}: ${logEnd || 'it ended early'}`);
  }
}

/** Whether a container exited by itself after the deployment. */
function isCrash(run: ContainerRun, deployedMs: number): boolean {
  const { termination, endedBy, endedMs = 0 } = run;
  if (termination === undefined || endedMs < deployedMs || wasEndedByProbe(run)) return false;
  // With another exit code, it exited before dtest's signal arrived.
  return endedBy === undefined || (endedBy === 'kill' && !wasKilled(run));
}

/** The kubelet drops events when a pod has many, so the exit itself must also count as evidence. */
function wasEndedByProbe({
  pod,
  container,
  termination,
  endedBy,
  wasPaused,
}: ContainerRun): boolean {
  if (endedBy === 'probe') return true;
  const spec = pod.spec.containers.find(({ name }) => name === container);
  if (spec?.livenessProbe === undefined || termination?.reason === 'OOMKilled') return false;
  const codes = [killedExitCode, terminatedExitCode, ...(wasPaused === true ? [0] : [])];
  return codes.includes(termination?.exitCode ?? -1);
}

async function readExit(run: ContainerRun): Promise<NodeExit> {
  await waitForLog(run);
  const { exitCode = 0, reason = '', message = '' } = run.termination ?? {};
  const signal = Object.entries(constants.signals).find(([, number]) => exitCode === 128 + number);
  const isTelling = !['', 'Error', 'Completed'].includes(reason);
  const note = isTelling ? `[kubelet] ${[reason, message].filter(Boolean).join(': ')}\n` : '';
  return {
    code: exitCode,
    signal: signal?.[0] ?? null,
    log: `${await readLogEnd(run.logPath)}${note}`,
  };
}

function describeEnd(run: ContainerRun): string {
  const { pod, container, termination } = run;
  const reason = termination?.reason === 'OOMKilled' ? ' (OOMKilled)' : '';
  const end = wasEndedByProbe(run)
    ? 'failed a probe'
    : `exited with code ${termination?.exitCode ?? 'unknown'}${reason}`;
  return `the container ${container} of pod/${pod.metadata.name} ${end}`;
}

/** Whether the kubelet had to kill a container because it outlasted its grace period. */
export function wasKilled({ termination }: ContainerRun): boolean {
  return termination?.exitCode === killedExitCode;
}
