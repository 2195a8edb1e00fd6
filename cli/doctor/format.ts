import type { Finding } from '../../api/worlds/finding.ts';
import { terminalWidth } from '../../reports/text-table.ts';
import { wrapText } from '../../reports/wrap.ts';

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
  const nameWidth = Math.max(0, ...findings.map(({ what }) => what.length));
  const rows = findings.map((finding) => formatFinding(finding, nameWidth));
  return [...rows, '', formatAdvice(listAvailableWorlds(findings))].join('\n');
}

function formatAdvice(worlds: readonly string[]): string {
  if (worlds.length === 0) return 'no world works here yet';
  if (worlds.includes('kubernetes')) return 'dtest run --world kubernetes works on this cluster';
  return `dtest run register works here, in ${worlds.join(' and ')}`;
}

const marks = { good: 'ok  ', missing: 'none', info: '    ' } as const;

/** Keeps the last column readable beside a long name, at the price of a wider line. */
const minTextWidth = 40;

function formatFinding({ what, state, found, help, command }: Finding, nameWidth: number): string {
  const name = `${marks[state]} ${what.padEnd(nameWidth)}  `;
  const width = Math.max(terminalWidth - name.length, minTextWidth);
  const text = [found, ...(help === undefined ? [] : [help])]
    .flatMap((paragraph) => paragraph.split('\n'))
    .flatMap((line) => wrapAroundCode(line, width))
    .join(`\n${' '.repeat(name.length)}`);
  return command === undefined ? `${name}${text}` : `${name}${text}\n\n${command}\n`;
}

/** Never breaks text in backticks, so that a command can be copied. */
function wrapAroundCode(text: string, width: number): readonly string[] {
  const joined = text.replaceAll(/`[^`]*`/g, (code) => code.replaceAll(' ', '\0'));
  return wrapText(joined, width).map((line) => line.replaceAll('\0', ' '));
}
