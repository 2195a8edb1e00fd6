import { describe, expect, it } from 'vitest';
import type { LeaderReports } from '../../core/cluster/node-status.ts';
import { rngOf } from '../../core/math/rng.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { completeNemesis } from '../../core/faults/complete-nemesis.ts';
import { judge } from '../findings/judge.ts';
import { explain } from '../../reports/explanation/explain.ts';
import { renderExplanationSection } from '../../reports/explanation/section.ts';
import { parseLeadership } from '../../systems/custom/leadership.ts';
import {
  type Scene,
  type Script,
  createStore,
  rejected,
  runScript,
} from '../testing/scripted-cluster.ts';
import { type RunEvents, listConflicts } from './conflicts.ts';
import { type Poll, ReportLog } from './report-log.ts';
import { kill } from '../../nemesis/kill.ts';
import { listChangingShards } from './check.ts';

/**
 * Each round polls n1, n2 and n3. `L4` leads term 4, `C4` knows no leader in it, `o4` only says that
 * it does not lead, `7:a` has the hash `a` at index 7, and `-` does not respond.
 */
function parsePolls(rounds: string, durationNs = 1): Poll[] {
  return rounds.split(', ').flatMap((text, round) =>
    text.split(' ').map((word, at) => {
      const node = `n${at + 1}`;
      const [appliedIndex, stateHash] = word.split(':');
      const leader = word.startsWith('C') ? null : word.startsWith('L');
      const report =
        stateHash === undefined
          ? { leader, term: word.slice(1) }
          : { leader, appliedIndex, stateHash };
      const status = word === '-' ? null : parseLeadership(node, report, String);
      return { node, status, askedNs: 10 * round, answeredNs: 10 * round + durationNs };
    }),
  );
}

function judgePolls(
  polls: readonly Poll[],
  leaderReports: LeaderReports,
  events: Partial<RunEvents> = {},
): string {
  const log = new ReportLog(leaderReports);
  for (const poll of polls) log.add(poll);
  const circumstances = {
    plan: { world: 'local' as const, settings: {} },
    system: { traits: createTraits({ leaderReports }) },
    nemeses: new Map(),
    windows: [],
  };
  const conflicts = listConflicts(log, { updates: [], incarnations: [], ...events });
  return conflicts.map((conflict) => judge(conflict, circumstances).status).join() || 'none';
}

const updateAfter = (round: number, node: string) => ({
  node,
  invokedNs: 10 * round + 3,
  completedNs: 10 * round + 6,
});
const terms: readonly LeaderReports[] = [{}, { term: 'election' }, { term: 'last-entry' }];
const hashes: readonly LeaderReports[] = [{}, { hash: 'exact' }, { hash: 'approximate' }];

describe('reports of terms, undeclared, of elections and of last entries', () => {
  it.each<[string, string, string, Partial<RunEvents>?]>([
    [
      'two nodes win one election',
      'o3 o3 o3, L4 o3 o4, L4 L4 o4, o5 L4 o4',
      'doubt violation none',
    ],
    [
      'both were candidates, and the second commits',
      'C4 C4 o3, L4 C4 o4, L4 L4 o4, - L4 o4',
      'violation violation violation',
      { updates: [updateAfter(2, 'n2')] },
    ],
    [
      'a term is led again after a restart',
      'L4 o4 o4, L4 o4 o4, - - -, o4 L4 o4, o4 L4 o4',
      'violation violation violation',
      { updates: [updateAfter(3, 'n3')], incarnations: [{ node: 'n2', startNs: 25 }] },
    ],
    [
      'a deposed leader overlaps with its successor',
      'L3 o3 o3, L3 L4 o4, L3 L4 o4',
      'none none none',
    ],
    [
      'one report has an old role and a new term',
      'L3 o3 o3, L4 L4 o4, o4 L4 o4',
      'none violation none',
    ],
    [
      'a deposed leader clears its flag late',
      'L3 o3 o3, L4 o4 o4, L4 L4 o4, o4 L4 o4',
      'doubt violation violation',
      { updates: [updateAfter(2, 'n2')] },
    ],
    ['an unsaved term falls', 'L3 C9 o3, L3 - o3, L3 o3 o3, o4 L4 o4, o4 L4 o4', 'none none none'],
    [
      'a follower that has served then leads its term',
      'L3 o3 o3, L3 o3 o3, - L3 o3, - L3 o3',
      'excused violation none',
      { updates: [updateAfter(0, 'n2')] },
    ],
    ['there are no terms', 'L0 L0 o0, L0 L0 o0', 'none none none'],
    [
      'a new leader has the term of its last entry',
      'L3 o3 o3, L3 o3 o3, - C3 C3, - L3 o3, - L3 o3, - L4 o4',
      'excused violation none',
    ],
    [
      'such a leader is deposed before it commits',
      'L3 o3 o3, L3 o3 o3, - L3 o3, - L3 o3',
      'doubt violation none',
      { updates: [updateAfter(0, 'n1')] },
    ],
  ])('if %s', (...[, rounds, expected, events]) => {
    const polls = parsePolls(rounds);
    expect(terms.map((declared) => judgePolls(polls, declared, events)).join(' ')).toBe(expected);
    expect(judgePolls(polls, { term: 'approximate' }, events)).toBe('none');
  });
});

describe('reports of hashes, undeclared, exact and approximate', () => {
  it.each([
    [
      'two nodes differ at one index',
      '7:a 6:c 6:c, 7:a 7:b 6:c, 8:d 7:b 6:c',
      'doubt violation none',
    ],
    [
      'a node restores another state',
      '7:a - -, 7:a - -, - - -, 7:b - -, 7:b - -',
      'doubt violation none',
    ],
    ['a hash follows its index late', '7:a 7:b -, 7:a 7:b -, 7:b 7:b -', 'excused violation none'],
    ['a node lags', '7:a 6:c 0:x, 7:a 6:c 0:x, 7:a 7:a 0:y, 7:a 7:a 0:y', 'none none none'],
    [
      'one report has an old index and a new hash',
      '7:a 7:a 7:a, 7:a 7:b 7:a, 8:b 8:b 8:b',
      'none violation none',
    ],
  ])('if %s', (_, rounds, expected) => {
    expect(hashes.map((declared) => judgePolls(parsePolls(rounds), declared)).join(' ')).toBe(
      expected,
    );
  });

  it('are not confirmed by an overlapping request', () => {
    expect(judgePolls(parsePolls('7:a 7:b -, 7:a 7:b -', 15), {})).toBe('none');
  });
});

it('more reports never remove a violation', () => {
  const words = ['L3', 'L4', 'L4', 'o3', 'o4', 'o4', '-', '7:a', '7:b'];
  const nodes = ['n1', 'n2', 'n3'];
  const violated = new Set<LeaderReports>();
  for (let seed = 1; seed <= 500; seed++) {
    const rng = rngOf(seed, 'reports');
    const rounds = Array.from({ length: 10 }, () => nodes.map(() => rng.pick(words)).join(' '));
    const all = parsePolls(rounds.join(', '))
      .map((poll) => ({ ...poll, answeredNs: poll.askedNs + rng.pick([1, 2, 15]) }))
      .sort((one, other) => one.answeredNs - other.answeredNs);
    const some = all.filter(() => rng.float() < 0.7);
    const events = {
      updates: [4, 7].map((round) => updateAfter(round, rng.pick(nodes))),
      incarnations: [{ node: rng.pick(nodes), startNs: 100 * rng.float() }],
    };
    for (const declared of [...terms, ...hashes]) {
      if (!judgePolls(some, declared, events).includes('violation')) continue;
      violated.add(declared);
      expect(judgePolls(all, declared, events), `seed ${seed}`).toContain('violation');
    }
  }
  expect(violated.size).toBe(6);
});

function withReports(
  report: (node: string, scene: Scene) => unknown,
  leaderReports?: LeaderReports,
): Script {
  return {
    ...createStore(),
    system: { traits: { defaultNodes: 3, needsBaseline: true, leaderReports } },
    latencyMs: () => 100,
    storesData: true,
    inspect: (node, scene) => parseLeadership(node, report(node, scene), String),
  };
}

describe('a run', () => {
  const calm = { nemesis: 'none', time: '8s' };
  const restart = { nemesis: 'kill:all', nemesisInterval: '3s', time: '8s' };
  const forgetTerm = (): Script =>
    withReports((_, { fullRestarts }) => ({ leader: fullRestarts === 0 ? 'n3' : 'n1', term: 6 }), {
      term: 'election',
    });

  it('is invalid if a term is led again after a restart, and shows both reports', async () => {
    const results = await runScript(forgetTerm(), restart);
    expect(results.valid).toBe('invalid');
    expect(results.reason).toMatch(/^two leaders in term 6: n3 from .* and n1 from/);
    const { history, statusSamples } = results.execution;
    expect(explain({ history, statusSamples, results })?.steps.map(({ text }) => text)).toEqual([
      'n3 reports: leader in term 6',
      expect.stringContaining('kill fault'),
      'n1 reports: leader in term 6',
    ]);
    const section = renderExplanationSection({ history, statusSamples, results });
    expect(section?.markup).toMatch(/<svg[^]*✗ leader in term 6[^]*<\/svg>/u);
  });

  it('is excused if such nodes store no data', async () => {
    const { valid, warnings } = await runScript({ ...forgetTerm(), storesData: false }, restart);
    expect(valid).toBe('valid');
    expect(warnings?.[0]?.summary).toMatch(/two leaders in term 6.* store no data/);
  });

  it('is excused after a fault that destroys data', async () => {
    const erase = { ...kill, name: 'erase', effects: { violatesAssumption: 'disks are erased' } };
    const script = {
      ...forgetTerm(),
      system: { extensions: { nemeses: [completeNemesis(erase)] } },
    };
    const { valid, warnings } = await runScript(script, { ...restart, nemesis: 'erase:all' });
    expect(valid).toBe('valid');
    expect(warnings?.[0]?.summary).toContain('the fault "erase"');
  });

  it('is valid if a new leader reports the old term until its first commit', async () => {
    const store = createStore();
    const script: Script = {
      ...withReports((_, { nowMs }) => ({
        leader: nowMs < 4000 ? 'n1' : 'n2',
        term: nowMs < 7000 ? 6 : 7,
      })),
      respond: (node, op, scene) =>
        scene.nowMs > 4000 && scene.nowMs < 7000 && op.op === 'write'
          ? rejected
          : store.respond(node, op, scene),
    };
    const { valid, warnings } = await runScript(script, calm);
    expect(valid).toBe('valid');
    expect(warnings?.[0]?.summary).toContain(
      'the term of n2 rose from 6 to 7 while it kept leading',
    );
  });

  it('compares terms and hashes only within a shard, and saves no sample for a new index', async () => {
    const script = withReports((_, { nowMs }) =>
      ['n1', 'n2'].map((leader) => ({
        leader,
        term: 6,
        appliedIndex: Math.ceil(nowMs / 1000),
        stateHash: leader,
      })),
    );
    const { valid, warnings, execution } = await runScript(script, calm);
    expect([valid, warnings, execution.statusSamples.length]).toEqual(['valid', undefined, 1]);
    expect(execution.leaderReports?.details?.comparedIndexes).toBeGreaterThan(10);
  });

  it('warns of fields that it does not know, since their check would be missing', async () => {
    const script = withReports((node) => ({ leader: 'n1', applied: 12, hash: node }));
    const { warnings } = await runScript(script, calm);
    expect(warnings?.[0]?.summary).toContain('were ignored: applied, hash;');
    const withHash = { leader: true, epoch: 2, appliedIndex: 12, stateHash: 5 };
    expect(parseLeadership('n1', withHash, String).ignoredFields).toEqual(['epoch']);
  });

  const diverge = (node: string) => ({
    leader: 'n1',
    appliedIndex: 12,
    stateHash: node === 'n3' ? 5n : 8n,
  });

  it('ends soon after exact hashes have diverged', async () => {
    const { reason, execution } = await runScript(withReports(diverge, { hash: 'exact' }));
    expect(reason).toMatch(/^diverged replicas: .* index 12 had the hash "8" on n1 .* "5" on n3/);
    expect(execution.mainEndNs).toBeLessThan(2e9);
  });

  it.each(hashes)(
    'is invalid if idle replicas keep different hashes, with %j',
    async (declared) => {
      const { findings } = await runScript(withReports(diverge, declared), calm);
      expect(findings).toMatchObject([{ kind: 'diverged-replicas', status: 'violation' }]);
    },
  );

  it('is valid if a slow state machine reaches the same hash after the workload', async () => {
    const script = withReports((node, { nowMs }) => diverge(nowMs < 13_000 ? node : 'n1'));
    const { valid, findings } = await runScript(script, calm);
    expect([valid, findings?.[0]?.status]).toEqual(['valid', 'excused']);
  });

  it('is unknown if a real replica stays behind, and valid if it is given the time that it needs', async () => {
    const createScript = () =>
      withReports((node, { nowMs }) => ({
        leader: 'n1',
        appliedIndex: node === 'n2' && nowMs < 90_000 ? 3 : 12,
      }));
    const { valid, reason } = await runScript(createScript(), calm);
    expect(valid).toBe('unknown');
    expect(reason).toMatch(/n2 has applied 3 of 12.*recoveryTimeoutMs/);
    const system = { traits: { defaultNodes: 3, recoveryTimeoutMs: 120_000 } };
    expect((await runScript({ ...createScript(), system }, calm)).valid).toBe('valid');
  });
});

it('does not excuse two leaders because another was elected again between two reports', () => {
  expect(judgePolls(parsePolls('L4 L4 o4, L4 L4 o4, o5 o5 L5, o7 o7 L7'), {})).toBe('doubt');
});

it('an index in the place of the shard is a doubt, but a move to another shard is not', () => {
  const check = (getShard: (round: number) => number) =>
    listChangingShards(
      Array.from({ length: 20 }, (_, timeNs) => ({
        timeNs,
        statuses: {
          n1: parseLeadership('n1', { leader: true, term: 1, shard: getShard(timeNs) }, String),
        },
      })),
    );
  expect(check((round) => round)).toMatchObject([{ status: 'doubt' }]);
  expect(check((round) => Math.floor(round / 10))).toEqual([]);
});
