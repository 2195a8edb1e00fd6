import type { Finding } from '../../api/worlds/finding.ts';
import { terminalWidth } from '../../reports/text-table.ts';
import { wrapIndented } from '../../reports/wrap.ts';

/**
 * Lists the worlds (environments in which a test cluster can run) that `dtest doctor` found usable
 * on this machine.
 */
export function listAvailableWorlds(findings: readonly Finding[]): readonly string[] {
  return findings
    .filter(({ what, state }) => what.startsWith('world ') && state === 'good')
    .map(({ what }) => what.slice('world '.length));
}

/**
 * Formats the results of `dtest doctor`, followed by a line that names the environments in which
 * tests can run.
 */
export function formatFindings(findings: readonly Finding[]): string {
  return [...findings.map(formatFinding), '', formatAdvice(listAvailableWorlds(findings))].join(
    '\n',
  );
}

function formatAdvice(worlds: readonly string[]): string {
  if (worlds.length === 0) return 'no world works here yet';
  if (worlds.includes('kubernetes')) return 'dtest run --world kubernetes works on this cluster';
  return `dtest run register works here, in ${worlds.join(' and ')}`;
}

const marks = { good: 'ok  ', missing: 'none', info: '    ' } as const;

/** The column at which the findings start. */
const margin = 36;

function formatFinding({ what, state, found, help }: Finding): string {
  const indent = (words: string): string => wrapIndented(words, margin, terminalWidth);
  const text = `${marks[state]} ${what.padEnd(30)} ${indent(found)}`;
  return help === undefined ? text : `${text}\n${' '.repeat(margin)}${indent(help)}`;
}
