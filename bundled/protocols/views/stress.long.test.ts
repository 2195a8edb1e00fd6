import { beforeAll, describe, expect, it } from 'vitest';
import { type Rng, rngOf } from '../../../core/rng.ts';
import type { Consensus } from '../consensus.ts';
import { chainBugs } from '../chain/bugs/index.ts';
import { chain } from '../chain/chain.ts';
import { primaryBackupBugs } from '../primary-backup/bugs/index.ts';
import { primaryBackup } from '../primary-backup/primary-backup.ts';
import { replicate } from '../replica/index.ts';
import { runTrial } from '../replica/testing/trial.ts';
import { faultKinds } from '../testing/faults.ts';
import { type StressOptions, type StressReport, runStressTest } from '../testing/stress.ts';
import type { ViewBug } from './bugs.ts';
import { viewInvariants } from './invariants.ts';
import type { ViewMessage } from './messages.ts';
import type { ViewState } from './state.ts';

type Options = StressOptions<ViewState, ViewMessage>;

interface Variant {
  readonly title: string;
  readonly consensus: Consensus<ViewState, ViewMessage>;
  readonly bugs: readonly ViewBug[];
  readonly own: Readonly<Record<string, string>>;
}

const variants: readonly Variant[] = [
  { title: 'a primary with backups', consensus: primaryBackup, bugs: primaryBackupBugs, own: {} },
  {
    title: 'a chain',
    consensus: chain,
    bugs: chainBugs.filter(({ name }) => name.startsWith('chain')),
    own: { queries: 'tail' },
  },
  {
    title: 'a chain with reads on every node',
    consensus: chain,
    // Bugs that concern single keys need a store on top. `search.long.test.ts` detects them.
    bugs: [],
    own: { queries: 'any' },
  },
];

/** Small batches and short timeouts expose bugs that the defaults hide. */
function settings(rng: Rng): Record<string, string> {
  return {
    maxBatch: rng.pick(['1', '4', '256']),
    maxUncommitted: rng.pick(['20', '200']),
    snapshotChunk: rng.pick(['50', '1000', '65536']),
    keepEntries: rng.pick(['0', '5', '1000']),
    heartbeatMs: rng.pick(['20', '50']),
    electionMs: rng.pick(['150', '300']),
  };
}

const usual = { invariants: viewInvariants, durationMs: 6000, calmMs: 60_000, settings } as const;

/**
 * Power fails right after a node sends a message, and the node restarts before its failure is
 * detected.
 */
const hasty: Partial<Options> = {
  settings: (rng) => ({ ...settings(rng), heartbeatMs: '20', electionMs: '60' }),
  kinds: ['isolate', 'isolate-leader'],
  fixed: {
    fsyncMs: [5, 20],
    onSend({ from, message }, cluster) {
      const node = cluster.node(from);
      const isFeed = message.kind === 'feed' && message.entries.length > 0;
      if (!isFeed || node.unsynced() === 0 || cluster.nowMs() > usual.durationMs) return;
      if (rngOf(Math.floor(cluster.nowMs() * 1000), 'power').float() > 0.1) return;
      cluster.soon(() => node.crash());
      cluster.after(1, () => node.start());
    },
  },
};

const seeds = Array.from({ length: 30 }, (_, seed) => seed);

function violations(reports: readonly StressReport[]): string[] {
  return reports.flatMap(({ seed, violation }) =>
    violation === undefined ? [] : [`seed ${seed}: ${violation.message}`],
  );
}

describe.each(variants)('$title, under all faults at once,', ({ consensus, bugs, own }) => {
  const strained: Options = {
    ...usual,
    consensus,
    settings: (rng) => ({ ...settings(rng), ...own }),
  };
  const options = { protocol: replicate(consensus), settings: own, durationMs: 3000 };
  let reports: readonly StressReport[] = [];
  beforeAll(() => {
    reports = seeds.map((seed) => runStressTest(seed, strained));
  });

  it('keeps all guarantees, and makes progress after healing', () => {
    expect(violations(reports)).toEqual([]);
  });

  it('was exercised: all faults were injected and all code paths taken', () => {
    const sum = (of: (report: StressReport) => number | undefined): number =>
      reports.reduce((total, report) => total + (of(report) ?? 0), 0);
    for (const kind of faultKinds) expect(sum(({ faults }) => faults[kind])).toBeGreaterThan(5);
    const paths = ['viewsEntered', 'viewsProposed', 'truncations', 'readRounds', 'compactions'];
    const easy = [...paths, 'snapshotsInstalled'].filter(
      (name) => sum(({ counters }) => counters[name]) === 0,
    );
    expect(easy).toEqual([]);
    expect(sum(({ applied }) => applied)).toBeGreaterThan(5000);
    expect(sum(({ reads }) => reads)).toBeGreaterThan(300);
  });

  it('never forgets a view in which it has sent messages', () => {
    const found = seeds.slice(0, 15).map((seed) => runStressTest(seed, { ...strained, ...hasty }));
    expect(violations(found)).toEqual([]);
  });

  it('is deterministic for a given seed', () => {
    expect(runStressTest(3, strained)).toEqual(reports[3]);
  });

  it.each(bugs)('fails with the bug $name', ({ name, plant }) => {
    const wrong = plant(consensus);
    for (let seed = 0; seed < 200; seed++) {
      const { violation } = runStressTest(seed, { ...strained, consensus: wrong });
      if (violation !== undefined && violation.invariant !== 'progress') return;
    }
    expect.fail(`expected ${name} to be detected within 200 seeds, it was not`);
  });

  it.each([true, false])(
    'supports a store whose responses are all correct (sessions: %s)',
    (sessions) => {
      const some = seeds.slice(0, 15);
      const wrong = some.flatMap((seed) => runTrial(seed, { ...options, sessions }).wrong);
      expect(wrong).toEqual([]);
    },
  );
});

describe('a primary that does not wait for its backups', () => {
  it('loses acknowledged writes, but its backups converge', () => {
    const options = { protocol: replicate(primaryBackup), sessions: true, durationMs: 3000 };
    const reports = seeds
      .slice(0, 20)
      .map((seed) => runTrial(seed, { ...options, settings: { replication: 'async' } }));
    const wrong = reports.flatMap((report) => report.wrong);
    expect(wrong.filter((each) => each.includes('was ok and is there 0 times'))).not.toEqual([]);
    expect(wrong.filter((each) => each.includes('differ'))).toEqual([]);
  });
});
