import type { ShrinkStep } from '../../commands/shrink/failed-run.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { ShrunkHistory } from '../../commands/shrink/shrink-history.ts';
import type { ShrunkRun } from '../../commands/shrink/shrink-plan.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import type { Plan } from '../../core/run/run.ts';
import { plural } from '../../reports/format.ts';
import { summarizeExperiment } from '../../reports/explanation/lead.ts';
import { createLiteralRow } from '../../reports/document/rows.ts';
import { createRunDocument } from '../../reports/run-document.ts';
import { formatDebugCommand } from '../../reports/debug-command.ts';
import { formatHeadline } from '../../reports/headline.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { runJson } from '../run/run-json.ts';
import { wantsColor } from '../shared/color.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { describeRun } from '../shared/progress-line.ts';
import { formatChangesTable } from './changes-table.ts';
import { formatOperationsTable } from './operations-table.ts';
import { formatBrief } from '../../reports/document/blocks.ts';

/** Formats the result of shrinking a run or a history. */
export function outputShrink(shrunk: ShrunkRun | ShrunkHistory): CommandOutcome {
  return shrunk.kind === 'run' ? formatShrunkRun(shrunk) : formatShrunkHistory(shrunk);
}

function formatShrunkRun({ kind: _, before, after, run, ...shrunk }: ShrunkRun): CommandOutcome {
  const { shrunkFrom, runs, isMinimal, signature, recurrence, schedulePath } = shrunk;
  const debug = formatDebugCommand(run.run);
  const text = [
    `shrunk  ${shrunkFrom} in ${runs} runs${isMinimal ? '' : '; the budget is exhausted, so a larger --budget may shrink it further'}`,
    `fails   ${labelFailureKind(signature)}`,
    ...(shrunk.experiment
      ? [`cause   in the original run, ${summarizeExperiment(shrunk.experiment)}`]
      : []),
    ...(recurrence
      ? [`recurs  in ${recurrence.failures} of ${plural(recurrence.times, 'replay')}`]
      : []),
    ...(shrunk.passesWithoutFault === undefined
      ? []
      : [
          `needs   each remaining fault: all ${shrunk.passesWithoutFault} runs without it were valid`,
        ]),
    ...Object.entries(shrunk.otherFailures ?? {}).map(
      ([kind, path]) => `kept    ${path}, which failed in another way: ${labelFailureKind(kind)}`,
    ),
    '',
    formatChangesTable(before, after),
    '',
    formatHeadline(run, wantsColor()),
    formatBrief(
      createRunDocument(run.run, {
        additions: schedulePath === undefined ? [] : [createLiteralRow('schedule', schedulePath)],
        next:
          debug === null
            ? { command: `dtest replay ${shellQuote(run.path)}`, purpose: 'repeats the shrunk run' }
            : { command: debug, purpose: 'stops in a debugger before the mistake' },
      }),
    ),
  ].join('\n');
  const json = {
    schema: 2,
    ...shrunk,
    before: summarizePlan(before),
    after: summarizePlan(after),
    run: runJson(run.run),
  };
  return { text, json, exitCode: run.exitCode };
}

function summarizePlan({ operations, faults, ...plan }: Plan): unknown {
  return { ...plan, operations: operations?.length, faults: faults.length };
}

function formatShrunkHistory({ kind: _, operations, ...shrunk }: ShrunkHistory): CommandOutcome {
  const { path, signature, reason, checks, before, after } = shrunk;
  const text = [
    `shrunk  the history from ${plural(before, 'operation')} to ${after} in ${plural(checks, 'check')}: ${path}`,
    `fails   ${labelFailureKind(signature)}`,
    '',
    `${reason}:`,
    ...formatOperationsTable(operations),
    '',
    `reproduce  dtest check ${shellQuote(path)}`,
    `report     dtest report ${shellQuote(path)}`,
  ].join('\n');
  return { text, json: { schema: 2, ...shrunk }, exitCode: exitCodes.invalid };
}

/**
 * Formats shrink progress: `shrinking: 12 tried (pass: faults) · 40 operations, 2 faults, 5 nodes`.
 */
export function describeShrinking(step: ShrinkStep): string {
  if (step.phase !== 'shrinking') return describeRun(step);
  const { tried, pass, smallest } = step;
  const currentPass = pass === undefined ? '' : ` (pass: ${pass})`;
  return `shrinking: ${tried} tried${currentPass} · ${smallest}`;
}
