import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { findSeed } from '../../core/testing/find-seed.ts';
import { createWorkspace } from '../testing/workspace.ts';

interface Json {
  readonly path: string;
  readonly valid: string;
  readonly notes: readonly string[];
  readonly runs: readonly { readonly path: string; readonly valid: string }[];
  readonly before: { readonly operations: number };
  readonly after: { readonly operations: number; readonly faults: number };
  readonly run: { readonly path: string; readonly command: string };
}

const { directory, dtest, read, ...workspace } = createWorkspace({ hasReports: false });
const json = workspace.json<Json>;

describe('dtest replay and shrink in the sim world', () => {
  let right = '';
  let wrong = '';
  beforeAll(async () => {
    const simulate = 'run register -w sim --rate 50 -t 5s';
    right = (await json(`${simulate} --seed 2`)).path;
    const failed = await findSeed(
      (seed) => json(`${simulate} --nemesis all --reads local --seed ${seed}`),
      ({ valid }) => valid === 'invalid',
      { from: 2 },
    );
    wrong = failed.path;
  });

  it('replays a run byte for byte', async () => {
    const { notes, runs } = await json('replay', right);
    expect(notes).toEqual(['the same history, byte for byte']);
    expect(read(runs[0]?.path ?? '', 'history.jsonl')).toBe(read(right, 'history.jsonl'));
  });

  it('uses other seeds for further repetitions', async () => {
    const { notes, runs } = await json('replay', wrong, '--times', '3');
    expect([notes.length, runs.length, runs[0]?.valid]).toEqual([1, 3, 'invalid']);
  });

  it('shrinks a failure to a few operations, in a run that can be replayed', async () => {
    const { before, after, run } = await json('shrink', wrong, '--budget', '150');
    expect(before.operations).toBeGreaterThan(150);
    expect([after.operations <= 15, after.faults <= 3]).toEqual([true, true]);
    expect(existsSync(join(directory, run.path, 'operations.jsonl'))).toBe(true);
    expect(run.command).toBe(`dtest replay ${run.path}`);
    const again = await dtest(run.command.replace('dtest ', ''));
    expect([again.exitCode, again.stdout]).toEqual([1, expect.stringContaining('byte for byte')]);
  });

  it('never grows a run, however small the budget', async () => {
    const { before, after } = await json('shrink', wrong, '--budget', '1');
    expect(after).toEqual(before);
  });

  it('rejects a run that did not fail', async () => {
    const { exitCode, stderr } = await dtest('shrink', right);
    expect([exitCode, stderr]).toEqual([
      254,
      expect.stringContaining('there is nothing to shrink'),
    ]);
  });

  it('explains an invalid budget', async () => {
    const { exitCode, stderr } = await dtest('shrink', wrong, '--budget', '0');
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('a number of runs')]);
  });
});
