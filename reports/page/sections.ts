import { formatWorld } from '../../core/cluster.ts';
import { isFaultEvent } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import { reasonOf } from '../../core/reason.ts';
import type { JsonObject } from '../../core/json.ts';
import { formatRoles } from '../../core/roles.ts';
import type { Results, Run } from '../../core/run.ts';
import type { Verdict } from '../../core/verdict.ts';
import { listCaveats } from '../caveats.ts';
import { isFiniteNumber } from '../evidence/json.ts';
import { describeExercised } from '../exercised.ts';
import { count, duration, rate, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../markup/visible.ts';
import { formatErrors, explainMetricRows, formatInDoubt } from '../outcomes.ts';
import type { ReportInput } from '../records.ts';
import { buildLatencyTable, buildFaultTable, buildThresholdTable } from '../run-tables.ts';
import { renderHtmlTable } from '../table.ts';
import { markVerdict, formatVerdictTitle } from '../verdict-marks.ts';
import {
  renderSection,
  renderTiles,
  renderCommand,
  renderMark,
  renderValue,
  renderNote,
  renderCodeBlock,
  renderDetails,
  factList,
} from './elements.ts';
import { plantedBugNote } from '../planted-bug.ts';
import { listWarnings } from '../warnings.ts';

/** Maximum length of a JSON block. */
const blockLimit = 20_000;

/** Renders the verdict, its reason and the command that reproduces the run. */
export function verdictSection(run: Run): Markup {
  const { plan } = run;
  const about = `: ${plan.workload} on ${plan.system}, ${formatWorld(plan.world)}, ${plural(plan.nodes, 'node')}, started ${run.startedAt}`;
  const caveats = listCaveats(run).map((caveat) => markup`<p>${caveat}</p>`);
  const warnings = listWarnings(run).map(
    ({ summary, log }) =>
      markup`<p>${renderMark({ text: 'Warning', tone: 'unsure' })} ${renderValue(summary, 2000)}</p>
${log.length > 0 && renderCodeBlock(log.join('\n'), blockLimit)}`,
  );
  const note = markup`${bugNote(run)}${caveats}${listExercised(run)}${warnings}`;
  return verdictCard({ ...run, about, note });
}

function listExercised(run: Run): Markup | null {
  const rows = describeExercised(run).map(
    ([label, text]) => markup`<dt>${label}</dt><dd class="value">${text}</dd>`,
  );
  return rows.length === 0 ? null : markup`<dl class="exercised">${rows}</dl>`;
}

/** The contents of the card at the top of a page. */
export interface Headline {
  readonly name: string;
  /** Text that follows the name. */
  readonly about: string;
  readonly results: Pick<Results, 'valid' | 'reason' | 'stats' | 'verdict'>;
  readonly history: History;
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
  const { name, about, results, history, command, note, isTimed = true } = headline;
  const { stats, valid, reason, verdict } = results;
  const delay = stats.scheduleDelayMs;
  const times = stats.serviceTimeMs ?? stats.latencyMs;
  // Like the verdict, the counts cover all phases.
  const events = { invoke: 0, ok: 0, mismatch: 0, fail: 0, info: 0 };
  for (const event of history.events()) {
    if (!isFaultEvent(event)) events[reasonOf(event) === 'mismatch' ? 'mismatch' : event.phase]++;
  }
  const { invoke, ok, mismatch, fail } = events;
  const checked = (verdict.parts ?? [verdict])
    .map(({ details }) => details?.operations)
    .find(isFiniteNumber);
  const tiles = renderTiles([
    checked === undefined ? ['operations', count(invoke)] : ['operations checked', count(checked)],
    ['ok', count(ok)],
    mismatch > 0 && ['mismatch', count(mismatch)],
    ['fail: no effect', count(fail)],
    ['info: unknown', count(invoke - ok - mismatch - fail)],
    stats.unissued > 0 && ['due, never sent', count(stats.unissued)],
    isTimed && ['throughput', rate(stats.throughput)],
    isTimed && ['median', duration(times.p50)],
    isTimed && ['99th percentile', duration(times.p99)],
    isTimed && delay !== undefined && ['schedule delay, p99', duration(delay.p99)],
  ]);
  return markup`<section id="verdict" class="verdict ${valid}">
<p class="about small"><span class="value">${clip(name, 200)}</span>${about}</p>
<h1><span class="word">${formatVerdictTitle(valid)}</span></h1>
<p class="reason value">${clip(reason, 2000)}</p>
${note}${renderCommand(command)}
${tiles}
</section>`;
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
  const inDoubt = formatInDoubt(results.stats);
  return renderSection('faults', title, [
    renderNote(
      'A fault counts as effective only on its own evidence.',
      'The last column lists everything that changed while it was active, including the effects of overlapping faults.',
    ),
    renderHtmlTable(buildFaultTable(results), { layout: ['narrow', 'stacked'] }),
    inDoubt !== '' && markup`<p>${inDoubt}.</p>`,
  ]);
}

/** Renders the table of outcomes and latencies. */
export function metricsSection({ results: { stats } }: Pick<ReportInput, 'results'>): Markup {
  const errors = formatErrors(stats);
  return renderSection('figures', 'Metrics', [
    renderNote(
      explainMetricRows(stats) ||
        'Latency is measured from the time an operation was due, which avoids coordinated omission.',
      `These figures cover the main phase of ${duration(stats.durationMs)}.`,
    ),
    errors !== '' && markup`<p>${errors}.</p>`,
    renderHtmlTable(buildLatencyTable(stats, 100), { layout: ['stacked'] }),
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
  const { settings, faults, conditions, operations, roles, geography, ...rest } = run.plan;
  const fixedOperations = operations === undefined ? {} : { operations: operations.length };
  const plan: JsonObject = {
    ...rest,
    ...(roles && { roles: formatRoles(roles) }),
    ...(geography && { geography: { ...geography } }),
    ...fixedOperations,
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
    renderDetails('Facts', factList(run.facts)),
  ]);
}
