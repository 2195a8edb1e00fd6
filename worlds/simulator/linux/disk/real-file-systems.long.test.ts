// @module-tag gate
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
import { drawFailingSequence } from './testing/failing-sequences.ts';

const firstSeed = Number(process.env.DTEST_PROPERTY_SEED ?? 1);
const count = Number(process.env.DTEST_CRASHES ?? tries(250));

interface Crash {
  readonly tree: Tree;
  readonly reads: readonly Buffer[];
}

async function crashImages(
  kind: string,
  directory: string,
  sequences: readonly Step[][],
): Promise<Crash[]> {
  const script = join(import.meta.dirname, 'testing/crash-images.py');
  const { stdout } = await execa('unshare', ['--mount', 'python3', script, kind, directory], {
    input: sequences.map((steps) => JSON.stringify(steps)).join('\n'),
    env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin` },
    lines: true,
    maxBuffer: Infinity,
  });
  return stdout.map((line) => {
    const { tree, reads } = JSON.parse(line) as {
      tree: Record<string, string | null>;
      reads: string[];
    };
    const decode = (text: string): Buffer => Buffer.from(text, 'base64');
    const entries = Object.entries(tree);
    return {
      tree: new Map(entries.map(([path, text]) => [path, text === null ? null : decode(text)])),
      reads: reads.map(decode),
    };
  });
}

describe.each(['ext4', 'xfs'])('a crash of a real %s', (kind) => {
  const directory = createSuiteDirectory();
  const failingDirectory = createSuiteDirectory();
  const killedDirectory = createSuiteDirectory();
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
      const results = await crashImages(kind, directory, sequences);
      const crashes = sequences.map((steps, at) => ({
        seed: firstSeed + at,
        steps,
        tree: results[at]!.tree,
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

  itAsRoot(
    'keeps all that can be read after a process was killed while it wrote with O_DSYNC',
    async () => {
      const sequences = Array.from({ length: 10 }, (_, length): Step[] => [
        { call: 'create', path: 'a' },
        { call: 'syncfs' },
        { call: 'kill-writer', path: 'a', byte: 1, length },
      ]);
      for (const { reads, tree } of await crashImages(kind, killedDirectory, sequences))
        expect(describeTree(tree)).toEqual(describeTree(new Map([['/a', reads[0]!]])));
    },
    isInKernel,
  );

  itAsRoot(
    'reads what the model reads after its device has failed, and leaves what the model can leave',
    async () => {
      using store = new ContentStore(failingDirectory);
      const sequences = Array.from({ length: Math.ceil(count / 4) }, (_, at) =>
        drawFailingSequence(rngOf(firstSeed + at, 'failing')),
      );
      const results = await crashImages(kind, failingDirectory, sequences);
      const summarize = (reads: readonly Buffer[]): string[] =>
        describeTree(new Map(reads.map((bytes, at) => [`read ${at}`, bytes])));
      let affected = 0;
      for (const [at, steps] of sequences.entries()) {
        const { reads, tree } = results[at]!;
        const script = [
          `seed ${firstSeed + at}`,
          ...steps.map((step) => Object.values(step).join(' ')),
        ];
        expect(summarize(runSequence(store, steps).reads), script.join('\n')).toEqual(
          summarize(reads),
        );
        expect(
          canModelLeave(store, steps, tree),
          [...script, ...describeTree(tree)].join('\n'),
        ).toBe(true);
        const healthy = runSequence(
          store,
          steps.map((step) => ({ ...step, fails: false })),
        );
        if (summarize(healthy.reads).join() !== summarize(reads).join()) affected++;
      }
      // The comparison would prove nothing if the device had never failed.
      expect(affected).toBeGreaterThan(0);
    },
    isInKernel,
  );
});
