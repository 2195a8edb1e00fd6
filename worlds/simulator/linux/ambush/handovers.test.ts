import { expect, it } from 'vitest';
import { rngOf } from '../../../../core/math/rng.ts';
import { createSimulation } from '../../virtual-time.ts';
import { Backlog } from '../network/backlog.ts';
import type { Flow } from '../network/ip.ts';
import { SlowParts } from '../slow-parts.ts';
import { Handovers } from './handovers.ts';

const electionMs = 100;
const change = { leaving: ['n1'], staying: ['n2'], joining: ['n3'], joinAfterMs: 10, bridgeMs: 0 };

/** Creates a quorum of three nodes, and n4 of another role. */
function setUp() {
  const time = createSimulation();
  const rng = rngOf(1);
  const backlog = new Backlog(time);
  const handovers = new Handovers({ time, rng, backlog, electionMs, seed: 1 });
  const crashes: string[] = [];
  const machines = ['n1', 'n2', 'n3', 'n4'].map((id) => ({
    id,
    slowParts: new SlowParts(time, rng),
    crash: () => void crashes.push(id),
    note: () => undefined,
    record: () => undefined,
    suspend: () => undefined,
    wake: () => undefined,
    getExit: () => undefined,
  }));
  const wait = (ms: number): void => {
    const untilNs = time.nowNs() + 1e6 * ms;
    time.after(1e6 * ms, () => undefined);
    while (time.nowNs() < untilNs) time.step();
  };
  const isDelivered = (from: string, to: string): boolean => {
    let hasArrived = false;
    const flow = { from: { node: from, hasLinkTo: () => true }, to: { node: to } };
    backlog.receive(flow as unknown as Flow, () => (hasArrived = true));
    return hasArrived;
  };
  /** Lists the pairs of nodes between which a packet is held, in either direction. */
  const listCuts = (): string[] =>
    machines.flatMap(({ id: one }, at) =>
      machines.slice(at + 1).flatMap(({ id: other }) => {
        expect(isDelivered(one, other)).toBe(isDelivered(other, one));
        return isDelivered(one, other) ? [] : `${one}-${other}`;
      }),
    );
  const sync = (at: number) => handovers.observe(machines[at]!, { kind: 'synced', name: '/log' });
  return { control: handovers.createControl(machines), machines, crashes, wait, listCuts, sync };
}

it('the joining node is reconnected after its delay, and other roles are never cut off', () => {
  const { control, wait, listCuts } = setUp();
  control.changeQuorum(change);
  expect(listCuts()).toEqual(['n1-n2', 'n1-n3', 'n2-n3']);
  wait(11);
  expect(listCuts()).toEqual(['n1-n2', 'n1-n3']);
  control.endHandovers();
  expect(listCuts()).toEqual([]);
});

it('the pivot reaches both sides for as long as it is a bridge', () => {
  const { control, wait, listCuts } = setUp();
  control.changeQuorum({ ...change, bridgeMs: 50 });
  wait(11);
  expect(listCuts()).toEqual(['n1-n3']);
  wait(40);
  expect(listCuts()).toEqual(['n1-n2', 'n1-n3']);
});

it('no cut returns after the end', () => {
  const { control, wait, listCuts } = setUp();
  control.changeQuorum({ ...change, bridgeMs: 50 });
  control.endHandovers();
  wait(100);
  expect(listCuts()).toEqual([]);
});

it.each([
  [0, ['n2', 'n2']],
  [5 * electionMs, ['n2']],
])('storage calls %d ms after a crash of the pivot lead to the crashes %j', (delayMs, expected) => {
  const { control, crashes, wait, sync } = setUp();
  control.changeQuorum(change);
  control.hitNode({ action: 'kill', node: 'n2', durationMs: 0, crashesAgainAfter: 2 });
  wait(delayMs);
  for (const at of [0, 2, 1, 1]) sync(at);
  expect(crashes).toEqual(['n2']);
  for (const at of [1, 1, 1]) sync(at);
  expect(crashes).toEqual(expected);
});

it('a hit at a moment waits for that event of its node, and comes once', () => {
  const { control, crashes, sync } = setUp();
  const hit = { action: 'kill', node: 'n3', durationMs: 0 } as const;
  control.changeQuorum(change);
  control.watchNode('n3', { event: 'synced', skipped: 1 }, () => control.hitNode(hit));
  for (const at of [1, 1, 2, 0]) sync(at);
  expect(crashes).toEqual([]);
  for (const at of [2, 2, 2]) sync(at);
  expect(crashes).toEqual(['n3']);
});

it.each(['is canceled', 'outlasts its fault'])('a hit that %s never comes', (how) => {
  const { control, crashes, sync } = setUp();
  const hit = { action: 'power', node: 'n2', durationMs: 0 } as const;
  const cancel = control.watchNode('n2', { event: 'synced', skipped: 0 }, () =>
    control.hitNode(hit),
  );
  if (how === 'is canceled') cancel();
  else control.endHandovers();
  sync(1);
  expect(crashes).toEqual([]);
});

it('a disk that hangs until a power loss does not hold the next process', () => {
  const { control, machines } = setUp();
  const stall = { part: 'sync', oneIn: 1, maxThreads: Infinity, durationMs: 300 } as const;
  control.hitNode({ ...stall, action: 'stall', node: 'n2' });
  expect(machines[1]!.slowParts.drawHoldMs('sync')).toBe(300);
  control.hitNode({ action: 'power', node: 'n2', durationMs: 0 });
  expect(machines[1]!.slowParts.drawHoldMs('sync')).toBe(0);
});
