import { describe, expect, it } from 'vitest';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { completeNemesis } from '../../core/faults/complete-nemesis.ts';
import { createSimulation } from '../../worlds/simulator/virtual-time.ts';
import { createFaultLoop } from './fault-loop.ts';
import type { FaultLoopOptions } from './loop-options.ts';
import { createRecorder, noSink } from '../recorder.ts';

/** Only the parts of a cluster that the loop itself uses. */
const cluster = {
  world: 'local',
  nodes: [],
  network: { dropped: () => Promise.resolve(0) },
} as unknown as Cluster;
const observer = {
  statusSamples: [],
  leaders: () => [],
  countShards: () => 0,
  members: () => undefined,
  silence: () => undefined,
  ask: () => Promise.reject(new Error('down')),
  restFor: () => undefined,
  look: () => Promise.resolve({ timeNs: 0, statuses: {} }),
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

/** A kind of fault that `heal` heals. */
function nemesisOf(name: string, heal = (): Promise<void> => Promise.resolve()): Nemesis {
  return {
    name,
    summary: '',
    variants: ['one'],
    unsupportedReason: () => null,
    choose: (variant) => ({ kind: name, variant, targets: [], summary: name, data: {} }),
    inject: () => Promise.resolve({}),
    heal: () => heal().then(() => ({})),
  };
}

type Fault = readonly [nemesis: Nemesis, atMs: number, durationMs: number];

/** Creates a loop on virtual time. `phases` gets the fault events that it records. */
function createLoop(faults: readonly Fault[], options: Partial<FaultLoopOptions> = {}) {
  const time = createSimulation();
  const phases: string[] = [];
  const loop = createFaultLoop({
    faults: faults.map(([{ name: kind }, atMs, durationMs]) => {
      return { kind, variant: 'one', draw: 1, atMs, durationMs };
    }),
    nemeses: new Map(faults.map(([nemesis]) => [nemesis.name, completeNemesis(nemesis)])),
    cluster,
    observer,
    traits: createTraits(),
    clock: time.clock,
    recorder: createRecorder(noSink, time.clock, (event) => {
      if ('fault' in event) phases.push(`${event.fault} ${event.phase}`);
    }),
    signal: new AbortController().signal,
    ...options,
  });
  return { time, loop, phases };
}

/** A fault that the cluster must heal, beside one that lasts from 1 to 5 s. */
async function play(heal: (active: readonly string[]) => Promise<void>) {
  const members: Nemesis = {
    ...nemesisOf('members', () => heal(loop.active())),
    effects: { needsQuorumToHeal: true },
  };
  const { time, loop, phases } = createLoop([
    [nemesisOf('cut'), 1000, 4000],
    [members, 2000, 1000],
  ]);
  return { outcome: await time.run(() => loop.run()), phases };
}

describe('a fault that the cluster must heal', () => {
  it('is healed again when no other fault is active', async () => {
    const { outcome, phases } = await play((active) =>
      active.includes('cut') ? Promise.reject(new Error('no quorum')) : Promise.resolve(),
    );
    expect(outcome).toBe(null);
    expect(phases.slice(-3)).toEqual(['cut end', 'members heal', 'members end']);
  });

  it('is reported if it cannot be healed even then, without ending the run', async () => {
    const { outcome, phases } = await play(() => Promise.reject(new Error('UNDERWAY')));
    expect(outcome).toBe(
      '"members" could not be healed, although no other fault was active: UNDERWAY',
    );
    expect(phases).toContain('cut end');
  });
});

describe('a fault that cannot be healed', () => {
  const run = (isRunning: boolean): Promise<string | null> => {
    const nodes = [{ id: 'n1', isRunning: () => Promise.resolve(isRunning) }];
    const kill = nemesisOf('kill', () => Promise.reject(new Error('torn log')));
    const options = { cluster: { ...cluster, nodes } as unknown as Cluster };
    const { time, loop } = createLoop([[kill, 0, 100]], options);
    return time.run(() => loop.run());
  };

  it("is the system's failure if a node does not restart", async () => {
    expect(await run(false)).toBe('n1 did not start again on its data: torn log');
  });

  it("is the harness's failure if all nodes are running", async () => {
    await expect(run(true)).rejects.toThrow('torn log');
  });
});

it('a kind of fault is pending until one has been injected', async () => {
  let hasRoom = false;
  const late = nemesisOf('late');
  const { time, loop } = createLoop([
    [nemesisOf('cut'), 1000, 1000],
    [{ ...late, choose: (...asked) => (hasRoom ? late.choose(...asked) : null) }, 1000, 1000],
  ]);
  const owed: boolean[] = [];
  await time.run(async () => {
    const over = loop.run();
    await time.clock.sleep(5000);
    owed.push(loop.isKindPending());
    hasRoom = true;
    await time.clock.sleep(500);
    owed.push(loop.isKindPending());
    await over;
    owed.push(loop.isKindPending());
  });
  expect(owed).toEqual([true, true, false]);
});

it('a fault that waited for another of its kind until the run ended is not reported as failed', async () => {
  const ended = new AbortController();
  const faults = [1000, 2000].map((atMs): Fault => [nemesisOf('flush'), atMs, 5000]);
  const { time, loop, phases } = createLoop(faults, { signal: ended.signal });
  await time.run(async () => {
    const over = loop.run();
    await time.clock.sleep(4000);
    ended.abort();
    await over;
  });
  expect(phases).toEqual(['flush begin', 'flush active', 'flush heal', 'flush end']);
});

it('the time spent healing is counted, also while healing is in progress', async () => {
  const slow: Nemesis = nemesisOf('slow', () => time.clock.sleep(3000));
  const { time, loop } = createLoop([0, 10_000].map((atMs) => [slow, atMs, 1000]));
  await time.run(async () => {
    const over = loop.run();
    await time.clock.sleep(3000);
    expect(loop.delayNs()).toBe(2e9);
    await over;
  });
  expect(loop.delayNs()).toBe(6e9);
});

it('starts a node that exited by design when a fault ends, unless another fault affects it', async () => {
  const node = { id: 'n1', start: () => Promise.resolve(void phases.push('n1 start')) };
  const other = nemesisOf('other');
  const onNode: Nemesis = {
    ...other,
    choose: (variant) => ({ kind: 'other', variant, targets: ['n1'], summary: '', data: {} }),
  };
  const { time, loop, phases } = createLoop(
    [
      [onNode, 1000, 4000],
      [nemesisOf('cut'), 2000, 1000],
    ],
    { listExited: () => Promise.resolve([node as unknown as Node]) },
  );
  await time.run(() => loop.run());
  expect(phases.slice(-5)).toEqual(['cut heal', 'cut end', 'other heal', 'n1 start', 'other end']);
});

it('a slow injection changes neither the order nor the overlaps of exact faults', async () => {
  const slow: Nemesis = {
    ...nemesisOf('slow'),
    inject: () => time.clock.sleep(3000).then(() => ({})),
  };
  const spans: Fault[] = [
    [slow, 0, 1000],
    [nemesisOf('inner'), 500, 100],
    [nemesisOf('later'), 1000, 100],
  ];
  const faults = spans.map(([{ name: kind }, atMs, durationMs]) => {
    return {
      kind,
      variant: 'one',
      draw: 1,
      atMs,
      durationMs,
      nodes: [],
      isScheduled: true as const,
    };
  });
  const { time, loop, phases } = createLoop(spans, { faults });
  await time.run(() => loop.run());
  expect(phases.filter((phase) => /begin|heal/.test(phase))).toEqual([
    'slow begin',
    'inner begin',
    'inner heal',
    'slow heal',
    'later begin',
    'later heal',
  ]);
});
