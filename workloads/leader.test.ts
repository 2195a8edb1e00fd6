import { expect, it } from 'vitest';
import { type Scene, runScript } from '../runner/testing/scripted-cluster.ts';

/** The term in which each node claims to lead. */
type Claims = Readonly<Record<string, number>>;

const isFaulty = ({ nowMs, heals }: Scene): boolean => nowMs > 1000 && heals === 0;

it.each<[string, (scene: Scene) => Claims, string, RegExp]>([
  [
    'a deposed leader steps down after healing',
    (scene) => (scene.nowMs <= 1000 ? { n1: 1 } : isFaulty(scene) ? { n1: 1, n2: 2 } : { n2: 2 }),
    'valid',
    /each of 2 terms had one leader/,
  ],
  [
    'leaders without terms overlap only during a fault',
    (scene) => (scene.nowMs <= 1000 ? { n1: 0 } : isFaulty(scene) ? { n1: 0, n2: 0 } : { n2: 0 }),
    'valid',
    /`leader` reports no terms/,
  ],
  [
    'a term has two leaders, one after the other',
    ({ nowMs }) => (nowMs <= 1000 ? { n1: 4 } : { n3: 4 }),
    'invalid',
    /2 nodes claimed to lead in term 4: n1 at .*, n3 at .*\(same term: 1\)$/,
  ],
  [
    'a deposed leader never steps down',
    ({ nowMs }) => (nowMs <= 1000 ? { n1: 1 } : { n1: 1, n2: 2 }),
    'invalid',
    /^split brain: n1, n2 claimed to lead since 1\.1 s, and still 32 s after all faults were healed/,
  ],
  [
    'no leader is elected again',
    ({ nowMs }) => (nowMs <= 1000 ? { n1: 1 } : {}),
    'unknown',
    /no node claimed/,
  ],
])('checks an election in which %s', async (_, claim, expected, message) => {
  const { verdict, reason } = await runScript(
    {
      respond: () => ({ phase: 'ok', value: null }),
      inspect(id, scene) {
        const term = claim(scene)[id];
        return term === undefined
          ? { id, role: 'other', term: 0 }
          : { id, role: 'leader', term, leader: id };
      },
    },
    {
      workload: 'leader',
      nemesis: 'partition',
      nemesisInterval: '2s',
      time: '6s',
      rate: 20,
      settle: '2s',
    },
  );
  const election = verdict.parts!.find(({ checker }) => checker === 'leader-election')!;
  expect(election.valid).toBe(expected);
  expect(expected === 'invalid' ? reason : election.summary).toMatch(message);
});
