import { describe, expect, it } from 'vitest';
import type { FaultEvent, HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { type History, historyOf } from '../../core/history/history.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { assessFaults } from './fault-effects.ts';
import { nemeses } from '../testing/finished-run.ts';

function faultEffects(
  history: History,
  statusSamples: readonly StatusSample[],
  kinds: readonly string[],
) {
  return assessFaults({ history, statusSamples }, { nemeses, kinds, isSimulated: false }).faults;
}

const second = 1e9;

/** A read every 10 ms for 20 s, each taking 1 ms, but for what `change` makes of some. */
function reads(change: (atMs: number) => Partial<OpEvent> = () => ({})): HistoryEvent[] {
  return Array.from({ length: 2000 }, (_, at): HistoryEvent[] => {
    const timeNs = at * 10e6;
    const event = { process: 0, op: 'read', value: null } as const;
    return [
      { ...event, index: 2 * at, timeNs, phase: 'invoke' },
      { ...event, index: 2 * at + 1, timeNs: timeNs + 1e6, phase: 'ok', ...change(at * 10) },
    ];
  }).flat();
}

function fault(id: number, phase: FaultEvent['phase'], atSecond: number): FaultEvent {
  return {
    index: 10_000 + id,
    timeNs: atSecond * second,
    process: 'nemesis',
    phase,
    fault: 'pause',
    faultId: id,
    value: {},
  };
}

/**
 * A partition from second 5 to 8, with the number of dropped messages; null if they are not
 * counted.
 */
function partition(dropped: number | null): FaultEvent[] {
  const counts = { active: 100, end: dropped === null ? null : 100 + dropped };
  return partitionEvents.map((event) => {
    const { phase } = event;
    const value = phase === 'active' || phase === 'end' ? { dropped: counts[phase] } : {};
    return { ...event, fault: 'partition', value };
  });
}

const partitionEvents = [
  fault(0, 'begin', 5),
  fault(0, 'active', 5.1),
  fault(0, 'heal', 8),
  fault(0, 'end', 8.1),
];

const effects = (events: readonly HistoryEvent[], statusSamples: readonly StatusSample[] = []) =>
  faultEffects(historyOf(events), statusSamples, ['pause'])[0];

describe('the effect of faults', () => {
  it('says that a fault without visible changes had no effect', () => {
    const effect = effects([...reads(), ...partitionEvents]);
    expect(effect).toMatchObject({ injected: 1, effective: 0, failed: 0 });
  });

  it.each([
    [0, 0, 0],
    [0, 4, 0],
    [2, 0, 1],
  ])(
    'with %d strikes and %d dropped messages, credits an ambush with %d slow periods',
    (struck, dropped, effective) => {
      const slow = reads((atMs) =>
        atMs > 6000 && atMs < 7000 ? { timeNs: atMs * 1e6 + 9e6 } : {},
      );
      const ambush = partition(dropped).map((event) => ({
        ...event,
        fault: 'ambush',
        value: { ...(event.value as object), ...(event.phase === 'end' && { seen: { struck } }) },
      }));
      const { faults } = assessFaults(
        { history: historyOf([...slow, ...ambush]), statusSamples: [] },
        { nemeses, kinds: ['ambush'], isSimulated: true },
      );
      expect(faults).toMatchObject([{ injected: 1, effective }]);
    },
  );

  it.each([
    [0, 'n2', 0],
    [0, 'n1', 1],
    [3, 'n2', 1],
  ])('with a tally of %d on n1 and an error on %s counts %d effects', (count, node, effective) => {
    const value = { targets: ['n1'], seen: { tally: { troubledSyncs: count } } };
    const ops = reads((atMs) => (atMs === 6000 ? { phase: 'info', error: 'timeout' } : {}));
    const events = [
      ...ops.map((op) => ({ ...op, node })),
      ...partitionEvents.map((each) => ({ ...each, value })),
    ];
    expect(effects(events)).toMatchObject({ effective });
  });

  it('sees errors inside the window and none outside it', () => {
    const inside = reads((atMs) => (atMs === 6000 ? { phase: 'info', error: 'timeout' } : {}));
    expect(effects([...inside, ...partitionEvents])).toMatchObject({
      effective: 1,
      effects: { errors: 1 },
    });
    const outside = reads((atMs) => (atMs === 2000 ? { phase: 'info', error: 'timeout' } : {}));
    expect(effects([...outside, ...partitionEvents])).toMatchObject({ effective: 0 });
  });

  it('does not blame a fault for errors that come all the time', () => {
    const always = reads((atMs) => (atMs % 100 === 0 ? { phase: 'fail', error: 'refused' } : {}));
    expect(effects([...always, ...partitionEvents])).toMatchObject({
      effective: 0,
      effects: { errors: 0 },
    });
  });

  it('compares with the periods without faults, also after a fault that could not be injected', () => {
    const slow = reads((atMs) => (atMs >= 5100 && atMs < 6000 ? { timeNs: atMs * 1e6 + 9e6 } : {}));
    expect(effects([fault(1, 'failed', 0), ...slow, ...partitionEvents])).toMatchObject({
      effective: 1,
      failed: 1,
    });
  });

  it('counts a cas mismatch as a response, and an unreachable cas as an error', () => {
    const withCas = (more: Partial<OpEvent>): HistoryEvent[] =>
      reads((atMs) => (atMs === 6000 ? { phase: 'fail', op: 'cas', ...more } : {}));
    expect(effects([...withCas({ reason: 'mismatch' }), ...partitionEvents])).toMatchObject({
      effective: 0,
    });
    expect(effects([...withCas({}), ...partitionEvents])).toMatchObject({ effective: 0 });
    expect(effects([...withCas({ reason: 'unreachable' }), ...partitionEvents])).toMatchObject({
      effective: 1,
    });
  });

  it('detects many slow operations, and ignores a few', () => {
    const slow = (share: number) =>
      reads((atMs) =>
        atMs >= 5100 && atMs < 5100 + share * 3000 ? { timeNs: atMs * 1e6 + 9e6 } : {},
      );
    expect(effects([...slow(0.2), ...partitionEvents])?.effective).toBe(1);
    expect(effects([...slow(0.005), ...partitionEvents])?.effective).toBe(0);
  });

  it('counts link impairments as effective only if they affected messages, and reports how many', () => {
    const impair = (delayed: number): HistoryEvent[] =>
      partitionEvents.map((event) => {
        const counts = { active: { delayed: 100 }, end: { delayed: 100 + delayed } };
        const { phase } = event;
        const value = phase === 'active' || phase === 'end' ? { flawed: counts[phase] } : {};
        return { ...event, fault: 'congestion', value };
      });
    const effectOf = (delayed: number) =>
      faultEffects(historyOf([...reads(), ...impair(delayed)]), [], ['congestion'])[0];
    expect(effectOf(0)).toMatchObject({ injected: 1, effective: 0 });
    expect(effectOf(7)).toMatchObject({ injected: 1, effective: 1, effects: { delayed: 7 } });
  });

  it('counts a partition as effective only if it dropped messages', () => {
    const bitOf = (dropped: number | null): number | undefined => {
      const errors = reads((atMs) => (atMs === 6000 ? { phase: 'info', error: 'timeout' } : {}));
      const history = historyOf([...errors, ...partition(dropped)]);
      return faultEffects(history, [], ['partition'])[0]?.effective;
    };
    expect(bitOf(12)).toBe(1);
    expect(bitOf(0)).toBe(0);
    // Without counters, other symptoms decide.
    expect(bitOf(null)).toBe(1);
  });

  it('does not credit a partition with the errors of a kill, or of a node that always fails', () => {
    const kill = partitionEvents.map((event) => ({ ...event, fault: 'kill', faultId: 1 }));
    const countEffective = (failsAt: (atMs: number) => boolean, others: FaultEvent[]) => {
      const onNodes = reads((atMs) =>
        failsAt(atMs) ? { phase: 'fail', reason: 'refused' } : {},
      ).map((event) => ({ ...event, node: Math.floor(event.index / 2) % 10 === 0 ? 'n2' : 'n1' }));
      const history = historyOf([...onNodes, ...partition(null), ...others]);
      return faultEffects(history, [], ['partition'])[0]?.effective;
    };
    expect(countEffective((atMs) => atMs === 6010 || atMs % 100 === 0, [])).toBe(1);
    expect(countEffective((atMs) => atMs === 6010 || atMs % 100 === 0, kill)).toBe(0);
    expect(countEffective((atMs) => atMs % 100 === 0, [])).toBe(0);
  });

  it.each([
    { hasData: true, writtenAtMs: [1000, 2000, 9000], writesAtRisk: 2 },
    { hasData: true, writtenAtMs: [9000], writesAtRisk: 0 },
    { hasData: false, writtenAtMs: [1000], writesAtRisk: 0 },
  ])('counts a power cut only if it endangers stored writes: %j', (each) => {
    const { hasData, writtenAtMs, writesAtRisk } = each;
    const value = { targets: ['n1'], seen: { hasData, tally: { killedNodes: 1 } } };
    const cut = partitionEvents.map((event) => ({ ...event, fault: 'power', value }));
    const operations = reads((atMs) => (writtenAtMs.includes(atMs) ? { op: 'write' } : {}));
    const [effect] = faultEffects(historyOf([...operations, ...cut]), [], ['power']);
    expect(effect).toMatchObject({ effective: Math.min(1, writesAtRisk), writesAtRisk });
  });

  it('detects a leader change and unresponsive nodes', () => {
    const status = (id: string, role: 'leader' | 'follower', term: number) => ({
      id,
      role,
      term,
      commitIndex: 1,
      appliedIndex: 1,
      counters: {},
    });
    const statusSamples: StatusSample[] = [
      { timeNs: 1, statuses: { n1: status('n1', 'leader', 1), n2: status('n2', 'follower', 1) } },
      { timeNs: 6 * second, statuses: { n1: null, n2: status('n2', 'leader', 2) } },
    ];
    const effect = effects([...reads(), ...partitionEvents], statusSamples);
    expect(effect?.effects).toMatchObject({ leaderChanges: 1, termChanges: 1, silentNodes: 1 });
  });

  it('counts a fault that could not be injected as failed', () => {
    expect(effects([...reads(), fault(0, 'failed', 5)])).toMatchObject({ injected: 0, failed: 1 });
  });
});
