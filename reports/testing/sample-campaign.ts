import type {
  CampaignSummary,
  CombinationSummary,
  Group,
} from '../../core/run/campaign-summary.ts';

const combination = (reads: string, invalid: number): CombinationSummary => ({
  workload: 'register',
  system: 'raft',
  nemesis: 'kill',
  settings: `reads ${reads}`,
  done: 50,
  total: 50,
  seedsPerSecond: 8,
  outcomes: { valid: 49 - invalid, invalid, crashed: 0, unknown: 1 },
});

const group = (outcome: Group['outcome'], kind: string): Group => ({
  outcome,
  kind,
  count: 12,
  examples: [3, 4].map((seed) => ({
    combination: 1,
    seed,
    reason: `the reason of seed ${seed}`,
    operations: 10 * seed,
    command: `dtest run register --seed ${seed}`,
    path: seed === 3 ? 'store/register-raft/x' : null,
    stack: outcome === 'crashed' ? 'Error: it threw\n    at step (raft.ts:1:2)' : null,
  })),
});

/** A campaign with one kind of violation and one kind of crash. */
export const sampleCampaign: CampaignSummary = {
  schema: 2,
  path: 'store/campaign/x',
  command: 'dtest campaign --reads index,local',
  startedAt: '2026-11-21T09:00:00.000Z',
  dtest: '0.1.0',
  node: '24.0.0',
  seeds: '1..50',
  workers: 2,
  valid: 'invalid',
  reason: '13 of 100 runs failed',
  exitCode: 1,
  endedEarly: null,
  done: 100,
  total: 100,
  elapsedMs: 9000,
  seedsPerSecond: 11,
  virtualMs: 6_000_000,
  events: 2_500_000,
  outcomes: { valid: 85, invalid: 12, crashed: 1, unknown: 2 },
  combinations: [combination('index', 0), combination('local', 12)],
  bugs: [
    {
      identity: { failure: 'invariants: stale read' },
      title: 'stale read',
      status: 'new',
      system: 'raft',
      settings: { reads: 'local' },
      count: 12,
      of: 100,
      example: {
        seed: 3,
        reason: 'the reason of seed 3',
        command: 'dtest run register --seed 3',
        path: 'store/register-raft/x',
        bugNumber: 1,
      },
    },
  ],
  failures: [group('invalid', 'stale read'), group('crashed', 'it threw')],
  unknowns: [group('unknown', 'no cas ever succeeded')],
  faults: [{ fault: 'kill', injected: 900, effective: 800, runs: 100, runsAffected: 99 }],
  landmarks: [
    { system: 'raft', landmark: 'killed handing over', runs: 0, of: 100 },
    { system: 'raft', landmark: 'snapshot installed', runs: 1, of: 100 },
    { system: 'raft', landmark: 'leader deposed', runs: 90, of: 100 },
  ],
  operations: { ok: 80_000, fail: 15_000, info: 5000 },
  operationsPerRun: [{ from: 1000, to: 1999, runs: 100 }],
  effectiveFaultsPerRun: [{ from: 5, to: 9, runs: 100 }],
  problems: ['seed 9 came out otherwise when it was run again'],
};
