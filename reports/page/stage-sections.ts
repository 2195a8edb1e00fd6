import type { MessageBlock } from '../messages/block.ts';
import type { OperationBlock } from '../operations/block.ts';
import { type Markup, markup } from '../markup/markup.ts';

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
<div class="details" aria-live="polite">Hover over an item, or use the arrow keys, to see its details.</div>`;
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

/**
 * Renders space-time diagrams of the messages around each violation. Returns `null` if none were
 * recorded.
 */
export function messageSection(blocks: readonly MessageBlock[]): Markup | null {
  if (blocks.length === 0) return null;
  return markup`<section id="messages"><h2>Messages around the violation</h2>
<p class="faint">The seed was run once more with all messages recorded.
Time runs from left to right; an arrow leads from where a message was sent to where it arrived, and is dashed for a reply.
A lost message ends in ✗. ◆ is a log entry of a node.
Below the nodes are the clients with their operations; those that show the violation are hatched.</p>
${needsScript}${blocks.map(
    (block, at) => markup`<article class="failure-messages stage-view" data-stage="messages-${at}">
<h3 class="value">${block.name}</h3>
<div class="controls small">${moveButtons()}
<label>Messages <select data-field="messages"><option value="eventful">without heartbeats</option><option value="all">all</option></select></label></div>
${scene('Messages between nodes.')}</article>`,
  )}</section>`;
}
