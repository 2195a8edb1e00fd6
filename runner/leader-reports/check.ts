import { hasDataDirectory } from '../../core/cluster/real-node.ts';
import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { findRespondingNode } from '../../core/history/history.ts';
import { readOperations } from '../../core/history/read-history.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import {
  type JudgedVerdict,
  reportMissingEvidence,
  sortByStatus,
  summarizeFindings,
} from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import type { Circumstances } from '../findings/observation.ts';
import { type IncarnationSpan, listIncarnationSpans } from '../verdict/incarnation-spans.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import type { Test } from '../test.ts';
import { type Conflict, type Update, listConflicts, mayHaveConflicts } from './conflicts.ts';
import { ReportLog } from './report-log.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Evidence } from '../../core/verdict/evidence.ts';

const checker = 'leader-reports';

/** The invariants of a simulated bundled system see every step, so its reports are not compared. */
function isLeftToInvariants(plan: Test['plan'], driver: Test['system']['driver']): boolean {
  return driver.reportsLeader !== true && getNodeKind(plan) === 'protocol';
}

/** Creates the log of a system whose `leader` reports are evidence. Returns undefined for any other. */
export function createReportLog({ plan, system: { driver, traits } }: Test): ReportLog | undefined {
  const { reportsLeader = false } = driver;
  if (isLeftToInvariants(plan, driver)) return undefined;
  return (traits.hasUniqueTerms ?? reportsLeader) ? new ReportLog(traits.leaderReports) : undefined;
}

/**
 * Checks the reports so far: a term has at most one leader, and equal applied indexes have equal
 * hashes (Ongaro and Ousterhout 2014, Election Safety and State Machine Safety). A term may fall,
 * because a node can crash before it has saved one. Resolves with undefined if nothing was checked.
 */
export async function checkLeaderReports(
  context: RunContext,
  { isHealthy = false } = {},
): Promise<JudgedVerdict | undefined> {
  const { reports } = context.observer;
  if (reports === undefined) return undefined;
  // The workload `leader` has the same reports in its history.
  const isInHistory = context.test.workload.operations.includes('leader');
  const all = mayHaveConflicts(reports) ? await judgeConflicts(context, reports) : [];
  const judged = sortByStatus(all).filter(({ kind }) => kind !== 'two-leaders' || !isInHistory);
  const findings = [
    ...judged,
    ...(isHealthy && !isInHistory ? listMissingComparisons(reports) : []),
    ...listChangingShards(context.observer.statusSamples),
  ];
  return summarizeFindings(checker, findings) ?? (isInHistory ? undefined : summarize(reports));
}

const descriptions = {
  'two-leaders': {
    anomaly: 'two leaders',
    signature: signatures.twoLeaders,
    advice:
      'If two nodes may lead with the same number, as in one round of Paxos, report the whole ballot as the term, or no term. If they lead different groups, report `shard`.',
  },
  'diverged-replicas': {
    anomaly: 'diverged replicas',
    signature: signatures.divergedReplicas,
    advice:
      'The hash must cover only replicated state, in a fixed order, and be read together with the index.',
  },
} as const;

async function judgeConflicts(
  context: RunContext,
  reports: ReportLog,
): Promise<JudgedObservation[]> {
  const circumstances = getCircumstances(context);
  const incarnations = await listIncarnationSpans(context.cluster.nodes, context.recorder.nowNs);
  const memoryLostNs = (await isDurable(context))
    ? Infinity
    : findFirstRestartNs(incarnations, circumstances);
  const updates = { [Symbol.iterator]: () => readUpdates(context) };
  return listConflicts(reports, { updates, incarnations }).map((conflict) => {
    const { kind, summary, atNs } = conflict;
    const judgment = judge({ ...conflict, wasMemoryLost: memoryLostNs <= atNs }, circumstances);
    const { signature } = descriptions[kind];
    const evidence = judgment.status === 'violation' && { evidence: describeViolation(conflict) };
    return { kind, signature, summary, atNs, ...evidence, ...judgment };
  });
}

function* readUpdates({ test, recorder }: RunContext): Generator<Update> {
  const reads = listReads(test.workload.reads);
  for (const operation of readOperations(recorder.history())) {
    const { invoke, complete } = operation;
    const node = findRespondingNode(operation);
    if (complete?.phase !== 'ok' || node === undefined || !isUpdate(invoke, reads)) continue;
    yield { node, invokedNs: invoke.timeNs, completedNs: complete.timeNs };
  }
}

/** If dtest cannot see the processes, any fault that is not one of the network may have restarted one. */
function findFirstRestartNs(
  incarnations: readonly IncarnationSpan[],
  { windows, nemeses }: Circumstances,
): number {
  if (incarnations.length > 0) return Math.min(...incarnations.map(({ endNs }) => endNs));
  const first = windows.find(({ fault }) => {
    const { setsCuts, impairsLinks } = nemeses.get(fault)?.requires ?? {};
    return setsCuts !== true && impairsLinks !== true;
  });
  return first?.beginNs ?? Infinity;
}

function describeViolation({ kind, reports }: Conflict): Evidence {
  const { anomaly, advice } = descriptions[kind];
  const [, { node, timeNs: atNs }] = reports;
  return { kind: 'reports', reports, advice, site: { anomaly, node, atNs } };
}

function listMissingComparisons({ shards }: ReportLog): JudgedObservation[] {
  const replicated = [...shards.values()].filter(({ nodesWithHashes }) => nodesWithHashes.size > 1);
  if (replicated.length === 0 || replicated.some(({ comparedIndexes }) => comparedIndexes > 0))
    return [];
  return [
    reportMissingEvidence(
      signatures.hashesNotCompared,
      'the state hashes were not compared, because no two nodes reported the same applied index; report the index in the replicated log, or no hash',
    ),
  ];
}

/** A node may be moved to another shard, but not this often. */
const maxOwnShards = 8;

/** If a counter is taken for the name of a shard, no two leaders are ever in the same one. */
export function listChangingShards(samples: readonly StatusSample[]): JudgedObservation[] {
  const byNode = Map.groupBy(
    samples.flatMap(({ statuses }) => Object.entries(statuses)),
    ([node]) => node,
  );
  const isChanging = [...byNode.values()].some((own) => {
    const names = own.map(([, status]) => Object.keys(status?.shards ?? {}));
    return names.every(({ length }) => length <= 1) && new Set(names.flat()).size > maxOwnShards;
  });
  if (!isChanging) return [];
  return [
    reportMissingEvidence(
      signatures.leadersNotCompared,
      'the leaders were not compared, because the shard of a node kept changing; the last of three fields in `leader` is the shard, so follow an applied index with a hash, or use a function',
    ),
  ];
}

function summarize(reports: ReportLog): JudgedVerdict | undefined {
  const all = [...reports.shards.values()];
  const { terms, hashes: comparedIndexes } = reports.countCompared();
  const hasHashes = all.some(({ nodesWithHashes }) => nodesWithHashes.size > 0);
  if (terms === 0 && !hasHashes) return undefined;
  const summary = [
    ...(terms > 0 ? [`no term had two leaders (terms: ${terms})`] : []),
    ...(hasHashes ? [`no state hashes differed (indexes compared: ${comparedIndexes})`] : []),
  ].join('; ');
  return { checker, valid: 'valid', summary, details: { terms, comparedIndexes } };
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
  return persists.length > 0 ? persists.some((count) => count > 0) : test.system.traits.fullRestart;
}
