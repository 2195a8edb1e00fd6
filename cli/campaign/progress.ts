import type { CampaignStep } from '../../commands/campaign/simulate-seeds.ts';
import type { CampaignTask } from '../../commands/campaign/tasks.ts';
import { count, digits, plural, formatRoughDuration } from '../../reports/format.ts';

/** What a campaign has reported last. */
export interface CampaignState {
  /** Absent until the first run has finished. */
  readonly step?: CampaignStep;
  /** Empty if the runs are on the workers of a queue. */
  readonly tasks: readonly CampaignTask[];
}

/**
 * Returns a function that adds a change to the state. The end of a run and the start of the next are shown
 * together, or a line in a log would name the seed that has just finished.
 */
export function collectChanges(
  show: (state: CampaignState) => void,
): (change: Partial<CampaignState>) => void {
  let state: CampaignState = { tasks: [] };
  let isPending = false;
  return (change) => {
    state = { ...state, ...change };
    if (isPending) return;
    isPending = true;
    setImmediate(() => {
      isPending = false;
      show(state);
    });
  };
}

type Simulating = CampaignStep & { readonly phase: 'simulating' };

/**
 * Formats campaign progress: `1,204/20,000 runs · 5.8/s · 54 min left · 2 invalid, 1 unknown ·
 * running seed 604 of register on paxos`.
 */
export function describeCampaign({ step, tasks }: CampaignState): string {
  const work = describeTasks(tasks);
  if (step === undefined) return work ?? 'waiting for the first result';
  if (step.phase === 'saving' && step.examined !== undefined) {
    const { done, total, runs } = step.examined;
    const goal = `finding the fault that bug ${Math.min(done + 1, total)} of ${total} needs`;
    const parts = [goal, `${plural(runs, 'run')} so far`, ...(work === undefined ? [] : [work])];
    return parts.join(' · ');
  }
  if (step.phase === 'saving') return work ?? 'saving runs with findings';
  const { done, total, seedsPerSecond, workers } = step;
  const parts = [`${count(done)}/${count(total)} runs`];
  if (seedsPerSecond > 0) {
    const leftMs = (1000 * (total - done)) / seedsPerSecond;
    parts.push(`${digits(seedsPerSecond)}/s`, `${formatRoughDuration(leftMs)} left`);
  }
  if (workers.length > 0) parts.push(plural(workers.length, 'worker'));
  parts.push(countFailures(step) || 'all valid', work ?? `finished ${nameRun(step)}`);
  return parts.join(' · ');
}

/** What a campaign does before it reports anything. */
export const waitingText = 'building and measuring the system';

/** Names the oldest task, which is the one that a user who waits is waiting for. */
function describeTasks([oldest, ...others]: readonly CampaignTask[]): string | undefined {
  if (oldest === undefined) return undefined;
  const more = others.length === 0 ? '' : `, and ${count(others.length)} more`;
  return `${oldest.action} ${nameRun(oldest)}${more}`;
}

function nameRun({ seed, workload, system }: Omit<CampaignTask, 'action'>): string {
  return `seed ${seed} of ${workload} on ${system}`;
}

/** A failure is among the outcomes only after its seed has repeated it. */
function countFailures({ outcomes, unconfirmed }: Simulating): string {
  const counts = {
    invalid: outcomes.invalid,
    crashed: outcomes.crashed,
    unconfirmed,
    unknown: outcomes.unknown,
  };
  const bad = Object.entries(counts).filter(([, runs]) => runs > 0);
  return bad.map(([name, runs]) => `${count(runs)} ${name}`).join(', ');
}
