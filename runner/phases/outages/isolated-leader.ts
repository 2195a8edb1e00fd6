// Follows up on a failover that was slow or missing when dtest measured the program.
//
// Random partitions are healed before a missing failover shows, and a system with a fixed primary has
// none by design. But a cluster that replaces a killed leader means to fail over. If it kept a leader
// that was cut off, the run repeats that experiment with a longer wait. The doubt then has its evidence
// in the run, and a replay can confirm a fix.
import { blocksPeers } from '../../../core/faults/fault-evidence.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import { recoverWithRestarts } from '../../faults/restarts.ts';
import { maxWaitMs } from '../../measure-cluster.ts';
import { findLeader, listLeaders } from '../../observer.ts';
import { getRecoveryPolicy } from '../../recovery-policy.ts';
import type { RunContext } from '../../run-context.ts';
import { splitByShard } from '../../shards.ts';
import { waitForStep } from '../wait.ts';
import { collectEvidence } from './evidence.ts';
import { whileIsolated } from './late-faults.ts';
import type { OutageReport } from './report.ts';

const pollIntervalMs = 1000;

/** Adds a doubt to the long wait's outages. Resolves with an outage only if the cluster does not recover afterwards. */
export async function examineFailover(context: RunContext): Promise<OutageReport | undefined> {
  const { plan, nemeses } = context.test;
  const { measuredFailover, faults } = plan;
  if (measuredFailover === undefined || faults.length === 0) return undefined;
  switch (measuredFailover.outcome) {
    case 'slow':
      waiveSlowFailover(context, measuredFailover.afterMs);
      return undefined;
    case 'none':
      context.waivers.add('failover', {
        reason: `none was replaced within ${maxWaitMs / 1000} s when dtest measured the program, as with a fixed primary`,
        remedy: "if it fails over, declare `leaderReports: { term: 'election' }`",
      });
      return undefined;
    case 'only-if-killed':
      // Ambushes cut leaders off too. A run without either claims nothing about the network.
      if (faults.some(({ kind }) => blocksPeers(nemeses, kind) || kind === 'ambush'))
        return isolateLeader(context);
      context.waivers.add('failover', {
        reason: `the run had no partition, although only a killed leader was replaced within ${maxWaitMs / 1000} s when dtest measured the program`,
        remedy: 'add partition to --nemesis',
      });
      return undefined;
  }
}

function waiveSlowFailover({ waivers }: RunContext, afterMs: number): void {
  waivers.add('timelyFailover', {
    reason: `that takes about ${Number((afterMs / 1000).toPrecision(1))} s, which is longer than most faults last`,
    remedy: 'shorten its timeouts, or raise --nemesis-interval and --time',
  });
}

async function isolateLeader(context: RunContext): Promise<OutageReport | undefined> {
  const { test, observer, recorder, meter, earlyStop, longWait } = context;
  const [leader] = listLeaders(await observer.look());
  if (leader === undefined) return undefined;
  meter.say(`waiting for the other nodes to replace ${leader}`);
  const timeoutMs = Math.max(maxWaitMs, getRecoveryPolicy(test).backOffMs);
  await whileIsolated(context, { node: leader, why: 'to see whether it is replaced' }, async () => {
    const startNs = recorder.nowNs();
    const missing = await waitForStep(context, {
      async findMissing() {
        observer.restFor(pollIntervalMs);
        const isLed = [...splitByShard(await observer.look()).values()].every(
          (shard) =>
            findLeader({ ...shard, statuses: { ...shard.statuses, [leader]: null } }) !== undefined,
        );
        return isLed ? null : 'a leader';
      },
      pause: pollIntervalMs,
      timeoutMs,
      signal: earlyStop.signal,
    });
    const elapsedMs = (recorder.nowNs() - startNs) / 1e6;
    if (missing === null && elapsedMs > maxWaitMs) waiveSlowFailover(context, elapsedMs);
    if (missing === null || earlyStop.signal.aborted) return;
    const { stacks } = await collectEvidence(context, { isLasting: false });
    longWait?.outages.push({
      seen: { kind: 'outage', form: 'isolated-leader' },
      signature: signatures.isolatedLeaderKept,
      summary: `the cluster replaces a killed leader, but had no new one ${Math.round(elapsedMs / 1000)} s after ${leader} was cut off`,
      ...(stacks.length > 0 && { log: stacks }),
    });
  });
  // Connections have backed off during this long partition, which is not the system's own time.
  const summary = await recoverWithRestarts({ ...context, recoveryTimer: undefined });
  return summary === null ? undefined : { scope: 'cluster', summary };
}
