import { describe, expect, it } from 'vitest';
import { findSeed } from '../../../core/testing/find-seed.ts';
import { isFaultEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { Run } from '../../../core/run/run.ts';
import { type PlanChoices, planBundled } from '../../testing/plans.ts';
import { simulate } from '../evaluate/simulate.ts';
import { recordProtocol } from './record-protocol.ts';

const traceViolationMessages = async (run: Run) => (await recordProtocol(run))?.messages ?? null;

async function simulated(choices: PlanChoices): Promise<Run> {
  const plan = planBundled({ time: '2s', rate: 200, nemesis: 'none', seed: 7, ...choices });
  const { execution, results } = await simulate(plan);
  const { history } = execution;
  return { name: 'x', path: 'x', startedAt: 'x', command: 'x', plan, facts: {}, history, results };
}

function findStaleRead(): Promise<Run> {
  return findSeed(
    (seed) => simulated({ reads: 'local', seed }),
    ({ results }) => results.valid === 'invalid',
    { from: 7 },
  );
}

describe('the messages around a violation', () => {
  it("are recorded by rerunning the seed, on the run's clock", async () => {
    const run = await findStaleRead();
    expect(run.results.valid).toBe('invalid');
    const record = await traceViolationMessages(run);
    expect(record!.windows.length).toBeGreaterThan(0);
    expect(record!.windows.length).toBeLessThanOrEqual(3);
    for (const { fromNs, toNs, messages, nodes } of record!.windows) {
      expect(nodes).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
      expect(messages.length).toBeGreaterThan(0);
      for (const { from, to, sentNs, arrivedNs, kind } of messages) {
        expect(sentNs).toBeGreaterThanOrEqual(fromNs);
        expect(sentNs).toBeLessThanOrEqual(toNs);
        if (arrivedNs !== null) expect(arrivedNs).toBeGreaterThan(sentNs);
        expect(nodes).toContain(from);
        expect(nodes).toContain(to);
        expect(kind).toMatch(/^[a-z-]+$/u);
      }
      expect(messages.some(({ arrivedNs }) => arrivedNs !== null)).toBe(true);
    }
    expect(await traceViolationMessages(run)).toEqual(record);
  });

  it('end soon after a wrong result, and so do the other events', async () => {
    const run = await simulated({ reads: 'local', time: '5s' });
    const { events, trace } = (await recordProtocol(run))!;
    const violationNs = run.results.causes![0]!.violation.atNs!;
    expect(violationNs).toBeLessThan(3e9);
    expect(events.at(-1)).toMatchObject({ kind: 'omitted' });
    expect(Math.max(...events.map(({ timeNs }) => timeNs!))).toBeLessThan(violationNs + 1e9);
    // The seed loses a few messages, but those in flight at the end must not count as lost.
    const lastSent = events.filter(({ kind }) => kind === 'send' || kind === 'lost').slice(-4);
    expect(lastSent.map(({ kind }) => kind)).toContain('send');
    expect(trace?.turns.length).toBeGreaterThan(0);
  });

  it('are also recorded for an invariant violation', async () => {
    const faults = { nemesis: 'partition', nemesisInterval: '1s', time: '10s' };
    const run = await simulated({ ...faults, bug: 'raft-vote-ignores-log' });
    const record = await traceViolationMessages(run);
    const broken = record!.windows.filter(({ name }) => name.includes('message preconditions'));
    expect(broken.map(({ messages }) => messages.length > 0)).toEqual([true]);
  });

  it('are absent for a valid run, and for one that its seed no longer reproduces', async () => {
    expect(await traceViolationMessages(await simulated({ reads: 'index' }))).toBeNull();
    const run = await findStaleRead();
    const events = [...run.history.events()].map((event) =>
      isFaultEvent(event) || event.index !== 30 ? event : { ...event, timeNs: event.timeNs + 1 },
    );
    expect(await traceViolationMessages({ ...run, history: historyOf(events) })).toBeNull();
  });
});
