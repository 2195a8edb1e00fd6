import { renderComparisonBody } from '../../../../reports/comparison/page.ts';
import type { Comparison } from '../../../../core/run/comparison.ts';
import { markup } from '../../../../reports/markup/markup.ts';
import { renderLayout } from './layout.ts';

export interface ComparePage {
  readonly comparison: Comparison;
  /** The equivalent CLI command. */
  readonly command: string;
  /** URL of the charts, which are on a separate page because they need an inline script. */
  readonly report: string;
}

/** Renders the HTML page of a comparison. */
export function renderComparePage({ comparison, command, report }: ComparePage): string {
  const link = markup`<div class="actions"><a class="button" href="${report}">Show charts</a></div>`;
  return renderLayout(
    { title: `dtest: ${comparison.reason}`, at: 'other' },
    markup`${renderComparisonBody(comparison, link)}
<section><h2>Command</h2><pre><code>${command}</code></pre></section>`,
  );
}
