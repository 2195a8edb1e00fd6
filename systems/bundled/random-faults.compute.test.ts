import { beforeAll, describe, expect, it } from 'vitest';
import { withoutLeaderStability } from '../../bundled/protocols/paxos/bugs/index.ts';
import { paxos } from '../../bundled/protocols/paxos/paxos.ts';
import { singleServerChanges } from '../../bundled/protocols/raft/bugs/members.ts';
import { mutateRaft } from '../../bundled/protocols/raft/bugs/mutate.ts';
import { raft } from '../../bundled/protocols/raft/raft.ts';
import { replicate } from '../../bundled/protocols/replica/index.ts';
import type { Counters } from '../../core/protocol/protocol.ts';
import {
  createChurningRing,
  createObservedPaxos,
  createStoreWithEarlyEntries,
  createStoreWithoutDeduplication,
  plantPaxosBug,
} from './testing/protocol-variants.ts';
import { type SeedResult, type Simulation, simulateSeed } from './testing/simulate-seed.ts';

/** Each seed chooses the cluster size, the load, the settings, the faults and the network's behavior. */
const swarm = '--swarm wide --time 6s';
const allFaults = `${swarm} --nemesis all`;
const memberChanges = `${swarm} --nemesis membership,transfer,partition,kill,power,ambush --nemesis-interval 400ms`;
const manyWrites = '--rate 300 --read-ratio 0.2 --set forward=on';
const manySnapshots = '--set snapshotEntries=10 --set keepEntries=0';
/** Timeouts close to the network delay, so that leaders are constantly suspected. */
const shortTimeouts = '--set heartbeatMs=10 --set electionMs=40';
/** Without sessions, a store cannot retry a request, but its responses must still be correct. */
const withoutSessions = { args: `append ${allFaults} --set sessions=off`, seeds: 5 };
/** Views change often, and the power fails before they are durable. */
const hastyViews = `append ${swarm} ${shortTimeouts} --nemesis partition,ambush --nemesis-interval 300ms`;

const unstablePaxos = withoutLeaderStability(paxos);

interface Suite {
  readonly system: string;
  /** Each is simulated with the seeds from 1 to `seeds`. */
  readonly variants: readonly (Omit<Simulation, 'system'> & { readonly seeds: number })[];
  /** Lower bounds for the totals of the nodes' counters and the clients' outcomes, since an easy run proves nothing. */
  readonly minTotals: Counters;
}

const replicaTotals = {
  fail: 1,
  info: 1,
  forwardsSent: 1,
  forwardsResent: 1,
  forwardsDoubled: 1,
  requestsTimedOut: 1,
  snapshotsTaken: 1,
  snapshotsRestored: 1,
};

const viewTotals = {
  proposals: 5000,
  viewsEntered: 1,
  viewsProposed: 1,
  truncations: 1,
  readRounds: 300,
  compactions: 1,
  snapshotsInstalled: 1,
};

const suites: readonly Suite[] = [
  {
    system: 'raft',
    variants: [
      { args: `append ${allFaults}`, seeds: 24 },
      { args: `kv ${allFaults} --set maxReadRounds=40 --set maxInflight=40`, seeds: 3 },
      // On a single key of a slow cluster, every cas may mismatch, which makes the verdict unknown.
      { args: `kv-cas ${memberChanges} --keys 3`, seeds: 36 },
      withoutSessions,
      {
        args: `counter ${memberChanges} ${manySnapshots}`,
        seeds: 8,
        createProtocol: () => replicate(mutateRaft(singleServerChanges())(raft)),
      },
    ],
    minTotals: {
      ...replicaTotals,
      proposals: 10_000,
      reads: 1000,
      preVotes: 10,
      elections: 10,
      electionsWon: 10,
      stepDowns: 10,
      truncations: 10,
      appendsRefused: 10,
      compactions: 10,
      readRounds: 10,
      leaseReads: 1000,
      snapshotsInstalled: 100,
      snapshotChunksSent: 1000,
      memberChanges: 200,
      handovers: 50,
    },
  },
  {
    system: 'paxos',
    variants: [
      { args: `append ${allFaults}`, seeds: 16 },
      { args: `kv ${allFaults} --set maxReadRounds=40`, seeds: 3 },
      {
        args: `kv-cas ${allFaults} ${shortTimeouts} --set pipeline=32 --set maxBatch=3`,
        seeds: 12,
      },
      { args: `kv-cas ${memberChanges} --set alpha=3`, seeds: 20 },
      {
        args: `kv-cas ${allFaults} ${shortTimeouts}`,
        seeds: 8,
        createProtocol: () => createObservedPaxos(unstablePaxos),
      },
      {
        args: `counter ${memberChanges} --set alpha=3`,
        seeds: 6,
        createProtocol: () => createObservedPaxos(unstablePaxos),
      },
    ].map((variant) => ({ createProtocol: () => createObservedPaxos(paxos), ...variant })),
    minTotals: {
      ...replicaTotals,
      elections: 1,
      recovered: 1,
      rejects: 1,
      resends: 1,
      catchUps: 1,
      noops: 15,
      snapshotsInstalled: 100,
      memberChanges: 100,
      handovers: 50,
      promisesWithReports: 1,
      pagedPromises: 1,
      batchedAccepts: 1,
      laterSnapshotChunks: 1,
      refusedProbes: 1,
      behindMessages: 1,
    },
  },
  {
    system: 'primary-backup',
    variants: [
      { args: `append ${allFaults}`, seeds: 10 },
      { args: `counter ${allFaults} ${manySnapshots} ${manyWrites}`, seeds: 8 },
      { args: hastyViews, seeds: 8 },
      withoutSessions,
    ],
    minTotals: viewTotals,
  },
  {
    system: 'chain',
    variants: [
      { args: `append ${allFaults} --set queries=tail`, seeds: 10 },
      { args: `counter ${allFaults} ${manySnapshots} ${manyWrites} --set queries=tail`, seeds: 2 },
      { args: `kv-cas ${allFaults} --set queries=any`, seeds: 12 },
      { args: `kv ${allFaults} --set maxInflight=40`, seeds: 3 },
      { args: hastyViews, seeds: 8 },
      withoutSessions,
    ],
    minTotals: { ...viewTotals, cleanReads: 300 },
  },
  {
    system: 'quorum',
    variants: [{ args: `kv ${allFaults}`, seeds: 32 }],
    minTotals: {
      ok: 10_000,
      writeBacks: 50,
      resends: 50,
      requestsTimedOut: 50,
      snapshotsTaken: 50,
    },
  },
  {
    system: 'balancer',
    variants: [{ args: `set ${allFaults}`, seeds: 24 }],
    minTotals: {
      ok: 5000,
      resends: 1,
      poolChanges: 1,
      requestsWithoutBackend: 1,
      snapshotsTaken: 1,
    },
  },
  {
    system: 'ring',
    variants: [
      { args: `kv-cas ${allFaults}`, seeds: 5 },
      {
        args: `kv-cas ${swarm} --nemesis partition,kill,pause,power,flaky`,
        seeds: 10,
        createProtocol: createChurningRing,
      },
    ],
    minTotals: { ok: 2000, slotsTaken: 100, resends: 100, retries: 100 },
  },
  {
    system: 'shards',
    variants: [
      { args: `txn-list-append ${allFaults}`, seeds: 10 },
      {
        args: `txn-list-append ${allFaults} --set isolation=snapshot --consistency strong-snapshot-isolation`,
        seeds: 6,
      },
    ],
    minTotals: { transactions: 200, conflicts: 1, partsRecovered: 1, snapshotsTaken: 1 },
  },
];

async function simulateSeeds(simulation: Simulation, seeds: number): Promise<SeedResult[]> {
  const runs: SeedResult[] = [];
  while (runs.length < seeds) runs.push(await simulateSeed(simulation, runs.length + 1));
  return runs;
}

describe.each(suites)('$system under random faults', ({ system, variants, minTotals }) => {
  const runs: SeedResult[] = [];
  beforeAll(async () => {
    for (const variant of variants) {
      runs.push(...(await simulateSeeds({ system, ...variant }, variant.seeds)));
    }
    return () => void runs.splice(0);
  });

  it('keeps its guarantees and invariants, and recovers after healing', () => {
    const failures = runs
      .filter(({ results }) => results.valid !== 'valid')
      .map(({ plan, results }) => `${plan.workload}, seed ${plan.seed}: ${results.reason}`);
    expect(failures).toEqual([]);
  });

  it('takes its rare code paths', () => {
    const all = runs.flatMap(({ counters, results }): Counters[] => [
      ...counters,
      results.stats.counts,
    ]);
    for (const [name, min] of Object.entries(minTotals)) {
      const total = all.reduce((sum, counters) => sum + (counters[name] ?? 0), 0);
      expect.soft(total, name).toBeGreaterThanOrEqual(min);
    }
  });

  it('is affected by each kind of fault, and by lost, duplicated and reordered messages', () => {
    const effective = runs
      .flatMap(({ results }) => results.faults)
      .filter(({ effective }) => effective > 0)
      .map(({ fault }) => fault.split(':')[0]);
    expect(effective).toEqual(expect.arrayContaining(['partition', 'kill', 'power', 'pause']));
    for (const name of ['loss', 'duplication', 'reordering'] as const) {
      const affected = runs.filter(({ plan }) => (plan.conditions?.network[name] ?? 0) > 0);
      expect(affected.length, name).toBeGreaterThan(1);
    }
  });
});

/** `scripts/bugs/search.compute.test.ts` has the planted bugs. */
describe('the same runs detect', () => {
  const cases: readonly (Simulation & { readonly title: string; readonly reason: RegExp })[] = [
    {
      title: 'write skew under snapshot isolation',
      system: 'shards',
      args: 'txn-list-append --rate 100 --time 3s --nemesis none --set isolation=snapshot --consistency serializable --invariants off',
      reason: /G2-item/,
    },
    {
      title: 'quorums that need not intersect',
      system: 'quorum',
      args: `kv ${allFaults} --set readQuorum=1 --set writeQuorum=1 --invariants off`,
      reason: /^not linearizable/,
    },
    {
      title: "reads from any node's applied state",
      system: 'paxos',
      args: `kv ${allFaults} --set reads=local`,
      reason: /^not linearizable/,
    },
    {
      title: 'a forwarded request that is executed twice',
      system: 'paxos',
      args: 'append --rate 50 --time 3s --nemesis flaky --set sessions=off',
      createProtocol: createStoreWithoutDeduplication,
      reason: /^not linearizable.*duplicate/,
    },
    {
      title: 'a primary that sends entries in a view that it can forget',
      system: 'primary-backup',
      args: hastyViews,
      createProtocol: createStoreWithEarlyEntries,
      reason: /sent feed in view \d+, but its disk has view/,
    },
    // The bug search detects these two by their effect on recovery, but they also violate safety.
    ...['paxos-snapshot-without-members', 'paxos-members-not-durable'].map((bug) => ({
      title: bug,
      system: 'paxos',
      args: `kv-cas ${memberChanges} --set alpha=3 --set snapshotEntries=5`,
      createProtocol: () => createObservedPaxos(plantPaxosBug(bug, unstablePaxos)),
      reason: /did not hold|InvariantViolation/,
    })),
  ];

  it.each(cases)('$title', async ({ reason, ...simulation }) => {
    let isDetected = false;
    for (let seed = 1; seed <= 20 && !isDetected; seed++) {
      const { results } = await simulateSeed(simulation, seed);
      isDetected = results.valid === 'invalid' && reason.test(results.reason);
    }
    expect(isDetected).toBe(true);
  });
});

it('a primary that does not wait for its backups loses writes, but its backups converge', async () => {
  const args =
    'set --rate 100 --time 5s --read-ratio 0 --nemesis partition:isolate-leader,kill,power --nemesis-interval 1s --set replication=async';
  const runs = await simulateSeeds({ system: 'primary-backup', args }, 5);
  expect(runs.some(({ results }) => results.reason.startsWith('lost write'))).toBe(true);
  for (const { execution } of runs) {
    expect(execution.phases.catchUp.status).toBe('passed');
    expect(execution.invariantViolations).toEqual([]);
  }
});
