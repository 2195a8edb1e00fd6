import { takeFirst } from '../../core/collections/first-of.ts';
import { count, plural } from '../../reports/format.ts';
import { markAsLocal } from '../../results/local-mark.ts';
import { UsageError } from '../../core/failure.ts';
import { toFlagName } from '../../plan/options/accept.ts';
import { formatArguments } from '../../plan/options/arguments.ts';
import { readPackageJson } from '../../core/host/package-root.ts';
import { findOrigin } from '../shared/saved-data/trust.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { worldTraits, getNodeKind } from '../../core/cluster/world-traits.ts';
import { campaignFile, createCampaignDirectory, openEndedCampaign } from './campaign-directory.ts';
import { type CampaignPlan, isOfThisVersion, unmaskCampaign } from './campaign-plan.ts';
import { applyKnownBugs, loadScopes } from './bugs/scopes.ts';
import { planCombinations } from './axes.ts';
import type { Planner } from './combinations.ts';
import type { CampaignLimits } from './campaign-stop.ts';
import { type CampaignChoices, campaignPlanOptions } from './options.ts';
import { formatQueueAddress, parseQueueUrl } from './queue/queue-url.ts';
import { type CompletedRuns, type SavedProgress, restoreProgress } from './saved-progress.ts';
import {
  assertSameProgram,
  createSavedPlanner,
  getSavedSystem,
  standsFor,
} from './saved-planners.ts';
import { type ExplorationOptions, exploreSeeds } from './exploration.ts';
import { type SeedRange, countSeeds, parseSeeds, iterateSeeds } from './seeds.ts';
import type { SimulationJob } from './pool.ts';
import type { RunId } from './run-order.ts';
import { countIncludedRuns, includesRun } from './seed-shares.ts';
import { type Shard, parseShard } from './shard.ts';
import { assertUnmasked } from '../../plan/masked-settings.ts';
import { copyCode, saveCode } from './code-coverage.ts';

/** A validated campaign that is ready to start or resume. */
export interface CampaignRequest {
  readonly plan: CampaignPlan;
  /** The campaign's directory, in the form that the user would type. */
  readonly path: string;
  /** The results directory, where failing runs are saved. */
  readonly store: string;
  readonly planners: readonly Planner[];
  readonly seeds: readonly SeedRange[];
  readonly shard: Shard;
  /** The results from before the campaign was resumed. */
  readonly earlier: SavedProgress;
  readonly limits: CampaignLimits;
  /** The queue for remote workers, or undefined to run locally. */
  readonly queue: URL | undefined;
  /** The value of `--trust-values`, for the plans of fixed bugs. */
  readonly trustValues: boolean;
  /** Lines to print before the first run. */
  readonly heading: readonly string[];
  /** Lines for the summary. */
  readonly notes: readonly string[];
}

type Scope = Pick<CampaignRequest, 'seeds' | 'shard' | 'planners'>;

export function countRunsPerCombination({ seeds, shard, planners }: Scope): readonly number[] {
  return planners.map(({ combination: { share } }, position) =>
    countIncludedRuns(shard, { position, share }, seeds),
  );
}

export function countRuns(scope: Scope): number {
  return countRunsPerCombination(scope).reduce((sum, each) => sum + each, 0);
}

/**
 * Yields the jobs that are not `done`, seed by seed across all combinations, so that an interrupted
 * campaign has sampled each of them.
 */
export function* iterateJobs(
  { seeds, shard, planners }: Scope,
  done?: CompletedRuns,
): Generator<SimulationJob & RunId> {
  let seedAt = 0;
  for (const seed of iterateSeeds(seeds)) {
    for (const [combination, planner] of planners.entries()) {
      const run = { combination, seed };
      const placed = { position: combination, share: planner.combination.share };
      if (!includesRun(shard, placed, { seed, seedAt }) || done?.has(run) === true) continue;
      yield { ...run, plan: planner.planFor(seed) };
    }
    seedAt++;
  }
}

/**
 * Creates a campaign, or opens the one to resume. `specified` has the names of the options that the
 * user set.
 */
export async function prepareCampaign(
  options: CampaignChoices,
  specified: ReadonlySet<string>,
  progress: ProgressCallbacks = {},
): Promise<CampaignRequest> {
  const limits = resolveLimits(options, specified);
  const { resume } = options;
  const queue = options.queue === undefined ? undefined : parseQueueUrl(options.queue);
  if (queue !== undefined) {
    // Check before creating a directory.
    const { assertRedisReachable } = await import('./queue/broker.ts');
    await assertRedisReachable(queue);
  }
  const opened =
    resume === undefined
      ? await createCampaign(options, progress)
      : await resumeCampaign(options, resume, specified);
  // Each saved run of a simulation costs another run.
  const isSimulated = opened.planners.some((each) => getNodeKind(each.planFor(0)) !== 'real');
  const save = isSimulated && !specified.has('save') ? 1 : limits.save;
  const { store, trustValues } = options;
  return { ...opened, limits: { ...limits, save }, queue, store, trustValues };
}

type ProgressCallbacks = Pick<ExplorationOptions, 'signal' | 'onNote'>;

type OpenedCampaign = Omit<CampaignRequest, 'limits' | 'queue' | 'store' | 'trustValues'>;

function resolveLimits(
  { world, workers, failFast, maxFailures, save }: CampaignChoices,
  specified: ReadonlySet<string>,
): CampaignLimits {
  return {
    // Clusters on one machine compete for CPU.
    workers: worldTraits[world].hasVirtualTime || specified.has('workers') ? workers : 1,
    mayUseFewer: !specified.has('workers'),
    failures: failFast ? 1 : (maxFailures ?? null),
    save,
  };
}

/** More runs would take months, and their results would not fit in memory. */
const maxRuns = 10_000_000;

async function createCampaign(
  options: CampaignChoices,
  progress: ProgressCallbacks,
): Promise<OpenedCampaign> {
  const text = options.seeds.join(',');
  const seeds = parseSeeds(text);
  const { planners: fresh, skipped } = await planCombinations(options, progress);
  for (const planner of fresh) assertUnmasked(planner.planFor(0).settings);
  const runsPerSeed = fresh.filter(({ combination }) => !combination.share?.index).length;
  const relation = runsPerSeed === fresh.length ? 'of' : 'that share';
  const size = `${plural(fresh.length, 'combination')} ${relation} ${plural(countSeeds(seeds), 'seed')}`;
  if (countSeeds(seeds) * runsPerSeed > maxRuns) {
    throw new UsageError(
      `expected at most ${count(maxRuns)} runs, got ${size}; run several campaigns`,
    );
  }
  const shard = parseShard(options.shard);
  if (countRuns({ seeds, shard, planners: fresh }) === 0) {
    throw new UsageError(
      `expected runs in shard ${shard.number} of ${shard.of}, but ${size} are too few for that many shards`,
    );
  }
  const { breed = 0, workers } = options;
  const initialSeeds = takeFirst(iterateSeeds(seeds), breed);
  const planners = await applyKnownBugs(
    breed === 0 ? fresh : await exploreSeeds(fresh, { seeds: initialSeeds, workers, ...progress }),
  );
  const plan = {
    ...createHeader(),
    command: [
      'dtest campaign',
      ...formatArguments(campaignPlanOptions, options).map(shellQuote),
    ].join(' '),
    seeds: text,
    ...(options.shard === undefined ? {} : { shard: `${shard.number}/${shard.of}` }),
    combinations: planners.map(({ combination }) => combination),
  } as const;
  const scopes = await loadScopes(planners);
  const path = await createCampaignDirectory(options.store, plan);
  await markAsLocal(path, campaignFile);
  await saveCode(path, fresh);
  const part = plan.shard === undefined ? '' : ` · shard ${plan.shard}`;
  const heading = [`dtest campaign · ${size}${part} · ${describeExecution(options)} · ${path}`];
  if (skipped > 0) {
    heading.push(`skipped: ${plural(skipped, 'unsupported combination')}`);
  }
  const earlier = restoreProgress(noResults, seeds, scopes);
  const notes = [...new Set(fresh.flatMap(({ warning }) => warning ?? []))];
  return { plan, path, planners, seeds, shard, earlier, heading, notes };
}

const noResults = { lines: [], unconfirmed: [], saved: [], regressions: [] };

function createHeader(): Omit<CampaignPlan, 'command' | 'seeds' | 'combinations'> {
  return {
    schema: 2,
    dtest: readPackageJson().version,
    node: process.versions.node,
    startedAt: new Date().toISOString(),
  };
}

function describeExecution({ world, workers, queue }: CampaignChoices): string {
  if (queue !== undefined) return `queue ${formatQueueAddress(parseQueueUrl(queue))}`;
  return worldTraits[world].hasVirtualTime ? `up to ${plural(workers, 'worker')}` : world;
}

async function resumeCampaign(
  { store, systems: given, trustValues, set = [] }: CampaignChoices,
  resume: string,
  specified: ReadonlySet<string>,
): Promise<OpenedCampaign> {
  const extra = Object.keys(campaignPlanOptions).find(
    (name) => !['systems', 'set'].includes(name) && specified.has(name),
  );
  if (extra !== undefined) {
    throw new UsageError(
      `expected no --${toFlagName(extra)} with --resume, because a campaign keeps the options that it began with; start a new campaign to change them`,
    );
  }
  const { plan: masked, path, ...results } = await openEndedCampaign(store, resume);
  const plan = unmaskCampaign(masked, set);
  const systems = specified.has('systems') ? given : [];
  const saved = plan.combinations.map(getSavedSystem);
  const other = systems.find((named) => !saved.some((each) => standsFor(named, each)));
  if (other !== undefined) {
    throw new UsageError(
      `expected --systems with --resume to name a system of the campaign (${[...new Set(saved)].join(', ')}), got ${other}; start a new campaign to change the systems`,
    );
  }
  const trust = { origin: findOrigin([path], campaignFile), systems, trustValues, set };
  const planners = await Promise.all(
    plan.combinations.map((each) => createSavedPlanner(each, trust)),
  );
  for (const planner of planners)
    assertSameProgram(planner, `start a new campaign: ${plan.command}`);
  const seeds = parseSeeds(plan.seeds);
  const shard = parseShard(plan.shard);
  const earlier = restoreProgress(results, seeds, await loadScopes(planners));
  const heading = [`dtest campaign · continuing ${path}`];
  const opened = { plan, path, planners, seeds, shard, earlier, heading, notes: [] };
  if (earlier.tally.done() >= countRuns(opened)) {
    return {
      ...opened,
      notes: [`the campaign had finished with dtest ${plan.dtest}, so no seed was run again`],
    };
  }
  if (isOfThisVersion(plan)) return opened;
  const restarted = await restartCampaign(opened, store);
  if (trust.origin.isLocal) await markAsLocal(restarted.path, campaignFile);
  return restarted;
}

/** Results of two versions cannot be combined, so all seeds run again, in a new directory. */
async function restartCampaign(older: OpenedCampaign, store: string): Promise<OpenedCampaign> {
  const plan = { ...older.plan, ...createHeader() };
  const path = await createCampaignDirectory(store, plan);
  await copyCode(path, [older.path]);
  const notes = [
    `${older.path} was begun by dtest ${older.plan.dtest}, so all its seeds run again, in ${path}`,
  ];
  const { invalid, crashed } = older.earlier.tally.counts;
  if (invalid + crashed > 0) {
    notes.push(
      `${plural(invalid + crashed, 'run')} had failed there; a seed may give another run now, so a pass does not show a fix`,
    );
  }
  const earlier = restoreProgress(noResults, older.seeds, older.earlier.bugs.scopes);
  return { ...older, plan, path, earlier, heading: [`dtest campaign · ${path}`, ...notes], notes };
}
