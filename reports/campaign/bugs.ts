// The wording of a campaign's bugs, which all of its outputs share.
import { coversEveryWrongResult } from '../../diagnosis/bugs/matching.ts';
import { type FaultClass, faultClassLabels } from '../../core/faults/fault-class.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { BugPattern } from '../../diagnosis/bugs/matching.ts';
import type { CauseCall } from '../../core/verdict/cause.ts';
import { describeCauseCall, formatFrames, summarizeExperiment } from '../explanation/lead.ts';
import { count, formatChance, joinWithAnd, plural } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { formatBugAddress } from '../replay-command.ts';
import {
  type BugExample,
  type BugStatus,
  type BugSummary,
  type UnappliedFile,
  isFailing,
  isPassed,
} from '../../core/run/bug-summary.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';

export const statusLabels: Readonly<Record<BugStatus, string>> = {
  new: 'new',
  returned: 'returned',
  'more-frequent': 'known, but more frequent',
  known: 'known',
  gone: 'known, but not seen',
  open: 'open',
  fixed: 'fixed',
};

/** Names a bug, with its system and its settings if other bugs of the list have different ones. */
export function labelBug(bug: BugSummary, all: readonly BugSummary[]): string {
  const formatSettings = ({ settings }: BugSummary): string =>
    Object.entries(settings)
      .map((each) => each.join('='))
      .join(', ');
  const parts = [
    ...(all.some(({ system }) => system !== bug.system) ? [bug.system] : []),
    ...(all.some((each) => formatSettings(each) !== formatSettings(bug))
      ? [formatSettings(bug) || 'default settings']
      : []),
  ];
  return parts.length === 0 ? bug.title : `${bug.title} (${parts.join(', ')})`;
}

/** Says how many runs showed a bug: `7 of 100 runs`. */
export function describeCount({ status, count: runs, of, example, notTested }: BugSummary): string {
  if (status === 'open') return 'awaits its fix';
  if (of === 0 && notTested !== undefined) return 'not tested';
  if (runs === 0 && example !== undefined) return 'in a regression test';
  return `${count(runs)} of ${plural(of, 'run')}`;
}

function describeOtherExample({ seed, reason, path, bugNumber, command }: BugExample): string {
  return `seed ${seed}: ${reason} (${path === null ? command : formatBugAddress(path, bugNumber)})`;
}

/** Lists what a reader should know about a bug, as labels and sentences. */
export function listBugFacts(bug: BugSummary): (readonly [label: string, text: string])[] {
  const { example, experiment, calls = [], otherExamples = [], note = '', file } = bug;
  const rows = [
    ['seen', example && `seed ${example.seed}: ${example.reason}`],
    ['cause', experiment && summarizeExperiment(experiment)],
    ...calls.map((call) => ['where', describeCallWithStack(call)] as const),
    ...otherExamples.map((other) => ['also', describeOtherExample(other)] as const),
    ['faults', describeNeeds(bug)],
    ['symptom', describeSymptom(bug)],
    ['covers', file && describeCoverage({ ...bug, needs: bug.faultClasses })],
    ['avoided', describeAvoidance(bug)],
    ['rate', describeRate(bug)],
    ['test', describeRegression(bug)],
    ['note', note],
    ['file', file],
  ] as const;
  return rows.flatMap(([label, text = '']) => (text === '' ? [] : [[label, text] as const]));
}

function describeCallWithStack(call: CauseCall): string {
  const frames = formatFrames(call.stack ?? []);
  return `${describeCauseCall(call)}${frames.length === 0 ? '' : `, in ${frames.join(' ← ')}`}`;
}

/** The faults of a plan leave out the restarts of the final check, which the classes include. */
function describeNeeds({
  needs,
  mildestSeed,
  faultClasses = [],
  file,
}: BugSummary): string | undefined {
  if (needs === undefined) return undefined;
  const run =
    mildestSeed === undefined ? 'its mildest run' : `its mildest run, seed ${mildestSeed},`;
  const faults =
    needs.length === 0
      ? `${run} had no fault before it`
      : `${run} had only ${joinWithAnd(needs)} before it`;
  return faultClasses.length === 0 || file !== undefined
    ? faults
    : `${faults}; every failure came after ${labelClasses(faultClasses)}`;
}

/** A reader must know that these runs had fewer faults than the flags say. */
function describeAvoidance({ avoidingRuns }: BugSummary): string | undefined {
  if (avoidingRuns === undefined) return undefined;
  return `in ${plural(avoidingRuns, 'run')}, which left out faults that it needs, so that it could hide no other bug there`;
}

function describeSymptom({
  isApproximate,
  status,
  otherExamples = [],
}: BugSummary): string | undefined {
  if (isApproximate !== true) return undefined;
  if (status === 'returned') return 'this bug, or another with the same symptom';
  if (status !== 'new') return undefined;
  const seeds = joinWithAnd(otherExamples.map(({ seed }) => `seed ${seed}`));
  const others = otherExamples.length === 0 ? '' : `; compare ${seeds}`;
  return `dtest sees only this symptom, so these runs may be several bugs${others}`;
}

/** Says which failures a bug file covers, unless its identity says it all. */
export function describeCoverage(bug: BugPattern & Pick<BugSummary, 'status'>): string | undefined {
  const { identity, needs, logLine, status } = bug;
  if (status === 'open') {
    const why = coversEveryWrongResult(bug)
      ? 'it needs no particular fault, so an excuse would hide every wrong result'
      : 'a file excuses a bug only after dtest remember has repeated it';
    return `nothing, and campaigns fail until you fix it: ${why}`;
  }
  if (status !== 'known' && coversEveryWrongResult(bug)) return 'only the runs of its own plan';
  if (logLine !== undefined) return `only runs in which a node logs ${JSON.stringify(logLine)}`;
  if (needs === undefined) return undefined;
  const symptoms: readonly string[] = [signatures.wrongResult, signatures.outage];
  const subject = symptoms.includes(identity.failure) ? identity.failure : 'such failure';
  const when = needs.length === 0 ? 'with or without a fault' : `after ${labelClasses(needs)}`;
  return `any ${subject} ${when}, also that of another bug; dtest remember --log-line makes it exact`;
}

function labelClasses(classes: readonly FaultClass[]): string {
  return classes.map((each) => faultClassLabels[each]).join(', and ');
}

/** Returns the part of a campaign's headline about remembered bugs. `uncertainRuns` were put down to an approximate one. */
export function describeRememberedBugs(
  { bugs, unappliedFiles = [] }: Pick<CampaignSummary, 'bugs' | 'unappliedFiles'>,
  uncertainRuns: number,
): string {
  const gone = bugs.filter(({ status }) => status === 'gone');
  const open = bugs.filter(({ status }) => status === 'open');
  const seen = bugs.filter(({ status, example }) => status === 'known' && example !== undefined);
  const tested = bugs.filter(
    ({ status, regression }) => status === 'fixed' && regression && isPassed(regression),
  );
  const { ambiguous = [], absent = [] } = Object.groupBy(tested, ({ regression }) =>
    regression?.ambiguousRuns === undefined ? 'absent' : 'ambiguous',
  );
  const untested = bugs.filter(({ notTested }) => notTested !== undefined);
  return [
    seen.length > 0 && `; also ${plural(seen.length, 'known bug')}`,
    uncertainRuns > 0 &&
      `; ${plural(uncertainRuns, 'failed run')} matched a known bug only by symptom, so another bug could be among them`,
    open.length > 0 && `; ${plural(open.length, 'open bug')} to confirm with dtest replay`,
    gone.length > 0 && `; ${plural(gone.length, 'known bug')} seemingly gone`,
    absent.length > 0 && `; ${plural(absent.length, 'fixed bug')} did not return`,
    ambiguous.length > 0 &&
      `; ${plural(ambiguous.length, 'fixed bug')} could not be told from a known one`,
    untested.length > 0 && `; ${plural(untested.length, 'fixed bug')} not tested`,
    unappliedFiles.length > 0 &&
      `; ${plural(unappliedFiles.length, 'file')} in dtest-bugs/ not tested`,
  ]
    .filter(Boolean)
    .join('');
}

/** Lists the files that a campaign has not applied, with one note for each reason. */
export function listUnappliedNotes(files: readonly UnappliedFile[]): string[] {
  return [...Map.groupBy(files, ({ reason }) => reason)].map(
    ([reason, same]) => `not tested, because ${reason}: ${same.map(({ path }) => path).join(', ')}`,
  );
}

function describeRate({ status, frequency, count: runs }: BugSummary): string | undefined {
  if (!['known', 'gone', 'more-frequent'].includes(status)) return undefined;
  if (frequency === undefined) {
    return runs === 0
      ? undefined
      : 'not compared, because its file has no campaign with these flags; remember this run to add one';
  }
  const { before, now, failuresForRise } = frequency;
  const counts = `${count(now.failures)} of ${plural(now.times, 'run')} now, and ${count(before.failures)} of ${count(before.times)} when it was remembered`;
  if (status === 'gone') return `${counts}, so it has probably disappeared`;
  if (status === 'more-frequent')
    return `${counts}, so a new bug may be hiding in it; if none is, remember this run to accept the new rate`;
  return failuresForRise === undefined
    ? `${counts}; these counts are too small to show any rise`
    : `${counts}; only ${count(failuresForRise)} or more would count as a rise`;
}

export function describeRegression(bug: BugSummary): string | undefined {
  const { status, regression, notTested = 'its plan belongs to another world or shard' } = bug;
  if (status !== 'fixed') return undefined;
  if (regression === undefined) return `not tested, because ${notTested}`;
  const { passes, needed, chance, ambiguousRuns, problem } = regression;
  if (!isPassed(regression))
    return `its test did not finish${problem === undefined ? '' : `: ${problem}`}`;
  const runs =
    passes < needed
      ? `${count(passes)} of the ${count(needed)} runs that confirm a fix`
      : plural(passes, 'run');
  if (ambiguousRuns !== undefined)
    return `its plan passed ${runs}, but ${count(ambiguousRuns)} more failed with the symptom of a known bug, and may be its return`;
  if (regression.isReduced === true)
    return `its plan passed ${runs}, but with less time or load to fit the budget, so it may have missed its return`;
  if (chance === 1)
    return `its plan passed ${runs}, but its rate is unknown, so they may have missed its return`;
  return `its plan passed ${runs}, which miss its return with a probability ${formatChance(chance)}`;
}

/** Lists the commands for a bug, the most useful first. */
export function listBugCommands(bug: BugSummary): (readonly [label: string, command: string])[] {
  const { example, file, status } = bug;
  if (example === undefined) {
    const isOpen = file !== undefined && (status !== 'fixed' || bug.notTested !== undefined);
    return isOpen ? [['confirm', bug.confirmCommand ?? `dtest replay ${shellQuote(file)}`]] : [];
  }
  const reproduce = ['reproduce', example.command] as const;
  if (example.path === null) return [reproduce];
  const address = formatBugAddress(example.path, example.bugNumber);
  const mayRemember = isFailing(bug) || bug.frequency === undefined;
  return [
    ['replay', `dtest replay ${address}`],
    ...(mayRemember ? [['remember', `dtest remember ${address}`] as const] : []),
    reproduce,
  ];
}

/** Returns the command that remembers a doubt, or undefined if no run with it was saved. */
export function findRememberCommand(
  { doubts = [] }: Pick<CampaignSummary, 'doubts'>,
  kind: string,
): string | undefined {
  const { path = null, bugNumber } =
    doubts.find(({ identity }) => identity.failure === kind)?.example ?? {};
  return path === null ? undefined : `dtest remember ${formatBugAddress(path, bugNumber)}`;
}

/** Formats the facts and the commands of a bug as lines. */
export function formatBugLines(bug: BugSummary): string[] {
  return [...listBugFacts(bug), ...listBugCommands(bug)].map(
    ([label, text]) => `${label.padEnd('reproduce'.length)}  ${oneLine(text, 2000)}`,
  );
}
