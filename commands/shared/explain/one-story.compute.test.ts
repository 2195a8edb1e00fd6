// @module-tag gate
import { describe, expect, it } from 'vitest';
import type { Plan, Run } from '../../../core/run/run.ts';
import { tries } from '../../../core/testing/tries.ts';
import { findCounterexample } from '../../../diagnosis/evidence/witness.ts';
import { formatExplanation } from '../../../reports/explanation/text.ts';
import { findEvidenceRegions } from '../../../reports/operations/evidence-regions.ts';
import { bundledSystems } from '../../../systems/index.ts';
import { workloads } from '../../../plan/registry/workloads.ts';
import { type BugSearch, listSearches, createSearchPlanner } from '../../../scripts/bugs/search.ts';
import { simulate } from '../evaluate/simulate.ts';
import {
  needsPlantedBug,
  planWorkload,
  simulatedWorkloads,
} from '../../testing/workload-systems.ts';
import { listBugs } from '../../../diagnosis/bugs/run-bugs.ts';
import { explainRun } from './explain-run.ts';
import { expectFaithful, expectNothingUntried } from './testing/expect-faithful.ts';

/** Asynchronous replication loses acknowledged writes when the primary is isolated. */
function loseWrites(workload: string, flags = ''): BugSearch {
  const words = `${workload} -n 3 --rate 100 --time 6s --set replication=async --invariants off --nemesis partition:isolate-leader --nemesis-interval 2s ${flags}`;
  return { system: 'primary-backup', bug: null, words: words.trim().split(' ') };
}

function plantBug(system: string, bug: string): BugSearch {
  return listSearches(new RegExp(`^${system} ${bug}$`, 'u'))[0]!;
}

function withoutInvariants(search: BugSearch): BugSearch {
  return { ...search, words: [...search.words, '--invariants', 'off'] };
}

const searches: readonly BugSearch[] = [
  ...simulatedWorkloads.filter((name) => !needsPlantedBug(name)).map((name) => loseWrites(name)),
  loseWrites('register', '--fail-fast'),
  plantBug('raft', 'raft-stale-leader-read'),
  plantBug('raft', 'raft-vote-not-durable'),
  plantBug('raft', 'client-timeout-as-fail'),
  plantBug('raft', 'client-txn-in-steps'),
  plantBug('raft', 'client-txn-again'),
  plantBug('ring', 'ring-collision'),
  withoutInvariants(plantBug('chord', 'chord-no-handover')),
];

type Planner = (seed: number) => Plan;

/** A workload without a search of its own runs on its broken system. */
const cases: readonly (readonly [workload: string, defect: string, planner: Planner])[] = [
  ...searches.map(
    (search) =>
      [search.words[0]!, search.bug ?? 'lost writes', createSearchPlanner(search)] as const,
  ),
  ...simulatedWorkloads
    .filter((name) => !searches.some(({ words }) => words[0] === name))
    .map(
      (name) =>
        [name, 'a planted bug', (seed: number) => planWorkload(name, 'broken', seed)] as const,
    ),
  ['txn-list-append', 'diverging reads', (seed) => planWorkload('txn-list-append', 'broken', seed)],
];

const maxSeeds = 20;

/** The first invalid runs of a seed search. */
async function findInvalidRuns(planner: Planner, count: number): Promise<Run[]> {
  const runs: Run[] = [];
  for (let seed = 1; seed <= maxSeeds * count && runs.length < count; seed++) {
    const plan = planner(seed);
    const { execution, results } = await simulate(plan);
    const labels = { name: '', path: '', startedAt: '', command: '' };
    if (results.valid === 'invalid')
      runs.push({ ...labels, plan, facts: {}, history: execution.history, results });
  }
  return runs;
}

async function expectOneStory(run: Run): Promise<void> {
  const { witness } = findCounterexample(run)!;
  const explanation = (await explainRun(run))!;
  expectFaithful(explanation, [...run.history.events()]);
  expectNothingUntried(`${run.results.reason}\n${formatExplanation(explanation)}`, run.results);
  // A campaign lists this violation.
  expect(listBugs(run.results)[0]?.cause?.violation.id).toBe(run.results.findings?.[0]?.signature);
  expect(witness.operations.length === 0).toBe(witness.checker === 'invariants');
  expect(explanation.steps.length).toBeGreaterThan(1);
  if (witness.key !== null) {
    expect(run.results.reason).toMatch(new RegExp(`key "?${witness.key}\\b`, 'u'));
  }

  // The timeline and the message diagram open at the same operations.
  const culprits = witness.operations.filter(({ isCulprit }) => isCulprit === true);
  expect(
    findEvidenceRegions(run)[0]
      ?.blamed.map(({ callNs }) => callNs)
      .sort(),
  ).toEqual(culprits.map(({ callNs }) => callNs).sort());
}

describe('headline, evidence and explanation describe the same witness', () => {
  it.each(cases)('%s with %s', async (_workload, _defect, planner) => {
    const runs = await findInvalidRuns(planner, tries(5));
    expect(runs).not.toEqual([]);
    for (const run of runs) await expectOneStory(run);
  });

  it('is tested for every workload that the simulator can run', () => {
    const covered = new Set(cases.map(([workload]) => workload));
    const simulated = Object.values(bundledSystems).filter(
      ({ simulation: { createProtocol: protocolWith } = {} }) => protocolWith,
    );
    const missing = Object.values(workloads).filter(
      ({ name, dialect, operations }) =>
        !covered.has(name) &&
        dialect === undefined &&
        simulated.some((system) => operations.every((op) => system.driver.operations.includes(op))),
    );
    expect(missing.map(({ name }) => name)).toEqual([]);
  });
});
