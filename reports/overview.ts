// What the terminal, the page and the Markdown summary say about a run. Every number is read from its results.
import type { Exercised, FaultEffect, IdleNode, Run, RunStats } from '../core/run/run.ts';
import { count, duration, plural } from './format.ts';
import { shorten } from '../core/visible-text.ts';
import { formatErrors, formatInDoubt } from './outcomes.ts';
import { listPeriods } from './run-tables.ts';
import { describeRecovery, describeWaiver } from './waivers.ts';

/** A label and its text. */
export type OverviewRow = readonly [label: string, text: string];

/** Longer lists of nodes are only counted. */
const maxListed = 9;
const maxIdleGroups = 2;
/** The names of the other faults explain themselves. */
const ambushMeaning = ' (faults timed by events such as a write)';

/** Says what a run tested and what it did not try. */
export function listOverview(run: Run): OverviewRow[] {
  const { faults, stats } = run.results;
  const exercised = findExercised(run);
  return omitEmpty([
    ['tested', describeTest(run)],
    ['faults', describeFaults(faults)],
    ['exercised', exercised && describeEvents(exercised)],
    ['recovered', exercised?.longestRecovery && describeRecovery(exercised.longestRecovery)],
    ['idle', exercised && describeIdleNodes(exercised.idleNodes).join('; ')],
    ['not tried', shorten(listUntried(run).join('; '), 3000)],
    ['unclear', describeUnclearOutcome(run)],
    ['overhead', exercised && describeOverhead(run)],
    ['overload', describeOverload(stats)],
    ['messages', describeMessages(stats)],
    ['load', formatShares(stats.shares ?? {}, Infinity)],
    ['in doubt', formatInDoubt(stats)],
  ]);
}

/** Lists what a run did not test, each with its reason in parentheses. */
export function listUntried(run: Run): string[] {
  const { notTried = [], waived = [] } = findExercised(run) ?? {};
  return [...notTried, ...waived.map((waiver) => describeWaiver(waiver))];
}

/** Lists the reasons to doubt the client or the figures of a run. */
export function listDoubts(run: Run): string[] {
  const idle = describeIdleNodes(findExercised(run)?.idleNodes ?? []);
  const others = [describeUnclearOutcome(run), describeOverload(run.results.stats)];
  return [...idle, ...others].filter((text) => text !== '');
}

/** Lists the rows that the top of the page leaves out. */
export function listDetails(run: Run): OverviewRow[] {
  const { verdict, faults, stats } = run.results;
  const exercised = findExercised(run);
  const checks = ['baseline', 'recovery'].map((name): OverviewRow => {
    const part = verdict.parts?.find(({ checker }) => checker === name);
    return [name, part?.valid === 'valid' ? shorten(part.summary, 400) : ''];
  });
  return omitEmpty([
    ['at risk', describeRisk(faults)],
    ['served by', exercised && formatShares(exercised.nodes)],
    ...checks,
    ['outcomes', formatErrors(stats)],
  ]);
}

function omitEmpty(rows: readonly (readonly [string, string | undefined])[]): OverviewRow[] {
  return rows.filter((row): row is OverviewRow => row[1] !== undefined && row[1] !== '');
}

/** After a failed baseline no client has run. */
function findExercised({ results: { exercised } }: Run): Exercised | undefined {
  return Object.keys(exercised?.operations ?? {}).length === 0 ? undefined : exercised;
}

/** Names the workload, the system and the size of the test. */
export function describeTest({ plan, results: { stats } }: Run): string {
  const size = `${plural(plan.nodes, 'node')}, ${plural(plan.concurrency, 'client')}`;
  const time = stats.durationMs > 0 ? ` for ${duration(stats.loadMs ?? stats.durationMs)}` : '';
  return `${shorten(plan.workload, 60)} on ${shorten(plan.system, 60)} (${plan.world}, ${size})${time}`;
}

/** Counts the faults of a run or a campaign: `5 of 6 had an effect: partition 3, kill 2`. */
export function describeFaults(
  faults: readonly (Pick<FaultEffect, 'fault' | 'injected' | 'effective'> &
    Partial<Pick<FaultEffect, 'effects'>>)[],
): string {
  const used = faults.filter(({ injected }) => injected > 0);
  if (used.length === 0) return '';
  const sum = (key: 'injected' | 'effective'): string =>
    count(used.reduce((total, each) => total + each[key], 0));
  const kinds = used.map(
    ({ fault, effective, effects }) =>
      `${shorten(fault, 40)} ${count(effective)}${fault === 'ambush' ? ambushMeaning : ''}${describeEvictions(effects)}`,
  );
  return `${sum('effective')} of ${sum('injected')} had an effect: ${kinds.join(', ')}`;
}

function describeEvictions({ evictedPods, refusedPods }: FaultEffect['effects'] = {}): string {
  if (typeof evictedPods !== 'number' || typeof refusedPods !== 'number') return '';
  return ` (${plural(evictedPods, 'pod')} evicted, ${count(refusedPods)} refused by a budget)`;
}

function describeRisk(faults: readonly FaultEffect[]): string {
  return faults
    .flatMap(({ fault, injected, writesAtRisk }) =>
      writesAtRisk === undefined || injected === 0
        ? []
        : `${plural(writesAtRisk, 'acknowledged write')} from ${shorten(fault, 40)}`,
    )
    .join(', ');
}

/** Groups the nodes whose errors differ only in numbers, such as keys and ports. */
function describeIdleNodes(idleNodes: readonly IdleNode[]): string[] {
  const groups = Map.groupBy(
    idleNodes,
    ({ unserved, error }) => `${unserved.join()} ${error.replaceAll(/\d+/g, '0')}`,
  );
  return [...groups.values()].slice(0, maxIdleGroups).map((group) => {
    const { unserved = [], error = '' } = group[0] ?? {};
    const names = group.map(({ node }) => shorten(node, 40)).sort();
    const who = names.length > maxListed ? plural(names.length, 'node') : names.join(', ');
    return `${who} served no ${unserved.join(' or ')}${error && ` (${shorten(error, 200)})`}`;
  });
}

const evidenceNames = {
  'leader-reports': 'from leader reports',
  'acknowledged-writes': 'from acknowledged writes',
} as const;

function describeEvents(exercised: Exercised): string {
  const { failovers, failoverEvidence, restarts, kubeletRestarts = 0, expectedExits } = exercised;
  const source =
    failovers > 0 && failoverEvidence !== undefined ? ` (${evidenceNames[failoverEvidence]})` : '';
  return [
    ...(failoverEvidence === undefined ? [] : [`${plural(failovers, 'failover')}${source}`]),
    plural(restarts, 'node restart'),
    ...(kubeletRestarts === 0
      ? []
      : [`${plural(kubeletRestarts, 'container restart')} by the kubelet`]),
    ...(expectedExits === 0 ? [] : [plural(expectedExits, 'expected exit')]),
  ].join(', ');
}

/** With a user's client, an unclear outcome is often a mistake that only the error's text reveals. */
function describeUnclearOutcome({ plan, results, history }: Run): string {
  const { unclear } = results.stats.reasons ?? {};
  const isExpected = plan.systemFile === undefined && results.valid !== 'unknown';
  if (unclear === undefined || isExpected) return '';
  for (const event of history.events()) {
    if ('reason' in event && event.reason === 'unclear' && event.error !== undefined) {
      return `${plural(unclear, 'error')} had no certain meaning, such as: ${shorten(event.error, 200)}`;
    }
  }
  return '';
}

/** Without a fault, readers would take the figures for those of the system alone. */
function describeOverhead({ facts: { network }, results: { stats } }: Run): string {
  if (stats.periods?.withoutFaults === undefined) return '';
  if (network === 'namespaces')
    return 'clients reach the nodes through a relay of dtest, which adds latency';
  return network === 'proxies'
    ? "the nodes talk through dtest's proxies, and are faster with --nemesis none"
    : '';
}

function describeOverload(stats: RunStats): string {
  const { unissued } = listPeriods(stats).at(-1) ?? stats;
  if (unissued === 0) return '';
  return `${plural(unissued, 'operation')} due but never sent: no client was free, so latencies are worse than shown`;
}

function describeMessages({ messages, counts }: RunStats): string {
  if (messages === undefined) return '';
  const each = (messages / Math.max(1, counts.ok)).toPrecision(3);
  return `${count(messages)} between the nodes, ${each} per successful operation`;
}

function formatShares(byNode: Readonly<Record<string, number>>, maxNodes = maxListed): string {
  const entries = Object.entries(byNode);
  if (entries.length > maxNodes) return plural(entries.length, 'node');
  const all = entries.reduce((sum, [, own]) => sum + own, 0);
  if (all === 0) return '';
  return entries
    .map(([node, own]) => `${shorten(node, 40)} ${((100 * own) / all).toFixed(1)} %`)
    .join(', ');
}
