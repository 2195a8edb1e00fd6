import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { NodeStatus } from '../../core/cluster/node-status.ts';
import { apiOps } from '../../core/api/description.ts';
import { explain } from './explain.ts';
import type { Records } from '../../diagnosis/scene.ts';
import { formatExplanation } from './text.ts';
import { restoreEvidence } from '../../commands/shared/readers/derive-evidence.ts';

function operate(node: string, op: string, value: Json, more: object = {}): object[] {
  const call = { process: Number(node.slice(1)), op, key: 'k', node };
  return [
    { ...call, phase: 'invoke', value: op === 'read' ? null : value },
    { ...call, phase: 'ok', value, ...more },
  ];
}

function inject(fault: string, phases: string[], seen: object = {}): object[] {
  const value = { summary: `${fault} of n1`, targets: ['n1'], seen };
  return phases.map((phase) => ({ process: 'nemesis', fault, faultId: 0, phase, value }));
}

/** Explains the loss of element 5, which the marked operations show. An event occurs every 0.5 s. */
function explainLoss(script: readonly object[], records: Partial<Records> = {}): string {
  const events = script.map(
    (event, index) => ({ ...event, index, timeNs: index * 5e8 }) as HistoryEvent,
  );
  const marked = events.filter((event) => 'isNamed' in event).map(({ index }) => index);
  const lost = {
    count: 1,
    examples: [{ words: 'element 5 is missing', value: 5, events: marked }],
  };
  const verdict = restoreEvidence({
    checker: 'set-full',
    valid: 'invalid',
    summary: 'element 5 is missing',
    details: { lost },
  });
  const explanation = explain({ history: historyOf(events), results: { verdict }, ...records });
  return formatExplanation(explanation).replaceAll(/\s+/gu, ' ');
}

const named = { isNamed: true };

describe('an explanation on real processes', () => {
  const restart = [
    ...operate('n1', 'add', 5, named),
    ...operate('n1', 'read', [5]),
    ...inject('kill', ['begin', 'active', 'heal', 'end'], { running: ['n1'] }),
    ...operate('n1', 'read', []),
    ...operate('n2', 'read', [5]),
    ...operate('n1', 'read', [], named),
  ];

  it('has the restart, the first read that misses the element, and the nodes that keep it', () => {
    expect(explainLoss(restart)).toMatch(
      /add 5 on n1.*has 5.*kill of n1.*restarted at 3\.000 s.*on n1 \(restarted at 3\.000 s\).*the first of the reads that miss 5.*later reads that have 5: all on n2; none on n1/u,
    );
  });

  it('calls a fault necessary only after shrinking', () => {
    const plan = {
      world: 'local' as const,
      timeoutMs: 1000,
      faults: [{ kind: 'kill', variant: 'one', atMs: 0, durationMs: 1, draw: 0 }],
    };
    expect(explainLoss(restart, { plan })).not.toContain('necessary');
    expect(explainLoss(restart, { plan, facts: { passesWithoutFault: 4 } })).toContain('necessary');
  });

  it("keeps the kill of another node among many faults of the client's node, and counts the rest", () => {
    const faults = Array.from({ length: 15 }, (_, faultId) => {
      const [fault, node] = faultId === 2 ? ['kill', 'n2'] : ['pause', 'n1'];
      const seen = fault === 'kill' ? { running: [node] } : {};
      const value = { summary: `${fault} of ${node}`, targets: [node], seen };
      return inject(fault, ['begin', 'end']).map((event) => ({ ...event, faultId, value }));
    });
    const text = explainLoss([...restart.slice(0, 2), ...faults.flat(), ...restart.slice(-2)]);
    expect(text).toContain('kill fault: kill of n2');
    expect(text).not.toContain('pause of n1');
    expect(text).toContain('leave out 14 other faults');
  });

  it('says what an ambush did before the violation', () => {
    const steps = [
      { afterMs: 0, step: 'n2 paused' },
      { afterMs: 1e6, step: 'n3 paused' },
    ];
    const ambush = inject('ambush', ['begin', 'active', 'end']).map((event) => ({
      ...event,
      value: { summary: 'pauses', seen: { steps } },
    }));
    const text = explainLoss([restart[0]!, ...ambush, restart[1]!, ...restart.slice(-2)]);
    expect(text).toContain('; n2 paused at ');
    expect(text).not.toContain('n3 paused');
  });

  it('states what the headline leaves out', () => {
    const details = { isCustom: true, guarantee: 'exactly once', weakerGuarantee: '--delivery x' };
    const verdict = restoreEvidence({
      checker: 'jobs',
      valid: 'invalid',
      summary: 'twice',
      details,
    });
    expect(explainLoss(restart, { results: { verdict } })).toContain(
      'Guarantee checked: exactly once. A weaker guarantee allows this: --delivery x',
    );
  });

  it('has no steps if the checker named no operation', () => {
    const verdict = { checker: 'stock', valid: 'invalid', summary: 'n1 sold too much' } as const;
    expect(explainLoss(restart, { results: { verdict } })).toBe(
      'The checker named no operation, so no steps are shown.',
    );
  });

  it('dates the log lines that are new around the damage, in any time zone', () => {
    const lines = [
      '2030-01-01 17:29:58.000 INFO loaded 3 records',
      '2030-01-01 17:30:03.100 INFO loaded 0 records',
      '2030-01-01 17:30:03.200 WARN discarded a torn record',
      '2030-01-01 17:30:40.000 WARN shutting down',
    ];
    const facts = { originAt: '2030-01-01T12:00:00.000Z' };
    const text = explainLoss(restart, { logs: [{ node: 'n1', lines }], facts });
    expect(text).toMatch(/3\.2000 s an excerpt from the log of n1.*discarded a torn record/u);
    expect(text).not.toMatch(/loaded|shutting/u);
  });

  const takeover = [
    ...operate('n2', 'add', 1, { phase: 'fail', reason: 'refused' }),
    ...operate('n1', 'add', 2),
    ...inject('partition', ['begin', 'active']),
    ...operate('n1', 'add', 3),
    ...operate('n2', 'add', 4),
    ...operate('n1', 'add', 5, named),
    ...operate('n2', 'read', [2, 4], named),
  ];

  it('says that a deposed leader still served', () => {
    const lead = (id: string, term: number): NodeStatus => ({ id, role: 'leader', term });
    const statusSamples = [
      { timeNs: 0, statuses: { n1: lead('n1', 1), n2: null } },
      { timeNs: 3.5e9, statuses: { n1: lead('n1', 1), n2: lead('n2', 2) } },
    ];
    expect(explainLoss(takeover, { statusSamples })).toContain(
      'add 5 on n1 (leader in term 1, but n2 has been leader in term 2 since 3.500 s, target of the partition fault)',
    );
  });

  it('infers from the acknowledged updates who led, if no node reports it', () => {
    expect(explainLoss(takeover)).toContain('n2 acknowledges 1 update from here to 4.500 s');
  });
});

it('a panic in a log without times is told with the requests that the service failed', () => {
  const failure = { phase: 'info', error: '500 "oops"' };
  const events = [
    ...operate('n1', apiOps.write, 'POST /boards'),
    ...operate('n1', apiOps.write, 'PATCH /cards/4', failure),
    ...operate('n1', apiOps.write, 'PATCH /cards/5', failure),
    ...operate('n1', apiOps.write, 'POST /copies', { phase: 'info', error: '501 "not yet"' }),
    ...operate('n1', apiOps.read, 'GET /cards', { phase: 'fail', reason: 'timeout' }),
    ...operate('n1', apiOps.write, 'POST /boards'),
  ].map((event, index) => ({ ...event, index, timeNs: index * 5e8 }) as HistoryEvent);
  const summary = 'node n1 logged a panic';
  const details = { panic: { count: 1, examples: [{ words: summary, node: 'n1' }] } };
  const verdict = restoreEvidence({ checker: 'log-patterns', valid: 'invalid', summary, details });
  const plan = { concurrency: 1, world: 'local' } as Records['plan'];
  expect(explain({ history: historyOf(events), results: { verdict }, plan })?.mainNotes).toEqual([
    'No fault was injected in this run.',
    '1 request got no answer, beginning with GET /cards',
    '2 requests got the status 500, beginning with PATCH /cards/4',
  ]);
});

describe('a history with unusual values', () => {
  it('explains a transaction with a step that has no key', () => {
    const script = operate('n1', 'txn', [['poll'], ['send', 'k', 5]], { isNamed: true });
    expect(explainLoss(script)).toContain('txn [["poll"]');
  });

  it('keeps the verdict if the explanation fails', () => {
    const events = (): never => {
      throw new Error('unreadable');
    };
    const script = operate('n1', 'read', [], { isNamed: true });
    expect(explainLoss(script, { history: { events } })).toContain(
      'could not explain this verdict (unreadable). The verdict stands',
    );
  });
});
