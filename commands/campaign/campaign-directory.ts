import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { splitLines } from '../../histories/formats/lines.ts';
import { assertNotInUse } from '../shared/directory-owner.ts';
import { type Journal, openJournal } from '../../results/journal.ts';
import { textChunks } from '../../results/lines.ts';
import { writeJson } from '../../results/run-directory.ts';
import { createTimestampedDirectory } from '../../results/timestamped-directory.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { RegressionLine } from './bugs/regressions.ts';
import type { CampaignPlan } from './campaign-plan.ts';
import type { ResultLine } from './result-line.ts';
import type { UnconfirmedLine } from './unconfirmed.ts';
import { detectKind, isFile, rejectOtherKind, resultKinds } from '../../results/kinds.ts';
import { isLink, truncateInside } from '../../core/host/files.ts';
import { readCampaignPlan, toRegressionLine, toResultLine } from './read-campaign.ts';
import type { ShortenedExample } from './bugs/occurrences.ts';

export const campaignFile = resultKinds.campaign.marker;
export const resultsFile = 'results.jsonl';
export const unconfirmedFile = 'unconfirmed.jsonl';
export const savedFile = 'saved.jsonl';
export const regressionsFile = 'regressions.jsonl';

/** A line of `saved.jsonl`: the directory of a saved run. */
export interface SavedLine {
  readonly combination: number;
  readonly seed: number;
  readonly path: string;
  /** Set if this run differed from the first run of its seed, which is the one in `results.jsonl`. */
  readonly hasDiffered?: true;
  /** Present if an experiment has shortened this run. It then stands for one bug of the seed's whole run. */
  readonly shortened?: ShortenedExample;
  /** Set if the whole run of the seed has been removed. `path` is then that of a shortened one. */
  readonly replacesWhole?: true;
}

/** Creates `<store>/campaign/<timestamp>/` and writes the plan to it. */
export async function createCampaignDirectory(store: string, plan: CampaignPlan): Promise<string> {
  const parent = join(store, 'campaign');
  const { path } = await createTimestampedDirectory(parent, new Date(plan.startedAt));
  await writeJson(join(path, campaignFile), plan);
  return path;
}

/** A campaign loaded from disk. */
export interface SavedCampaign {
  readonly path: string;
  readonly plan: CampaignPlan;
  readonly lines: Iterable<ResultLine>;
  readonly unconfirmed: Iterable<UnconfirmedLine>;
  readonly saved: Iterable<SavedLine>;
  readonly regressions: Iterable<RegressionLine>;
}

/**
 * Opens a campaign by its directory, a file in it, its timestamp or `latest`. Truncates an
 * incomplete last line, so that results can be appended.
 */
export async function openCampaign(store: string, text: string): Promise<SavedCampaign> {
  const path = await findCampaign(store, text);
  const plan = await readCampaignPlan(path);
  const results = join(path, resultsFile);
  const unconfirmed = join(path, unconfirmedFile);
  const saved = join(path, savedFile);
  const regressions = join(path, regressionsFile);
  for (const file of [results, unconfirmed, saved, regressions]) {
    if (isLink(file)) throw new UsageError(`expected a file at ${file}, got a symbolic link`);
    await truncateTornLine(file);
  }
  return {
    path,
    plan,
    lines: readJsonLines(results, toResultLine),
    unconfirmed: readJsonLines(unconfirmed, toResultLine),
    saved: readJsonLines(saved, (line) => line as SavedLine),
    regressions: readJsonLines(regressions, toRegressionLine),
  };
}

/** Like `openCampaign`, but throws `UsageError` if the campaign is still running. */
export async function openEndedCampaign(store: string, text: string): Promise<SavedCampaign> {
  const path = await findCampaign(store, text);
  await assertNotInUse(path);
  return openCampaign(store, path);
}

/**
 * Opens a file of results for appending. A campaign has them in memory too, and must give its verdict on a
 * full disk, so the first failure to write is added to `problems`, and none is thrown.
 */
export async function openCampaignJournal<Line>(
  path: string,
  problems: string[],
): Promise<Journal<Line>> {
  let hasFailed = false;
  const report = (error: unknown): undefined => {
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    if (!hasFailed) problems.push(`${path} could not be written: ${messageOf(cause)}`);
    hasFailed = true;
  };
  const journal = await openJournal<Line>(path, { append: true }).catch(report);
  return {
    append(line) {
      try {
        journal?.append(line);
      } catch (error) {
        report(error);
      }
    },
    flush: async () => await journal?.flush().catch(report),
    [Symbol.asyncDispose]: async () =>
      await journal?.[Symbol.asyncDispose]().then(undefined, report),
  };
}

async function findCampaign(store: string, text: string): Promise<string> {
  const candidates = [isFile(text) ? dirname(text) : text, join(store, 'campaign', text)];
  const found = candidates.find((each) => detectKind(each, ['campaign']));
  if (found !== undefined) return found;
  const newest = text === 'latest' ? await findNewest(join(store, 'campaign')) : undefined;
  if (newest !== undefined) return newest;
  rejectOtherKind(store, text, '--resume to name a campaign');
  throw new UsageError(
    `expected --resume to name a campaign: a directory with a ${campaignFile}, or "latest" in the store ${store}; got "${text}"`,
  );
}

async function findNewest(directory: string): Promise<string | undefined> {
  const names = await readdir(directory).catch(() => [] as string[]);
  // The name is printed as part of a command, and dtest's own never need quoting.
  const campaigns = names
    .filter((name) => shellQuote(name) === name && detectKind(join(directory, name), ['campaign']))
    .sort();
  const newest = campaigns.at(-1);
  return newest === undefined ? undefined : join(directory, newest);
}

/** Removes an incomplete last line, which is left if dtest was killed. */
async function truncateTornLine(path: string): Promise<void> {
  if (!existsSync(path)) return;
  let wholeBytes = 0;
  let readBytes = 0;
  for (const chunk of textChunks(path)) {
    const end = chunk.lastIndexOf('\n');
    if (end >= 0) wholeBytes = readBytes + Buffer.byteLength(chunk.slice(0, end + 1));
    readBytes += Buffer.byteLength(chunk);
  }
  if (wholeBytes < readBytes) await truncateInside(dirname(path), basename(path), wholeBytes);
}

/** Yields the parsed value of every line of a JSON Lines file. */
function* readJsonLines<Line>(path: string, convert: (parsed: unknown) => Line): Generator<Line> {
  if (!existsSync(path)) return;
  for (const { text, number } of splitLines(textChunks(path), path)) {
    yield convert(parseLine(text, `${path}:${number}`));
  }
}

export function parseLine(line: string, where: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw new UsageError(
      `${where}: expected a line of JSON, got ${JSON.stringify(line.slice(0, 60))}`,
    );
  }
}
