// Decides whether each fault had an effect. A run whose faults changed nothing is vacuous: it says
// nothing about how the system behaves under faults.

import type { ImpairmentCounts } from '../../core/cluster/cluster.ts';
import type { History } from '../../core/history/history.ts';
import type { JsonObject } from '../../core/json.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { sumTallies } from '../../core/cluster/real-node.ts';
import type { FaultEffect } from '../../core/run/run.ts';
import { classifyBlockedTraffic } from './blocked-traffic.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { findUnaskedSide } from './partition-sides.ts';
import { type FaultWindow, covers, listFaultWindows } from '../faults/fault-windows.ts';
import { type FaultKinds, blocksPeers, getEvidence } from '../../core/faults/fault-evidence.ts';
import { nameSome } from '../../core/simulation/simulator-limits.ts';
import type { Monitoring } from '../monitor.ts';
import { findLeader, findMembers } from '../observer.ts';
import { listShardSeries } from '../shards.ts';
import { type RiskCounter, createRiskCounter } from './writes-at-risk.ts';
import {
  type NodeTraffic,
  type Traffic,
  listOverlapping,
  measureTraffic,
  sumTraffic,
} from './fault-traffic.ts';

/** What a run recorded. */
export interface Observations extends Monitoring {
  readonly history: History;
  readonly statusSamples: readonly StatusSample[];
  readonly facts?: JsonObject;
}

export interface FaultAssessment {
  /** One entry for each requested kind. */
  readonly faults: readonly FaultEffect[];
  /** The individual faults that had an effect. */
  readonly effective: readonly FaultWindow[];
}

export interface AssessmentOptions {
  readonly nemeses: FaultKinds;
  /** The requested kinds of faults. */
  readonly kinds: readonly string[];
  /**
   * In the simulator a fault cannot miss its target, and a run needs only one effective kind, so the
   * symptoms of overlapping faults are not told apart.
   */
  readonly isSimulated: boolean;
  /** The workload's read operations, if they are not named `read`. */
  readonly reads?: readonly string[] | undefined;
  /** The nodes that a partition must not leave without requests. Default: none. */
  readonly clientNodes?: readonly NodeId[] | undefined;
  /** When updates became visible, if the guarantee is eventual. */
  readonly progressNs?: readonly number[] | undefined;
}

/** Assesses the effect of each fault, compared with the periods without faults. */
export function assessFaults(
  observations: Observations,
  options: AssessmentOptions,
): FaultAssessment {
  const { nemeses, kinds, isSimulated } = options;
  const windows = listFaultWindows(observations.history);
  const traffic = measureTraffic(observations.history, windows, isSimulated);
  const countAtRisk = createRiskCounter(observations.history, windows, options);
  const run: RunRecord = { ...observations, ...options, windows, traffic, countAtRisk };
  const effective: FaultWindow[] = [];
  const faults = kinds.map((kind): FaultEffect => {
    const all = windows.filter((window) => window.fault === kind && !window.isCheck);
    const injected = all.filter((window) => window.activeNs !== undefined);
    const results = injected.map((window) => assessFault(window, run));
    const own = injected.filter((_, at) => results[at]?.isEffective === true);
    const whyNoEffect =
      results.find((result) => result.whyNoEffect !== undefined)?.whyNoEffect ??
      all.find(({ error }) => error !== undefined)?.error;
    effective.push(...own);
    return {
      fault: kind,
      injected: injected.length,
      failed: all.length - injected.length,
      effective: own.length,
      ...(getEvidence(nemeses, kind).endangers ? { writesAtRisk: countAtRisk(own) } : {}),
      effects: sumTallies(injected.map((window) => ({ ...measureChanges(window, run) }))),
      ...(own.length > 0 || whyNoEffect === undefined ? {} : { whyNoEffect }),
    };
  });
  return { faults, effective };
}

interface RunRecord extends Observations, AssessmentOptions {
  readonly windows: readonly FaultWindow[];
  readonly traffic: Traffic;
  readonly countAtRisk: RiskCounter;
}

/** Whether one fault had an effect. */
interface Effect {
  readonly isEffective: boolean;
  /** Set if there is a specific reason why it had none. */
  readonly whyNoEffect?: string;
}

function createNoEffect(whyNoEffect: string): Effect {
  return { isEffective: false, whyNoEffect };
}

function assessFault(window: FaultWindow, run: RunRecord): Effect {
  const whyMissed =
    whyNoDataAtRisk(window, run) ?? whyNothingStruck(window) ?? whySystemWasStalled(window, run);
  if (whyMissed !== undefined) return createNoEffect(whyMissed);
  const effect = assessCounters(window, run) ?? { isEffective: hasSymptoms(window, run) };
  const whyUnasked = effect.isEffective ? whySideWasUnasked(window, run) : undefined;
  return whyUnasked === undefined ? effect : createNoEffect(whyUnasked);
}

function whyNoDataAtRisk(window: FaultWindow, run: RunRecord): string | undefined {
  const { fault, hasData } = window;
  const elsewhere = hasData === undefined ? [] : listDataElsewhere(window, run);
  if (elsewhere.length > 0) {
    return `the node wrote to ${nameSome(elsewhere)}, which no disk fault reaches. Mount a volume there, or declare files that hold no data in \`logs\``;
  }
  if (hasData === false) {
    return "the node's volume held no data. Store the data in `dataDir`, or in a named volume of the Compose service";
  }
  if (getEvidence(run.nemeses, fault).endangers !== undefined && run.countAtRisk([window]) === 0) {
    return 'no acknowledged write was at risk. Inject it later in the run, after writes have succeeded';
  }
  return undefined;
}

/** These faults count what they struck, and a count of zero has a known cause. */
function whyNothingStruck({ tally, struck }: FaultWindow): string | undefined {
  if (tally?.evictedPods === 0) {
    return 'a PodDisruptionBudget refused every eviction. Does it allow any disruption while all pods are ready?';
  }
  if (tally?.faultedStatements === 0) {
    return 'the proxies saw no statement to which it applies. Nodes must call other roles at the addresses in `roles` or `nodes`, without TLS';
  }
  if (tally?.failedCalls === 0 && tally.slowCalls === 0) {
    return 'the node made no call that it could fail or delay. Raise --rate, or --nemesis-interval for longer faults';
  }
  if (struck === 0) {
    return 'the events that it waited for did not occur. Run longer, or add another kind of fault';
  }
  return undefined;
}

/** Judges by counts taken where the fault acts. Returns undefined if the world has none for it. */
function assessCounters(window: FaultWindow, run: RunRecord): Effect | undefined {
  const { fault, tally, dropped, impaired } = window;
  if (tally !== null)
    return { isEffective: hasPositiveCount(tally) || haveTargetsSuffered(window, run) };
  const { counter } = getEvidence(run.nemeses, fault);
  if (counter === 'cut-links' && !run.isSimulated) return assessPartition(window, run);
  if ((counter === 'cut-links' || counter === 'cut-clients') && dropped !== null) {
    // All cuts share one counter.
    const isShared = findOverlapping(window, run).some((other) =>
      blocksPeers(run.nemeses, other.fault),
    );
    return { isEffective: dropped > 0 && (!isShared || haveTargetsSuffered(window, run)) };
  }
  if (counter === 'impairments' && impaired !== null)
    return { isEffective: hasPositiveCount(impaired) };
  return window.reportsEffect ? { isEffective: true } : undefined;
}

/** What clients and status requests saw is the last resort. */
function hasSymptoms(window: FaultWindow, run: RunRecord): boolean {
  if (run.isSimulated) return hasPositiveCount(measureChanges(window, run));
  return hasPositiveCount(measureOwnSymptoms(window, run)) || haveTargetsGoneSilent(window, run);
}

/** A partition that blocks traffic has still tested nothing on a side that nobody asked. */
function whySideWasUnasked(window: FaultWindow, run: RunRecord): string | undefined {
  const { nemeses, history, clientNodes } = run;
  if (clientNodes === undefined || !blocksPeers(nemeses, window.fault)) return undefined;
  const side = findUnaskedSide(window, history, clientNodes);
  if (side === undefined) return undefined;
  return `no client sent a request to ${nameSome(side)} while the links were cut. Use more clients, a higher --rate or a shorter --timeout`;
}

function listDataElsewhere({ targets }: FaultWindow, { dataElsewhere }: RunRecord): string[] {
  return [...new Set(targets.flatMap((node) => dataElsewhere?.get(node) ?? []))];
}

/** A process of a job that has yet to recover does no work, and a fault that stops it interrupts none. */
function whySystemWasStalled({ fault, beginNs }: FaultWindow, run: RunRecord): string | undefined {
  const { progressNs, windows, nemeses, isSimulated } = run;
  if (progressNs === undefined || isSimulated) return undefined;
  if (getEvidence(nemeses, fault).restartsWith !== 'intact') return undefined;
  // Faults that overlap are meant to act together.
  const previous = windows.findLast(
    ({ activeNs, healNs = Infinity }) => activeNs !== undefined && healNs <= beginNs,
  );
  if (previous === undefined) return undefined;
  const hasProgressed = progressNs.some(
    (timeNs) => timeNs > (previous.activeNs ?? 0) && timeNs <= beginNs,
  );
  if (hasProgressed) return undefined;
  return 'no update had become visible since the previous fault, so the system was still down. Leave more time between the faults';
}

/** Only proxies can miss traffic between nodes. Otherwise there was none. */
function adviseOnIdleLinks({ facts }: RunRecord): string {
  return facts?.networkFallback === undefined
    ? 'If the nodes are stateless replicas, describe them and their database in `roles`'
    : 'If the nodes use UDP or advertise their own addresses, and `dtest doctor` finds no network namespaces, follow its advice, or use an image and --world docker';
}

function assessPartition(window: FaultWindow, run: RunRecord): Effect {
  const { links, incarnations, windows } = run;
  if (links?.error !== undefined) return createNoEffect('what it blocked is unknown');
  if (links !== undefined && incarnations !== undefined) {
    const blocked = classifyBlockedTraffic(window, { ...links, incarnations, windows });
    if (blocked === 'flowing') return { isEffective: true };
    if (blocked === 'bypassed') {
      return createNoEffect(
        'nodes connected to each other directly, bypassing the proxies that cut links. Give them network namespaces (`dtest doctor` says how), or an image and --world docker',
      );
    }
    const what =
      blocked === 'nothing'
        ? 'no traffic was blocked'
        : 'the only blocked traffic was that of a node that was down or reconnecting after a restart';
    return createNoEffect(`${what}. ${adviseOnIdleLinks(run)}`);
  }
  if (window.dropped !== null) return { isEffective: window.dropped > 0 };
  // An existing cluster has no packet counters.
  const { slowOperations: _, ...symptoms } = measureOwnSymptoms(window, run);
  const hasStall = run.traffic.during(window).own.some(({ stalled }) => stalled > 0);
  if (hasStall || hasPositiveCount(symptoms)) return { isEffective: true };
  return createNoEffect(
    'dtest cannot count packets here, and saw no error, stall or change of leader that another fault does not explain',
  );
}

function hasPositiveCount(counts: object): boolean {
  return Object.values(counts).some((count: number) => count > 0);
}

function findOverlapping(window: FaultWindow, run: RunRecord): FaultWindow[] {
  return run.isSimulated ? [] : listOverlapping(window, run.windows);
}

/** Leaves out the operations and status samples that an overlapping fault may have affected. */
function measureOwnSymptoms(window: FaultWindow, run: RunRecord): Symptoms {
  // Status samples are compared with each other, so a change cannot be attributed after a gap.
  const firstOverlapNs = Math.min(...findOverlapping(window, run).map(({ beginNs }) => beginNs));
  const statusSamples =
    firstOverlapNs > window.beginNs
      ? run.statusSamples.filter(({ timeNs }) => timeNs < firstOverlapNs)
      : [];
  return measureSymptoms(window, run.traffic.during(window).own, { ...run, statusSamples });
}

function haveTargetsSuffered(window: FaultWindow, run: RunRecord): boolean {
  // `unreachable` is assessed here only if a partition overlaps it, which would leave no operations.
  const cutsClients = getEvidence(run.nemeses, window.fault).counter === 'cut-clients';
  const nodes = run.traffic.during(window)[cutsClients ? 'all' : 'own'];
  const targets = nodes.filter(({ node }) => node !== undefined && window.targets.includes(node));
  return hasPositiveCount(measureSymptoms(window, targets, { ...run, statusSamples: [] }));
}

function haveTargetsGoneSilent(window: FaultWindow, run: RunRecord): boolean {
  const otherTargets = findOverlapping(window, run)
    .filter(({ fault }) => !blocksPeers(run.nemeses, fault))
    .flatMap(({ targets }) => targets);
  return run.statusSamples
    .filter(({ timeNs }) => covers(window, timeNs))
    .flatMap(listSilentNodes)
    .some((node) => window.targets.includes(node) && !otherTargets.includes(node));
}

/** Counts the errors of each node, or in the simulator of the cluster, that has over twice its normal number. */
function countExcessErrors(nodes: readonly NodeTraffic[], run: RunRecord): number {
  const { normal } = run.traffic;
  const groups = run.isSimulated ? [nodes] : nodes.map((each) => [each]);
  let excess = 0;
  for (const group of groups) {
    const own = run.isSimulated ? undefined : normal.find(({ node }) => node === group[0]?.node);
    const usual = own === undefined ? normal : [own];
    const ratio = sumTraffic(usual, 'errors') / Math.max(1, sumTraffic(usual, 'operations'));
    const errors = sumTraffic(group, 'errors');
    if (errors > 2 * ratio * sumTraffic(group, 'operations')) excess += errors;
  }
  return excess;
}

/** What clients and status requests showed during a fault, beyond what is normal. */
interface Symptoms {
  readonly errors: number;
  readonly slowOperations: number;
  readonly leaderChanges: number;
  readonly termChanges: number;
  readonly memberChanges: number;
  readonly silentNodes: number;
}

/** Any machine has up to this ratio of slow operations without a fault. */
const normalSlowRatio = 0.01;

function measureSymptoms(
  window: FaultWindow,
  during: readonly NodeTraffic[],
  run: RunRecord,
): Symptoms {
  const { statusSamples } = run;
  const slow = sumTraffic(during, 'slow');
  const seen = statusSamples.filter(({ timeNs }) => covers(window, timeNs));
  const before = statusSamples.filter(({ timeNs }) => timeNs < window.beginNs).slice(-1);
  const all = [...before, ...seen];
  return {
    errors: countExcessErrors(during, run),
    slowOperations: slow > normalSlowRatio * sumTraffic(during, 'operations') ? slow : 0,
    leaderChanges: countChangesByShard(all, findLeader),
    termChanges: countChangesByShard(all, findHighestTerm),
    memberChanges: countChanges(all.map((statusSample) => findMembers(statusSample)?.join())),
    silentNodes: new Set(seen.flatMap(listSilentNodes)).size,
  };
}

/** Returns everything that changed during a fault, whatever caused it. */
function measureChanges(
  window: FaultWindow,
  run: RunRecord,
): Symptoms & ImpairmentCounts & { readonly dropped: number } {
  return {
    ...measureSymptoms(window, run.traffic.during(window).all, run),
    dropped: window.dropped ?? 0,
    ...(getEvidence(run.nemeses, window.fault).counter === 'impairments' ? window.impaired : {}),
    ...window.tally,
  };
}

/** Counts how often a value differs from the previous one. Skips values that are not known. */
export function countChanges(values: readonly unknown[]): number {
  const known = values.filter((value) => value !== undefined);
  return known.filter((value, at) => at > 0 && value !== known[at - 1]).length;
}

function countChangesByShard(
  statusSamples: readonly StatusSample[],
  findValue: (statusSample: StatusSample) => unknown,
): number {
  const changes = listShardSeries(statusSamples).map((series) =>
    countChanges(series.map(findValue)),
  );
  return changes.reduce((sum, count) => sum + count, 0);
}

function findHighestTerm({ statuses }: StatusSample): number {
  return Math.max(0, ...Object.values(statuses).map((status) => status?.term ?? 0));
}

function listSilentNodes({ statuses }: StatusSample): string[] {
  return Object.entries(statuses).flatMap(([node, status]) => (status === null ? [node] : []));
}
