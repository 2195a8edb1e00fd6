import { existsSync } from 'node:fs';
import { UsageError } from '../../core/failure.ts';
import { intersectClasses } from '../../core/faults/fault-class.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Given } from '../../core/options/option.ts';
import { maskData } from '../../core/secrets/mask.ts';
import { isSameBug } from '../../diagnosis/bugs/identity.ts';
import {
  type BugPattern,
  covers,
  coversEveryWrongResult,
  findRemembered,
  formatPattern,
  isCertain,
  isKnown,
  mayBeSeveralBugs,
} from '../../diagnosis/bugs/matching.ts';
import { type RunBug, isUnexplained, listBugsAndDoubts } from '../../diagnosis/bugs/run-bugs.ts';
import { formatBugAddress } from '../../reports/replay-command.ts';
import { plural } from '../../reports/format.ts';
import { countPassesToConfirm, hasKnownRate } from '../../runner/verdict/rates.ts';
import { readPackageJson } from '../../core/host/package-root.ts';
import { describeCommit } from '../shared/saved-data/project.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { unmaskPlan } from '../../plan/masked-settings.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { type SavedRun, admitRun, openRun } from '../shared/runs/open-run.ts';
import { assertValuesTrusted } from '../shared/saved-data/trust.ts';
import {
  type BugFile,
  type BugRecord,
  chooseSchema,
  parseLogLine,
  writeBugFile,
} from '../shared/bugs/bug-file.ts';
import {
  type BugRates,
  findOwnRate,
  readRates,
  selectRates,
} from '../shared/bugs/campaign-rates.ts';
import { chooseRate, countSavedFailure } from './find-plan.ts';
import { type RememberStep, measureBug } from './measure-bug.ts';
import type { MeasuredPlan } from '../shared/bugs/measured-plan.ts';
import { rememberOptions } from '../shared/bugs/options.ts';
import {
  chooseBugPath,
  formatFileIdentity,
  nameSystem,
  readProjectBugs,
} from '../shared/bugs/project-bugs.ts';
import { formatConfirmCommand } from '../shared/bugs/replay-arguments.ts';
import {
  addLogLines,
  findScope,
  getLeadingBugNumber,
  parseBugAddress,
  selectBug,
} from '../shared/bugs/saved-bug.ts';
import { isSamePlan } from '../shared/bugs/seed-plan.ts';

/** The options of `remember`: the flags of `dtest remember` in camel case, and progress callbacks. */
export interface RememberOptions
  extends Given<typeof rememberOptions>, ProgressOptions<RememberStep> {
  /** The failed run's directory or name, or `latest`. Add `#2` for its second bug. Default: `latest`. */
  readonly run?: string;
}

/** The result of `remember`. */
export interface RememberResult {
  /** The file to commit. */
  readonly path: string;
  /** Its content. */
  readonly bug: BugRecord;
  /** Whether the project had no file for this bug before. */
  readonly isNew: boolean;
  /** How many runs of the plan must pass to confirm a fix. */
  readonly runsToConfirm: number;
  /** The command that does so, without `--budget`. */
  readonly confirmCommand: string;
  readonly notes: readonly string[];
}

/**
 * Writes a file for the bug of a failed run, with a plan that shows it often. Campaigns then report the
 * bug as known, unless that could hide any other, and `replay` confirms its fix. If aborted, it keeps what it has measured so far.
 */
export async function remember(call: RememberOptions = {}): Promise<RememberResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(rememberOptions, given);
  const address = parseBugAddress(options.store, run);
  const saved = await admitRun(await openRun(options.store, address.run), options.system);
  const logLine = options.logLine === undefined ? undefined : parseLogLine(options.logLine);
  const selected = requireBug(saved, address.bugNumber);
  const parts = await loadParts(saved.test.plan);
  const { system } = parts;
  const plan = unmaskPlan(saved.test.plan, system, options.set ?? []);
  assertValuesTrusted(plan, system, { ...options, origin: saved.origin });
  const rates = selectRates(await readRates(saved, options.store), selected);
  const scope = findScope(plan, system, rates);
  const files = await readProjectBugs(scope);
  const bug = addLogLines(selected, saved, [...files, { ...selected, logLine }]);
  const covering = findEarlierFile(files, bug, logLine);
  const remembered = files.filter((each) => each !== covering);
  const draft = draftPattern(bug, { earlier: covering, logLine, rates, remembered });

  onNote?.(`dtest remember ${saved.directory.path} · ${bug.title}`);
  const subject = { saved, plan, parts, bug, pattern: draft, remembered };
  const progress = { signal, onProgress, onNote };
  const { measured, needs, notes } = await measureBug(subject, options, progress);
  const pattern = { ...draft, needs };
  const isTooWide = coversEveryWrongResult(pattern);
  const updated = isTooWide
    ? undefined
    : (files.find((each) => hasSamePattern(each, pattern)) ?? covering);
  // The campaign has counted the runs with and without a new log line alike.
  const counted = pattern.logLine === covering?.logLine ? rates : undefined;
  const kept = updated?.logLine === pattern.logLine ? updated : undefined;
  const fallback = findFallbackPlan(bug, pattern, {
    kept,
    rates,
    isCounted: counted !== undefined,
  });
  const chosen = choosePlan(measured, fallback, pattern);
  // A bug that has not been seen again may be gone, and its file would then only hide others.
  const status =
    isTooWide || (measured.failures === 0 && fallback === undefined) ? 'open' : 'known';
  const origin = `${saved.test.startedAt}#${address.bugNumber ?? 1}`;
  const identity = formatFileIdentity({ ...pattern, plan: chosen });
  const earlier =
    updated ??
    files.find((each) => formatFileIdentity(each) === identity) ??
    files.find((each) => each.status === 'open' && each.measured.run === origin);
  const record: BugRecord = {
    schema: chooseSchema(status),
    title: earlier?.title ?? bug.title,
    status,
    note: options.note ?? earlier?.note ?? '',
    system: nameSystem(system),
    settings: scope.settings,
    identity: pattern.identity,
    ...(needs && { needs }),
    ...(pattern.logLine !== undefined && { logLine: pattern.logLine }),
    plan: chosen,
    campaigns: mergeRates(kept, counted),
    measured: { ...describeMeasurement(), ...(status === 'open' && { run: origin }) },
  };
  const file = { ...record, path: earlier?.path ?? chooseFreePath(chooseBugPath(scope, record)) };
  await writeBugFile(file);
  return {
    path: file.path,
    bug: maskData(record),
    isNew: earlier === undefined,
    runsToConfirm: countPassesToConfirm(file.plan),
    confirmCommand: formatConfirmCommand(file, system, plan),
    notes: [
      ...notes,
      ...listRemarks(file, earlier, measured),
      ...listLookalikes(file, files, bug),
      ...listOtherBugs(saved, bug),
    ],
  };
}

/**
 * Finds the file to update. A log line makes a known bug exact, but tells this bug from a fixed one, and from
 * one with another line. A regression test is not given up for a failure that only has its symptom.
 */
function findEarlierFile(
  files: readonly BugFile[],
  bug: RunBug,
  logLine: string | undefined,
): BugFile | undefined {
  const mayBeOwn = (file: BugFile): boolean =>
    logLine === undefined ||
    file.logLine === logLine ||
    (file.logLine === undefined && file.status === 'known');
  const isReplaceable = (file: BugFile): boolean => file.status === 'known' || isCertain(file, bug);
  return findRemembered(files.filter(mayBeOwn).filter(isReplaceable), bug);
}

function hasSamePattern(file: BugFile, pattern: BugPattern): boolean {
  const isReplaceable = file.status === 'known' || !mayBeSeveralBugs(pattern);
  return isReplaceable && formatPattern(file) === formatPattern(pattern);
}

interface PatternSources {
  readonly earlier: BugFile | undefined;
  readonly logLine: string | undefined;
  readonly rates: BugRates | undefined;
  /** The project's other bugs. */
  readonly remembered: readonly BugFile[];
}

/** Returns what is known before any further run. An approximate bug needs what all of its failures had. */
function draftPattern(bug: RunBug, sources: PatternSources): BugPattern {
  const { earlier, rates, logLine = earlier?.logLine } = sources;
  // A file that lists symptoms or has a pattern is replaced by one that says what the bug is and needs.
  const isKept =
    earlier !== undefined && (earlier.symptoms ?? earlier.failurePattern) === undefined;
  const { identity } = isKept ? earlier : bug;
  const pattern = { identity, title: bug.title, logLine };
  if (bug.isApproximate !== true) return pattern;
  // Earlier failures say nothing about a new log line, unless they are known to have it.
  const isCounted = logLine === earlier?.logLine;
  // The shortest run of an experiment is such a failure too, unless another known bug accounts for it.
  const shortest = bug.cause?.experiment?.faultClasses;
  const isOwn =
    logLine === undefined && !isKnown(sources.remembered, { ...bug, faultClasses: shortest ?? [] });
  const seen = [
    isOwn ? shortest : undefined,
    covers(pattern, bug) ? bug.faultClasses : undefined,
    ...(isCounted ? [rates?.needs, earlier?.needs] : []),
  ];
  return { ...pattern, needs: intersectClasses(...seen.filter((each) => each !== undefined)) };
}

function requireBug(saved: SavedRun, bugNumber: number | undefined): RunBug {
  const bug = selectBug(saved, bugNumber, listBugsAndDoubts);
  const path = shellQuote(saved.directory.path);
  if (bug === undefined) {
    throw new UsageError(
      `expected a failed run, or one with a doubt that may be a bug, but ${path} is ${saved.results?.valid ?? 'aborted'}; name a run that a campaign lists under one of its bugs`,
    );
  }
  const { causes, exposure } = saved.results ?? {};
  const lacksFaults = bug.isApproximate === true && exposure === undefined;
  if (!lacksFaults && (!isUnexplained(bug) || causes !== undefined)) return bug;
  throw new UsageError(
    `expected a run with the cause of its failure, but ${path} has not recorded it; run dtest replay ${path}, and remember the run that this saves`,
  );
}

/** The user may have changed the identity in a file of that name. */
function chooseFreePath(path: string): string {
  if (!existsSync(path)) return path;
  throw new UsageError(`expected to create ${path}, but it holds another bug; rename that file`);
}

interface EarlierCounts {
  /** The file that is updated, if it has counted the same failures. */
  readonly kept: BugFile | undefined;
  readonly rates: BugRates | undefined;
  /** Whether the campaign has counted the same failures. */
  readonly isCounted: boolean;
}

/** Returns the plan and the counts to keep if the bug does not recur. */
function findFallbackPlan(
  bug: RunBug,
  pattern: BugPattern,
  { kept, rates, isCounted }: EarlierCounts,
): MeasuredPlan | undefined {
  if (kept !== undefined && hasKnownRate(kept.plan)) return kept.plan;
  const ofCampaign = findOwnRate(rates);
  if (isCounted || ofCampaign === undefined) return ofCampaign;
  // Of the campaign's failures, only the saved one is known to have the log line.
  return covers(pattern, bug) ? { ...ofCampaign, failures: 1 } : undefined;
}

function choosePlan(
  measured: MeasuredPlan,
  fallback: MeasuredPlan | undefined,
  { logLine }: BugPattern,
): MeasuredPlan {
  if (fallback !== undefined) return chooseRate(measured, fallback);
  if (measured.failures > 0) return measured;
  if (logLine === undefined) return countSavedFailure(measured);
  throw new UsageError(
    `expected a run that fails and logs ${JSON.stringify(logLine)}, but found none in ${plural(measured.times, 'run')}; check that your program prints this text when the bug occurs, or raise --budget`,
  );
}

/** A later campaign with the same flags replaces the earlier counts. */
function mergeRates(earlier: BugFile | undefined, rates: BugRates | undefined): MeasuredPlan[] {
  const later = rates?.campaigns.filter(({ times }) => times > 0) ?? [];
  const isReplaced = (old: MeasuredPlan): boolean => later.some((each) => isSamePlan(old, each));
  return [...(earlier?.campaigns.filter((old) => !isReplaced(old)) ?? []), ...later];
}

function describeMeasurement(): BugRecord['measured'] {
  const date = new Date().toISOString().slice(0, 10);
  return { date, dtest: readPackageJson().version, ...describeCommit() };
}

function listRemarks(
  file: BugFile,
  earlier: BugFile | undefined,
  measured: MeasuredPlan,
): string[] {
  const remarks: string[] = [];
  if (earlier?.status === 'fixed')
    remarks.push(`it was marked as fixed, and is now ${file.status} again`);
  if (measured.failures === 0) {
    const consequence = hasKnownRate(file.plan)
      ? 'the file has the plan from before, and those runs lower its rate'
      : 'its rate is unknown, and a replay cannot say how sure a fix is; raise --budget to measure it';
    const missed =
      measured.times === 0
        ? 'the budget left no run to measure it'
        : `it did not recur in ${plural(measured.times, 'run')}`;
    remarks.push(`${missed}, so ${consequence}`);
  }
  if (file.status === 'known' && file.campaigns.length === 0) {
    remarks.push(
      'no campaign has counted this bug, so a campaign cannot tell whether the bug becomes more frequent; remember a run of your campaign too',
    );
  }
  return remarks;
}

function listLookalikes(own: BugFile, files: readonly BugFile[], bug: RunBug): string[] {
  return files
    .filter((file) => file.path !== own.path && file.status === 'fixed' && covers(file, bug))
    .map(({ path }) => `a fixed bug has the same symptom, and keeps its test: ${path}`);
}

function listOtherBugs(saved: SavedRun, bug: RunBug): string[] {
  const { results, directory } = saved;
  return (results === undefined ? [] : listBugsAndDoubts(results)).flatMap((other, at) =>
    isSameBug(other, bug)
      ? []
      : `the run also shows another bug (${other.title}), which is ${formatBugAddress(directory.path, at + 1, getLeadingBugNumber(saved))}`,
  );
}
