import { formatSeedRange } from './seed-range.ts';
import { count, digits, duration, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../markup/visible.ts';
import {
  type Bucket,
  type CampaignSummary,
  type CombinationSummary,
  type Example,
  type Group,
  type OutcomeCounts,
  outcomes,
} from './campaign-summary.ts';

const words = { valid: 'Valid', invalid: 'Invalid', unknown: 'Unknown' } as const;
const signs = { valid: '✓', invalid: '✗', unknown: '?' } as const;

/** Maximum length of a displayed string. */
const textLimit = 1000;

/** Renders the verdict, its reason, the totals and the command that reproduces the campaign. */
export function verdictSection(summary: CampaignSummary): Markup {
  const { valid, reason, outcomes: counts, done, total } = summary;
  const tile = (name: string, value: string, tone = ''): Markup =>
    markup`<div class="${tone}"><dt>${name}</dt><dd>${value}</dd></div>`;
  const runs = done === total ? count(done) : `${count(done)} of ${count(total)}`;
  return markup`<section id="verdict" class="verdict ${valid}">
<p class="about small">campaign over <span class="value">${clip(formatSeedRange(summary), 200)}</span>, ${plural(summary.combinations.length, 'combination')}, started ${summary.startedAt}</p>
<h1><span class="word">${signs[valid]} ${words[valid]}</span></h1>
<p class="reason value">${clip(reason, 2000)}</p>
<div class="command"><pre><code>${clip(summary.command, 4000)}</code></pre></div>
<dl class="tiles">${tile('runs', runs)}${tile('valid', count(counts.valid))}${tile('invalid', count(counts.invalid), counts.invalid > 0 ? 'bad' : '')}${tile('crashed', count(counts.crashed), counts.crashed > 0 ? 'bad' : '')}${tile('unknown', count(counts.unknown), counts.unknown > 0 ? 'unsure' : '')}${tile('runs per second', digits(summary.seedsPerSecond))}${tile('real time', duration(summary.elapsedMs))}${summary.virtualMs > 0 && tile('virtual hours', digits(summary.virtualMs / 3.6e6))}${tile('operations', count(sum(Object.values(summary.operations))))}${summary.events > 0 && tile('events', count(summary.events))}</dl>
</section>`;
}

export interface GroupSection {
  readonly id: string;
  readonly title: string;
  readonly about: string;
  readonly groups: readonly Group[];
}

const maxGroups = 100;

/**
 * Renders a report section that lists groups of similar campaign runs, such as failures of one
 * kind, with the commands that reproduce them. Returns `null` if there are no groups.
 */
export function renderGroupSection(
  { combinations }: CampaignSummary,
  { id, title, about, groups }: GroupSection,
): Markup | null {
  if (groups.length === 0) return null;
  const left = groups.length - maxGroups;
  return markup`<section id="${id}"><h2>${title}</h2><p class="faint">${about}</p>
${groups.slice(0, maxGroups).map((group) => groupCard(group, combinations))}${left > 0 && markup`<p class="faint">and ${plural(left, 'more kind')}, in summary.json</p>`}</section>`;
}

function groupCard(
  { outcome, kind, count: runs, examples }: Group,
  combinations: readonly CombinationSummary[],
): Markup {
  const [first, ...others] = examples;
  const crashed = outcome === 'crashed' ? 'crashed: ' : '';
  return markup`<article class="group ${outcome}"><h3><span class="value">${crashed}${clip(kind, textLimit)}</span> <span class="times">${plural(runs, 'run')}</span></h3>
${first !== undefined && renderExample(first, outcome, combinations)}
${others.length > 0 && markup`<details><summary>${`${count(others.length)} more of them`}${runs > examples.length ? `; the others are in results.jsonl` : ''}</summary>${others.map((each) => renderExample(each, outcome, combinations))}</details>`}</article>`;
}

function renderExample(
  example: Example,
  outcome: Group['outcome'],
  combinations: readonly CombinationSummary[],
): Markup {
  const { seed, operations, reason, command, path, stack } = example;
  const combination = combinations[example.combination];
  return markup`<div class="example"><p class="small faint">seed ${seed}, ${combination !== undefined && nameOf(combination)}, ${plural(operations, 'operation')}</p>
<p class="value">${clip(reason, textLimit)}</p>
<pre><code>${clip(command, 4000)}</code></pre>${path !== null && markup`<p class="small">saved: ${savedLink(path, outcome)}</p>`}${stack !== null && markup`<details><summary class="small">stack trace</summary><pre><code>${clip(stack, 4000)}</code></pre></details>`}</div>`;
}

/** Links to a saved run, which is at `STORE/NAME/TIMESTAMP` like the campaign itself. */
function savedLink(path: string, outcome: Group['outcome']): Markup {
  const directory = /[\w.-]+[\\/][\w.-]+$/u.exec(path)?.[0].replace('\\', '/');
  const shown = markup`<code>${clip(path, 500)}</code>`;
  if (directory === undefined) return shown;
  const file = outcome === 'crashed' ? 'crash.txt' : 'report.html';
  return markup`<a href="../../${directory}/${file}">${shown}</a>`;
}

function nameOf({ workload, system, nemesis, settings }: CombinationSummary): string {
  return [`${workload} on ${system}`, nemesis, settings].filter((part) => part !== '').join(', ');
}

/** Renders the "Notes" section, which lists a campaign's problems. */
export function renderProblemSection({ problems }: CampaignSummary): Markup {
  return markup`<section id="problems"><h2>Notes</h2><ul>${problems.slice(0, 100).map((each) => markup`<li class="value">${clip(each, textLimit)}</li>`)}</ul></section>`;
}

/**
 * Renders a table of run outcomes for each combination of workload, system, faults and settings in
 * a campaign.
 */
export function renderCombinationSection({ combinations }: CampaignSummary): Markup {
  const hasSettings = combinations.some(({ settings }) => settings !== '');
  const titles = ['runs', ...outcomes, 'runs/s'];
  return markup`<section id="combinations"><h2>Combinations</h2>
<p class="faint">Runs per second are per thread.</p>
<div class="scroll"><table><thead><tr><th scope="col">workload</th><th scope="col">system</th><th scope="col">faults</th>${hasSettings && markup`<th scope="col">settings</th>`}${titles.map((each) => markup`<th scope="col" class="number">${each}</th>`)}<th scope="col">outcomes</th></tr></thead><tbody>
${combinations.map(
  (each) =>
    markup`<tr><th scope="row" class="value">${clip(each.workload, 80)}</th><td>${clip(each.system, 80)}</td><td>${clip(each.nemesis, 200)}</td>${hasSettings && markup`<td>${clip(each.settings, 200)}</td>`}<td class="number">${each.done === each.total ? count(each.done) : `${count(each.done)} of ${count(each.total)}`}</td>${outcomes.map((outcome) => markup`<td class="number">${outcomeCell(each.outcomes, outcome)}</td>`)}<td class="number">${digits(each.seedsPerSecond)}</td><td>${outcomeBar(each.outcomes)}</td></tr>`,
)}</tbody></table></div></section>`;
}

function outcomeCell(counts: OutcomeCounts, outcome: keyof OutcomeCounts): Markup {
  const number = counts[outcome];
  if (number === 0 || outcome === 'valid') return markup`${count(number)}`;
  return markup`<span class="mark ${outcome === 'unknown' ? 'unsure' : 'bad'}">${count(number)}</span>`;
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
export function faultSection({ faults }: CampaignSummary): Markup {
  const intro = markup`<h2>Faults and their effects</h2>`;
  if (faults.length === 0) {
    return markup`<section id="faults">${intro}<p class="faint">No faults were injected.</p></section>`;
  }
  const percent = (part: number, whole: number): string =>
    whole === 0 ? '–' : `${digits((100 * part) / whole)} %`;
  return markup`<section id="faults">${intro}<p class="faint">A fault had an effect if a client or an observer saw a change.</p>
<div class="scroll narrow"><table><thead><tr><th scope="col">fault</th>${['injected', 'had an effect', 'percent', 'in runs', 'effect in runs'].map((each) => markup`<th scope="col" class="number">${each}</th>`)}</tr></thead><tbody>
${faults.map(
  (each) =>
    markup`<tr><th scope="row" class="value">${clip(each.fault, 80)}</th><td class="number">${count(each.injected)}</td><td class="number">${count(each.bit)}</td><td class="number">${percent(each.bit, each.injected)}</td><td class="number">${count(each.runs)}</td><td class="number">${count(each.runsBitten)}</td></tr>`,
)}</tbody></table></div></section>`;
}

/**
 * Renders a campaign's operation totals by outcome, and histograms of operations and effective
 * faults per run.
 */
export function renderDistributionSection(summary: CampaignSummary): Markup {
  const { ok, fail, info, mismatch = 0 } = summary.operations;
  return markup`<section id="distributions"><h2>Distributions</h2>
<p class="faint">Of all operations, ${count(ok)} succeeded, ${mismatch > 0 ? `${count(mismatch)} returned a mismatch, ` : ''}${count(fail - mismatch)} failed without effect, and ${count(info)} were indeterminate.</p>
<div class="histograms">${histogram('Operations per run', summary.operationsPerRun)}${histogram('Effective faults per run', summary.bitesPerRun)}</div></section>`;
}

function histogram(title: string, buckets: readonly Bucket[]): Markup {
  const max = Math.max(1, ...buckets.map(({ runs }) => runs));
  return markup`<div><h3>${title}</h3><table class="histogram"><tbody>
${buckets.map(
  ({ from, to, runs }) =>
    markup`<tr><th scope="row" class="number">${from === to ? count(from) : `${count(from)} – ${count(to)}`}</th><td class="drawn"><svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true"><rect x="0" y="0" width="${((100 * runs) / max).toFixed(2)}" height="10"/></svg></td><td class="number">${plural(runs, 'run')}</td></tr>`,
)}</tbody></table></div>`;
}

/**
 * Renders a campaign's dtest and Node.js versions, worker count and seeds, and why it ended early,
 * if it did.
 */
export function renderEnvironmentSection(summary: CampaignSummary): Markup {
  const facts = [
    ['dtest', summary.dtest],
    ['node', summary.node],
    ['workers', count(summary.workers)],
    ['seeds', clip(summary.seeds, 1000)],
    ['ended early', summary.endedEarly ?? 'no'],
  ] as const;
  return markup`<section id="surroundings"><h2>Environment</h2><dl class="facts">${facts.map(([name, value]) => markup`<dt>${name}</dt><dd class="value">${value}</dd>`)}</dl></section>`;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
