import { count, duration, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import type { PageSection } from '../page/document.ts';
import { renderTiles, renderCommand, renderNote, renderDetails } from '../page/elements.ts';
import { renderPage } from '../page/frame.ts';
import { type Column, renderHtmlTable } from '../table.ts';
import { type Tone, type Mark, chooseColor, formatVerdictTitle } from '../verdict-marks.ts';
import { hasIndex, tabulateIndex } from './causes.ts';
import { formatFinding, formatNotCompared, gridLegend, tabulatePairs } from './comparison.ts';
import type {
  CaseResult,
  Comparison,
  Exploration,
  Failure,
  ScenarioResult,
  Step,
} from '../../core/run/exploration.ts';
import { countCases, countLeftOut, formatLeftOut } from './steps.ts';
import { tabulateFailure, tabulateSteps } from './trace-table.ts';
import type { PinFormat } from './document.ts';

const maxCases = 5000;

/** Renders `report.html`: for each scenario its verdict, its failures and all its cases. */
export function renderExplorationPage(
  exploration: Exploration,
  formatPin: PinFormat,
): Promise<string> {
  const { system, valid, path } = exploration;
  // The page begins with the scenario that has decided the exit code.
  const scenarios = exploration.scenarios.toSorted(
    (one, other) => Number(other.valid === valid) - Number(one.valid === valid),
  );
  const getId = (at: number): string => (at === 0 ? 'verdict' : `scenario-${at + 1}`);
  const sections = scenarios.map((scenario, at): PageSection => {
    const id = getId(at);
    const { comparison } = scenario;
    const render = (failure: Failure, key: number | string): Markup =>
      renderFailure(failure, `${id}-pin-${key}`, formatPin(failure.pin, scenario.name));
    const index =
      hasIndex(scenario) &&
      renderHtmlTable(tabulateIndex(scenario.failures, (key) => `${id}-pin-${key}-failure`));
    const failures = scenario.failures.map((each, key) =>
      render(index ? { ...each, message: `${key + 1}. ${each.message}` } : each, key),
    );
    const findings = (comparison?.findings ?? []).map((each, number) =>
      renderDetails(
        `${each.finding?.level}: ${clip(each.message, 300)}`,
        render(each, `other-${number}`),
      ),
    );
    const content = markup`${renderVerdict(scenario, id, exploration)}
${comparison?.parts[0] !== undefined && renderPairs(comparison)}
${failures.length > 0 && markup`<section><h2>Failures</h2>${index}${failures}</section>`}
${findings.length > 0 && markup`<section><h2>Other findings</h2>${findings}</section>`}
${renderCases(scenario)}`;
    return [id, clip(scenario.name, 40), content];
  });
  return renderPage({ title: `${valid}: explore ${system}`, sections, source: path });
}

function renderVerdict(
  scenario: ScenarioResult,
  id: string,
  { system, startedAt, failedWith }: Exploration,
): Markup {
  const { name, valid, reason, cases, warnings, elapsedMs } = scenario;
  const leftOut = formatLeftOut(scenario);
  const shown = { valid, exitCode: failedWith?.exitCode };
  const notes = [
    ...(failedWith === undefined ? [] : [['error', failedWith.reason]]),
    ...(leftOut === null ? [] : [['left out', leftOut]]),
    ...warnings.map((text) => ['warning', text]),
  ];
  return markup`<section id="${id}" class="verdict ${chooseColor(shown)}">
<p class="about small"><span class="value">${clip(name, 200)}</span> · ${clip(system, 100)} · ${startedAt}</p>
<h1><span class="word">${formatVerdictTitle(shown)}</span></h1>
<p class="reason value">${clip(reason, 2000)}</p>
<dl class="exercised">${notes.map(([title, text]) => markup`<dt>${title}</dt><dd>${text}</dd>`)}</dl>
${renderTiles([
  ['cases run', count(cases.length)],
  ['passed', count(countCases(scenario, 'passed'))],
  ['failed', count(countCases(scenario, 'failed'))],
  ['not reached', count(countCases(scenario, 'not-reached'))],
  ['left out', count(countLeftOut(scenario))],
  ['time', duration(elapsedMs)],
])}
</section>`;
}

function renderPairs(comparison: Comparison): Markup {
  return markup`<section><h2>Pairs</h2>${renderHtmlTable(tabulatePairs(comparison), { layout: ['narrow'] })}
${renderNote(gridLegend)}${renderNote(`Not compared: ${clip(formatNotCompared(comparison), 4000)}.`)}</section>`;
}

function renderFailure(
  { message, doubt, steps, log, pin, finding }: Failure,
  id: string,
  pinLine: string,
): Markup {
  const rows = finding === undefined ? [] : formatFinding(finding, 400);
  return markup`<div class="failure" id="${id}-failure"><h3 class="value">${clip(message, 1000)}</h3>
${doubt !== undefined && markup`<p>${doubt}</p>`}${renderHtmlTable(tabulateFailure(steps))}
${rows.length > 0 && markup`<pre>${rows.join('\n')}</pre>`}
${renderDetails('All statements', renderSteps(steps))}
${log.length > 0 && markup`<pre>${clip(log.join('\n'), 4000)}</pre>`}
${pin !== '' && [renderNote('To run only this case, as a regression test:'), renderCommand(pinLine, id)]}</div>`;
}

function renderSteps(steps: readonly Step[]): Markup {
  return renderHtmlTable(tabulateSteps(steps), { layout: ['tall'] });
}

const tones: Readonly<Record<CaseResult['result'], Tone>> = {
  passed: 'good',
  failed: 'bad',
  inconclusive: 'unsure',
  'not-reached': 'unsure',
};

function renderCases({ cases, baseline }: ScenarioResult): Markup {
  const markResult = ({ result }: CaseResult): Mark => ({
    text: result.replace('-', ' '),
    tone: tones[result],
  });
  const columns: Column<CaseResult>[] = [
    { title: 'result', kind: 'label', cell: markResult },
    { title: 'case', kind: 'code', cell: ({ pin }) => pin },
    { title: 'time', kind: 'number', cell: ({ durationMs }) => duration(durationMs) },
  ];
  const summary = `Without faults: ${plural(baseline.steps.length, 'statement')} in ${duration(baseline.durationMs)}`;
  return markup`<section><h2>Cases</h2>
${renderDetails(summary, renderSteps(baseline.steps))}
${cases.length > 0 && renderHtmlTable({ columns, rows: cases.slice(0, maxCases) }, { layout: ['tall'] })}</section>`;
}
