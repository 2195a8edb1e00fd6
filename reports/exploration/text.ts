import { count, duration } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { formatTextTable } from '../table.ts';
import { formatVerdictWord } from '../verdict-marks.ts';
import { hasIndex, tabulateIndex } from './causes.ts';
import { formatFinding, formatNotCompared, gridLegend, tabulatePairs } from './comparison.ts';
import type { Exploration, Failure, ScenarioResult } from '../../core/run/exploration.ts';
import { countCases, formatLeftOut } from './steps.ts';
import { tabulateFailure } from './trace-table.ts';

/** Returns the line that runs only one case of a scenario: a command, or the options of `explore`. */
export type PinFormat = (pin: string, scenario: string) => string;

export interface TextOptions {
  readonly formatPin: PinFormat;
  /** Default: false. */
  readonly color?: boolean;
}

/** Formats an exploration for the terminal, or for the error of a test. */
export function formatExploration(exploration: Exploration, options: TextOptions): string {
  const { scenarios, path } = exploration;
  const blocks = scenarios.map((scenario) =>
    formatScenario(scenario, options, scenarios.length > 1),
  );
  return `${blocks.join('\n\n')}\n${label('report', `${path}/report.html`)}`;
}

/** Formats the verdict of one scenario with its evidence. */
export function formatScenario(
  scenario: ScenarioResult,
  options: TextOptions,
  isNamed = false,
): string {
  const { name, valid, reason, failures, comparison } = scenario;
  const title = isNamed ? `${oneLine(name, 100)}: ` : '';
  const isIndexed = hasIndex(scenario);
  return [
    `${formatVerdictWord(valid, options.color ?? false)}  ${title}${oneLine(reason, 500)}`,
    '',
    ...(isIndexed ? [formatTextTable(tabulateIndex(failures), { wraps: false }), ''] : []),
    ...failures.flatMap((failure, at) => [
      ...(at === 0 && !isIndexed ? [] : [`${at + 1}. ${oneLine(failure.message, 500)}`, '']),
      ...formatFailure(
        failure,
        failure.pin === '' ? null : options.formatPin(failure.pin, name),
        at,
      ),
      '',
    ]),
    ...(comparison?.parts[0]
      ? [formatTextTable(tabulatePairs(comparison), { ...options, wraps: false }), gridLegend, '']
      : []),
    ...listFacts(scenario).map((fact) => label(...fact)),
  ].join('\n');
}

/** Lists what ran, what was left out and the warnings, each with its label. */
export function listFacts(scenario: ScenarioResult): readonly (readonly [string, string])[] {
  const { cases, warnings, comparison, elapsedMs } = scenario;
  const counts = (['passed', 'failed', 'inconclusive', 'not-reached'] as const)
    .map((result) => [countCases(scenario, result), result.replace('-', ' ')] as const)
    .filter(([number, result]) => number > 0 || result !== 'inconclusive')
    .map(([number, result]) => `${count(number)} ${result}`);
  return [
    ['cases', `${count(cases.length)} ran in ${duration(elapsedMs)}: ${counts.join(', ')}`],
    ['left out', formatLeftOut(scenario) ?? 'none'],
    ...(comparison ? [['unchecked', oneLine(formatNotCompared(comparison), 300)] as const] : []),
    ...(comparison?.findings ?? []).map(
      ({ finding, message }) => [`${finding?.level}`, oneLine(message, 500)] as const,
    ),
    ...warnings.map((warning) => ['warning', oneLine(warning, 500)] as const),
  ];
}

/** Of later findings, only the HTML report has the statements. */
const maxTraces = 3;

export function formatFailure(
  { steps, log, doubt, finding }: Failure,
  pin: string | null,
  index: number,
): readonly string[] {
  const isBrief = finding !== undefined && index >= maxTraces;
  return [
    ...(isBrief ? [] : [formatTextTable(tabulateFailure(steps), { wraps: false })]),
    ...(finding === undefined ? [] : [...(isBrief ? [] : ['']), ...formatFinding(finding, 110)]),
    ...(log.length === 0 ? [] : ['', ...log.slice(0, 8).map((line) => `  ${oneLine(line, 200)}`)]),
    ...(doubt === undefined ? [] : ['', doubt]),
    ...(pin === null ? [] : ['', label('pin', pin)]),
  ];
}

function label(name: string, text: string): string {
  return `${name.padEnd(10)} ${text}`;
}
