import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { type RunOptions, createRunRequest } from '../../commands/run/run.ts';
import { recordRun } from '../../commands/shared/runs/saved-run.ts';
import type { Run } from '../../core/run/run.ts';
import { forEachConcurrent } from '../../index.ts';
import { type Shape, listEntries } from './cells.ts';
import { createSystem } from './systems.ts';

/** The runs mostly wait for faults, so more of them fit than Vitest's `maxConcurrency` allows. */
const concurrentRuns = 10;
const deadlineMs = 30 * 60_000;

/** `time` covers one round of the shape's default faults. A race needs many updates at once. */
const loads = {
  single: { time: '5s', rate: 25 },
  replicas: { time: '17s', rate: 25 },
  quorum: { time: '12s', rate: 25 },
  standby: { time: '6s', rate: 30 },
  peers: { time: '12s', rate: 25 },
  keyless: { time: '5s', rate: 60, readRatio: 0.2 },
} satisfies Record<Shape, RunOptions>;

const cases = listEntries().flatMap(({ row, shape, entry }) => {
  if (typeof entry === 'string') return [];
  const { defect, guarantee, violation } = entry;
  return [
    { row, shape, defect: 'none', valid: 'valid', reason: guarantee },
    { row, shape, defect, valid: 'invalid', reason: violation },
  ].map((each) => ({
    ...each,
    title: `${row}, ${shape}: ${each.valid} with defect=${each.defect}`,
  }));
});
type Case = (typeof cases)[number];

const hasRedis = isInstalled('redis-server');
const store = mkdtempSync(join(tmpdir(), 'dtest-matrix-'));
const runs = new Map<Case, Promise<Run>>();

/** Runs a cell as `run` does, but without the reports, which would cost more than the run. */
async function runCase({ row, shape, defect }: Case): Promise<Run> {
  const request = await createRunRequest({
    system: createSystem(row, shape),
    set: [`defect=${defect}`],
    world: 'local',
    store,
    seed: Number(process.env.DTEST_PROPERTY_SEED ?? 1),
    // Later writes cannot hide a lost one in a key that is retired.
    opsPerKey: 20,
    ...loads[shape],
    // No defect heals with time. A correct service has the default deadline.
    ...(defect !== 'none' && { settle: '1s' }),
  });
  return (await recordRun(request, {})).run;
}

beforeAll(async ({}, { tasks }) => {
  const selected = cases
    .filter(({ title }) => tasks.some(({ name, mode }) => name === title && mode === 'run'))
    .sort((a, b) => parseInt(loads[b.shape].time) - parseInt(loads[a.shape].time));
  await forEachConcurrent(selected, { workers: concurrentRuns }, async (each) => {
    const run = runCase(each);
    runs.set(each, run);
    await Promise.allSettled([run]);
  });
}, deadlineMs);

// The runs of a failed test are kept, and its message has their path.
afterAll(({}, { tasks }) => {
  if (tasks.every(({ result }) => result?.state !== 'fail')) rmSync(store, { recursive: true });
});

for (const each of cases) {
  it.skipIf(each.shape === 'replicas' && !hasRedis)(each.title, async () => {
    const { results, plan, path } = await runs.get(each)!;
    const message = `${results.reason} (${path})`;
    expect(results.valid, message).toBe(each.valid);
    expect(results.reason, message).toMatch(each.reason);
    const effective = results.faults.flatMap(({ fault, effective }) =>
      effective > 0 ? fault : [],
    );
    const wanted = plan.nodes === 1 || each.shape === 'standby' ? ['kill'] : ['kill', 'partition'];
    if (each.valid === 'valid') expect(effective, message).toEqual(expect.arrayContaining(wanted));
  });
}
