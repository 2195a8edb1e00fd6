import { describe, expect, it } from 'vitest';
import {
  findBug,
  runSearch,
  listSearches,
  listControlSearches,
  listBlackBoxSearches,
  createSearchPlanner,
} from './search.ts';

const searches = listSearches(/./);

/**
 * Bugs from every area that most seeds expose reliably: elections, logs, reads, membership,
 * responses, acceptors, proposers, learners, disks, clients, balancers, registers and views. `npm
 * run bugs` covers the rest.
 */
const quick = [
  'raft-vote-ignores-log',
  'raft-quorum-half',
  'raft-duplicate-vote-counted',
  'raft-no-prevote',
  'raft-commit-past-match',
  'raft-gap-accepted',
  'raft-ack-not-durable',
  'raft-follower-read',
  'raft-member-direct',
  'raft-ack-on-append',
  'paxos-wiped-acceptor',
  'paxos-flex-disjoint',
  'paxos-gap-skip',
  'paxos-leader-local-read',
  'paxos-enter-unprepared',
  'wal-blank-rejoin',
  'wal-fsync-retry',
  'client-retry-new-id',
  'client-timeout-as-fail',
  'client-reply-mixup',
  'lb-dead-backend',
  'lb-retries-post',
  'lb-empties-pool',
  'lb-sticky-lost',
  'abd-no-write-back',
  'abd-local-timestamp',
  'abd-amnesia',
  'abd-cas',
  '2pc-early-unlock',
  '2pc-one-phase-first',
  'pb-ack-before-backup',
  'pb-no-view-check',
  'chain-no-resend',
  'craq-dirty-read',
  'ring-modulo',
  'ring-two-placements',
  'craq-no-lease',
];

const ofQuick = quick.map((name) => {
  const search = searches.find(({ bug }) => bug === name);
  if (search === undefined) throw new Error(`expected a bug named ${name}, got none`);
  return search;
});

describe('bug searches', () => {
  it('are defined for every bug, with valid arguments', () => {
    for (const search of searches) {
      const plan = createSearchPlanner(search)(1);
      expect(plan.settings.bug, search.bug ?? '').toBe(search.bug);
      expect(findBug(search)?.source).not.toBe('');
    }
  });

  it('run arguments shared by several bugs only once on the correct system', () => {
    const words = ['register', '--rate', '10'];
    const one = { system: 'raft', bug: 'raft-follower-read', words };
    const other = { ...one, bug: 'raft-gap-accepted' };
    expect(listControlSearches([one, other])).toEqual([{ system: 'raft', bug: null, words }]);
  });

  it.each(ofQuick)('detect $bug within ten seeds', async (search) => {
    const bounds = { seeds: 10, seconds: Infinity, sample: 1 };
    const { first, broken } = await runSearch(search, bounds);
    expect(first).not.toBeNull();
    expect(first?.command).toContain(`--bug ${search.bug ?? ''}`);
    expect(broken).toBe(0);
  });

  it('distinguish detection by an invariant from detection without invariants', async () => {
    const search = ofQuick.find(({ bug }) => bug === 'raft-quorum-half')!;
    const bounds = { seeds: 10, seconds: Infinity, sample: 1 };
    const bag = await runSearch(search, bounds);
    expect(bag.first?.by).toBe('invariant: justified messages');
    const [blind] = listBlackBoxSearches([bag]);
    expect((await runSearch(blind!, bounds)).first?.by).toBe('linearizable');
  });

  it.each(listControlSearches(ofQuick))(
    'find no violation in the correct system: $system $words',
    async (search) => {
      const bounds = { seeds: 1, seconds: Infinity, sample: 1 };
      const { invalid, broken, first } = await runSearch(search, bounds);
      expect(first?.reason).toBeUndefined();
      expect([invalid, broken]).toEqual([0, 0]);
    },
  );
});
