import type { CampaignStep } from '../../campaign/simulate-seeds.ts';
import { count, digits, plural, formatRoughDuration } from '../../reports/format.ts';
import type { ProgressLine } from '../shared/progress-line.ts';

/**
 * Formats campaign progress: `1,204/20,000 runs · 5.8/s · 54 min left · 2 invalid, 1 unknown ·
 * register on paxos, seed 604`.
 */
export function describeCampaign(step: CampaignStep): ProgressLine {
  if (step.phase === 'saving') return { text: 'saving runs with findings', stage: 'saving' };
  const { done, total, seedsPerSecond, workload, system, seed, workers } = step;
  const parts = [`${count(done)}/${count(total)} runs`];
  if (seedsPerSecond > 0) {
    const leftMs = (1000 * (total - done)) / seedsPerSecond;
    parts.push(`${digits(seedsPerSecond)}/s`, `${formatRoughDuration(leftMs)} left`);
  }
  if (workers.length > 0) parts.push(plural(workers.length, 'worker'));
  parts.push(countFailures(step) || 'all valid', `${workload} on ${system}, seed ${seed}`);
  return { text: parts.join(' · '), stage: 'simulating' };
}

function countFailures({ outcomes }: CampaignStep & { readonly phase: 'simulating' }): string {
  const bad = (['invalid', 'crashed', 'unknown'] as const).filter((name) => outcomes[name] > 0);
  return bad.map((name) => `${count(outcomes[name])} ${name}`).join(', ');
}
