import { shellQuote } from '../../core/host/shell-quote.ts';
import { type BugSummary, isFailing, isPassed } from '../../core/run/bug-summary.ts';
import type { CampaignSummary, Example, Group } from '../../core/run/campaign-summary.ts';
import { shorten } from '../../core/visible-text.ts';
import {
  describeCount,
  findRememberCommand,
  labelBug,
  listBugCommands,
  listBugFacts,
  statusLabels,
} from '../campaign/bugs.ts';
import { formatHints } from '../campaign/code-coverage.ts';
import {
  buildCampaignFaultTable,
  buildCombinationTable,
  formatSeedRange,
  labelGroup,
  listOtherGroups,
} from '../campaign/tables.ts';
import { listCampaignUntried } from '../campaign/untried.ts';
import { count, plural } from '../format.ts';
import { describeFaults } from '../overview.ts';
import { formatBugAddress } from '../replay-command.ts';
import { screenWidth } from '../wrap.ts';
import {
  type Block,
  type Document,
  abridge,
  allowOmission,
  detail,
  keep,
  spacing,
  weights,
} from '../document/blocks.ts';
import { isRepeat, omitRepeats } from '../document/repeats.ts';
import {
  createAllowedRow,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
  fitText,
} from '../document/rows.ts';
import { createReproductionBlocks } from '../document/story.ts';
import { chooseNextStep } from '../campaign/next-step.ts';
import { describeWork, listScopeRows, listUnreached } from '../campaign/scope.ts';
import { type Element, command, gap, list, path, row, table } from '../document/elements.ts';
import { describeRegression } from './bugs.ts';

const maxBugs = 20;
/** The HTML page has more. */
const maxExamples = 3;
const linesPerBug = 6;
/** The report has the other facts about a bug. */
const shownFacts = ['cause', 'where', 'symptom', 'rate'];

/** Creates the document of a campaign, which ends with the command that reproduces it. */
export function createCampaignDocument(summary: CampaignSummary): Document {
  const { bugs, unknowns, unconfirmed = [], problems, endedEarly } = summary;
  const failing = bugs.filter(isFailing);
  const shown = failing.slice(0, maxBugs);
  const {
    excused = [],
    doubt = [],
    warning = [],
  } = Object.groupBy(listOtherGroups(summary), ({ status }) => status);
  const doubts = [...(summary.valid === 'valid' ? [] : unknowns), ...doubt];
  const unreached = listUnreached(summary);
  const untried = [
    ...listCampaignUntried(summary),
    ...(unreached.length === 0 ? [] : [`${plural(unreached.length, 'state')} of the protocol`]),
  ];
  // The regression tests come first, and the headline says that one has failed.
  const hasEndedInTest = summary.done === 0 && failing.length > 0;
  const hidden = failing.length - shown.length;
  const resume = `dtest campaign --resume ${shellQuote(summary.path)}`;
  const blocks = [
    spacing,
    detail(...bugs.map((bug, at) => createBugItem(bug, at, bugs)), gap),
    ...abridge(
      ...shown.flatMap((bug) => [...listBugBlocks(bug, summary), spacing]),
      createRow('bugs', hidden > 0 ? `${count(hidden)} more in the report` : '', weights.caveat),
    ),
    detail(
      ...listGroupItems('unconfirmed', unconfirmed, maxExamples, summary),
      ...listGroupItems('inconclusive', unknowns, maxExamples, summary),
      ...listGroupItems('other findings', listOtherGroups(summary), 1, summary),
      ...listScopeRows(summary),
    ),
    ...abridge(
      createListRow(
        'suspected',
        unconfirmed.map((group) => describeGroup(group, summary)),
        weights.evidence,
      ),
      createListRow(
        'unknown',
        doubts.map((group) => describeGroup(group, summary)),
        weights.evidence,
      ),
      createListRow(
        'warning',
        [...warning.map((group) => describeGroup(group, summary)), ...formatHints(summary)],
        weights.advice,
      ),
    ),
    createListRow('note', problems, weights.advice),
    ...abridge(
      createListRow('known', listKnownBugs(summary), weights.context),
      createListRow('fixed', listFixedBugs(summary), weights.context),
      createRow('tested', hasEndedInTest ? '' : describeWork(summary), weights.context),
      allowOmission(createRow('faults', describeFaults(summary.faults), weights.detail)),
      createAllowedRow(excused),
      createUntriedRow(hasEndedInTest ? [] : untried, 2),
    ),
    detail(
      gap,
      table(buildCombinationTable(summary)),
      gap,
      table(buildCampaignFaultTable(summary)),
      gap,
    ),
    createLiteralRow('report', `${summary.path}/summary.html`),
    detail(
      command('resume', endedEarly === null ? null : resume),
      command('reproduce', summary.command),
    ),
    createNextRow(chooseNextStep(summary)),
  ];
  const extraLines = shown
    .slice(1)
    .reduce((sum, bug) => sum + linesPerBug * (bug.reproduction ? 2 : 1), 0);
  const subject = `campaign over ${formatSeedRange(summary)}`;
  return { outcome: summary, subject, blocks, extraLines };
}

function formatBugTitle(bug: BugSummary, all: readonly BugSummary[]): string {
  const prefix = all.some(({ status }) => status !== 'new') ? `${statusLabels[bug.status]}: ` : '';
  return `${prefix}${labelBug(bug, all)}: ${describeCount(bug)}`;
}

function createBugItem(bug: BugSummary, at: number, all: readonly BugSummary[]): Element {
  const elements = [
    ...listBugFacts(bug).map((fact) => row(...fact)),
    ...listBugCommands(bug).map((each) => command(...each)),
  ];
  return { kind: 'item', number: at + 1, text: formatBugTitle(bug, all), elements };
}

function listBugBlocks(bug: BugSummary, { bugs, reason }: CampaignSummary): Block[] {
  const { example, title } = bug;
  const failing = bugs.filter(isFailing);
  const heading = `${failing.indexOf(bug) + 1}. ${formatBugTitle(bug, bugs)}`;
  const isInHeadline = failing.length === 1 && reason.includes(labelBug(bug, bugs));
  const seen = example && `in seed ${example.seed}: ${omitRepeats(example.reason, title)}`;
  const facts = listBugFacts(bug);
  // The title says so if no fault came first.
  const hasCause = (bug.experiment ?? bug.reproduction) !== undefined || bug.needs?.length === 0;
  const labels = hasCause ? shownFacts : [...shownFacts, 'faults'];
  // With one bug, the next command names its run.
  const saved = failing.length === 1 ? null : (example?.path ?? null);
  return [
    keep(isInHeadline ? [] : fitText(heading, 2, screenWidth)),
    createRow('seen', seen ?? '', weights.evidence, 3),
    ...createReproductionBlocks(bug.reproduction),
    ...facts
      .filter(([label]) => labels.includes(label))
      .map(([label, text]) => allowOmission(createRow(label, text, weights.advice, 3))),
    saved === null
      ? keep([])
      : createLiteralRow('saved', formatBugAddress(saved, example?.bugNumber)),
  ];
}

function listGroupItems(
  title: string,
  groups: readonly Group[],
  limit: number,
  summary: CampaignSummary,
): Element[] {
  const items = groups.map((group, at): Element => {
    const examples = selectExamples(group.examples, limit).flatMap((example) => [
      list([`seed ${example.seed}, ${plural(example.operations, 'operation')}: ${example.reason}`]),
      command('reproduce', example.command),
      path('saved', example.path),
    ]);
    const remember = group.outcome === 'unknown' ? findRememberCommand(summary, group.kind) : null;
    const text = `${labelGroup(group)}: ${plural(group.count, 'run')}`;
    return {
      kind: 'item',
      number: at + 1,
      text,
      elements: [...examples, command('remember', remember)],
    };
  });
  return items.length === 0 ? [] : [{ kind: 'heading', text: title }, ...items, gap];
}

/** Selects the smallest examples, including a saved one if there is any. */
function selectExamples(examples: readonly Example[], limit: number): readonly Example[] {
  const smallest = examples.slice(0, limit);
  const saved = examples.find(({ path }) => path !== null);
  if (saved === undefined || smallest.some(({ path }) => path !== null)) return smallest;
  return [...smallest.slice(0, -1), saved];
}

function describeGroup(group: Group, { reason }: CampaignSummary): string {
  const [example] = group.examples;
  const runs = plural(group.count, 'run');
  if (example === undefined) return `${runs}: ${labelGroup(group)}`;
  const text = isRepeat(example.reason, reason) ? '' : `: ${omitRepeats(example.reason, reason)}`;
  return `${runs}, such as seed ${example.seed}${text}`;
}

/** Says how far each regression test has come. */
function listFixedBugs({ bugs }: CampaignSummary): string[] {
  return bugs
    .filter(({ status, regression }) => status === 'fixed' && regression && isPassed(regression))
    .map((bug) => `${shorten(labelBug(bug, bugs), 100)}: ${describeRegression(bug) ?? ''}`);
}

/** The headline counts these. A rate that is as it was needs no action, and so is left to the report. */
function listKnownBugs({ bugs }: CampaignSummary): string[] {
  return bugs
    .filter(({ status, count: runs }) => status === 'gone' || (status === 'known' && runs > 0))
    .map((bug) => {
      const { rate = '', note } = Object.fromEntries(listBugFacts(bug));
      const isNotable = bug.status === 'gone' || bug.frequency === undefined;
      const title = `${shorten(labelBug(bug, bugs), 200)}${note === undefined ? '' : ` (${note})`}`;
      return `${describeCount(bug)}: ${title}${isNotable ? `; rate: ${rate}` : ''}`;
    });
}
