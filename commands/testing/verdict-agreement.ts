import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { checkAbortedRun } from '../../cli/report/report.ts';
import type { Results, Run } from '../../core/run/run.ts';
import { type Verdict, mergeValidity } from '../../core/verdict/verdict.ts';
import { resultsFile } from '../../results/run-directory.ts';
import type { CheckedFile } from '../check/check-source.ts';
import { check } from '../check/check.ts';
import { findPlannedWorkload } from '../../plan/registry/parts.ts';
import { admitRun, openRun } from '../shared/runs/open-run.ts';

/**
 * Asserts that `check` and `report` give a run's history the verdict that the run gave it, and returns that verdict.
 * `report` checks the history only if the run has no results, so this replaces the run's results.
 */
export async function expectVerdictsToAgree(run: Run): Promise<Verdict> {
  const { path, plan, command, results } = run;
  const { valid, reason } = results;
  const { name } = (await findPlannedWorkload(plan)).checker(plan);
  const findHistoryVerdict = ({ verdict }: Results): Verdict | undefined =>
    verdict.parts?.find(({ checker }) => checker === name);
  const original = findHistoryVerdict(results);
  if (original === undefined) throw new Error(`expected a verdict of ${name} in: ${command}`);

  const checked = (await check({ files: path })).files[0] as CheckedFile;
  expect(checked.verdict.valid, `${command}: ${checked.verdict.summary}`).toBe(
    mergeValidity([valid, original.valid]),
  );
  expect(checked.verdict.summary, command).toContain(original.summary);
  expect(checked, command).toMatchObject({ guessed: false, run: { valid, reason } });

  await rm(join(path, resultsFile));
  const reported = await checkAbortedRun(await admitRun(await openRun('.', path), undefined));
  if (original.valid === 'invalid') expect(reported.witness, command).toEqual(results.witness);
  expect(findHistoryVerdict(reported), command).toMatchObject({
    valid: original.valid,
    summary: original.summary,
  });
  return original;
}
