import { shellQuote } from '../../core/host/shell-quote.ts';
import { type BugSummary, isFailing } from '../../core/run/bug-summary.ts';
import type { CampaignSummary, Group } from '../../core/run/campaign-summary.ts';
import { shorten } from '../../core/visible-text.ts';
import {
  describeCount,
  findRememberCommand,
  labelBug,
  listBugFacts,
  statusLabels,
} from '../campaign/bugs.ts';
import { formatHints } from '../campaign/code-coverage.ts';
import { labelGroup, listOtherGroups } from '../campaign/tables.ts';
import { describeSubjects, listUnreached } from '../campaign/text.ts';
import { listCampaignUntried } from '../campaign/untried.ts';
import { count, formatRoughDuration, plural } from '../format.ts';
import { describeFaults } from '../overview.ts';
import { formatBugAddress } from '../replay-command.ts';
import { screenWidth } from '../wrap.ts';
import { type Block, allowOmission, keep, layOut, spacing, weights } from './layout.ts';
import { isRepeat, omitRepeats } from './repeats.ts';
import {
  type NextStep,
  createAllowedRow,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
  fitText,
} from './rows.ts';
import { createReproductionBlocks } from './story.ts';

const maxBugs = 20;
const linesPerBug = 6;
/** The report has the other facts about a bug. */
const shownFacts = ['cause', 'where', 'symptom', 'rate'];

/** Formats what follows the headline of a campaign. */
export function formatBriefCampaign(summary: CampaignSummary): string {
  const failing = summary.bugs.filter(isFailing);
  const shown = failing.slice(0, maxBugs);
  const {
    excused = [],
    doubt = [],
    warning = [],
  } = Object.groupBy(listOtherGroups(summary), ({ status }) => status);
  const doubts = [...(summary.valid === 'valid' ? [] : summary.unknowns), ...doubt];
  const unreached = listUnreached(summary);
  const untried = [
    ...listCampaignUntried(summary),
    ...(unreached.length === 0 ? [] : [`${plural(unreached.length, 'state')} of the protocol`]),
  ];
  const hidden = failing.length - shown.length;
  const blocks = [
    spacing,
    ...shown.flatMap((bug) => [...listBugBlocks(bug, summary), spacing]),
    createRow('bugs', hidden > 0 ? `${count(hidden)} more in the report` : '', weights.caveat),
    createListRow(
      'unknown',
      doubts.map((group) => describeGroup(group, summary)),
      weights.evidence,
    ),
    createListRow('warning', [...warning.map(labelGroup), ...formatHints(summary)], weights.advice),
    createListRow('note', summary.problems, weights.advice),
    createListRow('known', listKnownBugs(summary), weights.context),
    createRow('tested', describeWork(summary), weights.context),
    allowOmission(createRow('faults', describeFaults(summary.faults), weights.detail)),
    createAllowedRow(excused),
    createUntriedRow(untried, 2),
    createLiteralRow('report', `${summary.path}/summary.html`),
    createNextRow(chooseNextStep(summary)),
  ];
  const extraLines = shown
    .slice(1)
    .reduce((sum, bug) => sum + linesPerBug * (bug.reproduction ? 2 : 1), 0);
  return layOut(summary, blocks, extraLines);
}

function listBugBlocks(bug: BugSummary, { bugs, reason }: CampaignSummary): Block[] {
  const { example, status, title } = bug;
  const failing = bugs.filter(isFailing);
  const prefix = bugs.some((each) => each.status !== 'new') ? `${statusLabels[status]}: ` : '';
  const heading = `${failing.indexOf(bug) + 1}. ${prefix}${labelBug(bug, bugs)}: ${describeCount(bug)}`;
  const isInHeadline = failing.length === 1 && reason.includes(labelBug(bug, bugs));
  const seen = example && `in seed ${example.seed}: ${omitRepeats(example.reason, title)}`;
  const facts = listBugFacts(bug);
  // The title says so if no fault came first.
  const hasCause = (bug.experiment ?? bug.reproduction) !== undefined || bug.needs?.length === 0;
  const labels = hasCause ? shownFacts : [...shownFacts, 'faults'];
  // With one bug, the next command names its run.
  const path = failing.length === 1 ? null : (example?.path ?? null);
  return [
    keep(isInHeadline ? [] : fitText(heading, 2, screenWidth)),
    createRow('seen', seen ?? '', weights.evidence, 3),
    ...createReproductionBlocks(bug.reproduction),
    ...facts
      .filter(([label]) => labels.includes(label))
      .map(([label, text]) => allowOmission(createRow(label, text, weights.advice, 3))),
    path === null
      ? keep([])
      : createLiteralRow('saved', formatBugAddress(path, example?.bugNumber)),
  ];
}

function describeGroup(group: Group, { reason }: CampaignSummary): string {
  const [example] = group.examples;
  const runs = plural(group.count, 'run');
  if (example === undefined) return `${runs}: ${labelGroup(group)}`;
  const text = isRepeat(example.reason, reason) ? '' : `: ${omitRepeats(example.reason, reason)}`;
  return `${runs}, such as seed ${example.seed}${text}`;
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

function describeWork(summary: CampaignSummary): string {
  const { done, operations, virtualMs, elapsedMs } = summary;
  const all = plural(operations.ok + operations.fail + operations.info, 'operation');
  const virtual = virtualMs === 0 ? '' : ` (${formatRoughDuration(virtualMs)} of simulated time)`;
  return `${describeSubjects(summary)}: ${plural(done, 'run')} with ${all} in ${formatRoughDuration(elapsedMs)}${virtual}`;
}

/** Chooses the command that a user most likely wants after a campaign. */
export function chooseNextStep(summary: CampaignSummary): NextStep | undefined {
  const { valid, bugs, unknowns, path, endedEarly, reachedTimeLimit } = summary;
  const failing = bugs.filter(isFailing);
  const example = failing.find((bug) => bug.example !== undefined)?.example;
  if (example !== undefined) {
    const bug = failing.length === 1 ? 'the bug' : 'the first bug';
    if (example.path === null) return { command: example.command, purpose: `repeats ${bug}` };
    const command = `dtest replay ${formatBugAddress(example.path, example.bugNumber)}`;
    return { command, purpose: `shows ${bug}, or confirms a fix` };
  }
  if (endedEarly !== null && (reachedTimeLimit !== true || summary.done < summary.total))
    return {
      command: `dtest campaign --resume ${shellQuote(path)}`,
      purpose: 'runs the other seeds',
    };
  const [doubt] = valid === 'valid' ? [] : unknowns;
  const remember = doubt && findRememberCommand(summary, doubt.kind);
  if (remember !== undefined)
    return { command: remember, purpose: 'accepts this as a known bug, if it is one' };
  const [run] = doubt?.examples ?? [];
  if (run !== undefined) return { command: run.command, purpose: `shows seed ${run.seed}` };
  return proposeFurtherSeeds(summary);
}

function proposeFurtherSeeds({ command, seeds, shard }: CampaignSummary): NextStep | undefined {
  const range = /^(?<first>\d+)\.\.(?<last>\d+)$/u.exec(seeds)?.groups;
  // A saved command may end with a comment.
  if (range === undefined || shard !== undefined || command.includes(' # ')) return undefined;
  const last = Number(range.last);
  const further = `--seeds ${last + 1}..${2 * last - Number(range.first) + 1}`;
  const flag = `--seeds ${seeds}`;
  if (!command.includes(flag)) return undefined;
  return { command: command.replace(flag, further), purpose: 'tries other seeds' };
}
