import type { BenchStep } from '../../commands/bench/run/progress.ts';
import { count, formatRoughDuration } from '../../reports/format.ts';
import { seconds } from '../shared/progress-line.ts';

/**
 * Formats benchmark progress: `round 3/15 · raft, 16 clients · 4/13 s · 12,940 operations · 4
 * min left`.
 */
export function describeBench(step: BenchStep): string {
  const { done, rounds, cellLabel, stage, leftMs } = step;
  const activity =
    stage === 'measuring' ? describeMeasurement(step) : stage.replace('judging', 'checking');
  const parts = [
    `round ${done + 1}/${rounds}`,
    cellLabel,
    activity,
    `${formatRoughDuration(leftMs)} left`,
  ];
  return parts.join(' · ');
}

function describeMeasurement({ stageMs, roundMs, ok, errors }: BenchStep): string {
  const errorCount = errors === 0 ? '' : `, ${count(errors)} errors`;
  return `${seconds(stageMs)}/${seconds(roundMs)} s · ${count(ok)} operations${errorCount}`;
}
