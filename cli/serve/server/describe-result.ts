// What the list and the pages show of each kind of result. It is read as the commands read it.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readResults } from '../../../commands/shared/readers/read-results.ts';
import { readTest } from '../../../commands/shared/readers/read-test.ts';
import { decideBench } from '../../../commands/bench/analysis/conditions.ts';
import { benchToSide } from '../../../commands/bench/compare/bench-side.ts';
import { computeMean } from '../../../commands/bench/compare/intervals.ts';
import { isRatio } from '../../../commands/bench/compare/metrics.ts';
import { runMetrics } from '../../../commands/bench/compare/run-side.ts';
import { readBench } from '../../../commands/bench/run/read-bench.ts';
import { parseCombinationFlags } from '../../../commands/campaign/campaign-plan.ts';
import { readCampaignOutcome, readCampaignPlan } from '../../../commands/campaign/read-campaign.ts';
import type { Bench } from '../../../core/run/bench.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { formatCommand } from '../../../commands/explore/inputs.ts';
import { readExploration } from '../../../commands/explore/read-exploration.ts';
import { describeSubjectCell } from '../../../reports/benchmark/cell-labels.ts';
import { averageRounds } from '../../../reports/benchmark/summary.ts';
import { getExplorationOutcome } from '../../../reports/exploration/outcome.ts';
import { plural } from '../../../reports/format.ts';
import { listPeriods } from '../../../reports/run-tables.ts';
import type { ResultKind } from '../../../results/kinds.ts';
import { progressFile } from '../../../results/progress-file.ts';
import type { Plan } from '../../../core/run/run.ts';
import { defaultOf } from '../../../core/options/settings.ts';
import { systems } from '../../../systems/index.ts';
import { type Related, findCampaign, listSavedRuns } from './related.ts';

export interface EntrySummary {
  readonly startedAt: string;
  readonly systems: readonly string[];
  readonly workloads: readonly string[];
  readonly world: string;
  /** What else tells it from other results, such as its seeds and its settings. */
  readonly variant: string;
  /** Null until it is finished. */
  readonly valid: Validity | null;
  /** Absent if it is that of the verdict, or unknown. */
  readonly exitCode?: number | undefined;
  readonly reason: string;
  readonly command: string;
  /** By name. For a benchmark they are keyed by cell and name, such as `raft n3 c64 throughput`. */
  readonly metrics: Readonly<Record<string, number>>;
  /** For a run, the period that its metrics cover, such as `under faults`. */
  readonly period?: string;
  /** For a benchmark, its cells in words, by their IDs. */
  readonly cellLabels?: Readonly<Record<string, string>>;
  readonly related: readonly Related[];
}

export const noSummary: EntrySummary = {
  startedAt: '',
  systems: [],
  workloads: [],
  world: '',
  variant: '',
  valid: null,
  reason: '',
  command: '',
  metrics: {},
  related: [],
};

const describers: Readonly<Record<ResultKind, (path: string) => Promise<Partial<EntrySummary>>>> = {
  run: describeRun,
  campaign: describeCampaign,
  exploration: describeExploration,
  async bench(path) {
    const summary = describeBench(await readBench(path));
    // A benchmark saves its rounds as it goes, and removes this file at its end.
    return existsSync(join(path, progressFile)) ? { ...summary, valid: null } : summary;
  },
};

/** Rejects if the reader of that kind does. */
export async function describeResult(kind: ResultKind, path: string): Promise<EntrySummary> {
  const summary = { ...noSummary, ...(await describers[kind](path)) };
  // The readers check only what every command needs, and one damaged result must not break the list.
  const { workloads, reason, world, variant } = summary;
  if ([...summary.systems, ...workloads, reason, world, variant].every(isText)) return summary;
  throw new Error(`expected a result in ${path}, got one with missing fields`);
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}

async function describeRun(path: string): Promise<Partial<EntrySummary>> {
  const { plan, startedAt, command, facts } = await readTest(path);
  const test = {
    startedAt,
    command,
    systems: [plan.system],
    workloads: [plan.workload],
    world: plan.world,
    variant: describeVariant(plan),
    related: findCampaign(facts),
  };
  const results = await readResults(path);
  if (results === undefined) return test;
  const { valid, exitCode, reason, stats } = results;
  const period = listPeriods(stats).at(-1);
  const figures = period && { metrics: keepFinite(runMetrics(period)), period: period.name };
  return { ...test, valid, exitCode, reason, ...figures };
}

/** The server loads no system file, so it knows only the defaults of the bundled systems. */
function describeVariant({ system, systemFile, settings, seed }: Plan): string {
  const isBundled = systemFile === undefined && Object.hasOwn(systems, system);
  const specs = isBundled ? (systems[system]?.settings ?? []) : [];
  const changed = Object.entries(settings)
    .filter(
      ([name, value]) =>
        !specs.some((spec) => spec.name === name && defaultOf(spec, settings) === value),
    )
    .map(([name, value]) => (name === 'bug' ? `with ${value}` : `${name}=${value}`));
  return [`seed ${seed}`, ...changed].join(', ');
}

async function describeCampaign(path: string): Promise<Partial<EntrySummary>> {
  const { startedAt, command, seeds, combinations } = await readCampaignPlan(path);
  const listFlags = (name: string): string[] =>
    listDistinct(combinations.flatMap((each) => parseCombinationFlags(each).get(name) ?? []));
  const outcome = await readCampaignOutcome(path);
  return {
    startedAt,
    command,
    systems: listDistinct(outcome?.systems ?? listFlags('system')),
    workloads: listDistinct(combinations.map(({ workload }) => workload)),
    world: listFlags('world').join(', ') || 'sim',
    variant: `seeds ${seeds}`,
    ...(outcome && { valid: outcome.valid, exitCode: outcome.exitCode, reason: outcome.reason }),
    related: listSavedRuns(outcome?.examples ?? []),
  };
}

async function describeExploration(path: string): Promise<Partial<EntrySummary>> {
  const exploration = await readExploration(path);
  const { startedAt, system, scenarios, valid, inputs } = exploration;
  return {
    startedAt,
    systems: [system],
    variant: scenarios.map(({ name }) => name).join(', '),
    valid,
    ...getExplorationOutcome(exploration),
    command: inputs?.file === undefined ? '' : formatCommand(inputs),
  };
}

/** Summarizes the rounds that a benchmark has finished. */
export function describeBench(bench: Bench): EntrySummary {
  const { startedAt, command, cells } = bench;
  const side = benchToSide(bench, { label: '', path: '', named: true });
  const metrics = side.cells.flatMap(({ name, rounds }) =>
    Object.entries(rounds).map(([figure, values]) => {
      const average = isRatio(figure) ? averageRounds : computeMean;
      return [`${name} ${figure}`, average(values.filter((value) => value !== null))] as const;
    }),
  );
  const { valid } = decideBench(bench);
  return {
    ...noSummary,
    startedAt,
    command,
    systems: listDistinct(cells.map(({ subject }) => subject)),
    world: listDistinct(cells.map(({ world }) => world)).join(', '),
    valid,
    exitCode: bench.failedWith?.exitCode,
    reason: describeRounds(bench),
    metrics: keepFinite(Object.fromEntries(metrics)),
    cellLabels: Object.fromEntries(cells.map((cell) => [cell.id, describeSubjectCell(cell, [])])),
  };
}

/** Counts the rounds, and quotes the worst one unless all are valid. */
function describeRounds({ cells, rounds, failures = [] }: Bench): string {
  const size = `${plural(cells.length, 'cell')}, ${plural(rounds.length, 'round')}`;
  const gaps =
    failures.length === 0 ? '' : `, ${plural(failures.length, 'other')} could not be measured`;
  const findRound = (valid: Validity): string | undefined =>
    rounds.find(({ verdict }) => verdict.valid === valid)?.verdict.reason;
  const problem = findRound('invalid') ?? findRound('unknown');
  return `${size}${gaps}${problem === undefined ? '' : `: ${problem}`}`;
}

function listDistinct(values: readonly string[]): string[] {
  return [...new Set(values)];
}

function keepFinite(metrics: Readonly<Record<string, number | null>>): Record<string, number> {
  const entries = Object.entries(metrics);
  return Object.fromEntries(
    entries.filter((entry): entry is [string, number] => Number.isFinite(entry[1])),
  );
}
