import type { MachineCheck } from '../../plan/worlds/machine-check.ts';
import { terminalWidth } from '../../reports/text-table.ts';
import { wrapText } from '../../reports/wrap.ts';

/**
 * Lists the worlds (environments in which a test cluster can run) that `dtest doctor` found usable
 * on this machine.
 */
export function listAvailableWorlds(checks: readonly MachineCheck[]): readonly string[] {
  return checks
    .filter(({ what, state }) => what.startsWith('world ') && state === 'good')
    .map(({ what }) => what.slice('world '.length));
}

/**
 * Formats the results of `dtest doctor`, followed by a line that names the environments in which
 * tests can run.
 */
export function formatChecks(checks: readonly MachineCheck[]): string {
  const nameWidth = Math.max(0, ...checks.map(({ what }) => what.length));
  const rows = checks.map((check) => formatCheck(check, nameWidth));
  return [...rows, '', formatAdvice(listAvailableWorlds(checks))].join('\n');
}

function formatAdvice(worlds: readonly string[]): string {
  if (worlds.length === 0) return 'no world works here yet';
  if (worlds.includes('kubernetes')) return 'dtest run --world kubernetes works on this cluster';
  return `dtest run register works here, in ${worlds.join(' and ')}`;
}

const marks = { good: 'ok  ', missing: 'none', info: '    ' } as const;

/** Keeps the last column readable beside a long name, at the price of a wider line. */
const minTextWidth = 40;

function formatCheck(
  { what, state, found, help, command }: MachineCheck,
  nameWidth: number,
): string {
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
