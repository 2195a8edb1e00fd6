import type { Bench, GeneratorHealth } from '../../core/bench.ts';
import { count, digits, duration, rate } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip, shorten } from '../markup/visible.ts';
import { describeSearch, describeSubjectCell } from './cell-labels.ts';
import type { MeasuredCell } from './cells.ts';

type Tried = Bench['objectives'][number]['tried'][number];

/** Renders the highest rate that met each objective. Returns `null` if there are no objectives. */
export function renderObjectiveSection(bench: Bench): Markup | null {
  const { objectives } = bench;
  if (objectives.length === 0) return null;
  return markup`<section id="objectives"><h2>Highest rate within an objective</h2>
<p class="faint">The highest rate of an open loop at which the objective was still met, found by search.</p>
<div class="scroll narrow"><table><thead><tr><th scope="col">system</th><th scope="col">measured</th><th scope="col">objective</th><th scope="col" class="number">highest rate</th><th scope="col">tried</th></tr></thead><tbody>
${objectives.slice(0, 200).map((found) => {
  const { subject, objective, rate: highest, tried } = found;
  return markup`<tr><th scope="row" class="value">${shorten(subject, 60)}</th><td class="value">${shorten(describeSearch(bench, found), 60)}</td><td><code>${clip(objective, 200)}</code></td><td class="number">${highest === null ? markup`<span class="mark bad">✗ no rate met it</span>` : rate(highest)}</td><td class="value">${tried
    .slice(0, 40)
    .map(triedText)
    .join(', ')}</td></tr>`;
})}</tbody></table></div></section>`;
}

/**
 * Formats a tried rate, such as `500/s ✓ 12 ms`, with the reason if it was missed despite a good
 * value.
 */
function triedText({ rate: tried, met, measuredMs, why }: Tried): string {
  const reason = why === undefined ? '' : ` (${clip(why, 200)})`;
  return `${rate(tried)} ${met ? '✓' : '✗'} ${duration(measuredMs)}${reason}`;
}

/** Renders the cost of each fault. Returns `null` if none was injected. */
export function renderFaultCostSection(measured: readonly MeasuredCell[]): Markup | null {
  const cells = measured.map(({ cell }) => cell);
  const rows = measured.flatMap(({ cell, rounds }) =>
    rounds.flatMap(({ round, faults }) => faults.map((fault) => ({ cell, round, fault }))),
  );
  if (rows.length === 0) return null;
  return markup`<section id="fault-costs"><h2>Fault impact</h2>
<p class="faint">Without service: the longest time without a successful operation after the fault began. Recovered: the time from the injection until throughput returned to 90 %.</p>
<div class="scroll tall" tabindex="0"><table><thead><tr><th scope="col">cell</th><th scope="col" class="number">round</th><th scope="col">fault</th><th scope="col" class="number">lasted</th><th scope="col" class="number">without service</th><th scope="col" class="number">recovered after</th><th scope="col" class="number">errors</th></tr></thead><tbody>
${rows
  .slice(0, 400)
  .map(
    ({ cell, round, fault }) =>
      markup`<tr><th scope="row" class="value">${shorten(describeSubjectCell(cell, cells), 120)}</th><td class="number">${round}</td><td class="value">${shorten(fault.summary, 120)}</td><td class="number">${duration(fault.endMs - fault.beginMs)}</td><td class="number">${duration(fault.withoutServiceMs)}</td><td class="number">${fault.recoveredAfterMs === null ? markup`<span class="mark bad">✗ never</span>` : duration(fault.recoveredAfterMs)}</td><td class="number">${count(fault.errors)}</td></tr>`,
  )}</tbody></table></div></section>`;
}

/** Renders the load generator's utilization. A saturated generator distorts the results. */
export function renderGeneratorSection(measured: readonly MeasuredCell[]): Markup {
  const cells = measured.map(({ cell }) => cell);
  const rows = measured.slice(0, 1000).map(({ cell, rounds, limitedBy }) => {
    const worst = (pick: (health: GeneratorHealth) => number): number =>
      Math.max(Number.NEGATIVE_INFINITY, ...rounds.map(({ generator }) => pick(generator)));
    const verdict =
      limitedBy === null
        ? markup`<span class="mark good">✓ no</span>`
        : markup`<span class="mark unsure">△ ${shorten(limitedBy, 300)}</span>`;
    return markup`<tr><th scope="row" class="value nowrap">${shorten(describeSubjectCell(cell, cells), 120)}</th><td class="number">${count(worst(({ threads }) => threads))}</td><td class="number">${digits(100 * worst(({ cpuShare }) => cpuShare))} %</td><td class="number">${digits(worst(({ cpuPerOperationUs }) => cpuPerOperationUs))} µs</td><td class="number">${digits(100 * worst(({ busyShare }) => busyShare))} %</td><td class="number">${duration(worst(({ eventLoopDelayP99Ms }) => eventLoopDelayP99Ms))}</td><td class="number">${duration(worst(({ lateP99Ms }) => lateP99Ms))}</td><td class="value">${verdict}</td></tr>
`;
  });
  const head = [
    'threads',
    'CPU per thread',
    'CPU per operation',
    'busiest thread',
    'loop delay p99',
    'start delay p99',
  ];
  return markup`<section id="generator"><h2>Load generator</h2>
<p class="faint">The worst round of each cell. Cells in which the generator was the bottleneck are marked.</p>
<div class="scroll tall" tabindex="0"><table><thead><tr><th scope="col">cell</th>${head.map((each) => markup`<th scope="col" class="number">${each}</th>`)}<th scope="col">bottleneck</th></tr></thead><tbody>
${rows}</tbody></table></div></section>`;
}
