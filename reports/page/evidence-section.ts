import type { LinearizabilityFailure } from '../../core/evidence.ts';
import type { InvariantViolation } from '../../core/invariant.ts';
import type { Json } from '../../core/json.ts';
import type { FaultBand } from '../charts/fault-bands.ts';
import { getChartData } from '../charts/chart-data.ts';
import { expectedExitHint, readCrashes } from '../evidence/crashes.ts';
import { describeAnomaly, describeCaveat, toDrawable } from '../evidence/describe.ts';
import { type Evidence, collectEvidence } from '../evidence/evidence.ts';
import { formatFailureHeading } from '../evidence/failure.ts';
import { parseFindings } from '../evidence/findings.ts';
import { parseThrown } from '../evidence/thrown.ts';
import { drawTimeline } from '../evidence/timeline.ts';
import { type Counterexample, findCounterexample } from '../evidence/witness.ts';
import { count, duration, jsonText, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip, shorten } from '../markup/visible.ts';
import type { ReportInput } from '../records.ts';
import { cycleCard } from './cycle-card.ts';
import { renderExchanges, renderWitnessFaults } from './witness-details.ts';

/** Keeps the report small for a system that fails everywhere. */
const maxFailures = 12;
const maxSteps = 400;

/**
 * Renders the main counterexample and below it, collapsed, all other evidence. Returns null if
 * there is none.
 */
export function evidenceSection(recorded: ReportInput): Markup | null {
  const counterexample = findCounterexample(recorded);
  if (counterexample === null) return null;
  const { bands } = getChartData(recorded);
  const caveat = describeCaveat(counterexample.witness);
  const others = collectEvidence(recorded.results.verdict)
    .map((each) => omitWitness(each, counterexample))
    .filter(({ failures, cycles, invariantViolations, unreadable }) =>
      [failures, cycles, invariantViolations, unreadable].some(({ length }) => length > 0),
    )
    .map((each, at) => checkerEvidence(each, `evidence-${String(at)}`, bands));
  return markup`<section id="evidence"><h2>Evidence: ${describeAnomaly(counterexample.witness)}</h2>
${renderWitness(counterexample)}${caveat !== null && markup`<p>${caveat}</p>`}
${others.length > 0 && markup`<details class="more"><summary>Other violations in this history</summary>${others}</details>`}</section>`;
}

function renderWitness({ evidence, witness }: Counterexample): Markup {
  const faults = renderWitnessFaults(witness);
  const id = 'witness';
  if (evidence.kind === 'failure') {
    return markup`${timelineHelp()}${failureCard(evidence.failure, id, faults)}`;
  }
  if (evidence.kind === 'cycle') {
    return markup`${cycleCard(evidence.cycle, id)}${renderExchanges(witness.operations)}${faults}`;
  }
  if (evidence.kind === 'invariant')
    return markup`${invariantCard([evidence.brokenInvariant])}${faults}`;
  if (witness.operations.length === 0) {
    const { details, checker, summary } = evidence.part;
    const card =
      details === undefined
        ? markup`<p class="value">${clip(summary, 1200)}</p>`
        : otherCard(details, checker);
    return markup`${card}${faults}`;
  }
  return markup`<article class="failure">
<h3 class="value">${clip(witness.summary, 1200)}</h3>${faults}
${renderStage(drawTimeline(toDrawable(witness), id).picture)}
<div class="details" aria-live="polite" hidden></div>
${renderExchanges(witness.operations)}</article>`;
}

function omitWitness(all: Evidence, { evidence, witness }: Counterexample): Evidence {
  const isOther = ({ summary }: { readonly summary: string }): boolean =>
    summary !== (evidence.kind === 'invariant' ? evidence.brokenInvariant : evidence).summary;
  const isShownWhole =
    (evidence.kind === 'finding' || evidence.kind === 'other') && witness.operations.length === 0;
  return {
    ...all,
    failures: all.failures.filter(isOther),
    cycles: all.cycles.filter(isOther),
    invariantViolations: all.invariantViolations.filter(isOther),
    unreadable: all.unreadable.filter((each) => !isShownWhole || each !== evidence.part.details),
  };
}

function timelineHelp(): Markup {
  return markup`<p class="faint">Time runs from left to right; the order is exact, but long waits are compressed. Each bar spans an operation from invocation to completion. The numbers give the longest linearizable prefix, with the state after each step. The operation that cannot be linearized is hatched and marked ✗.</p>
`;
}

function renderStage(picture: Markup): Markup {
  return markup`<div class="stage" tabindex="0" role="region" aria-label="Timeline, scrolls sideways">${picture}</div>`;
}

function checkerEvidence(evidence: Evidence, id: string, bands: readonly FaultBand[]): Markup {
  const { checker, failures, cycles, invariantViolations, unreadable } = evidence;
  const cards = failures
    .slice(0, maxFailures)
    .map((failure, at) =>
      failureCard(failure, `${id}-${String(at)}`, renderActiveFaults(failure, bands)),
    );
  return markup`${cards}
${omittedNote(failures, 'more failure', checker)}
${cycles.slice(0, maxFailures).map((cycle, at) => cycleCard(cycle, `${id}-cycle-${String(at)}`))}
${omittedNote(cycles, 'more cycle', checker)}
${invariantViolations.length > 0 && invariantCard(invariantViolations)}
${omittedNote(invariantViolations, 'more invariant violation', checker)}
${unreadable.slice(0, maxFailures).map((each) => otherCard(each, checker))}`;
}

/** Renders crashes, exceptions and findings. Evidence in an unknown format is shown as JSON. */
function otherCard(evidence: Json, checker: string): Markup {
  const crashes = readCrashes(evidence).map(
    ({ summary, log }) =>
      markup`<article class="failure"><h3 class="value">${clip(summary, 300)}</h3><pre><code>${clip(log.join('\n'), 8000)}</code></pre></article>`,
  );
  if (crashes.length > 0) return markup`${crashes}<p class="small faint">${expectedExitHint}</p>`;
  const thrown = parseThrown(evidence).map(
    ({ node, stack, input }) =>
      markup`<article class="failure"><h3>${shorten(node, 80)} threw</h3><pre><code>${clip(stack, 4000)}</code></pre><p class="small">The input of that step: <code>${clip(input, 2000)}</code></p></article>`,
  );
  if (thrown.length > 0) return markup`${thrown}`;
  const findings = parseFindings(evidence);
  const rawJson = markup`<pre><code>${jsonText(evidence, 20_000)}</code></pre>`;
  if (findings.length === 0) {
    return markup`<div class="failure"><h3>Raw evidence from ${shorten(checker, 80)}</h3>${rawJson}</div>`;
  }
  const lists = findings.map(
    ({ kind, total, words }) =>
      markup`<h3>${shorten(kind, 60)}: ${count(total)}</h3><ul>${words.map((each) => markup`<li class="value">${clip(each, 1200)}</li>`)}</ul>${total > words.length && markup`<p class="small faint">and ${count(total - words.length)} more</p>`}`,
  );
  return markup`<article class="failure">${lists}<details><summary>Raw evidence from ${shorten(checker, 80)}</summary>${rawJson}</details></article>`;
}

function invariantCard(invariantViolations: readonly InvariantViolation[]): Markup {
  const rows = invariantViolations
    .slice(0, maxFailures)
    .map(
      ({ invariant, node, timeNs, summary }) =>
        markup`<tr><td class="number">${duration(timeNs / 1e6)}</td><td class="value">${shorten(node ?? 'all', 80)}</td><th scope="row" class="value">${shorten(invariant, 120)}</th><td class="value">${clip(summary, 1200)}</td></tr>`,
    );
  return markup`<article class="failure"><h3>Invariant violations</h3>
<div class="scroll"><table><thead><tr><th scope="col" class="number">after</th><th scope="col">node</th><th scope="col">invariant</th><th scope="col">details</th></tr></thead><tbody>${rows}</tbody></table></div></article>`;
}

function omittedNote(all: readonly unknown[], noun: string, checker: string): Markup | null {
  const hidden = all.length - maxFailures;
  return hidden > 0
    ? markup`<p>${plural(hidden, noun)} of ${shorten(checker, 80)}, in <code>results.json</code>.</p>`
    : null;
}

function failureCard(failure: LinearizabilityFailure, id: string, faults: Markup | null): Markup {
  const { picture, undrawn } = drawTimeline(failure, id);
  const missing = undrawn + failure.omitted;
  return markup`<article class="failure">
<h3 class="value">${clip(formatFailureHeading(failure), 1200)}</h3>
${faults}${legend()}
<div class="controls small"><span class="buttons" role="group" aria-label="Step through the linearization"><button type="button" data-step="-1">◀ Step back</button><button type="button" data-step="1">Step forward ▶</button></span><span class="faint">Each step shows the prefix so far and the resulting state. You can also hover or use the arrow keys.</span></div>
${renderStage(picture)}
${missing > 0 && markup`<p class="small faint">${plural(missing, 'operation')} of this window not drawn.</p>`}
<div class="details" aria-live="polite" hidden></div>
${renderExchanges(failure.operations)}
<details><summary>The longest prefix that is linearizable as ${shorten(failure.model, 60)}</summary>${renderPrefix(failure)}</details>
</article>`;
}

const maxListedFaults = 6;

/** The faults that were active between the first operation of a failure and its culprit. */
function renderActiveFaults(
  { window, operations }: LinearizabilityFailure,
  bands: readonly FaultBand[],
): Markup | null {
  const fromNs = Math.min(...operations.map(({ callNs }) => callNs));
  const active = bands.filter(
    ({ beginS, endS }) => fromNs <= endS * 1e9 && window.toNs >= beginS * 1e9,
  );
  if (active.length === 0) return null;
  const words = active
    .slice(0, maxListedFaults)
    .map(
      ({ labels, beginS, endS }) =>
        `${labels[0] ?? ''}, ${beginS.toFixed(2)} s to ${endS.toFixed(2)} s`,
    );
  const hidden = active.length - maxListedFaults;
  return markup`<p class="small value">Faults: ${words.join('; ')}${hidden > 0 && `; and ${plural(hidden, 'more fault')}`}.</p>
`;
}

function legend(): Markup {
  const swatch = (kind: string, extra: Markup | null): Markup =>
    markup`<svg class="timeline" width="34" height="18" aria-hidden="true"><g class="operation ${kind}"><rect class="bar" x="2" y="2" width="30" height="14" rx="3"/>${extra}</g></svg>`;
  const sign = (text: string): Markup =>
    markup`<circle class="badge" cx="10" cy="9" r="6"/><text class="number" x="10" y="13">${text}</text>`;
  return markup`<ul class="key"><li>${swatch('placed ok', sign('1'))}linearized, with its position</li><li>${swatch('stuck ok', sign('✗'))}cannot be linearized</li><li>${swatch('loose ok', sign('·'))}not in the prefix</li><li>${swatch('loose info', markup`<text class="unknown" x="28" y="14">?</text>`)}indeterminate</li></ul>`;
}

function renderPrefix({ linearization, stuck, operations }: LinearizabilityFailure): Markup {
  const name = (at: number): string => {
    const operation = operations[at];
    return operation === undefined
      ? ''
      : `${shorten(operation.label, 120)} (process ${String(operation.process)})`;
  };
  const hidden = linearization.length - maxSteps;
  const first =
    linearization.length === 0
      ? 'No operation can come first: '
      : 'Cannot be linearized after this prefix: ';
  return markup`${hidden > 0 && markup`<p class="small faint">The first ${count(maxSteps)} of ${count(linearization.length)} steps.</p>`}<ol class="steps">${linearization
    .slice(0, maxSteps)
    .map(
      ({ operation, state }) =>
        markup`<li><span class="value">${name(operation)}</span> → state <code>${shorten(state, 200)}</code></li>`,
    )}</ol>
<p>${first}${stuck.slice(0, 20).map((at) => markup`<strong class="value">✗ ${name(at)}</strong> `)}</p>`;
}
