import { shellQuote } from '../../core/host/shell-quote.ts';
import { isFailing } from '../../core/run/bug-summary.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { findRememberCommand } from './bugs.ts';
import { formatBugAddress } from '../replay-command.ts';
import type { NextStep } from '../document/rows.ts';

/** Chooses the command that a user most likely wants after a campaign. */
export function chooseNextStep(summary: CampaignSummary): NextStep | undefined {
  const { valid, bugs, unknowns, path, endedEarly, reachedTimeLimit } = summary;
  const failing = bugs.filter(isFailing);
  const example = failing.find((bug) => bug.example !== undefined)?.example;
  if (example !== undefined) {
    const bug = failing.length === 1 ? 'the bug' : 'the first bug';
    if (example.path === null) return { command: example.command, purpose: `repeats ${bug}` };
    const command = `dtest replay ${formatBugAddress(example.path, example.bugNumber)}`;
    return { command, purpose: `shows ${bug}, or confirms a fix` };
  }
  if (endedEarly !== null && (reachedTimeLimit !== true || summary.done < summary.total))
    return {
      command: `dtest campaign --resume ${shellQuote(path)}`,
      purpose: 'runs the other seeds',
    };
  const [doubt] = valid === 'valid' ? [] : unknowns;
  const remember = doubt && findRememberCommand(summary, doubt.kind);
  if (remember !== undefined)
    return { command: remember, purpose: 'accepts this as a known bug, if it is one' };
  const [run] = doubt?.examples ?? [];
  if (run !== undefined) return { command: run.command, purpose: `shows seed ${run.seed}` };
  return proposeFurtherSeeds(summary);
}

function proposeFurtherSeeds({ command, seeds, shard }: CampaignSummary): NextStep | undefined {
  const range = /^(?<first>\d+)\.\.(?<last>\d+)$/u.exec(seeds)?.groups;
  // A saved command may end with a comment.
  if (range === undefined || shard !== undefined || command.includes(' # ')) return undefined;
  const last = Number(range.last);
  const further = `--seeds ${last + 1}..${2 * last - Number(range.first) + 1}`;
  const flag = `--seeds ${seeds}`;
  if (!command.includes(flag)) return undefined;
  return { command: command.replace(flag, further), purpose: 'tries other seeds' };
}
