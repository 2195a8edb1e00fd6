import type { Run } from '../../core/run.ts';
import { plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../markup/visible.ts';
import { type ExplainedStep, type Explanation, isExplained, formatSeconds } from './explanation.ts';

/** Number of steps shown before the details are expanded. */
const maxKeySteps = 20;

/**
 * Renders the "What happened" section: the events and key steps that led to the violation. Returns
 * null if the run has no explanation.
 */
export function renderExplanationSection(run: Run): Markup | null {
  if (!isExplained(run)) return null;
  const { story, steps } = run.explanation;
  const first = steps.filter(({ rank }) => rank < maxKeySteps);
  return markup`<section id="explanation"><h2>What happened</h2>
<ol class="story">${story.map((each) => markup`<li class="value">${clip(each, 1000)}</li>`)}</ol>
${stateTable(run.explanation)}
${first.length > 0 && markup`<h3>Key steps</h3>${stepTable(first)}`}
${steps.length > maxKeySteps && markup`<details><summary>In more detail: ${plural(steps.length, 'step')}</summary>${stepTable(steps)}</details>`}</section>`;
}

function stepTable(steps: readonly ExplainedStep[]): Markup {
  const rows = steps.map(
    ({ timeNs, who, text, isBlamed }) =>
      markup`<tr${isBlamed && markup` class="blamed"`}><td class="number nowrap">${isBlamed && '✗ '}${formatSeconds(timeNs)}</td><th scope="row" class="nowrap">${clip(who, 40)}</th><td class="value">${clip(text, 600)}</td></tr>`,
  );
  return markup`<div class="scroll"><table class="dense"><thead><tr><th scope="col" class="number">at</th><th scope="col">who</th><th scope="col">what</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

/** Renders the states of the nodes side by side, so that differences stand out. */
function stateTable({ nodes, atNs }: Explanation): Markup | null {
  if (nodes.length === 0) return null;
  const indexOf = (name: string): number => (name.startsWith('#') ? Number(name.slice(1)) : 0);
  const names = [...new Set(nodes.flatMap(({ held }) => Object.keys(held)))];
  const rows = names
    .sort((one, other) => indexOf(one) - indexOf(other))
    .map(
      (name) =>
        markup`<tr><th scope="row" class="nowrap">${clip(name, 60)}</th>${nodes.map(({ held }) => markup`<td class="value">${clip(held[name] ?? '', 400)}</td>`)}</tr>`,
    );
  return markup`<h3>The nodes at ${formatSeconds(atNs)}</h3>
<div class="scroll"><table class="dense"><thead><tr><th scope="col">what</th>${nodes.map(({ node }) => markup`<th scope="col">${clip(node, 40)}</th>`)}</tr></thead><tbody>${rows}</tbody></table></div>`;
}
