import type { StatusSample } from '../../../core/faults/nemesis.ts';
import type { Administration } from '../../../core/protocol/protocol.ts';
import type { AdministrationResult } from '../../../core/system/system.ts';
import { findLeader } from '../../observer.ts';
import { waitForStep } from '../wait.ts';
import { type CheckContext, pollIntervalMs, pollStatuses } from './check-context.ts';
import { minTimeoutMs, minTimeoutRatio, probeTimeoutMs } from './probes.ts';
import { recoveryStepMs } from '../../../core/cluster/world-traits.ts';

/** As long as the membership fault has to heal: a new member may have a long log to copy. */
const changeDeadlineMs = 60_000;

/** How an administrative request ended, over all its attempts. */
export interface Completion {
  /** Why it was never acknowledged, or null if it was. */
  readonly failure: string | null;
  /** The error of an attempt that timed out long after the cluster had stopped working on it. */
  readonly lostResponse: string | null;
}

/** Repeats an administrative request until it is acknowledged, or for a minute. */
export async function requestUntilDone(
  context: CheckContext,
  request: Administration,
): Promise<Completion> {
  let lostResponse: string | null = null;
  const lastError = await waitForStep(context, {
    async findMissing() {
      const sending = sendToLeader(context, request);
      const wasIdle = await wasMostlyIdle(context, sending);
      const { kind, response } = await sending;
      if (kind === 'done' || context.earlyStop.signal.aborted) return null;
      if (kind === 'unknown' && wasIdle) lostResponse = response;
      return response;
    },
    pause: pollIntervalMs,
    timeoutMs: changeDeadlineMs,
  });
  if (lastError === null) return { failure: null, lostResponse };
  const failure = `no node acknowledged it within ${changeDeadlineMs / 1000} s (last error of ${lastError})`;
  return { failure, lostResponse };
}

/** Sends one request to the leader, or to any member if there is none. */
export async function sendToLeader(
  { test: { system }, cluster, observer, members, rng }: CheckContext,
  request: Administration,
): Promise<AdministrationResult> {
  const leader = findLeader(await observer.look());
  const node = cluster.nodes.find(({ id }) => id === leader) ?? rng.pick(members);
  const result = await system.driver.administer?.(node, request, { timeoutMs: probeTimeoutMs });
  if (result === undefined) throw new Error(`expected ${system.name} to support ${request.op}`);
  return { ...result, response: `${node.id}: ${result.response}` };
}

/** Waits for a response, and resolves with whether no node applied anything for most of that time. */
async function wasMostlyIdle(
  { test: { clock }, observer }: CheckContext,
  response: Promise<unknown>,
): Promise<boolean> {
  const responded = new AbortController();
  void response.then(() => responded.abort());
  const startNs = clock.nowNs();
  const elapsedMs = (): number => (clock.nowNs() - startNs) / 1e6;
  let busyMs = 0;
  let before = '';
  while (!responded.signal.aborted) {
    const { statuses } = await observer.look();
    const applied = Object.values(statuses).map((status) => status?.appliedIndex);
    if (applied.join() !== before) busyMs = elapsedMs();
    before = applied.join();
    await clock.sleep(pollIntervalMs, responded.signal);
  }
  return elapsedMs() >= Math.max(minTimeoutMs, minTimeoutRatio * busyMs);
}

/** A single lost response may be due to an election, or to a snapshot that takes long to send. */
export function describeLostResponses(
  completions: readonly Completion[],
  what: string,
): string | null {
  const errors = completions.flatMap(({ lostResponse }) => lostResponse ?? []);
  if (errors.length < completions.length) return null;
  return `${errors.length} ${what} in a row took effect, but timed out on an idle cluster (last error of ${errors.at(-1) ?? ''})`;
}

/** Polls until `describe` finds nothing wrong, and otherwise resolves with its last description. */
export async function waitForEffect(
  context: CheckContext,
  describe: (sample: StatusSample) => string | null,
): Promise<string | null> {
  const wrong = await pollStatuses(context, describe);
  if (wrong === null || context.earlyStop.signal.aborted) return null;
  return `${wrong} ${recoveryStepMs / 1000} s after the acknowledgement`;
}
