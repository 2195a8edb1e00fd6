import { join, relative } from 'node:path';
import type { Run } from '../../../core/run/run.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { isFailing } from '../../../core/run/bug-summary.ts';
import {
  describeCount,
  formatBugLines,
  labelBug,
  statusLabels,
} from '../../../reports/campaign/bugs.ts';
import { listRunCommands } from '../../../reports/replay-command.ts';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { isFailedGate, markGate } from '../../../reports/comparison/format.ts';
import type { Exploration } from '../../../core/run/exploration.ts';
import { formatMeasured } from '../../../reports/format.ts';
import { historyFile } from '../../../results/run-directory.ts';
import type { Notice } from './github.ts';
import { findViolationLine } from './violation-line.ts';
import type { PinFormat } from '../../../reports/exploration/document.ts';

const levels = { invalid: 'error', unknown: 'warning', valid: 'notice' } as const;

/** Creates the CI annotations of a run. A valid run that meets its thresholds has none. */
export function runNotices(run: Run): readonly Notice[] {
  const { plan, command, results } = run;
  const title = `${plan.workload} on ${plan.system}`;
  const reproduction = `\n${command}`;
  return [
    ...verdictNotices(run, title),
    ...results.thresholds
      .filter(({ met }) => !met)
      .map((each): Notice => ({
        level: 'error',
        title: `${title}: ${each.text} missed`,
        message: `measured ${formatMeasured(each)}${each.why === undefined ? '' : `; ${each.why}`}${reproduction}`,
      })),
  ];
}

function verdictNotices(run: Run, title: string): Notice[] {
  const { valid, reason, verdict } = run.results;
  if (valid === 'valid') return [];
  const path = join(run.path, historyFile);
  const message = [reason, ...listRunCommands(run)].join('\n');
  const line = valid === 'invalid' ? findViolationLine(path, verdict) : null;
  const where = line === null ? {} : { file: relative(process.cwd(), path), line };
  return [{ level: levels[valid], title: `${title}: ${valid}`, message, ...where }];
}

/**
 * Creates an annotation for each file that is not valid, at the line of the violation if it is
 * known.
 */
export function checkNotices(
  checked: readonly { readonly file: string; readonly verdict: Verdict }[],
  unreadable: readonly { readonly file: string; readonly error: string }[],
): readonly Notice[] {
  return [
    ...checked
      .filter(({ verdict }) => verdict.valid !== 'valid')
      .map(({ file, verdict }): Notice => {
        const line = verdict.valid === 'invalid' ? findViolationLine(file, verdict) : null;
        return {
          level: levels[verdict.valid],
          title: `dtest check: ${verdict.valid}`,
          message: verdict.summary,
          file,
          ...(line === null ? {} : { line }),
        };
      }),
    ...unreadable.map(({ file, error }): Notice => ({
      level: 'error',
      title: 'dtest check: unreadable',
      message: error,
      file,
    })),
  ];
}

/** Builds the CI annotations of a campaign. */
export function buildCampaignNotices(summary: CampaignSummary): readonly Notice[] {
  const { valid, reason, bugs, problems } = summary;
  const whole: Notice[] =
    valid === 'unknown'
      ? [{ level: 'warning', title: 'dtest campaign: unknown', message: reason }]
      : [];
  return [
    ...whole,
    ...bugs.filter(isFailing).map((bug): Notice => ({
      level: 'error',
      title: `${statusLabels[bug.status]}: ${labelBug(bug, bugs)}`,
      message: [describeCount(bug), ...formatBugLines(bug)].join('\n'),
    })),
    ...problems.map((message): Notice => ({ level: 'warning', title: 'dtest campaign', message })),
  ];
}

/** Builds the CI annotations of a comparison. */
export function buildComparisonNotices({ gates, things }: Comparison): readonly Notice[] {
  const wrong = things.filter(({ valid }) => valid === 'invalid');
  return [
    ...wrong.map(({ label }): Notice => ({
      level: 'error',
      title: `${label}: invalid`,
      message: 'its history is invalid, so its metrics do not count',
    })),
    ...gates.filter(isFailedGate).map((gate): Notice => ({
      level: 'error',
      title: `${gate.text}: ${markGate(gate).text}`,
      message: gate.reasons.join('\n'),
    })),
  ];
}

/** Builds an annotation for each scenario that is not valid, with the pins of its failures. */
export function buildExplorationNotices(
  { scenarios, inputs }: Exploration,
  formatPin: PinFormat,
): readonly Notice[] {
  return scenarios
    .filter(({ valid }) => valid !== 'valid')
    .map(({ name, valid, reason, failures }) => {
      const pins = failures.flatMap(({ pin }) => (pin === '' ? [] : formatPin(pin, name)));
      return {
        level: levels[valid],
        title: `${name}: ${valid}`,
        message: [reason, ...pins].join('\n'),
        ...(inputs?.file !== undefined && { file: inputs.file }),
      };
    });
}
