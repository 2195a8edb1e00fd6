import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import { type History, historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { findDecidingPart } from '../../core/verdict/verdict.ts';
import { defaultSettleMs } from '../../checkers/final-reads.ts';
import type { OpSource } from '../clients/op-source.ts';
import { maxStepsPerCheck } from '../live-check.ts';
import { type Recorder, createRecorder, noSink } from '../recorder.ts';
import { type RunContext, createPhaseSource, getGenerators } from '../run-context.ts';
import { drainBacklog } from './drain-backlog.ts';
import { type KeyReadResult, readKeysOnEveryNode } from './key-reads.ts';
import { waitForStep } from './wait.ts';
import { listViolations, selectViolation } from '../../diagnosis/evidence/violations.ts';

/** How the wait for an eventual guarantee ended. */
export interface Settling {
  /** `abandoned`: waiting cannot change the verdict, although it is not valid. */
  readonly outcome: 'converged' | 'abandoned' | 'timed-out' | 'interrupted';
  /** From the end of the workload to the start of the last poll. */
  readonly afterMs: number;
  readonly polls: number;
  /** Present if the guarantee is not eventual, so that a later deadline would not satisfy it. */
  readonly isStrict?: true;
}

export interface FinalState {
  readonly reads: KeyReadResult;
  /** Absent if the run has no deadline. */
  readonly settling?: Settling;
}

/** The reads of one poll, which are not yet part of the history. */
interface Poll {
  readonly reads: KeyReadResult;
  readonly events: readonly OpEvent[];
  /** The distinct results of the poll, including those of the workload's final operations. */
  readonly results: ReadonlySet<string>;
}

const minIntervalMs = 50;
const maxIntervalMs = 2000;

/**
 * Runs the workload's final operations and reads every key on every node. If the plan has a
 * deadline, repeats that until the checker accepts the result or the deadline has passed.
 */
export function readFinalState(context: RunContext, retry: boolean): Promise<FinalState> {
  const settleMs = context.test.plan.checkerOptions?.settleMs;
  if (settleMs === undefined) return readWithoutDeadline(context, retry);
  return pollUntilSettled(context, { settleMs, retry, isFinal: () => true });
}

/** Reads the final state, and once more if the replicas may lag. */
export async function readWithoutDeadline(
  context: RunContext,
  retry: boolean,
): Promise<FinalState> {
  const { test, meter, earlyStop } = context;
  meter.say('reading every key on every node');
  await runFinalOperations(context, retry);
  const reads = await readKeysOnEveryNode(context, { stage: 'recovery', retry });
  const { signal } = earlyStop;
  if (!retry || signal.aborted || !(await mayOnlyLag(context))) return { reads };
  meter.say(`a node lacks an update; reading again in ${defaultSettleMs / 1000} s`);
  await test.clock.sleep(defaultSettleMs + 1, signal);
  if (!earlyStop.signal.aborted)
    await readKeysOnEveryNode(context, { stage: 'recovery', retry: false });
  return { reads };
}

/** Only later reads show whether the nodes lag, which a weaker guarantee allows, or have lost an update. */
async function mayOnlyLag({
  test: { plan, workload },
  recorder,
}: Pick<RunContext, 'test' | 'recorder'>): Promise<boolean> {
  const { name = '', extraOptions = [] } = workload.checkerSpec ?? {};
  if (name !== 'linearizable' && name !== 'set-full') return false;
  const history = recorder.history();
  const context = { maxSteps: maxStepsPerCheck, isPrefix: true };
  const part = findDecidingPart(await workload.checker(plan).check(history, context));
  const anomaly = part === null ? undefined : selectViolation(part, listViolations(part)).anomaly;
  if (anomaly === 'split brain') return false;
  const mayBeStale = name === 'set-full' || extraOptions.includes('staleReads');
  return anomaly === 'lost write' || (mayBeStale && doFinalReadsDisagree(history));
}

function doFinalReadsDisagree(history: History): boolean {
  const results = new Map<unknown, ReadonlySet<unknown>>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.stage !== 'recovery' || event.phase !== 'ok') continue;
    if (event.op !== 'read') continue;
    // The elements of a set may come in any order.
    const value = event.value ?? [];
    const elements = Array.isArray(value) ? (value as readonly Json[]) : [value];
    const result = new Set(
      elements.map((each) => (typeof each === 'number' ? each : JSON.stringify(each))),
    );
    if ((results.get(event.key) ?? result).symmetricDifference(result).size > 0) return true;
    results.set(event.key, result);
  }
  return false;
}

/**
 * Waits for convergence before a restart, which would cure a stuck process. Resolves with null if
 * the run does not wait at this point.
 */
export async function settleBeforeRestart(context: RunContext): Promise<FinalState | null> {
  const { plan, workload } = context.test;
  const settleMs = plan.checkerOptions?.settleMs;
  // Final operations empty a queue. Without roles, only the restart tests that its content is durable.
  const isTooEarly = workload.finalGenerator !== undefined && plan.roles === undefined;
  if (settleMs === undefined || isTooEarly) return null;
  return pollUntilSettled(context, { settleMs, retry: true, isFinal: isStuck });
}

/** Whether the wait ended while the system had yet to converge. */
export function isStuck(outcome: Settling['outcome'] | undefined): boolean {
  return outcome === 'timed-out' || outcome === 'interrupted';
}

/** If the system converged both before and after a restart, the longer wait is the one to report. */
export function chooseSettling(before?: Settling, last?: Settling): Settling | undefined {
  if (before?.outcome !== 'converged' || last?.outcome !== 'converged') return last;
  return before.afterMs > last.afterMs ? before : last;
}

interface PollOptions {
  readonly settleMs: number;
  readonly retry: boolean;
  /** Whether the run ends after this outcome. */
  readonly isFinal: (outcome: Settling['outcome']) => boolean;
}

/**
 * The reads of the last poll become the final reads, so that the verdict rests on the very results
 * that ended the wait. Those of the first poll show what was late; the others are dropped.
 */
async function pollUntilSettled(
  context: RunContext,
  { settleMs, retry, isFinal }: PollOptions,
): Promise<FinalState> {
  const { test, recorder, meter, earlyStop } = context;
  const startNs = recorder.nowNs();
  const elapsedMs = (): number => (recorder.nowNs() - startNs) / 1e6;
  meter.say('reading every key on every node');
  let before: Poll | undefined;
  for (let polls = 1; ; polls++) {
    const afterMs = elapsedMs();
    const poll = await pollOnce(context, retry);
    const isUnchanged = before?.results.symmetricDifference(poll.results).size === 0;
    let outcome = isUnchanged ? null : await assess(context, poll);
    if (afterMs >= settleMs) outcome ??= 'timed-out';
    if (earlyStop.signal.aborted) outcome ??= 'interrupted';
    if (outcome !== null) {
      const stage = isFinal(outcome) ? 'recovery' : 'readback';
      for (const event of poll.events) recorder.append({ ...event, stage });
      const isStrict = test.workload.guarantee?.(test.plan).mayHoldLater === undefined;
      return {
        reads: poll.reads,
        settling: { outcome, afterMs: Math.round(afterMs), polls, ...(isStrict && { isStrict }) },
      };
    }
    if (before === undefined) {
      for (const event of poll.events) recorder.append({ ...event, stage: 'readback' });
      meter.say(`waiting up to ${settleMs / 1000} s (--settle) for the system to converge`);
    }
    before = poll;
    // The interval grows with the wait, which bounds the error of the measurement to about a tenth.
    const intervalMs = Math.min(maxIntervalMs, Math.max(minIntervalMs, elapsedMs() / 10));
    const leftMs = Math.max(0, settleMs - elapsedMs()) + 1;
    await test.clock.sleep(Math.min(intervalMs, leftMs), earlyStop.signal);
  }
}

async function pollOnce(context: RunContext, retry: boolean): Promise<Poll> {
  const { test, recorder } = context;
  const recorded = recorder.countEvents();
  // Final operations, such as dequeues, change the system and are always recorded.
  await runFinalOperations(context, retry);
  const finalOperations = recorder.since(recorded);
  const offsetNs = recorder.nowNs();
  const draft = createRecorder(noSink, test.clock);
  const reads = await readKeysOnEveryNode(context, { stage: 'recovery', retry, into: draft });
  const events = (draft.since(0) as readonly OpEvent[]).map((event) => ({
    ...event,
    index: recorded + finalOperations.length + event.index,
    timeNs: offsetNs + event.timeNs,
  }));
  const results = [...finalOperations, ...events].flatMap((event) =>
    isFaultEvent(event) || event.phase === 'invoke'
      ? []
      : JSON.stringify([event.node, event.op, event.key, event.phase, event.value]),
  );
  return { reads, events, results: new Set(results) };
}

/** Checks the history as if this poll were the last. Resolves with null if waiting may help. */
async function assess(
  {
    test: { plan, workload },
    recorder,
    earlyStop,
  }: Pick<RunContext, 'test' | 'recorder' | 'earlyStop'>,
  { events, results }: Poll,
): Promise<Settling['outcome'] | null> {
  const checker = workload.checker({
    ...plan,
    checkerOptions: { ...plan.checkerOptions, settleMs: 0 },
  });
  const history = historyOf([...recorder.since(0), ...events]);
  const { signal } = earlyStop;
  // A checker that throws does so again after the run, when the cluster is stopped and its logs are saved.
  const verdict = await Promise.resolve()
    .then(() => checker.check(history, { signal }))
    .catch(() => null);
  if (verdict?.valid === 'valid') return 'converged';
  const guarantee = workload.guarantee?.(plan);
  if (verdict?.valid === 'unknown' && guarantee?.mayBeDecidedLater?.(verdict) === true) return null;
  if (verdict?.valid !== 'invalid') return signal.aborted ? 'interrupted' : 'abandoned';
  // With an explicit deadline, any guarantee is given that time.
  const mayHoldLater = guarantee?.mayHoldLater?.(verdict) ?? true;
  // A workload without final operations has nothing to poll.
  return mayHoldLater && results.size > 0 ? null : 'abandoned';
}

/**
 * Runs the workload's final generator, if it has one. With `retry` it starts over for as long as no
 * operation succeeds: the leader may have stepped down before the first request arrived.
 */
async function runFinalOperations(context: RunContext, retry: boolean): Promise<void> {
  const { test, recorder, workers, earlyStop } = context;
  const { clock, plan } = test;
  const before = { ...recorder.counts };
  const hasOnlyFailed = ({ ok, fail, info }: Recorder['counts']): boolean =>
    ok === before.ok && fail + info > before.fail + before.info;
  await waitForStep(context, {
    async findMissing({ deadline }) {
      const generator = getGenerators(context).finalGenerator?.(plan, recorder.history());
      if (generator === undefined) return null;
      const source = createPhaseSource(context, 'final', generator);
      const cancel = clock.after(deadline.leftNs / 1e6, () => source.stop());
      await exhaustSource(source, context).finally(cancel);
      if (!retry || !hasOnlyFailed(recorder.counts) || earlyStop.violated()) return null;
      await workers.extendTimeout();
      await workers.rotate();
      deadline.postpone(await drainBacklog(context));
      return 'no final operation succeeded';
    },
    toShortfall: (what) => ({ scope: 'cluster', what }),
  });
}

/**
 * Runs the workers on the scheduled operations, repeating until a pass completes none. Repeating
 * lets workers that have finished pick up operations that others left.
 */
async function exhaustSource(
  source: OpSource,
  { workers, recorder }: Pick<RunContext, 'workers' | 'recorder'>,
): Promise<void> {
  const completed = (): number => recorder.counts.ok + recorder.counts.fail + recorder.counts.info;
  for (let before = -1; completed() > before;) {
    before = completed();
    await workers.work(source, recorder, 'recovery');
  }
}
