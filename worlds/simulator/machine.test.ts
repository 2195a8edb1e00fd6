import { describe, expect, it } from 'vitest';
import { defineKillPoints } from '../../core/protocol/coverage-point.ts';
import { rngOf } from '../../core/math/rng.ts';
import { type SingleState, single } from '../../bundled/server/testing/single.ts';
import type { RespConnection } from '../../core/wire/resp-connection.ts';
import { defaultEnvironment } from './environment.ts';
import { type Machine, createMachine } from './machine.ts';
import { createCopyingCodec } from './message-codec.ts';
import { createNodeConnections } from './node-connections.ts';
import { type Simulation, createSimulation } from './virtual-time.ts';

interface Bench {
  readonly time: Simulation;
  readonly own: Machine;
  readonly sent: { readonly to: string; readonly atMs: number }[];
  readonly dial: () => Promise<RespConnection>;
  /** Returns the value in the running process, or null. */
  readonly get: (key: string) => string | null;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Runs SET and returns its result. */
async function set(line: RespConnection, key: string, value: string, timeoutMs = 500) {
  const answer = await line.ask([['SET', key, value]], timeoutMs);
  return answer.kind === 'lost' ? answer.error : JSON.stringify(answer.replies);
}

/** Creates a booted machine with a durable store that sends its writes to a peer. */
async function booted(work: (bench: Bench) => Promise<void>, syncMs = 2): Promise<void> {
  const time = createSimulation();
  const sent: Bench['sent'] = [];
  const own = createMachine({
    id: 'n1',
    nodes: ['n1', 'n2'],
    simulation: time,
    protocol: single,
    rng: rngOf(1),
    conditions: { ...defaultEnvironment, disk: { syncMs: [syncMs, syncMs], segmentBytes: 300 } },
    settings: { gossip: 'on' },
    codec: createCopyingCodec(),
    send: (to) => void sent.push({ to, atMs: time.nowNs() / 1e6 }),
    connections: createNodeConnections({
      time,
      transmit: () => undefined,
      announce: () => undefined,
    }),
    onTurn: () => undefined,
    onDeath: () => undefined,
    moments: defineKillPoints<SingleState>({ late: ({ ticks }) => ticks > 5 }),
  });
  const dial = (): Promise<RespConnection> => own.dial(1000);
  await time.run(async () => {
    await own.start();
    await time.clock.sleep(100);
    await work({
      time,
      own,
      sent,
      dial,
      get: (key) => (own.protocolState() as SingleState | undefined)?.values.get(key) ?? null,
      sleep: (ms) => time.clock.sleep(ms),
    });
    await own.kill();
  });
}

const ok = '[{"kind":"status","text":"OK"}]';

describe('a machine', () => {
  it('acknowledges durable writes, and keeps them after a kill and a power loss', () =>
    booted(async ({ own, dial, get, sleep }) => {
      expect(await set(await dial(), 'a', '1')).toBe(ok);
      for (const stop of [() => own.kill(), () => own.losePower()]) {
        await stop();
        expect(await own.isRunning()).toBe(false);
        await own.start();
        await sleep(100);
        expect(get('a')).toBe('1');
      }
      expect((await own.inspect()).counters?.walPersists).toBe(0);
    }));

  it('disconnects clients on exit, and refuses connections until it restarts', () =>
    booted(async ({ own, dial }) => {
      const line = await dial();
      const answer = set(line, 'a', '1');
      await own.kill();
      expect(await answer).toBe('the server closed the connection');
      expect(line.isOpen()).toBe(false);
      await expect(dial()).rejects.toThrow('connection refused');
    }));

  it('defers all work while paused, and does it on resume', () =>
    booted(async ({ own, dial, get, sleep }) => {
      const line = await dial();
      await own.pause();
      const answer = set(line, 'a', '1', 2000);
      await sleep(1000);
      expect(get('a')).toBeNull();
      await expect(own.inspect()).rejects.toThrow('no answer');
      const { ticks } = own.protocolState() as SingleState;
      await own.resume();
      expect(await answer).toBe(ok);
      expect((own.protocolState() as SingleState).ticks).toBeLessThan(ticks + 3);
    }));

  it('never matches a late reply to a later request', () =>
    booted(async ({ own, dial, sleep }) => {
      const line = await dial();
      await own.pause();
      expect(await set(line, 'a', '1', 50)).toBe('no reply within 50 ms');
      expect(line.isOpen()).toBe(false);
      await own.resume();
      const next = await dial();
      expect(await set(next, 'b', '2')).toBe(ok);
      await sleep(1000);
      expect(next.isOpen()).toBe(true);
    }));

  it('ignores the timers and disk callbacks of an earlier incarnation', () =>
    booted(async ({ own, dial, sent, sleep }) => {
      void set(await dial(), 'a', '1');
      await sleep(2);
      // The write is in flight, so effects that wait for it must never be sent.
      await own.kill();
      await own.start();
      await sleep(1000);
      expect(sent).toEqual([]);
      const { ticks } = own.protocolState() as SingleState;
      await sleep(1000);
      expect((own.protocolState() as SingleState).ticks - ticks).toBeLessThanOrEqual(21);
    }, 20));

  it('restarts without unsynced data when power fails after a send', () =>
    booted(async ({ own, dial, get, sent, sleep }) => {
      // A reply is sent while the next write waits for the disk.
      await own.failAfter('sending', 1);
      const lines = await Promise.all([dial(), dial()]);
      const answers = lines.map((line, at) => sleep(3 * at).then(() => set(line, `key${at}`, 'x')));
      const [, second] = await Promise.all(answers);
      expect(second).toBe('the server closed the connection');
      await own.neverFail();
      await sleep(100);
      expect(await own.isRunning()).toBe(true);
      expect(get('key0')).toBe('x');
      // The dead process has sent nothing since.
      expect(sent.length).toBeLessThanOrEqual(1);
    }, 5));

  it('restarts with the synced data when power fails after a sync', () =>
    booted(async ({ own, dial, get, sleep }) => {
      await own.failAfter('syncing', 1);
      const line = await dial();
      await set(line, 'key', 'x');
      await sleep(1);
      expect(line.isOpen()).toBe(false);
      await own.neverFail();
      await sleep(100);
      expect(await own.isRunning()).toBe(true);
      expect(get('key')).toBe('x');
    }, 5));

  it('loses power once at the awaited coverage point, and restarts', () =>
    booted(async ({ own, sleep }) => {
      expect(own.moments).toEqual(['late']);
      await expect(own.failWhen('never heard of')).rejects.toThrow('never heard of');
      const ticks = (): number => (own.protocolState() as SingleState).ticks;
      await own.failWhen('late');
      const before = await own.logs();
      await sleep(5000);
      expect((await own.logs()).slice(before.length).match(/lost power/gu)).toHaveLength(1);
      expect(ticks()).toBeGreaterThan(5);
    }));

  it('gives each client an independent random stream', async () => {
    const momentsOf = async (others: number): Promise<readonly number[]> => {
      const moments: number[] = [];
      await booted(async ({ own, time }) => {
        for (let other = 0; other < others; other++) await own.dial(1000, `other ${other}`);
        const beganNs = time.nowNs();
        const line = await own.dial(1000, 'n');
        moments.push(time.nowNs() - beganNs);
        await set(line, 'a', '1');
        moments.push(time.nowNs() - beganNs);
      });
      return moments;
    };
    expect(await momentsOf(2)).toEqual(await momentsOf(0));
  });

  it('refuses to start after a bit flip, or starts with less data', () =>
    booted(async ({ own, dial, sleep }) => {
      const line = await dial();
      for (let at = 0; at < 20; at++) expect(await set(line, `k${at}`, 'value')).toBe(ok);
      await own.kill();
      expect(await own.flipBit()).toBe(true);
      await own.start();
      await sleep(200);
      expect(await own.isRunning()).toBe(false);
      expect(await own.logs()).toMatch(/at offset \d+/);
      await own.wipeDisk();
      await own.start();
      await sleep(200);
      expect((own.protocolState() as SingleState).values.size).toBe(0);
    }));

  it('uses its local clock', () =>
    booted(async ({ own, sleep }) => {
      await sleep(1000);
      const { ticks } = own.protocolState() as SingleState;
      await own.setClockRate(2);
      await sleep(1000);
      expect((own.protocolState() as SingleState).ticks - ticks).toBeGreaterThan(30);
    }));
});
