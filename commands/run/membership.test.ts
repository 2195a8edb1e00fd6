import { expect, it } from 'vitest';
import { isFaultEvent } from '../../core/history/event.ts';
import { planCommand } from '../testing/plans.ts';
import { simulate } from '../shared/evaluate/simulate.ts';

it.each(['one', 'halfway', 'churn'])(
  'membership:%s heals to all members, however soon the next one follows',
  async (shape) => {
    const commandLine = `set -n 4 --rate 20 --time 4s --nemesis-interval 200ms --nemesis membership:${shape}`;
    const { results, execution } = await simulate(planCommand(`${commandLine} --seed 1`));
    expect(results.valid, results.reason).toBe('valid');
    const ends = [...execution.history.events()]
      .filter(isFaultEvent)
      .filter(({ phase }) => phase === 'end');
    expect(ends.length).toBeGreaterThan(1);
    for (const { value } of ends) expect(value).toHaveProperty('seen.members.length', 4);
  },
);

it.each([
  ['raft', 'kill:leader'],
  ['ring', 'kill:one'],
])(
  'membership heals %s to the initial members, also if no leader is known',
  async (system, kill) => {
    const commandLine = `set -n 5 --set members=n1,n2,n3 --rate 10 --time 4s --nemesis-interval 200ms --nemesis ${kill},membership:swap`;
    const { execution } = await simulate(planCommand(`${commandLine} --system ${system} --seed 1`));
    const ends = [...execution.history.events()]
      .filter(isFaultEvent)
      .filter(({ fault, phase }) => fault === 'membership' && phase === 'end');
    expect(ends.length).toBeGreaterThan(1);
    for (const { value } of ends) expect(value).toHaveProperty('seen.members', ['n1', 'n2', 'n3']);
  },
);
