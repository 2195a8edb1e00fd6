import { count, digits } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../markup/visible.ts';
import type { CampaignSummary } from './campaign-summary.ts';

/** Renders the coverage table. Returns `null` if coverage was not recorded. */
export function renderCoverageSection({ landmarks = [] }: CampaignSummary): Markup | null {
  if (landmarks.length === 0) return null;
  return markup`<section id="landmarks"><h2>Coverage</h2>
<p class="faint">The number of runs that reached each coverage point. A campaign says nothing about states it never reached.</p>
<div class="scroll narrow"><table><thead><tr><th scope="col">system</th><th scope="col">coverage point</th><th scope="col" class="number">runs</th><th scope="col" class="number">percent</th></tr></thead><tbody>
${landmarks.map(
  ({ system, landmark, runs, of }) =>
    markup`<tr><td class="value">${clip(system, 80)}</td><th scope="row" class="value">${clip(landmark, 80)}</th><td class="number">${runs === 0 ? 'never' : count(runs)}</td><td class="number">${of === 0 ? '–' : `${digits((100 * runs) / of)} %`}</td></tr>`,
)}</tbody></table></div></section>`;
}
