import { describe, expect, it } from 'vitest';
import type { Run } from '../../core/run.ts';
import { tries } from '../../core/testing/tries.ts';
import { findCounterexample } from '../../reports/evidence/witness.ts';
import { formatInvocation } from '../../reports/explanation/describe-entry.ts';
import { formatSeconds } from '../../reports/explanation/explanation.ts';
import { findEvidenceRegions } from '../../reports/operations/evidence-regions.ts';
import { formatWitness } from '../../reports/witness-text.ts';
import { bundledSystems } from '../../systems/index.ts';
import { workloads } from '../../workloads/index.ts';
import { type BugSearch, listSearches, createSearchPlanner } from '../../scripts/bugs/hunt.ts';
import { simulate } from '../run/simulate.ts';
import { explainRun } from './explain-run.ts';

/** Asynchronous replication loses acknowledged writes when the primary is isolated. */
function loseWrites(workload: string, flags = ''): BugSearch {
  const words = `${workload} -n 3 --rate 100 --time 6s --set replication=async --invariants off --nemesis partition:isolate-leader --nemesis-interval 2s ${flags}`;
  return { system: 'primary-backup', bug: null, words: words.trim().split(' ') };
}

function plantBug(system: string, bug: string): BugSearch {
  return listSearches(new RegExp(`^${system} ${bug}$`, 'u'))[0]!;
}

function withoutInvariants(hunt: BugSearch): BugSearch {
  return { ...hunt, words: [...hunt.words, '--invariants', 'off'] };
}

const hunts: readonly BugSearch[] = [
  ...['register', 'kv', 'kv-cas', 'rw', 'append', 'set', 'counter', 'lock', 'lease', 'watch'].map(
    (workload) => loseWrites(workload),
  ),
  ...[
    'unique-ids',
    'monotonic',
    'txn-list-append',
    'txn-rw-register',
    'write-skew',
    'long-fork',
  ].map((workload) => loseWrites(workload)),
  loseWrites('register', '--fail-fast'),
  plantBug('raft', 'raft-stale-leader-read'),
  plantBug('raft', 'raft-vote-not-durable'),
  plantBug('raft', 'client-timeout-as-fail'),
  plantBug('raft', 'client-txn-in-steps'),
  plantBug('raft', 'client-txn-again'),
  plantBug('ring', 'ring-collision'),
  withoutInvariants(plantBug('chord', 'chord-no-handover')),
];

const maxSeeds = 20;

/** The first invalid runs of a seed search. */
async function findInvalidRuns(hunt: BugSearch, count: number): Promise<Run[]> {
  const runs: Run[] = [];
  for (let seed = 1; seed <= maxSeeds * count && runs.length < count; seed++) {
    const plan = createSearchPlanner(hunt)(seed);
    const { execution, results } = await simulate(plan);
    if (results.valid !== 'invalid') continue;
    const { history } = execution;
    runs.push({
      name: '',
      path: '',
      startedAt: '',
      command: '',
      plan,
      facts: {},
      history,
      results,
    });
  }
  return runs;
}

async function expectOneStory(run: Run): Promise<void> {
  const { witness, records } = findCounterexample(run)!;
  const explanation = (await explainRun(run))!;
  const story = explanation.story.join(' ');
  expect(run.results.reason).toContain(witness.summary);
  expect(story).toContain(witness.summary.slice(0, 200));
  expect(formatWitness(run)).toContain(witness.anomaly);
  expect(records.length === 0).toBe(witness.checker === 'invariants');

  // The story and the steps have the witness's operations, and the story marks any others.
  const told = explanation.story.filter((sentence) => /^At .* client \d+ sent /u.test(sentence));
  expect(told).toEqual(
    records.map(({ invoke }): unknown =>
      expect.stringContaining(`client ${invoke.process} sent ${formatInvocation(invoke)}`),
    ),
  );
  const steps = explanation.steps.filter(({ who }) => who.startsWith('client'));
  expect(new Set(steps.map(({ who, timeNs }) => `${who} ${timeNs}`))).toEqual(
    new Set(
      records
        .flatMap(({ invoke, complete = invoke }) => [invoke, complete])
        .map(({ process, timeNs }) => `client ${process} ${timeNs}`),
    ),
  );
  if (witness.key !== null) {
    expect(run.results.reason).toMatch(new RegExp(`key "?${witness.key}\\b`, 'u'));
    expect(new Set(records.map(({ invoke }) => String(invoke.key)))).toEqual(
      new Set([witness.key]),
    );
  }

  // The timeline and the message diagram open at the same operations.
  const culprits = witness.operations.filter(({ isCulprit }) => isCulprit === true);
  expect(
    findEvidenceRegions(run)[0]
      ?.blamed.map(({ callNs }) => callNs)
      .sort(),
  ).toEqual(culprits.map(({ callNs }) => callNs).sort());
  for (const { beginNs, summary } of witness.faults.filter(({ timing }) => timing === 'during')) {
    expect(story).toContain(`From ${formatSeconds(beginNs)}`);
    expect(story).toContain(summary);
  }
}

describe('headline, evidence and explanation describe the same witness', () => {
  it.each(hunts.map((hunt) => [hunt.words[0], hunt.bug ?? 'lost writes', hunt] as const))(
    '%s with %s',
    async (_workload, _bug, hunt) => {
      const runs = await findInvalidRuns(hunt, tries(5));
      expect(runs).not.toEqual([]);
      for (const run of runs) await expectOneStory(run);
    },
  );

  it('is tested for every workload that the simulator can run', () => {
    const covered = new Set(hunts.map(({ words }) => words[0]));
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
