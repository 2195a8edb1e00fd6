import { type Markup, markup } from '../markup/markup.ts';
import { shorten } from '../markup/visible.ts';
import type { Comparison } from './comparison.ts';
import { rankSystems } from './findings.ts';
import { formatFactor } from './format.ts';

/** Renders the ranking as a bar chart. It is a table, so that screen readers can read it. */
export function renderRankingChart(comparison: Comparison): Markup | null {
  const ranking = rankSystems(comparison);
  if (ranking === null) return null;
  const max = Math.max(...ranking.systems.map(({ ratio }) => ratio));
  const baseline = shorten(comparison.things[0]?.label ?? '', 60);
  return markup`<table class="ranking"><caption class="small faint value">Measured ${ranking.metric} relative to ${baseline}, best first (geometric mean over the cells)</caption><tbody>
${ranking.systems.map(
  ({ label, ratio }) =>
    markup`<tr><th scope="row" class="value">${shorten(label, 60)}</th>
<td class="bar"><svg viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true">
<rect width="${((100 * ratio) / max).toFixed(1)}" height="1"/></svg></td>
<td class="number">${formatFactor(ratio)}×</td></tr>`,
)}</tbody></table>`;
}
