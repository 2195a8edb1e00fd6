import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../core/cluster.ts';
import type { Nemesis } from '../../core/nemesis.ts';
import type { PlannedFault } from '../../core/run.ts';
import { createSimulation } from '../../worlds/simulator/virtual-time.ts';
import { createFaultLoop } from './fault-loop.ts';
import { createRecorder } from '../recorder.ts';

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
  look: () => Promise.resolve({ timeNs: 0, statuses: {} }),
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

/** A kind of fault that `heal` heals. */
function nemesisOf(name: string, heal: () => Promise<object>, isPatient = false): Nemesis {
  return {
    name,
    summary: '',
    variants: ['one'],
    effects: { needsQuorumToHeal: isPatient },
    unsupportedReason: () => null,
    choose: (variant) => ({ kind: name, variant, targets: [], summary: name, data: {} }),
    inject: () => Promise.resolve({}),
    heal: () => heal().then(() => ({})),
  };
}

interface Played {
  readonly outcome: string | null;
  readonly phases: readonly string[];
}

/** A fault that the cluster must heal, beside one that lasts from 1 to 5 s. */
async function play(cure: (active: readonly string[]) => Promise<object>): Promise<Played> {
  const time = createSimulation();
  const phases: string[] = [];
  const recorder = createRecorder(
    { append: () => undefined, flush: () => Promise.resolve() },
    time.clock,
    (event) => {
      if ('fault' in event) phases.push(`${event.fault} ${event.phase}`);
    },
  );
  const nemeses = new Map([
    ['cut', nemesisOf('cut', () => Promise.resolve({}))],
    ['members', nemesisOf('members', () => cure(loop.active()), true)],
  ]);
  const common = { variant: 'one', draw: 1 };
  const plan: PlannedFault[] = [
    { ...common, kind: 'cut', atMs: 1000, durationMs: 4000 },
    { ...common, kind: 'members', atMs: 2000, durationMs: 1000 },
  ];
  const { signal } = new AbortController();
  const loop = createFaultLoop({
    plan,
    nemeses,
    cluster,
    observer,
    recorder,
    signal,
    clock: time.clock,
  });
  return { outcome: await time.run(() => loop.run()), phases };
}

describe('a fault that the cluster must heal', () => {
  it('is healed again when no other fault is active', async () => {
    const { outcome, phases } = await play((active) =>
      active.includes('cut') ? Promise.reject(new Error('no quorum')) : Promise.resolve({}),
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
    const time = createSimulation();
    const node = { id: 'n1', isRunning: () => Promise.resolve(isRunning) };
    const loop = createFaultLoop({
      plan: [{ kind: 'kill', variant: 'one', draw: 1, atMs: 0, durationMs: 100 }],
      nemeses: new Map([['kill', nemesisOf('kill', () => Promise.reject(new Error('torn log')))]]),
      cluster: { ...cluster, nodes: [node] } as unknown as Cluster,
      observer,
      recorder: createRecorder(
        { append: () => undefined, flush: () => Promise.resolve() },
        time.clock,
        () => undefined,
      ),
      signal: new AbortController().signal,
      clock: time.clock,
    });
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
  const time = createSimulation();
  const recorder = createRecorder(
    { append: () => undefined, flush: () => Promise.resolve() },
    time.clock,
    () => undefined,
  );
  const common = { variant: 'one', draw: 1, durationMs: 1000 };
  let hasRoom = false;
  const late = nemesisOf('late', () => Promise.resolve({}));
  const loop = createFaultLoop({
    plan: [
      { ...common, kind: 'cut', atMs: 1000 },
      { ...common, kind: 'late', atMs: 1000 },
    ],
    nemeses: new Map([
      ['cut', nemesisOf('cut', () => Promise.resolve({}))],
      ['late', { ...late, choose: (...asked) => (hasRoom ? late.choose(...asked) : null) }],
    ]),
    cluster,
    observer,
    recorder,
    signal: new AbortController().signal,
    clock: time.clock,
  });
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
  const time = createSimulation();
  const phases: string[] = [];
  const recorder = createRecorder(
    { append: () => undefined, flush: () => Promise.resolve() },
    time.clock,
    ({ phase }) => phases.push(phase),
  );
  const common = { kind: 'flush', variant: 'one', draw: 1, durationMs: 5000 };
  const ended = new AbortController();
  const loop = createFaultLoop({
    plan: [
      { ...common, atMs: 1000 },
      { ...common, atMs: 2000 },
    ],
    nemeses: new Map([['flush', nemesisOf('flush', () => Promise.resolve({}))]]),
    cluster,
    observer,
    recorder,
    signal: ended.signal,
    clock: time.clock,
  });
  await time.run(async () => {
    const over = loop.run();
    await time.clock.sleep(4000);
    ended.abort();
    await over;
  });
  expect(phases).toEqual(['begin', 'active', 'heal', 'end']);
});

it('the time spent healing is counted, also while healing is in progress', async () => {
  const time = createSimulation();
  const { clock } = time;
  const common = { kind: 'slow', variant: 'one', draw: 1, durationMs: 1000 };
  const loop = createFaultLoop({
    plan: [0, 10_000].map((atMs) => ({ ...common, atMs })),
    nemeses: new Map([['slow', nemesisOf('slow', () => clock.sleep(3000).then(() => ({})))]]),
    recorder: createRecorder(
      { append: () => undefined, flush: () => Promise.resolve() },
      clock,
      () => undefined,
    ),
    cluster,
    observer,
    clock,
    signal: new AbortController().signal,
  });
  await time.run(async () => {
    const over = loop.run();
    await clock.sleep(3000);
    expect(loop.delayNs()).toBe(2e9);
    await over;
  });
  expect(loop.delayNs()).toBe(6e9);
});
