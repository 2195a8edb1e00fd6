import { formatWorld } from '../../core/cluster.ts';
import type { JsonObject } from '../../core/json.ts';
import { formatRoles } from '../../core/roles.ts';
import type { Results, Run } from '../../core/run.ts';
import type { Verdict } from '../../core/verdict.ts';
import { listCaveats } from '../caveats.ts';
import { describeExercised } from '../exercised.ts';
import {
  count,
  duration,
  formatFaultEffects,
  formatMeasured,
  formatMissedThreshold,
  rate,
  plural,
} from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../markup/visible.ts';
import {
  formatErrors,
  buildMetricRows,
  explainMetricRows,
  formatInDoubt,
  outcomeCounts,
  outcomeTitles,
} from '../outcomes.ts';
import type { ReportInput } from '../records.ts';
import { factList } from './facts.ts';
import { plantedBugNote } from '../planted-bug.ts';
import { listWarnings } from '../warnings.ts';

/** Maximum length of a value in a table. */
const cellLimit = 400;
/** Maximum length of a JSON block. */
const blockLimit = 20_000;

const words = { valid: 'Valid', invalid: 'Invalid', unknown: 'Unknown' } as const;
const signs = { valid: '✓', invalid: '✗', unknown: '?' } as const;
const tones = { valid: 'good', invalid: 'bad', unknown: 'unsure' } as const;

/** Renders the verdict, its reason and the command that reproduces the run. */
export function verdictSection(run: Run): Markup {
  const { plan, results, command } = run;
  const about = `: ${plan.workload} on ${plan.system}, ${formatWorld(plan.world)}, ${plural(plan.nodes, 'node')}, started ${run.startedAt}`;
  const caveats = listCaveats(run).map((caveat) => markup`<p>${caveat}</p>`);
  const warnings = listWarnings(run).map(
    ({ summary, log }) =>
      markup`<p>${mark('unsure', 'Warning')} <span class="value">${summary}</span></p>${log.length > 0 && markup`<pre><code>${log.join('\n')}</code></pre>`}`,
  );
  const note = markup`${bugNote(run)}${caveats}${listExercised(run)}${warnings}`;
  return verdictCard({ name: run.name, about, results, command, note });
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
  readonly results: Pick<Results, 'valid' | 'reason' | 'stats'>;
  /** The command that reproduces the result. */
  readonly command: string;
  readonly note: Markup | null;
  /**
   * Whether the history has timestamps, so that throughput and latency can be shown. Default: true.
   */
  readonly isTimed?: boolean;
}

/** Renders the card with a run's verdict and main figures. */
export function verdictCard({
  name,
  about,
  results,
  command,
  note,
  isTimed = true,
}: Headline): Markup {
  const { stats, valid, reason } = results;
  const { counts, scheduleDelayMs: delay } = stats;
  const times = stats.serviceTimeMs ?? stats.latencyMs;
  const [ok = 0, mismatch = 0, fail = 0, info = 0] = outcomeCounts(stats);
  const tile = (title: string, value: string): Markup =>
    markup`<div><dt>${title}</dt><dd>${value}</dd></div>`;
  const tiles = [
    tile('operations', count(counts.ok + counts.fail + counts.info)),
    tile('ok', count(ok)),
    mismatch > 0 && tile('mismatch', count(mismatch)),
    tile('fail: no effect', count(fail)),
    tile('info: unknown', count(info)),
    stats.unissued > 0 && tile('due, never sent', count(stats.unissued)),
    isTimed && tile('throughput', rate(stats.throughput)),
    isTimed && tile('median', duration(times.p50)),
    isTimed && tile('99th percentile', duration(times.p99)),
    isTimed && delay !== undefined && tile('schedule delay, p99', duration(delay.p99)),
  ];
  return markup`<section id="verdict" class="verdict ${valid}">
<p class="about small"><span class="value">${clip(name, 200)}</span>${about}</p>
<h1><span class="word">${signs[valid]} ${words[valid]}</span></h1>
<p class="reason value">${clip(reason, 2000)}</p>
${note}<div class="command"><pre id="command"><code>${clip(command, 4000)}</code></pre><button type="button" data-copy="#command" hidden>Copy</button></div>
<dl class="tiles">${tiles}</dl>
</section>`;
}

/** Notes a planted bug, so that the verdict is not mistaken for one on the real system. */
function bugNote(run: Run): Markup | null {
  const note = plantedBugNote(run);
  if (note === null) return null;
  return markup`<p class="planted">${mark('unsure', 'A bug is planted')} <span class="value">${clip(note, 1000)}</span></p>
`;
}

/** Renders the table of thresholds, or returns null if the run has none. */
export function thresholdSection({ results }: Run): Markup | null {
  if (results.thresholds.length === 0) return null;
  return markup`<section id="thresholds"><h2>Thresholds</h2>
<div class="scroll narrow"><table><thead><tr><th scope="col">threshold</th><th scope="col" class="number">measured</th><th scope="col">outcome</th></tr></thead><tbody>
${results.thresholds.map(
  (each) =>
    markup`<tr><th scope="row"><code>${clip(each.text, cellLimit)}</code></th><td class="number">${formatMeasured(each)}</td><td>${each.met ? mark('good', '✓ met') : mark('bad', `✗ ${formatMissedThreshold(each)}`)}</td></tr>`,
)}</tbody></table></div></section>`;
}

/** Renders how often each fault had an effect. A fault without an effect tests nothing. */
export function faultSection({ results }: Run): Markup {
  const intro = markup`<h2>Faults and their effects</h2>`;
  if (results.faults.length === 0) {
    return markup`<section id="faults">${intro}<p class="faint">No faults were injected, so the verdict says little about how the system behaves when something fails.</p></section>`;
  }
  const inDoubt = formatInDoubt(results.stats);
  return markup`<section id="faults">${intro}<p class="faint">A fault counts as effective only on its own evidence. The last column lists everything that changed while it was active, including the effects of overlapping faults.</p>
<div class="scroll narrow stacked"><table><thead><tr><th scope="col">fault</th><th scope="col" class="number">injected</th><th scope="col" class="number">failed</th><th scope="col">had an effect</th><th scope="col">what changed</th></tr></thead><tbody>
${results.faults.map(
  (each) =>
    markup`<tr><th scope="row" class="value">${clip(each.fault, 80)}</th><td class="number" data-title="injected">${count(each.injected)}</td><td class="number" data-title="failed">${count(each.failed)}</td><td data-title="had an effect">${
      each.bit > 0
        ? mark('good', `✓ ${count(each.bit)} of ${count(each.injected)}`)
        : mark('unsure', '✗ none')
    }</td><td class="value" data-title="what changed">${formatFaultEffects(each, cellLimit)}</td></tr>`,
)}</tbody></table></div>${inDoubt !== '' && markup`<p>${inDoubt}.</p>`}</section>`;
}

/** Renders the table of outcomes and latencies. */
export function metricsSection({ results }: Pick<ReportInput, 'results'>): Markup {
  const { stats } = results;
  const titles = [...outcomeTitles, 'mean', 'p50', 'p90', 'p99', 'p99.9', 'max'];
  const rows = buildMetricRows(stats, 100).map(
    ({ name, outcomes, latencyMs: { mean, p50, p90, p99, p999, max } }) =>
      markup`<tr><th scope="row" class="value">${clip(name, 80)}</th>${[
        ...outcomes,
        ...[mean, p50, p90, p99, p999, max].map(duration),
      ].map(
        (text, at) => markup`<td class="number" data-title="${titles[at] ?? ''}">${text}</td>`,
      )}</tr>`,
  );
  const errors = formatErrors(stats);
  return markup`<section id="figures"><h2>Metrics</h2>
<p class="faint">${explainMetricRows(stats) || 'Latency is measured from the time an operation was due, which avoids coordinated omission.'} Duration: ${duration(stats.durationMs)}.</p>
${errors !== '' && markup`<p>${errors}.</p>`}
<div class="scroll stacked"><table><thead><tr><th scope="col">operation</th>${titles.map((each) => markup`<th scope="col" class="number">${each}</th>`)}</tr></thead><tbody>
${rows}</tbody></table></div></section>`;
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
]);

function checker(verdict: Verdict, depth: number): Markup {
  const parts = depth < maxDepth ? (verdict.parts ?? []).slice(0, 50) : [];
  const details = Object.fromEntries(
    Object.entries(verdict.details ?? {}).filter(([name]) => !drawnDetails.has(name)),
  );
  const tone = tones[verdict.valid];
  const open = verdict.valid !== 'valid' || parts.length > 0;
  return markup`<details${open && markup` open`}><summary>${mark(tone, `${signs[verdict.valid]} ${verdict.valid}`)} <span class="value">${clip(verdict.checker, 80)}</span>: <span class="value">${clip(verdict.summary, 1000)}</span></summary>
${Object.keys(details).length > 0 && factList(details)}${parts.map((part) => checker(part, depth + 1))}</details>`;
}

/** Renders the section that lists a run's plan and environment. */
export function planSection(run: Run): Markup {
  const { settings, faults, conditions, operations, roles, ...rest } = run.plan;
  const fixedOperations = operations === undefined ? {} : { operations: operations.length };
  const plan: JsonObject = {
    ...rest,
    ...(roles && { roles: formatRoles(roles) }),
    ...fixedOperations,
    ...settings,
    ...(conditions as JsonObject | undefined),
  };
  return markup`<section id="plan"><h2>Plan and environment</h2>
<details open><summary>Plan</summary>${factList(plan)}</details>
${faults.length > 0 && markup`<details><summary>Planned faults (${faults.length})</summary><pre><code>${clip(faults.map((each) => JSON.stringify(each)).join('\n'), blockLimit)}</code></pre></details>`}
<details><summary>Facts</summary>${factList(run.facts)}</details></section>`;
}

function mark(tone: 'good' | 'bad' | 'unsure', text: string): Markup {
  return markup`<span class="mark ${tone}">${text}</span>`;
}
