import type { Node } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { messageOf } from '../../core/message-of.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import {
  type SentUpdate,
  type Visibility,
  writeDeadlineMs,
} from '../../core/workload/smoke-test.ts';
import type { OpenSession } from '../../runner/phases/smoke-test.ts';
import { waitForUpdate } from '../../runner/phases/visibility.ts';
import { formatOutcome } from './format-outcome.ts';
import { type TryCheck, unknownCause } from './try-check.ts';
import { type TrialWorkload, openSession, toCheckExchanges } from './smoke-tests.ts';
import { type Trial, whyNotReady } from './trial.ts';

type Result = Omit<TryCheck, 'did' | 'expected'>;

/** Returns why all nodes cannot be restarted, or null. */
export function whyRestartUnsupported(trial: Trial): string | null {
  const { isInMemory, fullRestart } = trial.system.traits;
  if (isInMemory) return 'the system declares `inMemory`';
  if (trial.isCache) return 'a cache may forget its values';
  return !fullRestart ? 'the system sets `fullRestart: false`' : trial.whyUnsupported('kill');
}

/** Checks that an acknowledged update of each workload survives killing and restarting all nodes. */
export async function tryRestart(
  trial: Trial,
  workloads: readonly TrialWorkload[],
  afterRestart?: () => Promise<unknown>,
): Promise<readonly TryCheck[]> {
  const describe = (
    { visibility: { update, lookup } }: TrialWorkload,
    result: Result,
  ): TryCheck => ({
    did: `${update}, kill all nodes, start them again, then ${lookup}`,
    expected: `that the ${update} is still in effect`,
    ...result,
  });
  const unsupportedReason = whyRestartUnsupported(trial);
  if (unsupportedReason !== null)
    return workloads.map((each) => describe(each, { came: unsupportedReason, result: 'skipped' }));
  await using sessions = new AsyncDisposableStack();
  const checks = await Promise.all(
    workloads.map(async (each) => {
      const session = sessions.use(openSession(trial, each.workload));
      return { each, session, sent: await sendUpdate(each, session) };
    }),
  );
  trial.signal?.throwIfAborted();
  const isNeeded = checks.some(({ sent }) => 'lookUp' in sent);
  const notReady = isNeeded ? await restartAll(trial) : null;
  if (isNeeded && notReady === null) await afterRestart?.();
  return await Promise.all(
    checks.map(async ({ each, session, sent }) => {
      if (!('lookUp' in sent)) return describe(each, sent);
      if (notReady !== null)
        return describe(each, describeNoRecovery(`the nodes did not recover: ${notReady}`));
      await session.disconnect();
      let found = await waitForUpdate(sent, session, session.clients, each.settleMs);
      // Nodes may be ready long before they have a leader.
      if (found === 'refused')
        found = await waitForUpdate(sent, session, session.clients, writeDeadlineMs / 2);
      return describe(each, assess(trial, each, { found, session }));
    }),
  );
}

async function sendUpdate(
  { visibility, settleMs }: TrialWorkload,
  session: OpenSession,
): Promise<SentUpdate | Result> {
  const { update, lookup, isRepeatable } = visibility;
  const { clients } = session;
  let sent = 'refused' as SentUpdate | 'refused' | 'unobservable';
  let attempts = 0;
  let writer = clients[0] as (typeof clients)[number];
  await session.repeat(async () => {
    writer = clients[attempts++ % clients.length] ?? writer;
    sent = await visibility.sendUpdate(writer, clients);
    if (typeof sent === 'string' || isRepeatable !== true) return sent !== 'refused';
    // A node that drops an update has already been reported.
    const found = await waitForUpdate(sent, session, [writer, ...clients], settleMs);
    if (found !== 'visible') sent = 'unobservable';
    return found === 'visible' || attempts >= clients.length;
  }, writeDeadlineMs);
  if (sent === 'unobservable')
    return { came: `no ${lookup} showed the ${update} before the kill`, result: 'skipped' };
  if (sent !== 'refused') return sent;
  return {
    ...describeNoRecovery(`after the checks above, no ${update} succeeded: ${formatLast(session)}`),
    exchanges: toCheckExchanges(session.exchanges.slice(-1)),
  };
}

function assess(
  trial: Trial,
  { visibility: { update }, mayBeLate, settleMs }: TrialWorkload,
  { found, session }: { readonly found: Visibility; readonly session: OpenSession },
): Result {
  if (found === 'visible') return { came: 'still in effect', result: 'good' };
  if (found === 'inconclusive')
    return {
      came: `the nodes respond, but the ${update} may rightly have no effect by now`,
      result: 'skipped',
    };
  const exchanges = toCheckExchanges(session.exchanges.slice(-1));
  // A lookup that fails does not show that the update is lost.
  if (found === 'refused') return { ...describeNoRecovery(formatLast(session)), exchanges };
  if (mayBeLate) {
    const next = 'a run waits for it until --settle, and then reports it as lost';
    return { came: `missing for ${settleMs / 1000} s`, result: 'unclear', next, exchanges };
  }
  const came = `the ${update} was lost`;
  return { came, result: 'wrong', concernsService: true, next: adviseOnLoss(trial), exchanges };
}

export function describeNoRecovery(came: string): Result {
  return { came, result: 'wrong', concernsService: true, next: adviceOnRecovery };
}

function formatLast({ exchanges }: OpenSession): string {
  const last = exchanges.findLast(({ outcome }) => outcome.phase !== 'ok');
  return last === undefined ? 'no response' : formatOutcome(last.outcome);
}

/**
 * Kills and restarts all nodes but those of roles with `faults: false`, as a run does. Resolves with
 * the reason if they do not become ready, otherwise null.
 */
export async function restartAll(trial: Trial): Promise<string | null> {
  const { roles = [] } = trial.system.traits;
  const spared = roles.flatMap((role) => (role.hasFaults ? [] : role.nodes));
  const nodes = trial.cluster.nodes.filter(({ id }) => !spared.includes(id));
  await Promise.all(nodes.map((node) => node.kill()));
  return startAgain(trial, nodes);
}

/** A node may refuse to start until its peers are back. */
const retryDelaysMs = [250, 1000, 2000];

/** Starts killed nodes. Resolves with why one exited or the cluster is not ready, otherwise null. */
export async function startAgain(trial: Trial, nodes: readonly Node[]): Promise<string | null> {
  for (let attempt = 0; ; attempt++) {
    try {
      await settleAll(nodes.map((node) => node.start()));
    } catch (error) {
      trial.signal?.throwIfAborted();
      return messageOf(error);
    }
    const notReady = await whyNotReady(trial);
    const delayMs = retryDelaysMs[attempt];
    if (notReady === null || nodes.length < 2 || delayMs === undefined) return notReady;
    const running = await Promise.all(nodes.map((node) => node.isRunning()));
    if (running.every(Boolean)) return notReady;
    await trial.clock.sleep(delayMs, trial.signal);
  }
}

const adviceOnRecovery = `${unknownCause}. A node restarts on the files that the kill left. \`setup\` does not run again, but \`afterStart\` does, and \`command\` can depend on \`start\``;

export const adviceOnLoss = 'a run that kills nodes may report this as a violation';

function adviseOnLoss({ cluster }: Trial): string {
  const place = worldTraits[cluster.world].runsCommands
    ? ''
    : '. Only what a node keeps in `dataDir` survives';
  return `${adviceOnLoss}${place}. Only if the service is meant to keep its data in memory, declare \`inMemory: true\``;
}
