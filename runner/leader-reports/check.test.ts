import { describe, expect, it } from 'vitest';
import { historyOf } from '../../core/history.ts';
import { explain } from '../../reports/explanation/explain.ts';
import { parseLeadership } from '../../systems/custom/leadership.ts';
import {
  type Scene,
  type Script,
  createStore,
  rejected,
  runScript,
} from '../testing/scripted-cluster.ts';
import { listConflicts } from './conflicts.ts';
import { ReportLog } from './report-log.ts';
import { kill } from '../../nemesis/kill.ts';

/**
 * Each round polls n1, n2 and n3. `L4` leads term 4, `C4` knows no leader in it, `o4` only says that
 * it does not lead, `7:a` has the hash `a` at index 7, and `-` does not respond.
 */
function findConflicts(rounds: string, durationNs = 1, gapNs = 10): string[] {
  const log = new ReportLog();
  for (const [round, text] of rounds.split(', ').entries()) {
    for (const [at, word] of text.split(' ').entries()) {
      const node = `n${at + 1}`;
      const [appliedIndex, stateHash] = word.split(':');
      const leader = word.startsWith('C') ? null : word.startsWith('L');
      const report =
        stateHash === undefined
          ? { leader, term: word.slice(1) }
          : { leader, appliedIndex, stateHash };
      const status = word === '-' ? null : parseLeadership(node, report, String);
      log.add({ node, status, askedNs: gapNs * round, answeredNs: gapNs * round + durationNs });
    }
  }
  return listConflicts(log, historyOf([]), new Set()).map(({ anomaly, doubt }) =>
    doubt === undefined ? anomaly : 'doubt',
  );
}

describe('the reports of nodes', () => {
  it.each([
    ['two nodes win one election', 'o3 o3 o3, L4 o3 o4, L4 L4 o4, o5 L4 o4', ['two leaders']],
    [
      'a failed campaign has shown that elections raise terms',
      'o2 o2 o2, o3 o2 o2, o3 o2 o2, L4 o4 o4, L4 L4 o4, L4 L4 o4',
      ['two leaders'],
    ],
    [
      'a follower applied an entry before its leader, and then won the next term',
      'o3 o3 o3, o3 o4 o3, o3 o4 o3, o3 o4 L4, o3 L4 L4, o3 L4 o4',
      ['doubt'],
    ],
    ['a deposed leader overlaps with its successor', 'L3 o3 o3, L3 L4 o4, L3 L4 o4', []],
    ['one report has an old role and a new term', 'L3 o3 o3, L4 L4 o4, o4 L4 o4', []],
    ['an unsaved term falls', 'L3 C9 o3, L3 - o3, L3 o3 o3, o4 L4 o4, o4 L4 o4', []],
    ['there are no terms', 'L0 L0 o0, L0 L0 o0', []],
    [
      'a new leader has the term of its last entry',
      'L3 o3 o3, L3 o3 o3, - C3 C3, - C3 C3, - L3 o3, - L3 o3, - L4 o4',
      ['doubt'],
    ],
    ['it applied that entry while it was silent', 'L3 o2 o3, L3 - o3, - L3 o3, - L3 o3', ['doubt']],
    [
      'two nodes differ at one index',
      '7:a 6:c 6:c, 7:a 7:b 6:c, 8:d 7:b 6:c',
      ['diverged replicas'],
    ],
    [
      'a node restores another state',
      '7:a - -, 7:a - -, - - -, 7:b - -, 7:b - -',
      ['diverged replicas'],
    ],
    [
      'a new leader is still applying older entries',
      'L3 o2 o3, L3 o2 o3, - L2 o3, - L3 o3, - L3 o3',
      ['doubt'],
    ],
    ['a node lags', '7:a 6:c 0:x, 7:a 6:c 0:x, 7:a 7:a 0:y, 7:a 7:a 0:y', []],
    ['one report has an old index and a new hash', '7:a 7:a 7:a, 7:a 7:b 7:a, 8:b 8:b 8:b', []],
  ])('if %s', (_, rounds, expected) => {
    expect(findConflicts(rounds)).toEqual(expected);
  });

  it('prove no election if they are far apart', () => {
    expect(findConflicts('o3 o3 o3, L4 o3 o4, L4 L4 o4, o5 L4 o4', 1, 1e9)).toEqual(['doubt']);
  });

  it('are not confirmed by an overlapping request', () => {
    expect(findConflicts('7:a 7:b -, 7:a 7:b -', 15)).toEqual([]);
  });
});

function withReports(report: (node: string, scene: Scene) => unknown): Script {
  return {
    ...createStore(),
    latencyMs: () => 100,
    storesData: true,
    inspect: (node, scene) => parseLeadership(node, report(node, scene), String),
  };
}

describe('a run', () => {
  const calm = { nemesis: 'none', time: '8s' };
  const restart = { nemesis: 'kill:all', nemesisInterval: '3s', time: '8s' };
  const forgetTerm = (): Script =>
    withReports((_, { fullRestarts }) => ({ leader: fullRestarts === 0 ? 'n3' : 'n1', term: 6 }));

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
  });

  it('has only a warning if such nodes store no data', async () => {
    const { valid, warnings } = await runScript({ ...forgetTerm(), storesData: false }, restart);
    expect(valid).toBe('valid');
    expect(warnings?.[0]?.summary).toMatch(/two leaders in term 6.* store no data/);
  });

  it('has only a warning after a fault that destroys data', async () => {
    const erase = { ...kill, name: 'erase', effects: { violatesAssumption: 'disks are erased' } };
    const script = { ...forgetTerm(), system: { extensions: { nemeses: [erase] } } };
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
    expect(warnings?.[0]?.summary).toContain('the term of its last entry');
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

  it('ends soon after replicas have diverged', async () => {
    const script = withReports((node) => ({
      leader: 'n1',
      appliedIndex: 12,
      stateHash: node === 'n3' ? 5n : 8n,
    }));
    const { reason, execution } = await runScript(script);
    expect(reason).toMatch(/^diverged replicas: .* index 12 had the hash "8" on n1 .* "5" on n3/);
    expect(execution.mainEndNs).toBeLessThan(2e9);
  });
});
