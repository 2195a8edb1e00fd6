import type { Exploration, Failure, ScenarioResult } from '../../core/run/exploration.ts';
import {
  formatFinding,
  formatNotCompared,
  gridLegend,
  tabulatePairs,
} from '../exploration/comparison.ts';
import { getExplorationOutcome } from '../exploration/outcome.ts';
import { countCases, formatLeftOut } from '../exploration/steps.ts';
import { conflictMark, tabulateFailure } from '../exploration/trace-table.ts';
import { count, duration, formatRoughDuration, plural } from '../format.ts';
import { formatTextTable } from '../table.ts';
import { labelWidth, screenWidth } from '../wrap.ts';
import {
  type Block,
  type Document,
  abridge,
  allowOmission,
  detail,
  keep,
  spacing,
  weights,
} from '../document/blocks.ts';
import { isRepeat } from '../document/repeats.ts';
import {
  type NextStep,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
} from '../document/rows.ts';
import { oneLine } from '../markup/one-line.ts';
import { hasIndex, tabulateIndex } from '../exploration/causes.ts';
import { type Element, command, gap, list, row, table } from '../document/elements.ts';
import { describeOpen } from '../../core/verdict/obligations.ts';

/** Returns the line that runs only one case of a scenario: a command, or the options of `explore`. */
export type PinFormat = (pin: string, scenario: string) => string;

/** Of later findings, only the HTML report has the statements. */
const maxTraces = 3;
/** The numbers of statements that the table of a failure may have. */
const tableSizes = [9, 8, 7, 5, 3];

/**
 * Creates the document of an exploration. The brief form has its first failure and a count of the rest,
 * and the others have a verdict for each scenario. `again` is the command that runs it again.
 */
export function createExplorationDocument(
  exploration: Exploration,
  formatPin: PinFormat,
  again = 'dtest explore',
): Document {
  const { system, scenarios, valid, path } = exploration;
  const outcome = getExplorationOutcome(exploration);
  const deciding = scenarios.find((scenario) => scenario.valid === valid);
  const [failure] = valid === 'valid' ? [] : (deciding?.failures ?? []);
  const name = (scenario: ScenarioResult, text: string): string =>
    scenarios.length === 1 ? text : `${scenario.name}: ${text}`;
  const others = scenarios.flatMap((scenario) => {
    const messages = scenario.failures.flatMap((each) => (each === failure ? [] : each.message));
    const hasOnlyReason = scenario.failures.length === 0 && scenario.valid !== 'valid';
    const all = hasOnlyReason && scenario !== deciding ? [scenario.reason] : messages;
    return all.map((text) => name(scenario, text));
  });
  const warnings = scenarios.flatMap((scenario) => {
    const findings = (scenario.comparison?.findings ?? []).map(({ message }) => message);
    return [...scenario.warnings, ...findings].map((text) => name(scenario, text));
  });
  const pin = failure && deciding && failure.pin !== '' && formatPin(failure.pin, deciding.name);
  const repeat: NextStep = pin
    ? { command: pin, purpose: 'repeats only this case' }
    : { command: again, purpose: 'once you have fixed that' };
  const afterPass =
    exploration.inputs?.selection?.pairs === true
      ? undefined
      : { command: `${again} --pairs`, purpose: 'also tries two faults in a row' };
  const whole = scenarios.flatMap((scenario, at) => [
    ...(at === 0 ? [] : [gap]),
    ...listScenarioElements(scenario, formatPin, scenarios.length > 1),
  ]);
  const blocks = [
    detail(...whole),
    ...abridge(
      spacing,
      ...(failure === undefined ? [] : listFailureBlocks(failure, outcome.reason)),
      createListRow('also', others, weights.context),
      createListRow('warning', warnings, weights.context),
      createRow('tested', describeWork(scenarios), weights.context, 1),
      createUntriedRow(
        [
          ...new Set(scenarios.flatMap(listUntried)),
          ...describeOpen(exploration.obligations ?? []),
        ],
        valid === 'valid' ? 3 : 1,
      ),
    ),
    createLiteralRow('report', `${path}/report.html`),
    createNextRow(valid === 'valid' ? afterPass : repeat),
  ];
  return { outcome, subject: `explore ${system}`, blocks };
}

/** Lists the verdict of one scenario with its evidence. */
export function listScenarioElements(
  scenario: ScenarioResult,
  formatPin: PinFormat,
  isNamed = false,
): Element[] {
  const { name, valid, reason, failures, comparison } = scenario;
  const isIndexed = hasIndex(scenario);
  const text = `${name}: ${reason}`;
  return [
    { kind: 'heading', valid, text: isNamed ? text : reason, only: 'terminal' },
    { kind: 'heading', valid, text, only: 'markdown' },
    gap,
    ...(isIndexed ? [table(tabulateIndex(failures), { wraps: false }), gap] : []),
    ...failures.flatMap((failure, at): Element[] => [
      { kind: 'heading', text: at === 0 && !isIndexed ? '' : `${at + 1}. ${failure.message}` },
      gap,
      ...listFailureElements(failure, at),
      command('pin', failure.pin === '' ? null : formatPin(failure.pin, name)),
      gap,
    ]),
    ...(comparison?.parts[0]
      ? [table(tabulatePairs(comparison), { wraps: false }), list([gridLegend]), gap]
      : []),
    ...listFactRows(scenario),
  ];
}

function listFailureElements({ steps, log, doubt = '', finding }: Failure, at: number): Element[] {
  const hasTrace = finding === undefined || at < maxTraces;
  return [
    ...(hasTrace ? [table(tabulateFailure(steps), { wraps: false }), gap] : []),
    { kind: 'preformatted', lines: finding === undefined ? [] : formatFinding(finding, 110) },
    gap,
    { kind: 'preformatted', lines: log.slice(0, 8).map((line) => `  ${oneLine(line, 200)}`) },
    gap,
    list([doubt]),
    gap,
  ];
}

/** Lists what ran, what was left out and the warnings. */
function listFactRows(scenario: ScenarioResult): Element[] {
  const { cases, warnings, comparison, elapsedMs } = scenario;
  const counts = (['passed', 'failed', 'inconclusive', 'not-reached'] as const)
    .map((result) => [countCases(scenario, result), result.replace('-', ' ')] as const)
    .filter(([number, result]) => number > 0 || result !== 'inconclusive')
    .map(([number, result]) => `${count(number)} ${result}`);
  return [
    row('cases', `${count(cases.length)} ran in ${duration(elapsedMs)}: ${counts.join(', ')}`),
    row('left out', formatLeftOut(scenario) ?? 'none'),
    row('unchecked', comparison && formatNotCompared(comparison)),
    ...(comparison?.findings ?? []).map(({ finding, message }) =>
      row(`${finding?.level}`, message),
    ),
    ...warnings.map((warning) => row('warning', warning)),
  ];
}

function listFailureBlocks(failure: Failure, headline: string): Block[] {
  const { message, steps, finding, log, doubt = '' } = failure;
  const tables = tableSizes.map((size) =>
    formatTextTable(tabulateFailure(steps, size), { wraps: false }),
  );
  const rows = finding === undefined ? [] : formatFinding(finding, screenWidth - labelWidth, 2);
  const logged = log.find((line) => !isRepeat(line, headline)) ?? '';
  return [
    createRow('seen', isRepeat(message, headline) ? '' : message, weights.caveat),
    ...abridge({ forms: tables.map(addLegend), weight: weights.advice }),
    spacing,
    keep(rows),
    allowOmission(createRow('log', logged, weights.advice, 1)),
    createRow('note', isRepeat(doubt, headline) ? '' : doubt, weights.caveat, 4),
  ];
}

function addLegend(table: string): string[] {
  const legend = table.includes(conflictMark)
    ? [`(${conflictMark} marks the two statements that conflict)`]
    : [];
  return [...table.split('\n'), ...legend];
}

function describeWork(scenarios: readonly ScenarioResult[]): string {
  const cases = scenarios.reduce((sum, each) => sum + each.cases.length, 0);
  const elapsedMs = scenarios.reduce((sum, each) => sum + each.elapsedMs, 0);
  return `${plural(cases, 'case')} of ${plural(scenarios.length, 'scenario')}, in ${formatRoughDuration(elapsedMs)}`;
}

function listUntried(scenario: ScenarioResult): string[] {
  const leftOut = formatLeftOut(scenario);
  const { comparison } = scenario;
  return [
    ...(leftOut === null ? [] : [`further cases (${leftOut})`]),
    ...(comparison === undefined
      ? []
      : [`a comparison of files, memory and other state (${formatNotCompared(comparison)})`]),
  ];
}
