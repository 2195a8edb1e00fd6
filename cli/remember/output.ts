import type { RememberStep } from '../../commands/remember/measure-bug.ts';
import { defaultBudgets } from '../../commands/shared/bugs/options.ts';
import type { RememberResult } from '../../commands/remember/remember.ts';
import { isSimulated } from '../../commands/shared/bugs/seed-plan.ts';
import { countBudgetFor } from '../../commands/shared/bugs/confirmation.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { describeCoverage } from '../../reports/campaign/bugs.ts';
import { count, plural } from '../../reports/format.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { formatRow } from '../../reports/wrap.ts';
import { sumRecurrences } from '../../runner/verdict/rates.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

/** Formats a remembered bug: what it is, how often it shows, and what to do next. */
export function outputRemember(remembered: RememberResult): CommandOutcome {
  const { path, bug, isNew, runsToConfirm, confirmCommand, notes } = remembered;
  const { failures, times, flags } = bug.plan;
  const campaign = sumRecurrences(bug.campaigns);
  // The counts leave out the seeds that avoided a known bug, which may be all that have failed.
  const inCampaign =
    campaign.failures === 0
      ? ''
      : `, against ${count(campaign.failures)} of ${count(campaign.times)} in the campaign`;
  const nemesis = String(flags.nemesis ?? 'default');
  const faults = nemesis.startsWith('[')
    ? 'a schedule of the recorded faults'
    : `--nemesis ${nemesis}`;
  const budget = countBudgetFor(runsToConfirm);
  const isOverBudget =
    budget > Number(defaultBudgets.replay[isSimulated(bug.plan) ? 'simulated' : 'real']);
  const coverage = describeCoverage(bug);
  const text = [
    `${isNew ? 'remembered' : 'updated   '} ${oneLine(bug.title, 500)}`,
    ...(coverage === undefined ? [] : [formatRow(['covers', oneLine(coverage, 800)])]),
    formatRow([
      'plan',
      `fails ${count(failures)} of ${plural(times, 'run')} with ${oneLine(faults, 300)}${inCampaign}`,
    ]),
    formatRow(['a fix', `needs ${plural(runsToConfirm, 'passing run')}`]),
    ...notes.map((note) => `note       ${oneLine(note, 800)}`),
    '',
    `commit     ${oneLine(path, 500)}`,
    `confirm    ${oneLine(confirmCommand, 2000)}${isOverBudget ? ` --budget ${budget}` : ''}`,
  ].join('\n');
  return { text, json: { schema: 2, ...remembered }, exitCode: exitCodes.valid };
}

/** Formats the progress: `measuring the best plan · 3 of 7 runs failed · 31 runs in all`. */
export function describeRemembering({ phase, runs, failures, times }: RememberStep): string {
  return phase === 'comparing'
    ? `comparing plans · ${plural(runs, 'run')}`
    : `measuring the best plan · ${count(failures)} of ${plural(times, 'run')} failed · ${plural(runs, 'run')} in all`;
}
