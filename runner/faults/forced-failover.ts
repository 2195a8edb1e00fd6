import type { JsonObject } from '../../core/json.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { listFailoverRoles } from '../../core/system/roles.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import { observeStandbyRoles } from '../standbys.ts';
import { type Takeover, areWritersHidden, findWriters, waitForTakeover } from './failover.ts';
import type { ActiveFault } from './injector.ts';
import { areLinksUsed } from './link-use.ts';
import type { FaultLoopOptions, NumberedFault } from './loop-options.ts';
import { isOver, waitUntil, waitOutStandstill } from './triggers.ts';

interface FaultActions {
  /** Resolves with a reason if the fault was not injected. */
  readonly inject: (planned: PlannedFault, id: number) => Promise<ActiveFault | string>;
  readonly heal: (injected: ActiveFault, seen: JsonObject) => Promise<void>;
}

interface ForcedFailover {
  readonly isInjected: boolean;
  /** The node that accepts writes afterwards, if that was observed. */
  readonly writer: NodeId | undefined;
}

/** Both sides serve clients for this long after a takeover, so that they can contradict each other. */
const holdAfterTakeoverMs = 4000;
/** If other nodes acknowledge writes sooner than this, they did not depend on the isolated one. */
const minOutageMs = 500;
export const pauseAfterFailoverMs = 2000;

/**
 * Isolates or kills the node that accepts writes until another node takes over, or until the planned duration
 * is over. If that node had to be guessed and the others carried on, the next candidate follows.
 * If a takeover cannot be observed, every candidate gets an equal share of the time.
 */
export async function forceFailover(
  { id, planned }: NumberedFault,
  options: FaultLoopOptions,
  { inject, heal }: FaultActions,
): Promise<ForcedFailover> {
  const { clock, cluster, observer, recorder, signal } = options;
  await waitUntil(planned.atMs, options);
  await waitOutStandstill(options);
  const nodes = cluster.nodes.map((node) => node.id);
  const quorums = listFailoverRoles({ nodes: nodes.length, roles: options.traits.roles });
  const { candidates, isLeader } = await findWriters(
    quorums.flatMap((role) => role.nodes),
    options,
  );
  const forced = (await isCutFutile(options))
    ? { ...planned, kind: 'kill', variant: 'leader' }
    : planned;
  // The search for the writers takes time.
  await waitOutStandstill(options);
  const endNs = recorder.nowNs() + planned.durationMs * 1e6;
  const remainingMs = (): number => Math.max(0, (endNs - recorder.nowNs()) / 1e6);
  let writer: NodeId | undefined;
  for (const [turn, node] of candidates.entries()) {
    if (isOver(signal) || remainingMs() === 0) return { isInjected: turn > 0, writer };
    const variant = forced.kind === 'partition' ? 'isolate-one' : 'one';
    const aimed = isLeader ? forced : { ...forced, variant, nodes: [node] };
    const before = observer.statusSamples.at(-1);
    // Further isolations are not in the plan, and take the ids after its last.
    const injected = await inject(aimed, turn === 0 ? id : options.faults.length + turn - 1);
    if (typeof injected === 'string') return { isInjected: turn > 0, writer };
    if (!isLeader && areWritersHidden(options)) {
      await clock.sleep(remainingMs() / (candidates.length - turn), signal);
      await heal(injected, {});
      continue;
    }
    const startNs = recorder.nowNs();
    const [target = node] = injected.fault.targets;
    let takeover: Takeover | null = null;
    try {
      takeover = await waitForTakeover({ node: target, isLeader, nodes, before }, endNs, options);
      await clock.sleep(Math.min(holdAfterTakeoverMs, remainingMs()), signal);
    } finally {
      const failover = takeover ?? { to: null, afterMs: (recorder.nowNs() - startNs) / 1e6 };
      await heal(injected, { failover: { ...failover } });
    }
    writer = takeover?.to ?? target;
    if (takeover === null || takeover.afterMs >= minOutageMs) break;
    if (turn + 1 < candidates.length) await clock.sleep(pauseAfterFailoverMs, signal);
  }
  return { isInjected: true, writer };
}

/** A standby that shares only storage with its primary does not notice a partition. */
async function isCutFutile(options: FaultLoopOptions): Promise<boolean> {
  if (observeStandbyRoles(options).length === 0 || !options.nemeses.has('kill')) return false;
  return !(await areLinksUsed(options.cluster.network));
}
