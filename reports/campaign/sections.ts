import {
  factList,
  renderCodeBlock,
  renderCommandLine,
  renderDetails,
  renderList,
  renderNote,
  renderSection,
  renderTiles,
  renderValue,
} from '../page/elements.ts';
import { type Column, renderHtmlTable } from '../table.ts';
import { chooseColor, formatVerdictTitle } from '../verdict-marks.ts';
import { count, digits, duration, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import {
  type Bucket,
  type CampaignSummary,
  type CombinationSummary,
  type Example,
  type Group,
  type OutcomeCounts,
  outcomes,
} from '../../core/run/campaign-summary.ts';
import {
  markOutcome,
  buildCombinationTable,
  buildCampaignFaultTable,
  buildCoverageTable,
  formatProgress,
  formatSeedRange,
  describeCombination,
  labelGroup,
} from './tables.ts';

/** Maximum length of a displayed string. */
const textLimit = 1000;

/** Renders the verdict, its reason, the totals and the command that reproduces the campaign. */
export function verdictSection(summary: CampaignSummary): Markup {
  const { reason, combinations, operations, virtualMs, events } = summary;
  const tiles = renderTiles([
    ['runs', formatProgress(summary)],
    ...outcomes.map((outcome) => {
      const { text, tone = 'none' } = markOutcome(outcome, summary.outcomes[outcome]);
      return [outcome, text, tone] as const;
    }),
    ['runs per second', digits(summary.seedsPerSecond)],
    ['real time', duration(summary.elapsedMs)],
    virtualMs > 0 && ['virtual hours', digits(virtualMs / 3.6e6)],
    ['operations', count(operations.ok + operations.fail + operations.info)],
    events > 0 && ['events', count(events)],
  ]);
  return markup`<section id="verdict" class="verdict ${chooseColor(summary)}">
<p class="about small">campaign over ${renderValue(formatSeedRange(summary), 200)},
${plural(combinations.length, 'combination')}, started ${summary.startedAt}</p>
<h1><span class="word">${formatVerdictTitle(summary)}</span></h1>
<p class="reason value">${clip(reason, 2000)}</p>
<div class="command">${renderCommandLine(summary.command)}</div>
${tiles}
</section>`;
}

export interface GroupSection {
  readonly id: string;
  readonly title: string;
  readonly about: string;
  readonly groups: readonly Group[];
}

/** What the examples of a group refer to. */
export interface GroupContext extends Pick<CampaignSummary, 'combinations'> {
  /** Returns the path of a saved run relative to the page. That of a merged shard is in another store. */
  readonly toRelative: ((path: string) => string) | undefined;
}

const maxGroups = 100;

/**
 * Renders a report section that lists groups of similar campaign runs, such as failures of one
 * kind, with the commands that reproduce them. Returns `null` if there are no groups.
 */
export function renderGroupSection(
  context: GroupContext,
  { id, title, about, groups }: GroupSection,
): Markup | null {
  if (groups.length === 0) return null;
  const left = groups.length - maxGroups;
  return renderSection(id, title, [
    renderNote(about),
    groups.slice(0, maxGroups).map((group) => groupCard(group, context)),
    left > 0 && renderNote(`and ${plural(left, 'more kind')}, in summary.json`),
  ]);
}

function groupCard(group: Group, context: GroupContext): Markup {
  const { outcome, count: runs, examples } = group;
  const [first, ...others] = examples.map((each) => renderExample(each, outcome, context));
  const rest = runs > examples.length ? '; the others are in results.jsonl' : '';
  return markup`<article class="group ${outcome}">
<h3>${renderValue(labelGroup(group), textLimit)} <span class="times">${plural(runs, 'run')}</span></h3>
${first}
${others.length > 0 && renderDetails(`${count(others.length)} more of them${rest}`, others)}</article>`;
}

function renderExample(
  example: Example,
  outcome: Group['outcome'],
  { combinations, toRelative }: GroupContext,
): Markup {
  const { seed, operations, reason, command, path, stack } = example;
  const combination = combinations[example.combination];
  return markup`<div class="example"><p class="small faint">seed ${seed}, ${combination !== undefined && describeCombination(combination)}, ${plural(operations, 'operation')}</p>
<p class="value">${clip(reason, textLimit)}</p>
${renderCommandLine(command)}
${path !== null && markup`<p class="small">saved: ${savedLink(path, toRelative?.(path), outcome)}</p>`}
${stack !== null && renderDetails('stack trace', renderCodeBlock(stack, 4000), 'small')}</div>`;
}

/** Links to the report of a saved run, if its `directory` relative to the page is known. */
export function savedLink(
  path: string,
  directory: string | undefined,
  outcome: Group['outcome'],
  bugNumber = 1,
): Markup {
  const shown = markup`<code>${clip(path, 500)}</code>`;
  if (directory === undefined) return shown;
  const file = outcome === 'crashed' ? 'crash.txt' : 'report.html';
  const segments = directory.toWellFormed().split(/[\\/]/u).map(encodeURIComponent);
  const fragment = bugNumber === 1 ? '' : `#bug-${bugNumber}`;
  return markup`<a href="${[...segments, file].join('/')}${fragment}">${shown}</a>`;
}

/** Renders the "Notes" section, which lists a campaign's problems. */
export function renderProblemSection({ problems }: CampaignSummary): Markup | null {
  const list = renderList(problems.slice(0, 100));
  return list && renderSection('problems', 'Notes', list);
}

/** Renders the outcomes of each combination, as numbers and as a bar. */
export function renderCombinationSection(summary: CampaignSummary): Markup {
  const { columns, rows } = buildCombinationTable(summary);
  const bar: Column<CombinationSummary> = {
    title: 'outcomes',
    cell: (each) => ({ html: outcomeBar(each.outcomes) }),
  };
  return renderSection('combinations', 'Combinations', [
    renderNote('Runs per second are per thread.'),
    renderHtmlTable({ columns: [...columns, bar], rows }),
  ]);
}

/**
 * Renders the outcome counts as a stacked bar. It is decorative, because the table has the numbers.
 */
function outcomeBar(counts: OutcomeCounts): Markup {
  const total = Math.max(1, sum(Object.values(counts)));
  let x = 0;
  const pieces = outcomes.map((outcome) => {
    const width = (100 * counts[outcome]) / total;
    const piece = markup`<rect class="${outcome}" x="${x.toFixed(2)}" y="0" width="${width.toFixed(2)}" height="10"/>`;
    x += width;
    return piece;
  });
  return markup`<svg class="share" viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">${pieces}</svg>`;
}

/** Renders how often each fault had an effect. Faults without an effect test nothing. */
export function faultSection(summary: CampaignSummary): Markup {
  const title = 'Faults and their effects';
  if (summary.faults.length === 0) {
    return renderSection('faults', title, renderNote('No faults were injected.'));
  }
  return renderSection('faults', title, [
    renderNote('A fault had an effect if a client or an observer saw a change.'),
    renderHtmlTable(buildCampaignFaultTable(summary), { layout: ['narrow'] }),
  ]);
}

/** Renders the coverage table. Returns `null` if coverage was not recorded. */
export function renderCoverageSection(summary: CampaignSummary): Markup | null {
  const table = buildCoverageTable(summary);
  if (table.rows.length === 0) return null;
  return renderSection('landmarks', 'Coverage', [
    renderNote(
      'The number of runs that reached each coverage point. A campaign says nothing about states it never reached.',
    ),
    renderHtmlTable(table, { layout: ['narrow'] }),
  ]);
}

/**
 * Renders a campaign's operation totals by outcome, and histograms of operations and effective
 * faults per run.
 */
export function renderDistributionSection(summary: CampaignSummary): Markup {
  const { ok, fail, info, mismatch = 0 } = summary.operations;
  return markup`<section id="distributions"><h2>Distributions</h2>
<p class="faint">Of all operations, ${count(ok)} succeeded,
${mismatch > 0 && `${count(mismatch)} returned a mismatch, `}${count(fail - mismatch)} failed without effect,
and ${count(info)} were indeterminate.</p>
<div class="histograms">${histogram('Operations per run', summary.operationsPerRun)}${histogram('Effective faults per run', summary.effectiveFaultsPerRun)}</div></section>`;
}

function histogram(title: string, buckets: readonly Bucket[]): Markup {
  const max = Math.max(1, ...buckets.map(({ runs }) => runs));
  return markup`<div><h3>${title}</h3><table class="histogram"><tbody>
${buckets.map(
  ({ from, to, runs }) =>
    markup`<tr><th scope="row" class="number">${from === to ? count(from) : `${count(from)} – ${count(to)}`}</th>
<td class="drawn"><svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
<rect x="0" y="0" width="${((100 * runs) / max).toFixed(2)}" height="10"/></svg></td>
<td class="number">${plural(runs, 'run')}</td></tr>`,
)}</tbody></table></div>`;
}

/**
 * Renders a campaign's dtest and Node.js versions, worker count and seeds, and why it ended early,
 * if it did.
 */
export function renderEnvironmentSection(summary: CampaignSummary): Markup {
  const { dtest, node, workers, seeds, endedEarly } = summary;
  const facts = { dtest, node, workers, seeds, 'ended early': endedEarly ?? 'no' };
  return renderSection('surroundings', 'Environment', factList(facts));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
