import type { Node } from '../../../core/cluster.ts';
import type { StatusSample } from '../../../core/nemesis.ts';
import type { Administration } from '../../../core/protocol.ts';
import type { AdministrationResult } from '../../../core/system.ts';
import { findLeader } from '../../observer.ts';
import { waitForRecovery } from '../readiness.ts';
import type { CheckContext } from './check-context.ts';
import { chooseProbedNodes } from './members.ts';
import { minTimeoutMs, minTimeoutRatio, probeTimeoutMs } from './probes.ts';
import { deadlineMs, findServiceFailure } from './serving.ts';

/** As long as the membership fault has to heal: a new member may have a long log to copy. */
const changeDeadlineMs = 60_000;
const pollIntervalMs = 50;
/** One attempt may reach a leader that is just being replaced. */
const maxRejectionAttempts = 3;

/** How an administrative request ended, over all its attempts. */
interface Completion {
  /** Why it was never acknowledged, or null if it was. */
  readonly failure: string | null;
  /** The error of an attempt that timed out long after the cluster had stopped working on it. */
  readonly lostResponse: string | null;
}

/**
 * Removes or adds one member, and then reverts that. Each change must be acknowledged and known to
 * all its members, which must serve requests. If `restarts` is set, the first must also survive a
 * restart of all nodes. Resolves with a description of the failure, or with null.
 */
export async function findMembershipFailure(
  context: CheckContext,
  restarts: boolean,
): Promise<string | null> {
  const { cluster, members, prober, rng } = context;
  const toggled = rng.pick(cluster.nodes);
  const changed = cluster.nodes.filter((node) => members.includes(node) !== (node === toggled));
  if (changed.length === 0) return null;

  const completions: Completion[] = [];
  for (const wanted of [changed, members]) {
    const nodes = wanted.map(({ id }) => id);
    const completion = await requestUntilDone(context, { op: 'members', nodes });
    completions.push(completion);
    const service = { nodes: chooseProbedNodes(wanted, rng), kinds: ['write', 'read'] as const };
    const failure =
      completion.failure ??
      (await findWrongMembers(context, wanted)) ??
      (restarts && wanted === changed ? await restartAll(context, wanted) : null) ??
      (await findServiceFailure(context, prober, service));
    const action = wanted.includes(toggled) ? 'add' : 'remove';
    if (failure !== null) return `after a request to ${action} ${toggled.id}, ${failure}`;
  }
  return describeLostResponses(completions, 'membership changes') ?? findUnknownMember(context);
}

/** Requests a member that does not exist, which must be rejected. */
async function findUnknownMember(context: CheckContext): Promise<string | null> {
  const nodes = [...context.members.map(({ id }) => id), `n${context.cluster.nodes.length + 1}`];
  for (let attempt = 1; ; attempt++) {
    const { kind, said } = await sendToLeader(context, { op: 'members', nodes });
    if (kind === 'refused' || context.stopConditions.signal.aborted) return null;
    if (kind === 'done' || attempt === maxRejectionAttempts) {
      return `a request to add a node that does not exist was not rejected (${said})`;
    }
  }
}

/**
 * Transfers the leadership twice. Each transfer must be acknowledged, and its target must then lead.
 * Resolves with a description of the failure, or with null.
 */
export async function findTransferFailure(context: CheckContext): Promise<string | null> {
  const { observer, members, rng } = context;
  if (members.length < 2) return null;
  const completions: Completion[] = [];
  while (completions.length < 2) {
    const leader = findLeader(await observer.look());
    const to = rng.pick(members.filter(({ id }) => id !== leader)).id;
    const completion = await requestUntilDone(context, { op: 'transfer', to });
    completions.push(completion);
    const describe = (sample: StatusSample): string | null =>
      findLeader(sample) === to ? null : `${findLeader(sample) ?? 'no node'} leads`;
    const failure = completion.failure ?? (await waitForEffect(context, describe));
    if (failure !== null) return `after a request to make ${to} the leader, ${failure}`;
  }
  return describeLostResponses(completions, 'leadership transfers');
}

async function requestUntilDone(
  context: CheckContext,
  request: Administration,
): Promise<Completion> {
  const { clock } = context.test;
  const endNs = clock.nowNs() + changeDeadlineMs * 1e6;
  let lostResponse: string | null = null;
  for (;;) {
    const sending = sendToLeader(context, request);
    const wasIdle = await wasMostlyIdle(context, sending);
    const { kind, said } = await sending;
    if (kind === 'done' || context.stopConditions.signal.aborted) {
      return { failure: null, lostResponse };
    }
    if (kind === 'unknown' && wasIdle) lostResponse = said;
    if (clock.nowNs() >= endNs) {
      const failure = `no node acknowledged it within ${changeDeadlineMs / 1000} s (last error of ${said})`;
      return { failure, lostResponse };
    }
    await clock.sleep(pollIntervalMs);
  }
}

/** Sends one request to the leader, or to any member if there is none. */
async function sendToLeader(
  { test: { system }, cluster, observer, members, rng }: CheckContext,
  request: Administration,
): Promise<AdministrationResult> {
  const leader = findLeader(await observer.look());
  const node = cluster.nodes.find(({ id }) => id === leader) ?? rng.pick(members);
  const result = await system.driver.administer?.(node, request, { timeoutMs: probeTimeoutMs });
  if (result === undefined) throw new Error(`expected ${system.name} to support ${request.op}`);
  return { ...result, said: `${node.id}: ${result.said}` };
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
function describeLostResponses(completions: readonly Completion[], what: string): string | null {
  const errors = completions.flatMap(({ lostResponse }) => lostResponse ?? []);
  if (errors.length < completions.length) return null;
  return `${errors.length} ${what} in a row took effect, but timed out on an idle cluster (last error of ${errors.at(-1) ?? ''})`;
}

/** Nodes of a hash table report no members, and pass. */
function findWrongMembers(context: CheckContext, wanted: readonly Node[]): Promise<string | null> {
  const ids = new Set(wanted.map(({ id }) => id));
  return waitForEffect(context, ({ statuses }) => {
    for (const id of ids) {
      const { members = [...ids] } = statuses[id] ?? {};
      if (ids.symmetricDifference(new Set(members)).size === 0) continue;
      return `${id} has the members ${members.join(', ')}`;
    }
    return null;
  });
}

/** Polls until `describe` finds nothing wrong, and otherwise resolves with its last description. */
async function waitForEffect(
  { test: { clock }, observer, stopConditions }: CheckContext,
  describe: (sample: StatusSample) => string | null,
): Promise<string | null> {
  const endNs = clock.nowNs() + deadlineMs * 1e6;
  for (;;) {
    const wrong = describe(await observer.look());
    if (wrong === null || stopConditions.signal.aborted) return null;
    if (clock.nowNs() >= endNs) return `${wrong} ${deadlineMs / 1000} s after the acknowledgement`;
    await clock.sleep(pollIntervalMs);
  }
}

async function restartAll(context: CheckContext, wanted: readonly Node[]): Promise<string | null> {
  const { test, cluster, recorder, observer } = context;
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  const failure =
    (await waitForRecovery(test, recorder, observer)) ?? (await findWrongMembers(context, wanted));
  return failure === null ? null : `and a restart of all nodes, ${failure}`;
}
