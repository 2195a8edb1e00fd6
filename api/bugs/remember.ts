import { existsSync } from 'node:fs';
import { UsageError } from '../../core/failure.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Given } from '../../core/options/option.ts';
import { maskData } from '../../core/secrets/mask.ts';
import { isSameBug } from '../../diagnosis/bugs/identity.ts';
import { formatBugAddress } from '../../reports/replay-command.ts';
import { plural } from '../../reports/format.ts';
import { type RunBug, isUnexplained, listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { countPassesToConfirm } from '../../runner/verdict/rates.ts';
import { readPackageJson } from '../package-root.ts';
import { describeCommit } from '../saved-data/project.ts';
import { validateOptions } from '../options/accept.ts';
import { unmaskPlan } from '../plan/masked-settings.ts';
import type { ProgressOptions } from '../progress-options.ts';
import { loadParts } from '../registry/parts.ts';
import { type SavedRun, admitRun, openRun } from '../run/open-run.ts';
import { assertValuesTrusted } from '../saved-data/trust.ts';
import { type BugFile, type BugRecord, writeBugFile } from './bug-file.ts';
import { readRates, selectRates } from './campaign-rates.ts';
import { type RememberStep, measureBug } from './measure-bug.ts';
import { type MeasuredPlan, findCheapest } from './measured-plan.ts';
import { rememberOptions } from './options.ts';
import { chooseBugPath, findRemembered, nameSystem, readProjectBugs } from './project-bugs.ts';
import { findScope, parseBugAddress, selectBug } from './saved-bug.ts';
import { isSamePlan } from './seed-plan.ts';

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
  readonly notes: readonly string[];
}

/**
 * Writes a file for the bug of a failed run, with a plan that shows it often. Campaigns then report the
 * bug as known, and `replay` confirms its fix. If aborted, it keeps what it has measured so far.
 */
export async function remember(call: RememberOptions = {}): Promise<RememberResult> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const options = validateOptions(rememberOptions, given);
  const address = parseBugAddress(options.store, run);
  const saved = await admitRun(await openRun(options.store, address.run), options.system);
  const bug = requireBug(saved, address.bugNumber);
  const parts = await loadParts(saved.test.plan);
  const { system } = parts;
  const plan = unmaskPlan(saved.test.plan, system, options.set ?? []);
  assertValuesTrusted(plan, system, { ...options, origin: saved.origin });
  const rates = selectRates(await readRates(saved, options.store), bug);
  const scope = findScope(plan, system, rates);
  const remembered = await readProjectBugs(scope);
  const earlier = findRemembered(remembered, bug);

  onNote?.(`dtest remember ${saved.directory.path} · ${bug.title}`);
  const progress = { signal, onProgress, onNote };
  const subject = {
    saved,
    plan,
    parts,
    bug: { ...bug, identity: (earlier ?? bug).identity },
    remembered,
  };
  const { measured, precise, notes } = await measureBug(subject, options, progress);
  const { title, identity } = earlier ?? precise;
  const file: BugFile = {
    path: earlier?.path ?? chooseFreePath(chooseBugPath(scope, precise)),
    schema: 1,
    title,
    status: 'known',
    note: options.note ?? earlier?.note ?? '',
    system: nameSystem(system),
    settings: scope.settings,
    identity,
    plan: choosePlan(measured, rates),
    campaigns: mergeRates(earlier?.campaigns ?? [], rates),
    measured: describeMeasurement(),
  };
  await writeBugFile(file);
  const { path, ...record } = file;
  return {
    path,
    bug: maskData(record),
    isNew: earlier === undefined,
    runsToConfirm: countPassesToConfirm(file.plan),
    notes: [...notes, ...listRemarks(file, earlier, measured), ...listOtherBugs(saved, bug)],
  };
}

function requireBug(saved: SavedRun, bugNumber: number | undefined): RunBug {
  const bug = selectBug(saved, bugNumber);
  const path = shellQuote(saved.directory.path);
  if (bug === undefined) {
    throw new UsageError(
      `expected a failed run, but ${path} is ${saved.results?.valid ?? 'aborted'}; name a run that a campaign lists under one of its bugs`,
    );
  }
  if (!isUnexplained(bug) || saved.results?.causes !== undefined) return bug;
  throw new UsageError(
    `expected a run with the cause of its failure, but an earlier dtest saved ${path}; run dtest replay ${path}, and remember the run that this saves`,
  );
}

/** The user may have changed the identity in a file of that name. */
function chooseFreePath(path: string): string {
  if (!existsSync(path)) return path;
  throw new UsageError(`expected to create ${path}, but it holds another bug; rename that file`);
}

/** If no plan beats the campaign, or the bug is already fixed, the campaign's own counts are the measurement. */
function choosePlan(measured: MeasuredPlan, rates: readonly MeasuredPlan[]): MeasuredPlan {
  const best = findCheapest([measured, ...rates.filter(({ isBred }) => isBred !== true)]);
  if (best !== undefined) return best;
  throw new UsageError(
    `expected the bug to recur, so that its rate is known, but it did in 0 of ${plural(measured.times, 'run')}; remember it before you fix it, or raise --budget`,
  );
}

/** A later campaign with the same flags replaces the earlier counts. */
function mergeRates(
  earlier: readonly MeasuredPlan[],
  later: readonly MeasuredPlan[],
): readonly MeasuredPlan[] {
  return [...earlier.filter((old) => !later.some((each) => isSamePlan(old, each))), ...later];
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
  if (earlier?.status === 'fixed') remarks.push('it was marked as fixed, and is now known again');
  if (measured.failures === 0) {
    remarks.push(
      `it did not recur in ${plural(measured.times, 'run')}, so the file has the plan and the counts of its campaign`,
    );
  }
  if (file.campaigns.length === 0) {
    remarks.push(
      'no campaign found this run, so a campaign cannot tell whether the bug becomes more frequent; remember a run of your campaign too',
    );
  }
  return remarks;
}

function listOtherBugs({ results, directory }: SavedRun, bug: RunBug): string[] {
  return (results === undefined ? [] : listBugs(results)).flatMap((other, at) =>
    isSameBug(other, bug)
      ? []
      : `the run also shows another bug (${other.title}), which is ${formatBugAddress(directory.path, at + 1)}`,
  );
}
