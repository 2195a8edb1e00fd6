import { hasDataDirectory } from '../../core/real-node.ts';
import type { Verdict } from '../../core/verdict.ts';
import { getNodeTraits } from '../../core/world-traits.ts';
import { listReads } from '../clients/operation-kinds.ts';
import { listFaultWindows } from '../faults/fault-windows.ts';
import { listLifetimes } from '../monitor.ts';
import type { RunContext } from '../run-context.ts';
import type { Test } from '../test.ts';
import { type Conflict, listConflicts } from './conflicts.ts';
import { ReportLog } from './report-log.ts';

const checker = 'leader-reports';

/** Creates the log of a system whose `leader` reports are evidence. Returns undefined for any other. */
export function createReportLog({ plan, system: { driver, traits } }: Test): ReportLog | undefined {
  const { reportsLeader = false } = driver;
  // The invariants of a bundled system see every step.
  if (!reportsLeader && getNodeTraits(plan).hasVisibleState) return undefined;
  return (traits?.hasUniqueTerms ?? reportsLeader) ? new ReportLog() : undefined;
}

/** Polls idle nodes twice if they report hashes. Under load, they are rarely seen at the same index. */
export async function sampleStates({ observer }: Pick<RunContext, 'observer'>): Promise<void> {
  if (![...(observer.reports?.shards.values() ?? [])].some(({ hasHashes }) => hasHashes)) return;
  await observer.look();
  await observer.look();
}

/**
 * Checks the reports so far: a term has at most one leader, and equal applied indexes have equal
 * hashes (Ongaro and Ousterhout 2014, Election Safety and State Machine Safety). A term may fall,
 * because a node can crash before it has saved one. Resolves with undefined if nothing was checked.
 */
export async function checkLeaderReports(context: RunContext): Promise<Verdict | undefined> {
  const {
    test: { workload },
    observer,
    recorder,
  } = context;
  const { reports } = observer;
  if (reports === undefined) return undefined;
  // The workload `leader` has the same reports in its history.
  const conflicts = listConflicts(reports, recorder.history(), listReads(workload.reads)).filter(
    ({ anomaly }) => anomaly !== 'two leaders' || !workload.operations.includes('leader'),
  );
  const conflict = conflicts.find(({ doubt }) => doubt === undefined) ?? conflicts[0];
  if (conflict === undefined)
    return workload.operations.includes('leader') ? undefined : summarize(reports);
  const excuse = (await findDataLoss(context, conflict.reports[1].timeNs)) ?? conflict.doubt;
  if (excuse === undefined) return createViolation(conflict);
  const caveat = `${conflict.summary}; this proves no violation, because ${excuse}`;
  return {
    checker,
    valid: 'valid',
    summary: 'the reports prove no violation',
    details: { caveat },
  };
}

function summarize({ shards }: ReportLog): Verdict | undefined {
  const all = [...shards.values()];
  const terms = all.reduce((sum, { claims }) => sum + claims.size, 0);
  const comparedIndexes = all.reduce((sum, shard) => sum + shard.comparedIndexes, 0);
  const hasHashes = all.some((shard) => shard.hasHashes);
  if (terms === 0 && !hasHashes) return undefined;
  const summary = [
    ...(terms > 0 ? [`no term had two leaders (terms: ${terms})`] : []),
    ...(hasHashes ? [`no state hashes differed (indexes compared: ${comparedIndexes})`] : []),
  ].join('; ');
  const caveat =
    'the state hashes were not compared, because no two nodes stayed at the same applied index';
  const details = { terms, comparedIndexes, ...(hasHashes && comparedIndexes === 0 && { caveat }) };
  return { checker, valid: 'valid', summary, details };
}

const advice: Readonly<Record<Conflict['anomaly'], string>> = {
  'two leaders':
    'If two nodes may lead with the same number, as in one round of Paxos, report the whole ballot as the term, or no term. If they lead different groups, report `shard`.',
  'diverged replicas':
    'The hash must cover only replicated state, in a fixed order, and be read together with the index.',
};

function createViolation({ anomaly, summary, reports }: Conflict): Verdict {
  const [, { node, timeNs: atNs }] = reports;
  const details = {
    reports: reports.map((report) => ({ ...report })),
    advice: advice[anomaly],
    witness: { anomaly, node, atNs },
  };
  return { checker, valid: 'invalid', summary, details };
}

/** Says why a node may have forgotten a vote or an entry by this time, which can mislead any other node. */
async function findDataLoss(context: RunContext, timeNs: number): Promise<string | undefined> {
  const { test, cluster, recorder, start } = context;
  const faults = listFaultWindows(recorder.history())
    .filter(({ beginNs }) => beginNs <= timeNs)
    .flatMap(({ fault }) => start.nemeses.get(fault) ?? []);
  const damaging = faults.find(
    ({ name, effects, requires }) =>
      (effects?.violatesAssumption !== undefined || requires?.changes === 'files') &&
      test.system.traits?.mustSurvive?.includes(name) !== true,
  );
  if (damaging !== undefined)
    return `the fault "${damaging.name}" is outside the system's assumptions`;
  const lifetimes = await listLifetimes(cluster.nodes, recorder.nowNs);
  const mayHaveRestarted =
    lifetimes.length > 0
      ? lifetimes.some(({ endNs }) => endNs <= timeNs)
      : faults.some(
          ({ requires }) => requires?.setsCuts !== true && requires?.impairsLinks !== true,
        );
  if (!mayHaveRestarted || (await isDurable(context))) return undefined;
  return 'the nodes store no data, and forget it when they restart';
}

/** Whether the nodes save anything. If dtest cannot see their disks, it relies on their definition. */
async function isDurable({ test, cluster, observer }: RunContext): Promise<boolean> {
  const visible = cluster.nodes.filter(hasDataDirectory);
  if (visible.length > 0) {
    return (await Promise.all(visible.map((node) => node.storesData()))).includes(true);
  }
  const persists = observer.statusSamples.flatMap(({ statuses }) =>
    Object.values(statuses).flatMap((status) => status?.counters?.walPersists ?? []),
  );
  return persists.length > 0
    ? persists.some((count) => count > 0)
    : test.system.traits?.fullRestart !== false;
}
