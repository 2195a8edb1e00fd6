import { describe, expect, it } from 'vitest';
import type { ReplicaRequest } from './command.ts';
import { type LoneOptions, type LoneReplica, createLoneReplica } from './testing/lone-replica.ts';

const incr: ReplicaRequest = { op: 'incr', key: 'k' };
const inSession: ReplicaRequest = { ...incr, session: 1, sequence: 1 };

function createLeader(options: LoneOptions = {}): LoneReplica {
  const lone = createLoneReplica(options);
  lone.leads('n1', 1);
  return lone;
}

describe('a request from another node', () => {
  const forward = (number: number, request: ReplicaRequest, term = 1) =>
    ({ kind: 'forward', boot: 'b', number, oldest: 1, term, request }) as const;

  it('is proposed once, however often it arrives', () => {
    const lone = createLeader();
    lone.hear('n2', forward(1, incr));
    lone.hear('n2', forward(1, incr));
    lone.hear('n3', forward(1, incr));
    expect(lone.state.agreement.proposals).toHaveLength(2);
    lone.apply(...lone.state.agreement.proposals.map(({ command }) => command));
    expect(lone.answers.map(({ to, reply }) => [to, reply])).toEqual([
      ['n2', { kind: 'ok', value: 1 }],
      ['n3', { kind: 'ok', value: 2 }],
    ]);
    expect(lone.effects.at(-1)).toMatchObject({ kind: 'send', early: true });
  });

  it('is never both proposed and rejected, even in a session', () => {
    const lone = createLeader({ settings: { maxPending: '1' } });
    lone.hear('n2', forward(1, inSession));
    lone.hear('n2', forward(1, inSession));
    lone.hear('n3', forward(1, inSession));
    lone.apply(lone.proposed());
    lone.hear('n3', forward(1, inSession));
    expect(lone.state.agreement.proposals).toHaveLength(1);
    expect(lone.answers.filter(({ to }) => to === 'n2')).toHaveLength(1);
  });

  it.each([incr, inSession])('is unknown if it was sent to an earlier incarnation: %j', (write) => {
    const lone = createLeader();
    (lone.state as { bootTerm: number }).bootTerm = 1;
    lone.hear('n2', forward(1, write));
    expect(lone.answers).toMatchObject([{ reply: { kind: 'unknown' } }]);
    expect(lone.state.agreement.proposals).toEqual([]);
  });

  it('is ignored if the sender is not in the cluster', () => {
    const lone = createLeader();
    lone.hear('n9', forward(1, incr));
    lone.hear('n1', forward(1, incr));
    expect(lone.state.pending.size).toBe(0);
  });
});
