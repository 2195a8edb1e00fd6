import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect } from 'vitest';
import { procPath } from '../../../../core/host/platform.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import { isRoot, itAsRoot } from '../../../../core/testing/root.ts';
import { createSuiteDirectory } from '../../../../core/testing/temporary-directory.ts';
import { tries } from '../../../../core/testing/tries.ts';
import { ContentStore } from '../files/content.ts';
import {
  type Step,
  type Tree,
  canModelLeave,
  describeTree,
  drawSequence,
  isSameTree,
  rareSequences,
  readTree,
  runSequence,
} from './testing/crash-sequences.ts';

const firstSeed = Number(process.env.DTEST_PROPERTY_SEED ?? 1);
const count = Number(process.env.DTEST_CRASHES ?? tries(250));

async function crashImages(
  kind: string,
  directory: string,
  sequences: readonly Step[][],
): Promise<Tree[]> {
  const script = join(import.meta.dirname, 'testing/crash-images.py');
  const { stdout } = await execa('unshare', ['--mount', 'python3', script, kind, directory], {
    input: sequences.map((steps) => JSON.stringify(steps)).join('\n'),
    env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin` },
    lines: true,
    maxBuffer: Infinity,
  });
  return stdout.map((line) => {
    const entries = Object.entries(JSON.parse(line) as Record<string, string | null>);
    return new Map(
      entries.map(([path, text]) => [path, text === null ? null : Buffer.from(text, 'base64')]),
    );
  });
}

describe.each(['ext4', 'xfs'])('a crash of a real %s', (kind) => {
  const directory = createSuiteDirectory();
  const isInKernel =
    isRoot && readFileSync(procPath('filesystems'), 'utf8').includes(`\t${kind}\n`);

  itAsRoot(
    'leaves only states that the model can leave',
    async () => {
      using store = new ContentStore(directory);
      const sequences = Array.from({ length: count }, (_, at) =>
        drawSequence(store, rngOf(firstSeed + at, 'crash')),
      );
      sequences.push(...rareSequences);
      const trees = await crashImages(kind, directory, sequences);
      const crashes = sequences.map((steps, at) => ({
        seed: firstSeed + at,
        steps,
        tree: trees[at]!,
      }));
      const impossible = crashes
        .filter(({ steps, tree }) => !canModelLeave(store, steps, tree))
        .map(({ seed, steps, tree }) =>
          [
            seed < firstSeed + count ? `seed ${seed}` : 'a rare sequence',
            ...steps.map((step) => Object.values(step).join(' ')),
            ...describeTree(tree),
          ].join('\n'),
        );
      expect(impossible).toEqual([]);

      // The comparison would prove nothing if no crash lost anything, or if the model allowed everything.
      const lossy = crashes.filter(
        ({ steps, tree }) => !isSameTree(readTree(runSequence(store, steps)), tree),
      );
      expect(lossy.length).toBeGreaterThan(count / 4);
      const refused = lossy.filter(
        ({ steps, tree }) => !canModelLeave(store, [...steps, { call: 'syncfs' }], tree),
      );
      expect(refused).toHaveLength(lossy.length);
    },
    isInKernel,
  );
});
