// The wording of a campaign's bugs, which all of its outputs share.
import { shellQuote } from '../../core/host/shell-quote.ts';
import { count, formatChance, joinWithAnd, plural } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { formatBugAddress } from '../replay-command.ts';
import { type BugStatus, type BugSummary, isFailing, isPassed } from './bug-summary.ts';

export const statusLabels: Readonly<Record<BugStatus, string>> = {
  new: 'new',
  returned: 'returned',
  'more-frequent': 'known, but more frequent',
  known: 'known',
  gone: 'known, but not seen',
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
export function describeCount({ count: runs, of, example, notTested }: BugSummary): string {
  if (of === 0 && notTested !== undefined) return 'not tested';
  if (runs === 0 && example !== undefined) return 'in a regression test';
  return `${count(runs)} of ${plural(of, 'run')}`;
}

/** Lists what a reader should know about a bug, as labels and sentences. */
export function listBugFacts(bug: BugSummary): (readonly [label: string, text: string])[] {
  const { needs, example, note = '', file } = bug;
  const rows = [
    ['seen', example && `seed ${example.seed}: ${example.reason}`],
    ['needs', needs && (needs.length === 0 ? 'no fault' : `at most ${joinWithAnd(needs)}`)],
    ['rate', describeRate(bug)],
    ['warning', warnOfHiding(bug)],
    ['test', describeRegression(bug)],
    ['note', note],
    ['file', file],
  ] as const;
  return rows.flatMap(([label, text = '']) => (text === '' ? [] : [[label, text] as const]));
}

function describeRate({ status, frequency, count: runs }: BugSummary): string | undefined {
  if (!['known', 'gone', 'more-frequent'].includes(status)) return undefined;
  if (frequency === undefined) {
    return runs === 0
      ? undefined
      : 'not compared, because its file has no campaign with these flags; remember this run to add one';
  }
  const { before, now } = frequency;
  const counts = `${count(now.failures)} of ${plural(now.times, 'run')} now, and ${count(before.failures)} of ${count(before.times)} when it was remembered`;
  if (status === 'gone') return `${counts}, so it has probably disappeared`;
  return status === 'known'
    ? counts
    : `${counts}, so a new bug may be hiding in it; if none is, remember this run to accept the new rate`;
}

/** A run examines only its first violations, so the other runs must be enough to show another bug. */
function warnOfHiding({ status, count: runs, of }: BugSummary): string | undefined {
  if (status !== 'known' || 2 * runs <= of) return undefined;
  return 'it fails most runs, and may hide other bugs in them; fix it soon, or add a combination without its faults';
}

function describeRegression(bug: BugSummary): string | undefined {
  const { status, regression, notTested = 'its plan belongs to another world or shard' } = bug;
  if (status !== 'fixed') return undefined;
  if (regression === undefined) return `not tested, because ${notTested}`;
  const { passes, needed, chance, problem } = regression;
  if (isPassed(regression)) {
    return `its plan passed ${plural(passes, 'run')}, which miss its return with a probability ${formatChance(chance)}`;
  }
  return `its plan passed only ${count(passes)} of the ${plural(needed, 'run')} that it needs${problem === undefined ? '' : `: ${problem}`}`;
}

/** Lists the commands for a bug, the most useful first. */
export function listBugCommands(bug: BugSummary): (readonly [label: string, command: string])[] {
  const { example, file, status } = bug;
  if (example === undefined) {
    const isOpen = file !== undefined && (status !== 'fixed' || bug.notTested !== undefined);
    return isOpen ? [['confirm', `dtest replay ${shellQuote(file)}`]] : [];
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

/** Formats the facts and the commands of a bug as lines, except for those with a `hidden` label. */
export function formatBugLines(bug: BugSummary, hidden: readonly string[] = []): string[] {
  return [...listBugFacts(bug), ...listBugCommands(bug)]
    .filter(([label]) => !hidden.includes(label))
    .map(([label, text]) => `${label.padEnd('reproduce'.length)}  ${oneLine(text, 2000)}`);
}
