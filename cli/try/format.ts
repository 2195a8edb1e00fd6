import { stripVTControlCharacters } from 'node:util';
import { type Exchange, type TryCheck, listApplicable } from '../../api/try/try-check.ts';
import type { TryResult } from '../../api/try/try-system.ts';
import { findFirstError } from '../../core/cluster/log-summary.ts';
import { nameNodesInData } from '../../reports/node-names.ts';
import { plural } from '../../reports/format.ts';

const signs = { good: '✓', wrong: '✗', unclear: '?', skipped: '-' } as const;

/**
 * Formats the result of `dtest try`: one line per check, advice for failures, and the next command.
 * `given` is the system and flags from the command line, and `givenToExplore` those that
 * `dtest explore` also takes.
 */
export function formatTryResult(
  tried: TryResult,
  given: string,
  program: string,
  givenToExplore = given,
): string {
  const findings = nameNodesInData(tried.findings, tried);
  return [
    ...findings.flatMap(formatCheck),
    ...(findings.some(isUnexplained) ? formatLogs(tried) : []),
    ...(tried.worldFallback === undefined
      ? []
      : ['', `warning: ${oneLine(tried.worldFallback, 800)}`]),
    ...(tried.notSimulated === undefined
      ? []
      : ['', `note: the simulator cannot run this system: ${oneLine(tried.notSimulated, 800)}`]),
    '',
    formatNextStep(tried, given, program, givenToExplore),
  ].join('\n');
}

function isUnexplained({ result, change }: TryCheck): boolean {
  return result === 'wrong' && change === undefined;
}

function formatCheck(finding: TryCheck): readonly string[] {
  const { did, came, expected, result, next, exchanges = [], edit } = finding;
  const wanted = result === 'good' || result === 'skipped' ? '' : `; expected ${expected}`;
  const details = [
    ...exchanges.flatMap(formatExchange),
    ...(next === undefined ? [] : [next]),
    ...(edit === undefined ? [] : formatEdit(edit)),
  ];
  return [
    `${finding.isApplied === true ? 'edited:' : signs[result]} ${did}: ${oneLine(came)}${wanted}`,
    ...details.map((line) => `    ${line}`),
  ];
}

/** Leaves out the lines between two changes. */
function formatEdit({
  file,
  line,
  before,
  after,
}: NonNullable<TryCheck['edit']>): readonly string[] {
  const [old = [], changed = []] = [before, after].map((text) => text.split('\n'));
  const listOwn = (sign: string, lines: readonly string[], others: readonly string[]): string[] =>
    lines
      .filter((each) => !others.includes(each))
      .map((each) => `${sign} ${stripVTControlCharacters(each).trim()}`);
  return [`${file}:${line}`, ...listOwn('-', old, changed), ...listOwn('+', changed, old)];
}

function formatExchange({ node, request, response = 'no response' }: Exchange): readonly string[] {
  return [
    `> ${oneLine(request)}${node === undefined ? '' : `   (to ${node})`}`,
    ...response
      .split('\n')
      .flatMap((line) => (line.trim() === '' ? [] : `< ${oneLine(line, Infinity)}`)),
  ];
}

function formatLogs(tried: TryResult): readonly string[] {
  return Object.entries(tried.logs)
    .filter(([, log]) => log.some((line) => line !== ''))
    .flatMap(([node, log]) => {
      const error = findFirstError(log.slice(0, -3));
      const lines = [...(error === undefined ? [] : [error, '…']), ...log.slice(-3)];
      return [
        `log of ${nameNodesInData(node, tried)}, ${error === undefined ? '' : 'first error and '}last lines:`,
        ...lines.map((line) => `    ${oneLine(line)}`),
      ];
    });
}

function formatNextStep(
  { valid, findings, workloads, scenarios }: TryResult,
  given: string,
  program: string,
  givenToExplore: string,
): string {
  const wrong = findings.filter(
    (each) => each.result === 'wrong' && each.concernsService !== true && each.isApplied !== true,
  );
  const edits = listApplicable(findings).flatMap(({ edit }) => edit ?? []);
  const isApplied = findings.some((each) => each.isApplied === true);
  const applied = isApplied ? `Wrote ${plural(edits.length, 'edit')} to ${edits[0]?.file}.\n` : '';
  if (edits.length > 0 && !isApplied)
    return `The checks after a proposed edit ran with that edit.\nnext: ${program} try ${given} --apply   # write ${plural(edits.length, 'edit')} to the file`;
  if (wrong.length > 0) return `${applied}${wrong.length} to fix, then: ${program} try ${given}`;
  const [workload] = workloads;
  const explore =
    scenarios && `${program} explore ${givenToExplore}   # ${plural(scenarios.length, 'scenario')}`;
  if (workload === undefined && explore !== undefined) return `${applied}next: ${explore}`;
  if (workload === undefined)
    return `no workload fits its operations yet; ${program} list workloads says what each needs`;
  const nemesis = findings.find((finding) => finding.nemesis !== undefined)?.nemesis;
  const faults = nemesis === undefined ? '' : ` --nemesis ${nemesis}`;
  const summary =
    valid === 'invalid'
      ? 'dtest has no further edit to propose. A run can follow, but it may meet the same failures.\n'
      : '';
  return `${applied}${summary}next: ${program} run ${workload} --system ${given}${faults}${explore === undefined ? '' : `\nor:   ${explore}`}`;
}

/** A node's responses and logs may contain control characters. */
function oneLine(text: string, maxLength = 1000): string {
  const plain = stripVTControlCharacters(text).replaceAll(/\s+/g, ' ').trim();
  return plain.length <= maxLength ? plain : `${plain.slice(0, maxLength)}…`;
}
