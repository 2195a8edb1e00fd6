import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../core/testing/eventually.ts';
import type { BenchProgressFile } from '../../results/bench-progress.ts';
import { progressFile } from '../../results/progress-file.ts';

/** Waits until the benchmark that runs in a project has finished this many rounds, and is measuring another. */
export async function waitForRounds(project: string, rounds: number): Promise<void> {
  await eventually(`the round after ${rounds} finished ones`, () =>
    globSync(join(project, 'store/bench-*/*', progressFile)).some((path) => {
      const { done, stage } = JSON.parse(readFileSync(path, 'utf8')) as BenchProgressFile;
      return done >= rounds && stage === 'measuring';
    }),
  );
}
