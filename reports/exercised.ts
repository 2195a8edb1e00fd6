import type { Exercised, FaultEffect, IdleNode, Run } from '../core/run.ts';
import { count, plural } from './format.ts';
import { shorten } from './markup/visible.ts';

/** A label and its text. */
export type ExercisedRow = readonly [label: string, text: string];

/** Longer lists of operations or nodes are only counted. */
const maxListed = 9;
const maxIdleGroups = 2;

/**
 * Builds the report rows that say what a run tested and what it did not try. Returns an empty list
 * if no client ran or the run was saved without that record.
 */
export function describeExercised({ results }: Pick<Run, 'results'>): ExercisedRow[] {
  const { exercised, verdict } = results;
  if (exercised === undefined) return [];
  const { operations, nodes, idleNodes, notTried } = exercised;
  // After a failed baseline no client has run.
  if (Object.keys(operations).length === 0) return [];
  const checks = ['baseline', 'recovery'].map((name): ExercisedRow => {
    const part = verdict.parts?.find(({ checker }) => checker === name);
    return [name, part?.valid === 'valid' ? shorten(part.summary, 400) : ''];
  });
  const rows: ExercisedRow[] = [
    ['exercised', describeEvents(exercised)],
    ['elections', describeElections(results.faults)],
    ['at risk', describeRisk(results.faults)],
    ['succeeded', `${listCounts(operations, 'operation kind')} (in all phases)`],
    ['served by', [listCounts(nodes, 'node'), ...describeIdleNodes(idleNodes)].join('; ')],
    ...checks,
    ['not tried', shorten(notTried.join('; '), 1500)],
  ];
  return rows.filter(([, text]) => text !== '');
}

/** The situations that ambushes on real nodes count, each as a noun and what happened to it. */
const situations = [
  ['isolatedNewLeaders', 'leader', 'cut off just after winning'],
  ['bareMajorities', 'leader', 'with a bare majority'],
  ['voterRestarts', 'restart', 'of the voters'],
  ['lateVotes', 'candidate', 'given late votes'],
  ['lateAcks', 'leader', 'given late acknowledgments'],
  ['idleLeaders', 'idle leader', 'deposed and read'],
] as const;

function describeElections(faults: readonly FaultEffect[]): string {
  const { effects = {} } = faults.find(({ fault }) => fault === 'ambush') ?? {};
  if (effects.isolatedLeaders === undefined) return '';
  return situations
    .map(([name, noun, what]) => `${plural(Number(effects[name] ?? 0), noun)} ${what}`)
    .join(', ');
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

function listCounts(counts: Readonly<Record<string, number>>, noun: string): string {
  const entries = Object.entries(counts);
  if (entries.length > maxListed) return plural(entries.length, noun);
  return entries.map(([name, total]) => `${shorten(name, 40)} ${count(total)}`).join(', ');
}
