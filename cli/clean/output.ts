import type { CleanResult } from '../../plan/worlds/clean-worlds.ts';
import { type SkippedRun, formatSkippedRun } from './skipped-runs.ts';

export function formatCleanResult(
  { removed, failed, skippedWorlds }: CleanResult,
  skippedRuns: readonly SkippedRun[],
): string {
  const lines = [...removed, ...failed.map((line) => `not cleaned: ${line}`)];
  const isClean = lines.length === 0 && skippedRuns.every(({ state }) => state === 'running');
  return [
    ...(isClean ? ['nothing was left behind'] : lines),
    ...skippedRuns.map(formatSkippedRun),
    ...skippedWorlds.map((line) => `not checked: ${line}`),
  ].join('\n');
}
