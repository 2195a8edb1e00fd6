// Examines a healthy, connected majority that has acknowledged no update since a handover.
//
// The cut stays in place, and the quorum gets the same long wait as a healed cluster. If it still does
// not serve, that alone proves no bug. Some systems remove an unreachable node from their quorum, or
// keep their data on only some nodes, and then rightly wait for the nodes outside. An experiment tells
// the two apart: if the same nodes serve after a restart, they were enough, and were only stuck.
import { hasQuiescence } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { QuorumCut } from '../../../core/faults/run-control.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import type { QuorumProgress } from '../../faults/quorum-progress.ts';
import type { ObservedOutage } from '../../findings/observation.ts';
import type { RunContext } from '../../run-context.ts';
import { mustKeepData } from '../stored-data.ts';
import { demandUpdate } from './demand-update.ts';
import { whileStopped } from './late-faults.ts';
import { RecoveryWait } from './long-wait.ts';
import { observeOutages } from './report.ts';

/** Resolves with undefined if no quorum owes an update, if it serves after all, or if `ended` aborts, which heals the cut. */
export async function findStalledQuorum(
  run: RunContext,
  progress: QuorumProgress | undefined,
  ended: AbortSignal,
): Promise<ObservedOutage | undefined> {
  const cut = ended.aborted ? undefined : await progress?.holdStalledQuorum();
  if (cut === undefined) return undefined;
  // Progress is due only while messages arrive in time.
  if (hasQuiescence(run.cluster)) run.cluster.calm();
  const outage = await waitForUpdate(run, cut);
  if (outage?.seen.form !== 'after-handover' || outage.seen.wait !== 'outlasted') return undefined;
  const isCured = !ended.aborted && (await servesAfterRestart(run, cut));
  if (ended.aborted) return undefined;
  if (!isCured) return outage;
  return {
    ...outage,
    seen: { ...outage.seen, hasServedAfterRestart: true },
    summary: `${outage.summary}; they did once dtest had restarted them`,
  };
}

async function waitForUpdate(
  run: RunContext,
  { quorum, outside }: QuorumCut,
): Promise<ObservedOutage | undefined> {
  using longWait = new RecoveryWait(run);
  const context = { ...run, longWait };
  const asked = new Set<NodeId>();
  const error = await demandUpdate(context, outside, (node) => asked.add(node));
  if (error === null || quorum.some((node) => !asked.has(node))) return undefined;
  const seconds = Math.round(longWait.elapsedMs / 1000);
  const outages = await observeOutages(context, {
    scope: 'cluster',
    occasion: { form: 'after-handover', hasServedAfterRestart: false },
    signature: signatures.stalledQuorum,
    summary: `with ${outside.join(' and ')} cut off, ${quorum.join(' and ')} were running and connected, but acknowledged no update for ${seconds} s (the last error on ${error})`,
  });
  return outages.at(-1);
}

async function servesAfterRestart(run: RunContext, cut: QuorumCut): Promise<boolean> {
  if (!(await mustKeepData(run))) return false;
  for (const node of run.cluster.nodes.filter(({ id }) => cut.quorum.includes(id))) {
    const why = 'to see whether the majority then serves';
    await whileStopped(run, { node, why }, () => Promise.resolve());
  }
  return (await demandUpdate(run, cut.outside)) === null && !run.earlyStop.signal.aborted;
}
