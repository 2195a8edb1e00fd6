import { join } from 'node:path';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';
import { plural } from '../../../reports/format.ts';
import { openJournal } from '../../../results/journal.ts';
import { markAsLocal } from '../../../results/local-mark.ts';
import { UsageError } from '../../../core/failure.ts';
import { validateOptions } from '../../../plan/options/accept.ts';
import type { Given } from '../../../core/options/option.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { claimDirectory } from '../../shared/directory-owner.ts';
import { findOrigin } from '../../shared/saved-data/trust.ts';
import {
  type SavedLine,
  campaignFile,
  createCampaignDirectory,
  openCampaign,
  regressionsFile,
  resultsFile,
  savedFile,
  unconfirmedFile,
} from '../campaign-directory.ts';
import { type RegressionLine, listRegressionTests } from '../bugs/regressions.ts';
import { saveRates } from '../bugs/save-rates.ts';
import { type CampaignScope, loadScopes } from '../bugs/scopes.ts';
import type { CampaignPlan } from '../campaign-plan.ts';
import type { Planner } from '../combinations.ts';
import { createRunOrder } from '../run-order.ts';
import type { ResultLine } from '../result-line.ts';
import { createSavedPlanner } from '../saved-planners.ts';
import { type CompletedRuns, restoreProgress } from '../saved-progress.ts';
import { countRunsPerCombination } from '../request.ts';
import { includesRun } from '../seed-shares.ts';
import { iterateSeeds, parseSeeds } from '../seeds.ts';
import { type Shard, parseShard } from '../shard.ts';
import { completeEnding } from '../campaign-stop.ts';
import { summarizeCampaign } from '../summarize.ts';
import type { UnconfirmedLine } from '../unconfirmed.ts';
import { writeSummary } from '../write-summary.ts';
import { type OrderedResults, indexResults } from './ordered-results.ts';
import { mergeOptions } from './options.ts';
import { type CampaignShard, openShards, resolveSavedRun } from './open-shards.ts';
import { addCodeCoverage, copyCode } from '../code-coverage.ts';

/** The options of `merge`: the flags of `dtest merge` in camel case, and progress callbacks. */
export interface MergeOptions extends Given<typeof mergeOptions>, ProgressOptions<MergeStep> {
  /** Campaign directories, or directories that contain them. */
  readonly folders: readonly string[];
}

/** The number of results written so far. */
export interface MergeStep {
  readonly done: number;
  readonly total: number;
}

/**
 * Merges campaigns that were run with `shard`. Apart from timing, the result equals that of a
 * single machine. A missing or interrupted shard turns a valid verdict into unknown; `campaign` with `resume` runs
 * the missing seeds.
 */
export async function merge(call: MergeOptions): Promise<CampaignSummary> {
  const { folders, signal, onProgress, onNote, ...given } = call;
  const { store, system: systems = [] } = validateOptions(mergeOptions, given);
  const parts = await openShards(folders);
  const [first] = parts;
  if (first === undefined) throw new UsageError('expected campaign directories, got none');
  const plan = unshardedPlan(first.plan);
  const seeds = parseSeeds(plan.seeds);
  // Validate first, so that conflicting shards leave no directory behind.
  using results = indexResults(parts, createRunOrder(seeds, plan.combinations.length));
  const origin = findOrigin(
    parts.map((part) => part.path),
    campaignFile,
  );
  // Merging starts no run, and the result is local only if the shards are.
  const trust = { origin, systems, trustValues: true };
  const planners = await Promise.all(
    plan.combinations.map((each) => createSavedPlanner(each, trust)),
  );
  const scopes = await loadScopes(planners);
  const path = await createCampaignDirectory(store, plan);
  await using _claim = await claimDirectory(path);
  if (origin.isLocal) await markAsLocal(path, campaignFile);
  onNote?.(`dtest merge · ${plural(parts.length, 'campaign')} · ${path}`);
  await writeResults(path, results, { signal, onProgress });
  await writeUnconfirmed(path, parts);
  await writeSaved(path, parts);
  await writeRegressions(path, parts);
  await copyCode(
    path,
    parts.map((part) => part.path),
  );
  return await writeSummary(await summarizeMerged(path, parts, planners, scopes));
}

function unshardedPlan({ shard, ...plan }: CampaignPlan): CampaignPlan {
  const command =
    shard === undefined ? plan.command : plan.command.replace(` --shard ${shard}`, '');
  return { ...plan, command, startedAt: new Date().toISOString() };
}

/** Lines between flushes, which bounds memory use. */
const linesPerFlush = 10_000;

async function writeResults(
  path: string,
  results: OrderedResults,
  { signal, onProgress }: ProgressOptions<MergeStep>,
): Promise<void> {
  await using file = await openJournal<ResultLine>(join(path, resultsFile));
  let done = 0;
  for (const line of results.lines()) {
    file.append(line);
    if (++done % linesPerFlush !== 0) continue;
    await file.flush();
    signal?.throwIfAborted();
    onProgress?.({ done, total: results.count });
  }
}

async function writeUnconfirmed(path: string, parts: readonly CampaignShard[]): Promise<void> {
  await using file = await openJournal<UnconfirmedLine>(join(path, unconfirmedFile));
  for (const part of parts) for (const line of part.unconfirmed) file.append(line);
}

/** Writes the list of saved runs with their current paths. */
async function writeSaved(path: string, parts: readonly CampaignShard[]): Promise<void> {
  await using file = await openJournal<SavedLine>(join(path, savedFile));
  for (const part of parts)
    for (const line of part.saved) file.append({ ...line, path: resolveSavedRun(part, line.path) });
}

async function writeRegressions(path: string, parts: readonly CampaignShard[]): Promise<void> {
  const lines = parts.flatMap((part) =>
    [...part.regressions].map(({ suspect, ...line }): RegressionLine => {
      if (suspect === undefined) return line;
      const saved = suspect.path === null ? null : resolveSavedRun(part, suspect.path);
      return { ...line, suspect: { ...suspect, path: saved } };
    }),
  );
  if (lines.length === 0) return;
  await using file = await openJournal<RegressionLine>(join(path, regressionsFile));
  for (const line of lines) file.append(line);
}

/** Summarizes the merged results, including any gaps. */
async function summarizeMerged(
  path: string,
  parts: readonly CampaignShard[],
  planners: readonly Planner[],
  scopes: readonly CampaignScope[],
): Promise<CampaignSummary> {
  const { plan, ...results } = await openCampaign('', path);
  const seeds = parseSeeds(plan.seeds);
  const { tally, groups, bugs, unconfirmed, regressions, done, wallMs } = restoreProgress(
    results,
    seeds,
    scopes,
  );
  const totals = countRunsPerCombination({ seeds, shard: parseShard(undefined), planners });
  const total = totals.reduce((sum, each) => sum + each, 0);
  const ending =
    tally.done() === total
      ? completeEnding
      : { endedEarly: describeGaps(parts), reachedTimeLimit: isCutByTimeLimit(plan, parts, done) };
  const workers = parts.reduce((sum, part) => sum + (part.summary?.workers ?? 1), 0);
  const summary = summarizeCampaign({
    plan,
    path,
    planners,
    tally,
    groups,
    bugs,
    unconfirmed,
    regressions,
    regressionTests: listRegressionTests(scopes, parseShard(undefined)),
    workers,
    totals,
    // As if the shards had run in parallel.
    elapsedMs: wallMs / workers,
    ...ending,
    problems: [
      ...new Set(parts.flatMap((part) => part.summary?.problems ?? [])),
      ...(await saveRates(bugs)),
    ],
  });
  return addCodeCoverage(summary, tally);
}

/** Whether every missing run belongs to a shard that reached its time limit and has all its results. */
function isCutByTimeLimit(
  plan: CampaignPlan,
  parts: readonly CampaignShard[],
  done: CompletedRuns,
): boolean {
  const limited = parts
    .filter(
      ({ summary, lines }) =>
        summary?.reachedTimeLimit === true && countLines(lines) === summary.done,
    )
    .map(({ plan: { shard } }) => parseShard(shard));
  let seedAt = 0;
  for (const seed of iterateSeeds(parseSeeds(plan.seeds))) {
    for (const [position, { share }] of plan.combinations.entries()) {
      if (done.has({ combination: position, seed })) continue;
      const includes = (shard: Shard): boolean =>
        includesRun(shard, { position, share }, { seed, seedAt });
      if (includes(parseShard(undefined)) && !limited.some(includes)) return false;
    }
    seedAt++;
  }
  return true;
}

function countLines(lines: Iterable<ResultLine>): number {
  let count = 0;
  for (const _ of lines) count++;
  return count;
}

const maxListedShards = 20;

/** Describes the shards that are missing or ended early. */
function describeGaps(parts: readonly CampaignShard[]): string {
  const ends = parts.flatMap(({ path, summary }) =>
    summary === null ? `cut off: ${path}` : (summary.endedEarly ?? []),
  );
  const shards = parts.flatMap(({ plan }) =>
    plan.shard === undefined ? [] : parseShard(plan.shard),
  );
  const of = Math.max(0, ...shards.map((shard) => shard.of));
  const missing = Array.from({ length: of }, (_, at) => at + 1).filter(
    (number) => !shards.some((shard) => shard.number === number),
  );
  const hidden = missing.length - maxListedShards;
  const listed = `${missing.slice(0, maxListedShards).join(', ')}${hidden > 0 ? ` and ${hidden} more` : ''}`;
  const gap = `missing: ${missing.length === 1 ? 'shard' : 'shards'} ${listed} of ${of}`;
  return (
    [...(missing.length === 0 ? [] : [gap]), ...new Set(ends)].join('; ') ||
    'the shards lack some results'
  );
}
