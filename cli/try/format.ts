import { stripVTControlCharacters } from 'node:util';
import { type Exchange, type TryCheck, listApplicable } from '../../commands/try/try-check.ts';
import type { TryResult } from '../../commands/try/try-system.ts';
import { findFirstError } from '../../core/cluster/log-summary.ts';
import { nameNodesInData } from '../../reports/node-names.ts';
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import { type Block, formatBrief, keep, spacing, weights } from '../../reports/document/blocks.ts';
import {
  type NextStep,
  createListRow,
  createNextRow,
  createRow,
  createUntriedRow,
  fitText,
} from '../../reports/document/rows.ts';
import { count, plural } from '../../reports/format.ts';
import { formatHeadline } from '../../reports/headline.ts';
import { screenWidth } from '../../reports/wrap.ts';
import { getProcedure } from '../../runner/procedure.ts';
import { workloads as bundledWorkloads } from '../../plan/registry/workloads.ts';

const signs = { good: '✓', wrong: '✗', unclear: '?', skipped: '-' } as const;
/** One fault of a program often fails two checks. Each further one may lengthen the output by this much. */
const linesPerCheck = 8;
const maxRefusals = 12;

export interface TryOutput {
  /** Such as `npx dtest`. */
  readonly program: string;
  /** The system and the flags from the command line. */
  readonly given: string;
  /** Those of them that `dtest explore` also takes. */
  readonly givenToExplore: string;
  /** Whether to list the checks that passed, too. */
  readonly verbose: boolean;
  readonly color: boolean;
}

/** Formats the result of `dtest try`: its verdict, the checks that need attention, and the next command. */
export function formatTryResult(tried: TryResult, output: TryOutput): string {
  const findings = nameNodesInData(tried.findings, tried);
  const outcome = summarize(tried);
  const refusing = findings.filter(hasRefusals);
  const open = findings.filter(
    (check) => (check.result === 'wrong' || check.result === 'unclear') && !hasRefusals(check),
  );
  const logs = findings.some(isUnexplained) ? formatLogs(tried) : [];
  const checks = output.verbose
    ? [keep([...findings.flatMap(formatCheck), ...logs])]
    : [...open.map(createCheckBlock), ...refusing.map(createRefusalsBlock), createLogBlock(logs)];
  const blocks = [
    spacing,
    ...checks,
    spacing,
    createListRow('note', listNotes(tried), weights.caveat),
    createRow('tested', describeTest(tried), weights.context),
    createUntriedRow(listUntried(tried, output), 3),
    createNextRow(chooseNextStep(tried, output)),
  ];
  const isLong = output.verbose || refusing.length > 0;
  const extraLines = isLong ? Infinity : linesPerCheck * Math.max(0, open.length - 2);
  return `${formatHeadline(outcome, output.color)}\n${formatBrief({ outcome, blocks, extraLines })}`;
}

function summarize({ valid, findings }: TryResult): Outcome {
  const made = findings.filter(({ result }) => result !== 'skipped');
  const countOf = (wanted: TryCheck['result']): number =>
    made.filter(({ result, isApplied }) => result === wanted && isApplied !== true).length;
  const checks = plural(made.length, 'check');
  const reasons = {
    valid: `the system file works: all ${checks} passed`,
    invalid: `${count(countOf('wrong'))} of ${checks} of the system file failed`,
    unknown: `${count(countOf('unclear'))} of ${checks} had no clear result, so a run may test less than it appears to`,
  };
  const edits = listEdits(findings);
  const isApplied = findings.some((each) => each.isApplied === true);
  const written = isApplied ? `; wrote ${plural(edits.length, 'edit')} to ${edits[0]?.file}` : '';
  return { exitCode: exitCodes[valid], reason: reasons[valid] + written };
}

function listEdits(findings: readonly TryCheck[]): NonNullable<TryCheck['edit']>[] {
  return listApplicable(findings).flatMap(({ edit }) => edit ?? []);
}

/** The first exchanges of a check prepare it, and the last one has the result. */
function createCheckBlock(check: TryCheck): Block {
  const { exchanges = [] } = check;
  const forms = [exchanges, exchanges.slice(-2), exchanges.slice(-1), []].map((some) =>
    formatCheck({ ...check, exchanges: some }).flatMap((line) => {
      const indent = line.startsWith(' ') ? 4 : 0;
      const lines = fitText(line, /^ +[<>] /u.test(line) ? 2 : 8, screenWidth - 4);
      return lines.map((each, at) => `${' '.repeat(at === 0 ? indent : 4)}${each}`);
    }),
  );
  return { ...keep(forms[0] ?? []), forms, weight: weights.evidence };
}

function hasRefusals(check: TryCheck): boolean {
  return isTrial(check) && check.exchanges !== undefined;
}

/** Each exchange of a trial stands for another operation. */
function createRefusalsBlock(check: TryCheck): Block {
  const { forms } = createCheckBlock({
    ...check,
    exchanges: check.exchanges?.slice(0, maxRefusals) ?? [],
  });
  return keep(forms[0] ?? []);
}

/** The nodes of one system mostly log the same, so the first one is enough. */
function createLogBlock(lines: readonly string[]): Block {
  const next = lines.findIndex((line, at) => at > 0 && !line.startsWith(' '));
  return {
    ...keep(lines),
    forms: [lines, next < 0 ? lines : lines.slice(0, next), []],
    weight: weights.advice,
  };
}

function describeTest({ system, world, nodes }: TryResult): string {
  return `${system} (${world}, ${plural(nodes, 'node')}), with one request at a time`;
}

function listNotes({ findings, worldFallback, valid }: TryResult): string[] {
  const hasProposal = listEdits(findings).length > 0 && !findings.some((each) => each.isApplied);
  const isStuck = valid === 'invalid' && !hasProposal && !findings.some(needsFix);
  return [
    ...findings
      .filter((check) => check.result === 'good' && isTrial(check) && !hasRefusals(check))
      .map(({ came }) => came),
    ...(hasProposal ? ['The checks after a proposed edit ran with that edit.'] : []),
    ...(isStuck ? ['dtest has no further edit to propose. A run may meet the same failures.'] : []),
    ...(worldFallback === undefined ? [] : [worldFallback]),
  ];
}

function isTrial({ workload }: TryCheck): boolean {
  return Object.values(bundledWorkloads).some(
    (each) => each.name === workload && getProcedure(each).trial !== undefined,
  );
}

function listUntried(tried: TryResult, { verbose }: TryOutput): string[] {
  const { findings, notSimulated, scenarios = [], workloads } = tried;
  const skipped = verbose ? [] : findings.filter(({ result }) => result === 'skipped');
  const isExploredNext = workloads.length === 0 || scenarios.length === 0;
  return [
    ...(notSimulated === undefined
      ? []
      : [`the simulator (it cannot run this system: ${notSimulated})`]),
    ...skipped.map(({ did, came }) => `${did} (${came})`),
    ...(isExploredNext
      ? []
      : [`${plural(scenarios.length, 'scenario')} (dtest explore runs them)`]),
    'concurrent clients under faults',
  ];
}

function needsFix({ result, concernsService, isApplied }: TryCheck): boolean {
  return result === 'wrong' && concernsService !== true && isApplied !== true;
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
      const lines = [...(error === undefined ? [] : [error, '…']), ...new Set(log.slice(-3))];
      return [
        `log of ${nameNodesInData(node, tried)}, ${error === undefined ? '' : 'first error and '}last lines:`,
        ...lines.map((line) => `    ${oneLine(line)}`),
      ];
    });
}

function chooseNextStep(
  { findings, workloads, scenarios }: TryResult,
  { program, given, givenToExplore }: TryOutput,
): NextStep {
  const edits = listEdits(findings);
  if (edits.length > 0 && !findings.some((each) => each.isApplied === true)) {
    const purpose = `writes ${plural(edits.length, 'edit')} to the file`;
    return { command: `${program} try ${given} --apply`, purpose };
  }
  if (findings.some(needsFix))
    return { command: `${program} try ${given}`, purpose: 'once you have fixed that' };
  const [workload] = workloads;
  if (workload === undefined && scenarios !== undefined) {
    const purpose = `runs ${plural(scenarios.length, 'scenario')}`;
    return { command: `${program} explore ${givenToExplore}`, purpose };
  }
  if (workload === undefined) {
    const purpose = 'none fits the client yet; this lists the operations that each needs';
    return { command: `${program} list workloads`, purpose };
  }
  const nemesis = findings.find((finding) => finding.nemesis !== undefined)?.nemesis;
  const faults = nemesis === undefined ? '' : ` --nemesis ${nemesis}`;
  const command = `${program} run ${workload} --system ${given}${faults}`;
  return { command, purpose: 'the first real test' };
}

/** A node's responses and logs may contain control characters. */
function oneLine(text: string, maxLength = 1000): string {
  const plain = stripVTControlCharacters(text).replaceAll(/\s+/g, ' ').trim();
  return plain.length <= maxLength ? plain : `${plain.slice(0, maxLength)}…`;
}
