import type { JsonObject } from '../../core/json.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { formatRoles } from '../../core/system/roles.ts';
import type { Results, Run } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { listCaveats } from '../caveats.ts';
import { renderLead } from '../explanation/section.ts';
import { formatStartTime } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import { createNodeNamer } from '../node-names.ts';
import { explainMetricRows } from '../outcomes.ts';
import { type OverviewRow, listOverview } from '../overview.ts';
import type { ReportInput } from '../records.ts';
import {
  buildLatencyTable,
  buildFaultTable,
  buildPeriodTable,
  buildThresholdTable,
  explainPeriods,
} from '../run-tables.ts';
import { renderHtmlTable } from '../table.ts';
import {
  type ShownResult,
  chooseColor,
  formatVerdictTitle,
  markVerdict,
} from '../verdict-marks.ts';
import {
  renderSection,
  renderCommand,
  renderMark,
  renderValue,
  renderNote,
  renderCodeBlock,
  renderDetails,
  factList,
} from './elements.ts';
import { formatReplayCommand } from '../replay-command.ts';
import { plantedBugNote } from '../planted-bug.ts';
import { listWarnings } from '../warnings.ts';

/** Maximum length of a JSON block. */
const blockLimit = 20_000;

/**
 * Renders the verdict and its reason. A failure is followed by its cause, and `overviewSection` has the
 * rest. Any other verdict is followed by what the run has tested, and by the command that reproduces it.
 */
export function verdictSection(run: Run): Markup {
  const about = `, started ${formatStartTime(run.startedAt)} UTC`;
  const caveats = listCaveats(run).map((caveat) => markup`<p>${caveat}</p>`);
  const command = formatReplayCommand(run) ?? run.command;
  const rest =
    run.results.valid === 'invalid'
      ? markup`${renderLead(run)}${renderLabeledCommand('Repeat it, or confirm a fix', command, 'replay-command')}`
      : [renderMissedThresholds(run), renderOverview(run)];
  return renderCard({ ...run, about }, markup`${bugNote(run)}${caveats}${rest}${renderLinks(run)}`);
}

/** Renders what a failed run has tested, and its commands. Returns null for any other run. */
export function overviewSection(run: Run): Markup | null {
  if (run.results.valid !== 'invalid') return null;
  return renderSection('overview', 'The run', renderOverview(run));
}

function renderMissedThresholds({ results }: Run): Markup | false {
  const { rows, ...table } = buildThresholdTable(results);
  const missed = { ...table, rows: rows.filter(({ met }) => !met) };
  return missed.rows.length > 0 && renderHtmlTable(missed, { layout: ['narrow', 'stacked'] });
}

function renderOverview(run: Run): Markup {
  const warnings = listWarnings(run).map(
    ({ label, summary, log }) =>
      markup`<p>${renderMark({ text: label, tone: label === 'Violation' ? 'bad' : 'unsure' })} ${renderValue(summary, 2000)}</p>
${log.length > 0 && renderCodeBlock(log.join('\n'), blockLimit)}`,
  );
  return markup`${renderRows(listOverview(run))}${warnings}${renderPeriods(run)}
${renderLabeledCommand('The command of this run', run.command, 'command')}`;
}

function renderLabeledCommand(label: string, command: string, id: string): Markup {
  return markup`<p class="label small faint">${label}:</p>${renderCommand(command, id)}`;
}

const maxLinkedNodes = 9;

/** Links to the files beside the report, and to the campaign that has saved the run. */
function renderLinks({ plan, facts: { campaign } }: Run): Markup | null {
  // The nodes of an existing cluster keep their logs to themselves.
  const count = worldTraits[plan.world].startsNodes ? Math.min(plan.nodes, maxLinkedNodes) : 0;
  const nameNode = createNodeNamer(plan);
  const logs = Array.from({ length: count }, (_, at) => `n${at + 1}`).map(
    (node) => markup` <a href="nodes/${node}/node.log">${nameNode(node)}</a>`,
  );
  const started = typeof campaign === 'string' ? campaign.split(/[\\/]/u).at(-1) : undefined;
  const parent =
    started !== undefined &&
    markup` <a href="../../campaign/${encodeURIComponent(started.toWellFormed())}/summary.html">The campaign that found it</a>`;
  if (logs.length === 0 && !parent) return null;
  return markup`<p class="label small">${logs.length > 0 && ['Logs:', logs, parent && ' ·']}${parent}</p>`;
}

function renderRows(rows: readonly OverviewRow[]): Markup {
  const entries = rows.map(
    ([label, text]) => markup`<dt>${label}</dt><dd class="value">${text}</dd>`,
  );
  return markup`<dl class="exercised">${entries}</dl>`;
}

/** The contents of the card at the top of a page. */
export interface Headline {
  readonly name: string;
  /** Text that follows the name. */
  readonly about: string;
  readonly plan?: Run['plan'];
  readonly results: Pick<Results, 'valid' | 'reason' | 'stats'> & ShownResult;
  /** The command that reproduces the result. */
  readonly command: string;
  readonly note: Markup | null;
  /**
   * Whether the history has timestamps, so that throughput and latency can be shown. Default: true.
   */
  readonly isTimed?: boolean;
}

/** Renders the card with a run's verdict and main figures. */
export function verdictCard(headline: Headline): Markup {
  const { note, command, isTimed = true } = headline;
  const periods = isTimed && renderPeriods(headline);
  return renderCard(headline, markup`${note}${periods}${renderCommand(command)}`);
}

function renderCard(
  { name, about, results }: Pick<Headline, 'name' | 'about' | 'results'>,
  content: Markup,
): Markup {
  return markup`<section id="verdict" class="verdict ${chooseColor(results)}">
<p class="about small"><span class="value">${clip(name, 200)}</span>${about}</p>
<h1><span class="word">${formatVerdictTitle(results)}</span></h1>
<p class="reason value">${clip(results.reason, 2000)}</p>
${content}
</section>`;
}

function renderPeriods({
  plan,
  results: { stats },
}: Pick<Headline, 'plan' | 'results'>): Markup | null {
  if (stats.durationMs <= 0) return null;
  const table = renderHtmlTable(buildPeriodTable(stats), { layout: ['narrow', 'stacked'] });
  return markup`${table}${renderNote(explainPeriods(stats, plan))}`;
}

/** Notes a planted bug, so that the verdict is not mistaken for one on the real system. */
function bugNote(run: Run): Markup | null {
  const note = plantedBugNote(run);
  if (note === null) return null;
  const mark = renderMark({ text: 'A bug is planted', tone: 'unsure' });
  return markup`<p class="planted">${mark} ${renderValue(note, 1000)}</p>`;
}

/** Renders the table of thresholds, or returns null if the run has none. */
export function thresholdSection({ results }: Run): Markup | null {
  if (results.thresholds.length === 0) return null;
  const table = renderHtmlTable(buildThresholdTable(results), { layout: ['narrow', 'stacked'] });
  return renderSection('thresholds', 'Thresholds', table);
}

/** Renders how often each fault had an effect. A fault without an effect tests nothing. */
export function faultSection({ results }: Run): Markup {
  const title = 'Faults and their effects';
  if (results.faults.length === 0) {
    const note =
      'No faults were injected, so the verdict says little about how the system behaves when something fails.';
    return renderSection('faults', title, renderNote(note));
  }
  return renderSection('faults', title, [
    renderNote(
      'A fault counts as effective only on its own evidence.',
      'The last column lists everything that changed while it was active, including the effects of overlapping faults.',
    ),
    renderHtmlTable(buildFaultTable(results), { layout: ['narrow', 'stacked'] }),
  ]);
}

/** Renders the table of outcomes and latencies. */
export function metricsSection(
  { results: { stats } }: Pick<ReportInput, 'results'>,
  details: readonly OverviewRow[],
): Markup {
  return renderSection('figures', 'Metrics', [
    renderNote(explainMetricRows(stats)),
    renderHtmlTable(buildLatencyTable(stats, 100), { layout: ['stacked'] }),
    renderRows(details),
  ]);
}

/** Renders each checker's verdict and details. */
export function checkerSection({ results }: Pick<ReportInput, 'results'>): Markup {
  return markup`<section id="checkers"><h2>Checkers</h2>${checker(results.verdict, 0)}</section>`;
}

const maxDepth = 4;
/** Details that the evidence section already draws. */
const drawnDetails: ReadonlySet<string> = new Set([
  'linearization',
  'failures',
  'cycles',
  'breaches',
  'worstKind',
  'isCustom',
  'rule',
  'requests',
  'script',
]);

function checker(verdict: Verdict, depth: number): Markup {
  const parts = depth < maxDepth ? (verdict.parts ?? []).slice(0, 50) : [];
  const details = Object.fromEntries(
    Object.entries(verdict.details ?? {}).filter(([name]) => !drawnDetails.has(name)),
  );
  const open = verdict.valid !== 'valid' || parts.length > 0;
  return markup`<details${open && markup` open`}><summary>${renderMark(markVerdict(verdict.valid))}
${renderValue(verdict.checker, 80)}: ${renderValue(verdict.summary, 1000)}</summary>
${Object.keys(details).length > 0 && factList(details)}${parts.map((part) => checker(part, depth + 1))}</details>`;
}

/** Renders the section that lists a run's plan and environment. */
export function planSection(run: Run): Markup {
  const { settings, faults, conditions, operations, script, roles, geography, ...rest } = run.plan;
  const fixedOperations = operations === undefined ? {} : { operations: operations.length };
  const plan: JsonObject = {
    ...rest,
    ...(roles && { roles: formatRoles(roles) }),
    ...(geography && { geography: { ...geography } }),
    ...fixedOperations,
    ...(script && { steps: script.steps.length }),
    ...settings,
    ...(conditions as JsonObject | undefined),
  };
  const schedule = renderCodeBlock(
    faults.map((each) => JSON.stringify(each)).join('\n'),
    blockLimit,
  );
  return renderSection('plan', 'Plan and environment', [
    markup`<details open><summary>Plan</summary>${factList(plan)}</details>`,
    faults.length > 0 && renderDetails(`Planned faults (${faults.length})`, schedule),
    renderDetails('Facts', factList(listShownFacts(run))),
  ]);
}

/** The hashes that only a replay compares can be thousands. */
function listShownFacts({ facts }: Run): Run['facts'] {
  const { otherFiles: _files, listedDirectories: _lists, launchInputs: _inputs, ...shown } = facts;
  return shown;
}
