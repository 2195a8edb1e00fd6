import type { Linearization } from '../../core/verdict/evidence.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { LaneItem } from '../evidence/layout.ts';
import { listLinearizations } from '../evidence/linearizations.ts';
import { drawLaneChart } from '../evidence/lane-chart.ts';
import { count, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { shorten } from '../../core/visible-text.ts';

const maxKeys = 12;
const maxOperations = 100;

/** Draws the order that explains a valid history; null if the verdict has none. */
export function renderLinearizationSection(verdict: Verdict): Markup | null {
  const shown = listLinearizations(verdict).slice(0, maxKeys);
  if (shown.length === 0) return null;
  const [first, ...others] = shown.map(renderKey);
  return markup`<section id="linearization"><h2>Linearization</h2>
<p class="faint">One order that explains every result.
A bar spans an operation from invocation to completion, and shows its position in the order and the state after it.
The page shows at most ${maxOperations} operations of each of the first ${maxKeys} keys;
<code>--linearization --json</code> prints all of them.</p>
${first}
${others.length > 0 && markup`<details class="more"><summary>${plural(others.length, 'more key')}</summary>${others}</details>`}</section>`;
}

function renderKey({ key, order, omitted }: Linearization): Markup {
  const name = key === null ? 'All operations' : `Key ${shorten(key, 80)}`;
  if (order === null) {
    return markup`<p class="value">${name}: linearizable, but the search for an order reached its limit.</p>`;
  }
  const operations = order.slice(0, maxOperations);
  const total = order.length + omitted;
  const extent =
    operations.length < total
      ? `the first ${count(operations.length)} of ${count(total)} steps`
      : plural(total, 'step');
  const items = operations.map(({ process, callNs, returnNs, label, state }, at): LaneItem => ({
    lane: `process ${process}`,
    fromNs: callNs,
    toNs: returnNs,
    style: 'operation',
    number: at + 1,
    label,
    caption: `state: ${state}`,
    description: `process ${process}: ${label} takes effect as number ${at + 1}, after which the state is ${state}`,
  }));
  // A history without timestamps has event indexes as times.
  const isTimed = operations.some(({ callNs, returnNs }) => (returnNs ?? callNs) - callNs >= 1000);
  return markup`<article class="failure linearization"><h3 class="value">${name}: ${extent}</h3>
${drawLaneChart(items, isTimed)}</article>`;
}
