import { labelInvariant } from '../../core/protocol/display-labels.ts';
import { describeLink, isLinked } from '../../core/verdict/cause.ts';
import type { Reproduction } from '../../core/verdict/evidence.ts';
import type { LaneItem } from '../evidence/layout.ts';
import { drawCycle } from '../evidence/ring.ts';
import { drawLaneChart } from '../evidence/lane-chart.ts';
import { type Violation, listViolations } from '../../diagnosis/evidence/violations.ts';
import { findCounterexample } from '../../diagnosis/evidence/witness.ts';
import { plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import {
  renderList,
  renderCodeBlock,
  renderCommand,
  renderCommandLine,
  renderDetails,
  renderSection,
  renderValue,
} from '../page/elements.ts';
import type { BugSummary } from '../../core/run/bug-summary.ts';
import type { Run } from '../../core/run/run.ts';
import { findLeadingBugNumber } from '../../diagnosis/bugs/subject.ts';
import { formatBugAddress } from '../replay-command.ts';
import { getExplanation } from './explain.ts';
import { type ExplainedStep, type Explanation, type Lead, noLead } from './explanation.ts';
import type { Records } from '../../diagnosis/scene.ts';
import { listQuotedLines } from './text.ts';
import { reproductionTitles } from './reproduction.ts';

/** Renders what an experiment has shown, or else what the records link, and the stacks of the cause. */
export function renderLead(run: Records): Markup {
  const { lead: whole = noLead, reproduction } = getExplanation(run) ?? {};
  // The section that follows has the requests of a reproduction.
  const lead = reproduction === undefined ? whole : noLead;
  const { link } = run.results.causes?.[0] ?? {};
  const linked =
    link && isLinked(link) ? [`The first violation occurred ${describeLink(link)}.`] : [];
  return renderLeadParts(lead.paragraphs.length > 0 ? lead : { ...lead, paragraphs: linked });
}

function renderLeadParts(lead: Lead): Markup {
  const paragraphs = lead.paragraphs.map(
    (text, at) => markup`<p class="value${at > 0 && ' small faint'}">${clip(text, 1000)}</p>`,
  );
  const stacks = lead.stacks.map(
    ({
      title,
      stack,
    }) => markup`<p class="value">${clip(title, 1000)}${stack.length > 0 ? ':' : '.'}</p>
${stack.length > 0 && renderCodeBlock(stack.join('\n'), 4000)}`,
  );
  return markup`<div class="lead">${paragraphs}${stacks}</div>`;
}

/** Renders the steps that led to the violation, as a picture and as a list. Null if there is nothing to show. */
export function renderExplanationSection(
  run: Records,
  shrink: string | null = null,
): Markup | null {
  const explanation = getExplanation(run);
  const violation = findCounterexample(run)?.violation;
  if (explanation === null || violation === undefined) return null;
  const { steps, notes, reproduction } = explanation;
  const others = renderOtherViolations(run, violation.summary);
  if (steps.length + notes.length === 0 && others === null) return null;
  const items = listItems(explanation);
  const isTimed = !steps.some(({ when }) => when.startsWith('event'));
  return markup`<section id="explanation"><h2>What happened</h2>
${items.length > 1 && renderLaneChart(items, isTimed)}
${reproduction && renderReproduction(reproduction)}
<div class="cycle">${renderSteps(steps)}${violation.kind === 'cycle' && drawCycle(violation.cycle, 'cycle')}</div>
${renderNotes(notes)}
${shrink !== null && markup`<p>To find out which faults are necessary:</p>${renderCommand(shrink, 'shrink')}`}
${others}</section>`;
}

/** Renders the stories of the bugs that the verdict does not quote. Null if there are none. */
export function renderOtherBugSection(run: Run): Markup | null {
  const stories = (getExplanation(run)?.otherBugs ?? []).map((story) => {
    const { bugNumber, headline, lead = noLead, reproduction } = story;
    const command = `dtest replay ${formatBugAddress(run.path, bugNumber, findLeadingBugNumber(run))}`;
    return markup`<article id="bug-${bugNumber}">
<h3>${renderValue(headline, 1000)}</h3>
${reproduction === undefined && renderLeadParts(lead)}${renderStory(story)}${renderCommandLine(command)}</article>`;
  });
  return stories.length === 0 ? null : renderSection('other-bugs', 'Other bugs', stories);
}

/** Renders the story of one bug of a run for the page of a campaign. Undefined if the run has none for it. */
export function renderBugStory(
  explanation: Explanation,
  { example, calls }: BugSummary,
): Markup | undefined {
  const { bugNumber = 1 } = example ?? {};
  const other = explanation.otherBugs?.find((each) => each.bugNumber === bugNumber);
  const story = other ?? (bugNumber === 1 ? explanation : undefined);
  if (story === undefined) return undefined;
  // The facts of a bug have the stacks of its calls, but not those of a data race.
  const { lead = noLead, reproduction } = story;
  const stacks = calls === undefined && reproduction === undefined ? lead.stacks : [];
  return markup`${renderLeadParts({ paragraphs: [], stacks })}${renderStory(story)}`;
}

/** Renders a story without its picture. */
function renderStory({ steps, notes, reproduction }: Explanation): Markup {
  return markup`${reproduction && renderReproduction(reproduction)}${renderSteps(steps)}${renderNotes(notes)}`;
}

function renderSteps(steps: readonly ExplainedStep[]): Markup | false {
  return steps.length > 0 && markup`<ol class="story">${steps.map(renderStep)}</ol>`;
}

function renderNotes(notes: readonly string[]): Markup[] {
  return notes.map((note) => markup`<p class="value">${clip(note, 1000)}</p>`);
}

function renderReproduction({ requests, commands }: Reproduction): Markup {
  const steps = requests.map((line) => markup`<li class="value">${clip(line, 1000)}</li>`);
  return markup`<p>${reproductionTitles.requests}. Their identifiers differ from those in the history of this run.</p>
<ol class="story">${steps}</ol>
${commands && markup`<p>${reproductionTitles.commands}:</p>${renderCodeBlock(commands.join('\n'), 8000)}`}`;
}

function renderLaneChart(items: readonly LaneItem[], isTimed: boolean): Markup {
  return markup`<div class="failure">${drawLaneChart(items, isTimed)}<p class="small faint">
The order from left to right is exact, but long waits are compressed.
The numbers are those of the steps below, and ✗ marks the one that exposed the violation.
On a narrow screen, scroll sideways for the others.</p></div>`;
}

function renderStep(step: ExplainedStep): Markup {
  const { when, text, details = [], isBlamed, raw } = step;
  const quoted = listQuotedLines(step);
  const isOpen = isBlamed === true && raw === undefined;
  const quotation = markup`<details class="small"${isOpen && markup` open`}>
<summary>${raw === undefined ? 'Log' : 'Request and response'}</summary>
${renderCodeBlock(quoted.join('\n'), 8000)}</details>`;
  return markup`<li${isBlamed && markup` class="blamed"`}><span class="faint nowrap">${isBlamed && '✗ '}${clip(when, 40)}</span> <span class="value">${clip(text, 1000)}</span>
${renderList(details, 'small')}
${quoted.length > 0 && quotation}</li>`;
}

/** A fault or step of more nodes is drawn once, in the lane of the cluster. */
const maxLanesPerStep = 3;

/** Puts operations in the lanes of their clients, and everything else in those of the nodes. */
function listItems({ steps, leaders }: Explanation): LaneItem[] {
  // An observation without a node sums up the run, and has no place in a lane.
  const dated = steps.filter(
    ({ when, kind, nodes }) => when !== '' && (kind !== 'observation' || nodes.length > 0),
  );
  const firstNs = Math.min(...dated.map(({ timeNs }) => timeNs));
  const numbered = dated.flatMap((step): LaneItem[] => {
    const { who, nodes, timeNs, endNs = timeNs, isBlamed, label, text } = step;
    const kind = step.isNeeded ? 'fault' : step.kind;
    const styles = { operation: 'operation', fault: 'fault', role: 'leader' } as const;
    const own = kind === 'fault' ? nodes : [who.replace(/^client/u, 'process')];
    const lanes = own.length === 0 || own.length > maxLanesPerStep ? ['cluster'] : own;
    return lanes.map((lane) => ({
      lane,
      fromNs: timeNs,
      toNs: endNs,
      style: isBlamed ? 'culprit' : kind in styles ? styles[kind as keyof typeof styles] : 'step',
      number: steps.indexOf(step) + 1,
      label: `${isBlamed ? '✗ ' : ''}${label}`,
      caption: step.caption ?? '',
      description: text,
    }));
  });
  const leading = leaders
    .filter(
      ({ node, fromNs }) =>
        !dated.some((step) => step.kind === 'role' && step.who === node && step.timeNs === fromNs),
    )
    .map(({ node, role, fromNs, toNs }): LaneItem => ({
      lane: node,
      fromNs: Math.max(fromNs, firstNs),
      toNs,
      style: 'leader',
      number: null,
      label: role,
      caption: '',
      description: `${node} is ${role}`,
    }));
  const isClient = ({ lane }: LaneItem): number => Number(lane.startsWith('process '));
  return [...numbered, ...leading].sort(
    (one, other) =>
      isClient(other) - isClient(one) ||
      one.lane.localeCompare(other.lane, 'en', { numeric: true }),
  );
}

/** Keeps the report small for a system that fails everywhere. */
const maxOtherViolations = 40;

function renderOtherViolations({ results }: Records, shown: string): Markup | null {
  // A cycle is also an example of one or more anomalies.
  const bySummary = Map.groupBy(listViolations(results.verdict), ({ summary }) => summary);
  const others = [...bySummary.values()]
    .flatMap((same) => same.filter(({ kind }, at) => at === 0 || kind !== 'finding'))
    .map(formatViolation)
    .filter((text) => !text.includes(shown) && !shown.includes(text))
    .slice(0, maxOtherViolations);
  if (others.length === 0) return null;
  const summary = `${plural(others.length, 'more example')} of violations`;
  return renderDetails(summary, renderList(others, 'small'), 'more');
}

function formatViolation(violation: Violation): string {
  const { kind, anomaly, summary, key = null } = violation;
  if (kind === 'invariant')
    return `${labelInvariant(violation.brokenInvariant.invariant)}: ${summary}`;
  if (kind === 'cycle') return `${anomaly}: ${summary}`;
  return key === null || summary.startsWith(`key ${key}`) ? summary : `key ${key}: ${summary}`;
}
