import type { Exploration, Failure, ScenarioResult } from '../../core/run/exploration.ts';
import { formatFinding, formatNotCompared } from '../exploration/comparison.ts';
import { getExplorationOutcome } from '../exploration/outcome.ts';
import { formatLeftOut } from '../exploration/steps.ts';
import type { PinFormat } from '../exploration/text.ts';
import { conflictMark, tabulateFailure } from '../exploration/trace-table.ts';
import { formatRoughDuration, plural } from '../format.ts';
import { formatTextTable } from '../table.ts';
import { labelWidth, screenWidth } from '../wrap.ts';
import { type Block, allowOmission, keep, layOut, spacing, weights } from './layout.ts';
import { isRepeat } from './repeats.ts';
import {
  type NextStep,
  createListRow,
  createLiteralRow,
  createNextRow,
  createRow,
  createUntriedRow,
} from './rows.ts';

/** The numbers of statements that the table of a failure may have. */
const tableSizes = [9, 8, 7, 5, 3];

/** Formats what follows the headline of an exploration: its first failure, and a count of the rest. `command` runs it again. */
export function formatBriefExploration(
  exploration: Exploration,
  formatPin: PinFormat,
  command: string,
): string {
  const { scenarios, valid, path } = exploration;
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
    : { command, purpose: 'once you have fixed that' };
  const afterPass = { command: `${command} --pairs`, purpose: 'also tries two faults in a row' };
  return layOut(outcome, [
    spacing,
    ...(failure === undefined ? [] : listFailureBlocks(failure, outcome.reason)),
    createListRow('also', others, weights.context),
    createListRow('warning', warnings, weights.context),
    createRow('tested', describeWork(scenarios), weights.context, 1),
    createUntriedRow([...new Set(scenarios.flatMap(listUntried))], valid === 'valid' ? 3 : 1),
    createLiteralRow('report', `${path}/report.html`),
    createNextRow(valid === 'valid' ? afterPass : repeat),
  ]);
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
    { forms: tables.map(addLegend), weight: weights.advice },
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
