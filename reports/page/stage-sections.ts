import type { MessageBlock } from '../messages/block.ts';
import type { OperationBlock } from '../operations/block.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { renderCommand } from './elements.ts';

const needsScript = markup`<p class="faint unscripted">This view needs JavaScript, which is disabled for this page.</p>`;

function moveButtons(): Markup {
  const button = (move: string, sign: string, name: string): Markup =>
    markup`<button type="button" data-move="${move}" aria-label="${name}" title="${name}">${sign}</button>`;
  const buttons = [
    button('earlier', '◀', 'Earlier'),
    button('out', '−', 'Zoom out'),
    button('in', '+', 'Zoom in'),
    button('later', '▶', 'Later'),
    button('whole', 'All', 'Show everything'),
  ];
  return markup`<span class="buttons" role="group" aria-label="Visible range">${buttons}</span>`;
}

function scene(label: string): Markup {
  const keys =
    'Arrow keys select items, plus and minus zoom, Page Up and Page Down pan, and 0 shows everything.';
  return markup`<div class="scene" tabindex="0" role="application" aria-label="${label} ${keys}"><canvas></canvas></div>
<p class="small faint"><span class="range-caption"></span>. <span class="note"></span></p>
<div class="details" aria-live="polite">Hover over an item, tap it or use the arrow keys to see its details.</div>`;
}

function renderSelect(
  name: string,
  label: string,
  choices: readonly (readonly [value: string, text: string])[],
): Markup {
  const options = choices.map(([value, text]) => markup`<option value="${value}">${text}</option>`);
  return markup`<label>${label} <select data-field="${name}">${options}</select></label>`;
}

const operationFilters = [
  renderSelect('place', 'Go to', [['', '…']]),
  renderSelect('lanes', 'Lanes', [
    ['client', 'by worker'],
    ['key', 'by key'],
    ['node', 'by node'],
  ]),
  renderSelect('kind', 'Kind', [['', 'all']]),
  renderSelect('outcome', 'Outcome', [
    ['', 'all'],
    ['0', 'ok'],
    ['4', 'mismatch'],
    ['1', 'fail'],
    ['2', 'info'],
    ['3', 'never ended'],
  ]),
];

/** Renders the interactive timeline of operations by worker, key or node. */
export function operationSection(block: OperationBlock): Markup {
  return markup`<section id="timeline"><h2>Timeline of operations</h2>
<p class="faint">A bar for each operation, from its call to its return. ${block.shown} Selecting a range in the charts shows it here.</p>
${needsScript}<div class="stage-view" data-stage="operations">
<div class="controls small">${moveButtons()}${operationFilters}
<label>Only <input data-field="text" type="search" size="14" placeholder="key, text or p12"></label></div>
<ul class="key"><li><span class="swatch ok"></span>ok</li>
<li><span class="swatch mismatch">≠</span>mismatch ≠, condition not met</li>
<li><span class="swatch fail"></span>fail –, had no effect</li>
<li><span class="swatch info"></span>info ?, effect unknown</li>
<li><span class="swatch bad">✗</span>shows the violation</li></ul>
${scene('Timeline of operations.')}
<details class="listing"><summary>Visible operations as a list</summary><p><button type="button">Refresh the list</button></p><ol class="small"></ol></details>
</div></section>`;
}

/** Renders the timeline of a failed run as a space-time diagram and as text. */
export function messageSection({ values }: MessageBlock, debug: string | null): Markup {
  return markup`<section id="messages"><h2>Timeline of the failure</h2>
<p class="faint">These are the events of <a href="timeline.log">timeline.log</a>, from left to right.
An arrow is a message, which is dashed if it was held, and ends in ✗ if it was lost. ▮ is a file call, and ◆ a log line or another event. The bars are the operations that show the violation.
Only the simulator sees messages and file calls.</p>
${needsScript}<div class="stage-view" data-stage="messages">
<div class="controls small">${moveButtons()}${renderSelect('place', 'Go to', [])}${renderSelect('node', 'Node', [['', 'all']])}
<label>Key <input data-field="key" type="search" size="6"></label>
<label>Follow the value <input data-field="value" type="search" size="8" list="followed-values"></label>
<datalist id="followed-values">${values.map((value) => markup`<option value="${value}"></option>`)}</datalist>
<label>Text <input data-field="text" type="search" size="16" placeholder="vote -heartbeat"></label></div>
${scene('Events of the nodes.')}
<pre class="events small" tabindex="0" aria-label="Visible events as text"></pre></div>
${debug !== null && markup`<p>To stop before the failure in a debugger:</p>${renderCommand(debug, 'debug')}`}</section>`;
}
