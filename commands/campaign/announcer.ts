// The lines that a campaign prints as soon as it has seen something, long before its summary.
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import type { Plan } from '../../core/run/run.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import type { ConfirmationQueue } from './confirmation.ts';
import { type CampaignRequest, countRuns } from './request.ts';
import type { ResultLine } from './result-line.ts';
import { describeSeedCost } from './seed-cost.ts';

interface AnnouncerOptions extends Pick<ProgressOptions, 'onNote'> {
  readonly confirmations: ConfirmationQueue;
  readonly countWorkers: () => number;
}

export interface Announcer {
  /** Notes the first thing that looks wrong in a run which has not ended. */
  announceUnconfirmed(plan: Plan, line: ResultLine): void;
  /** Notes the cost of a program's first run, the first run of each bug, and the first inconclusive run. */
  announceResult(plan: Plan, line: ResultLine): void;
}

const maxNotedReasonLength = 300;

export function createAnnouncer(
  request: CampaignRequest,
  { confirmations, countWorkers, onNote }: AnnouncerOptions,
): Announcer {
  const { bugs, tally } = request.earlier;
  const runs = countRuns(request) - tally.done();
  const note = ({ seed, workload, system }: Plan, predicate: string, line: ResultLine): void => {
    const reason = oneLine(maskSecrets(line.reason ?? ''), maxNotedReasonLength);
    onNote?.(`seed ${seed} of ${workload} on ${system} ${predicate}: ${reason}`);
  };
  let hasResult = false;
  let hasSuspicion = false;
  let hasInconclusiveRun = false;
  return {
    announceUnconfirmed(plan, line) {
      if (!hasSuspicion) note(plan, 'has an unconfirmed failure', line);
      hasSuspicion = true;
    },
    announceResult(plan, line) {
      if (!hasResult && getNodeKind(plan) === 'program' && runs > 1)
        onNote?.(describeSeedCost(line, { runs, threads: countWorkers() }));
      hasResult = true;
      if (line.outcome === 'unknown' && !hasInconclusiveRun && !bugs.isConclusive(line)) {
        hasInconclusiveRun = true;
        note(plan, 'is unknown', line);
      }
      const isHeld = confirmations.held.some(({ digest }) => digest.kind === line.kind);
      if (!isHeld && !bugs.hasSeenAll(line))
        note(plan, bugs.hasOnlyKnownBugs(line) ? 'shows a known bug' : 'failed', line);
    },
  };
}
