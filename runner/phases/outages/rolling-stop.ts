// Stops the nodes of a simulated program in turn, and has the others read every key and commit an update.
//
// A healed cluster can look correct although one replica has lost data or takes no part in quorums
// any more, because its peers answer for it. Without one of those peers, a cluster of three depends
// on that replica, and the reads show the loss or the outage.
//
// The check must ask only for what the system claims. It needs a system that keeps its data through
// a restart (`mustKeepData`). The remaining nodes must serve only if the system has shown or
// declared that it fails over (failover-evidence.ts). Otherwise a system with a fixed primary would
// be blamed for the loss of that primary.
//
// Nor may a stop come too soon. Consul, for example, removes a node that was cut off, and lets it
// vote again only some time after its return. A stop that ends in an outage is therefore repeated
// once the whole cluster has had that time.
//
// An experiment must not cure what it examines. A leader may wrongly remember that it cannot reach a
// follower, and forgets that when it restarts. So the leader is stopped last, and a stop that has
// failed is repeated before any other node is restarted.
//
// Reading every key is most of the cost. If the nodes replicate one log, the stop of a follower changes no
// answer of the leader, and what a restart has done to that follower shows in the last stop. So such
// a stop reads only a few keys.
import type { Node } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { countMinority, listFailoverRoles } from '../../../core/system/roles.ts';
import { recoverWithRestarts } from '../../faults/restarts.ts';
import { findLeader, isSettledByMajority } from '../../observer.ts';
import { isSharded } from '../../shards.ts';
import type { RunContext } from '../../run-context.ts';
import { readKeysOnEveryNode } from '../key-reads.ts';
import { getRestartTimeoutMs } from '../../../core/cluster/world-traits.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import { findExemptionFromRestarts, mayStopNodes } from '../stored-data.ts';
import { waitForStep } from '../wait.ts';
import { readAfterFailedCalls } from './after-failed-calls.ts';
import { collectEvidence, listCurrentGaps } from './evidence.ts';
import { assessFailover, explainMissingFailover } from './failover-evidence.ts';
import { whileStopped } from './late-faults.ts';
import { getRecoveryPolicy } from '../../recovery-policy.ts';
import type { OutageReport } from './report.ts';
import { sampleStates } from '../../leader-reports/idle-states.ts';
import { demandUpdate } from './demand-update.ts';
import { isSimulatedProgram } from '../../../core/simulation/programs.ts';

const pollIntervalMs = 200;
/**
 * The pause between two stops. Some systems, such as NATS, elect no leader while a follower catches
 * up, so stops in quick succession would make a correct cluster unavailable.
 */
const rejoining = { elections: 2, minMs: 1000 };
/**
 * The fraction of the runs without a storage fault that stop every node nevertheless. Each stop
 * costs a restart and a read of every key, so the other runs stop only the leader.
 */
const thoroughFraction = 1 / 4;
/** Enough to show whether the other nodes serve. */
const keysWithoutFollower = 16;

/** Runs the check, and reports the first stop after which the cluster did not serve. */
export async function readWithStoppedNodes(context: RunContext): Promise<OutageReport | undefined> {
  const nodes = await listStoppableNodes(context);
  if (nodes.length === 0) return readAfterFailedCalls(context);
  const stopped = chooseStops(nodes, context.observer.leaders(), context.test.plan.seed);
  // A restart may repair a replica that has diverged.
  await sampleStates(context);
  for (const node of stopped) {
    if (context.earlyStop.violated()) return undefined;
    if (node !== stopped[0]) await waitForRejoin(context);
    const leader = stopped.at(-1)?.id;
    const outage = await readWithout(context, node, node.id === leader ? undefined : leader);
    if (outage === undefined) continue;
    return outage.isWaitOver === true ? examineStop(context, node, outage) : outage;
  }
  return undefined;
}

/**
 * Without its leader, a cluster of three depends on both other replicas, so one stop is usually
 * enough. But damaged files may show only when their node restarts, or when it is elected.
 */
export function chooseStops<Stoppable extends Pick<Node, 'id'>>(
  nodes: readonly Stoppable[],
  leaders: readonly NodeId[],
  seed: number,
): readonly Stoppable[] {
  const rng = rngOf(seed, 'stops');
  const isThorough =
    rng.float() < thoroughFraction ||
    nodes.some((node) => isSimulatedProgram(node) && node.hasMetStorageFault);
  const leading = nodes.filter(({ id }) => leaders.includes(id));
  if (isThorough || nodes.length === 0)
    return [...nodes.filter((node) => !leading.includes(node)), ...leading];
  return leading.length > 0 ? leading : [rng.pick(nodes)];
}

/** Stops one of these followers, so that a cluster of three depends on the replica that has not caught up. */
export async function readWithoutOneOf(
  context: RunContext,
  followers: readonly NodeId[],
): Promise<OutageReport | undefined> {
  const node = (await listStoppableNodes(context)).find(({ id }) => followers.includes(id));
  if (node === undefined) return undefined;
  await sampleStates(context);
  if (context.earlyStop.violated()) return undefined;
  const outage = await readWithout(context, node);
  if (outage === undefined) await waitForRejoin(context);
  return outage;
}

/** Whether this node alone leads, and every node that responds is a replica of its log. */
export function leadsOneLog(sample: StatusSample | undefined, leader: NodeId | undefined): boolean {
  if (sample === undefined || isSharded(sample) || !isSettledByMajority(sample)) return false;
  const statuses = Object.values(sample.statuses);
  const areReplicas = statuses.every((each) => each === null || each.appliedIndex !== undefined);
  return areReplicas && leader !== undefined && findLeader(sample) === leader;
}

/** `laterStop` is the node that will be stopped last, if that is another. */
async function readWithout(
  context: RunContext,
  node: Node,
  laterStop?: NodeId,
): Promise<OutageReport | undefined> {
  context.meter.say(`reading without ${node.id}`);
  const why = 'to read from the other nodes';
  const outage = await whileStopped(context, { node, why }, async () => {
    if (context.test.system.driver.reportsLeader === true) await waitForLeader(context, node);
    const failover = assessFailover(context, node.id);
    const mustServe = failover !== 'none';
    const isUnchanged = leadsOneLog(context.observer.statusSamples.at(-1), laterStop);
    const maxKeys = isUnchanged ? keysWithoutFollower : undefined;
    const options = { stage: 'recovery', retry: mustServe, without: node.id, maxKeys } as const;
    // A slow failover counts only if the system is known to have one.
    const timed = failover === 'shown' ? context : { ...context, recoveryTimer: undefined };
    const { unread } = await readKeysOnEveryNode(timed, options);
    if (!mustServe) {
      context.waivers.add('serviceWithoutNode', explainMissingFailover(context, node.id));
      return undefined;
    }
    const symptom =
      unread.length > 0
        ? `had not recovered (keys without a read: ${unread.length})`
        : await demandUpdate(timed, [node.id]).then(
            (error) => error && `acknowledged no update (the last error on ${error})`,
          );
    if (symptom === null) return undefined;
    const seconds = Math.round((context.longWait?.elapsedMs ?? 0) / 1000);
    return {
      signature: signatures.lossOfOneNode,
      summary: `${seconds} s after ${node.id} alone was stopped, the other nodes ${symptom}`,
      isWaitOver: context.longWait?.isOver === true,
      occasion: { form: 'after-stop', isFailoverUnclear: failover === 'unclear' } as const,
    };
  });
  if (outage !== undefined) return { ...outage, scope: 'cluster' };
  const summary = await recoverWithRestarts(context);
  return summary === null ? undefined : { scope: 'cluster', summary };
}

/** Collects the evidence first, because the later stops restart nodes. A deadlock needs no more proof. */
async function examineStop(
  context: RunContext,
  node: Node,
  outage: OutageReport,
): Promise<OutageReport> {
  const { occasion } = outage;
  if (occasion?.form !== 'after-stop') return outage;
  const evidence = await collectEvidence(context, { isLasting: true });
  if (evidence.deadlock !== undefined) return { ...outage, evidence };
  const hasSurvivedLaterStop = await survivesLaterStops(context, node);
  // A gap may also be the reason why a later stop has failed.
  const gaps = [...evidence.gaps, ...(await listCurrentGaps(context))];
  return {
    ...outage,
    occasion: { ...occasion, hasSurvivedLaterStop },
    evidence: { ...evidence, gaps },
  };
}

/** Repeats the stop. It then also stops the node that leads now, because the first stop may have failed for lack of an election. */
async function survivesLaterStops(context: RunContext, node: Node): Promise<boolean> {
  const { observer, earlyStop } = context;
  // The first stop has shown how long the outage lasts, so the usual deadlines are enough.
  const brief = { ...context, longWait: undefined, recoveryTimer: undefined };
  const survives = async (stopped: Node): Promise<boolean> =>
    (await readWithout(brief, stopped)) === undefined && !earlyStop.signal.aborted;
  if ((await recoverWithRestarts(context)) !== null) return false;
  await rest(context);
  await observer.look();
  const hasLed = observer.leaders().includes(node.id);
  if (!(await survives(node))) return false;
  if (hasLed) return true;
  await rest(context);
  await observer.look();
  const stoppable = await listStoppableNodes(context);
  const leader = stoppable.find(({ id }) => observer.leaders().includes(id));
  return leader === undefined || survives(leader);
}

/** Waits through the long wait, which keeps a livelock cheap. */
async function rest({ test, longWait }: RunContext): Promise<void> {
  if (longWait === undefined) return;
  const { backOffMs } = getRecoveryPolicy(test);
  while (longWait.elapsedMs < backOffMs) if (!(await longWait.extend())) return;
}

/** A node may respond before it has caught up. The loss of the next one would then be a second fault. */
async function waitForRejoin({ test: { plan, clock }, observer }: RunContext): Promise<void> {
  const waitMs = Math.max(rejoining.minMs, rejoining.elections * (plan.electionMs ?? 0));
  observer.restFor(waitMs);
  await clock.sleep(waitMs);
}

async function listStoppableNodes(context: RunContext): Promise<readonly Node[]> {
  const ids = listFailoverRoles(context.test.plan).flatMap((role) =>
    countMinority(role) > 0 ? role.nodes : [],
  );
  if (ids.length === 0 || !mayStopNodes(context)) return [];
  const exemption = await findExemptionFromRestarts(context);
  if (exemption === undefined) return context.cluster.nodes.filter(({ id }) => ids.includes(id));
  context.waivers.add('dataOnOtherNodes', exemption);
  return [];
}

/** Gives up silently, because the reads then show whether the nodes serve. */
async function waitForLeader(context: RunContext, stopped: Node): Promise<void> {
  const { test, observer } = context;
  const mustElect = assessFailover(context, stopped.id) === 'shown';
  await waitForStep(context, {
    findMissing: async () =>
      isSettledByMajority(await observer.look()) ? null : 'the other nodes had no leader',
    toShortfall: (what) => (mustElect ? { scope: 'cluster', what } : undefined),
    pause: pollIntervalMs,
    timeoutMs: getRestartTimeoutMs(test.plan.world, test.system.traits),
  });
}
