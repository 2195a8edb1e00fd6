import type { ShrinkStep } from '../../api/shrink/failed-run.ts';
import { type ProgressLine, describeRun } from '../shared/progress-line.ts';

/**
 * Formats shrink progress: `shrinking: 12 tried (pass: faults) · 40 operations, 2 faults, 5 nodes`.
 */
export function describeShrinking(step: ShrinkStep): ProgressLine {
  if (step.phase !== 'shrinking') return describeRun(step);
  const { tried, pass, smallest } = step;
  const currentPass = pass === undefined ? '' : ` (pass: ${pass})`;
  return { text: `shrinking: ${tried} tried${currentPass} · ${smallest}`, stage: 'shrinking' };
}
