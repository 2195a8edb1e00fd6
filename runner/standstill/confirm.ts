import { getNodeKind, recoveryStepMs } from '../../core/cluster/world-traits.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { ObservedOutage } from '../findings/observation.ts';
import type { MainPhase } from '../phases/main-phase.ts';
import { RecoveryWait } from '../phases/outages/long-wait.ts';
import { observeOutages } from '../phases/outages/report.ts';
import type { StartedCluster } from '../phases/start-cluster.ts';
import { type ResumeResult, resumeWorkload } from '../phases/resume.ts';
import { addEvidence, listExchanges } from './report.ts';
import { type Standstill, getStandstillLimitMs } from './service-tracker.ts';
import type { WatchContext } from './watch.ts';

/** A simulated cluster gets as long as for two steps of the recovery check, and a program also the long wait. */
const simulatedTimeoutMs = 2 * recoveryStepMs;

export type StandstillContext = WatchContext & Pick<StartedCluster, 'logs'>;

export interface Confirmation {
  /** Present if the standstill has lasted. */
  readonly outages?: readonly ObservedOutage[];
  /** Present if the workload was continued. */
  readonly resumed?: ResumeResult | undefined;
}

/** If the main phase has ended at a standstill, continues the workload until that is over or has lasted. */
export async function confirmStandstill(
  run: StandstillContext,
  { driver, standstills }: MainPhase,
): Promise<Confirmation> {
  const { test, recorder, workers, meter, earlyStop } = run;
  const suspected = standstills.find();
  if (suspected === undefined && standstills.endedAt === undefined) return {};
  const kind = getNodeKind(test.plan);
  const limitMs = getStandstillLimitMs(test);
  const measureMs = ({ sinceNs }: Standstill): number => (recorder.nowNs() - sinceNs) / 1e6;
  using longWait = kind === 'real' ? undefined : new RecoveryWait(run);
  const context = { ...run, longWait };
  let resumed: ResumeResult | undefined;
  let found = standstills.endedAt;
  if (found === undefined && suspected !== undefined) {
    meter.say('waiting for the cluster, which has stopped serving without a fault');
    resumed = await resumeWorkload(context, driver, {
      stage: 'resume',
      sinceNs: suspected.sinceNs + 1,
      timeoutMs: kind === 'real' ? limitMs - measureMs(suspected) : simulatedTimeoutMs,
      isPending: () => standstills.find() !== undefined,
    });
    const lasting = standstills.find();
    // The listed operations of a replay may end a little sooner than those of the original.
    const minMs = test.plan.operations === undefined ? limitMs : limitMs / 2;
    if (lasting !== undefined && measureMs(lasting) >= minMs) found = lasting;
  }
  if (found === undefined) return { resumed };

  await workers.awaitLateResponses(AbortSignal.abort());
  const seconds = Math.round(measureMs(found) / 1000);
  const { op = 'operation', node, sinceNs } = found;
  const signature = node === undefined ? signatures.clusterStandstill : signatures.nodeStandstill;
  const symptom = node === undefined ? `no ${op} succeeded` : `${node} answered no request`;
  const summary = `${signature}: from ${(sinceNs / 1e9).toFixed(1)} s on, ${symptom} for ${seconds} s`;
  const startNs = test.clock.nowNs() - measureMs(found) * 1e6;
  const exchanges = listExchanges(recorder.history(), found, run.start.baselineSuccesses);
  const isWaitOver = kind === 'protocol' ? !earlyStop.signal.aborted : longWait?.isOver === true;
  const report = {
    scope: node === undefined ? 'cluster' : 'node',
    occasion: { form: 'standstill' },
    signature,
    summary,
    isWaitOver,
  } as const;
  const outages = await observeOutages(context, report);
  const described = outages.map((outage) => addEvidence(outage, { ...exchanges, startNs }, run));
  return { outages: await Promise.all(described) };
}
