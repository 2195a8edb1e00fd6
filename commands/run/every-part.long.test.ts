// One passing and one failing run for every workload and every kind of node. The cases come from the
// registries, so that a new part fails here until it has its systems. The story of each failure has
// all that the results say about it.
// @module-tag gate
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type NodeKind, getNodeKind, worldTraits } from '../../core/cluster/world-traits.ts';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { expectStory } from '../../core/testing/expect-story.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { defineSystem, http } from '../../index.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { tellResults } from '../../runner/testing/tell-results.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';
import { type JudgedRun, type SystemKind, runWorkload } from '../testing/workload-systems.ts';
import type { RunOptions } from './run.ts';

const store = createSuiteDirectory();
const stories = join(import.meta.dirname, '../testing/stories');
const canSimulatePrograms = whyMachineUnsupported() === null;

/** A broken system need not fail with every seed. */
const maxSeeds = 20;

/** Whether the workload's own checker has found a violation, and not only a check that every run has. */
function isViolated({ plan, results }: JudgedRun): boolean {
  const { name } = workloads[plan.workload]!.checker(plan);
  const part = results.verdict.parts?.find(({ checker }) => checker === name);
  return part?.valid === 'invalid';
}

async function findViolation(workload: string): Promise<JudgedRun> {
  for (let seed = 1; seed <= maxSeeds; seed++) {
    const run = await runWorkload(workload, 'broken', seed);
    if (isViolated(run)) return run;
  }
  throw new Error(`expected a violation of ${workload} within ${maxSeeds} seeds, found none`);
}

describe.each(Object.keys(workloads))('the workload %s', (workload) => {
  const runsProgram = workload === 'api';
  const skip = runsProgram && !canSimulatePrograms;

  it('passes a correct system', { skip }, async () => {
    const { valid, reason } = (await runWorkload(workload, 'correct', 1)).results;
    expect(valid, reason).toBe('valid');
  });

  it('fails a broken system by its own check', { skip }, async () => {
    const { results, history } = await findViolation(workload);
    expect(results).toMatchObject({ valid: 'invalid', exitCode: 1 });
    const story = tellResults(results, history);
    // Saving drops the typed evidence, which is then derived from the details.
    expect(tellResults(structuredClone(results), history)).toBe(story);
    // The run of a program depends on this machine's Python.
    if (!runsProgram) expectStory(story, join(stories, `${workload}.story`));
  });
});

/** A store in one process. The broken one hides a key forever once it has been deleted. */
function getProgramOptions(kind: SystemKind): RunOptions {
  const server = join(import.meta.dirname, '../try/testing/ordered-store.js');
  const mistake = kind === 'correct' ? 'none' : 'lasting-tombstones';
  const system = defineSystem({
    name: 'ordered',
    nodes: 1,
    fullRestart: false,
    command: ({ host, port }) => [process.execPath, server, host, `${port}`, mistake],
    client: http({
      write: 'PUT /put/{key} {value}',
      delete: 'POST /delete/{key}',
      scan: 'GET /scan/{from}/{to}',
    }),
  });
  return { system, workload: 'kv-scan', ops: 200, rate: 1000 };
}

const nodeCases: Readonly<Record<NodeKind, (kind: SystemKind) => RunOptions>> = {
  real: (kind) => ({ ...getProgramOptions(kind), world: 'local' }),
  program: (kind) => ({ ...getProgramOptions(kind), world: 'sim' }),
  protocol: (kind) => ({
    world: 'sim',
    time: '2s',
    invariants: 'off',
    ...(kind === 'broken' && { reads: 'local' }),
  }),
};

const nodeKinds = new Set(
  (Object.keys(worldTraits) as WorldName[]).flatMap((world) => [
    getNodeKind({ world }),
    getNodeKind({ world, hasOpaqueNodes: true }),
  ]),
);

describe.each([...nodeKinds])('a run on nodes of the kind %s', (nodeKind) => {
  it.skipIf(nodeKind === 'program' && !canSimulatePrograms).each([
    ['correct', 'valid'],
    ['broken', 'invalid'],
  ] as const)('of a %s system is %s', async (kind, expected) => {
    const options = { ...nodeCases[nodeKind](kind), nemesis: 'none', seed: 1, store };
    const { valid, reason, run } = await runWithoutReports(options);
    expect(getNodeKind(run.plan)).toBe(nodeKind);
    expect(valid, reason).toBe(expected);
  });
});
