import { once } from 'node:events';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { LinkImpairments } from '../../../core/cluster/cluster.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { type Pair, back, closePairs, connected, openPair, forward } from './testing/pair.ts';

afterEach(closePairs);

const none = { loss: 0, duplication: 0, slowMs: 0 };

const impairForward = ({ mesh }: Pair, some: Partial<LinkImpairments>) =>
  mesh.impair([{ ...forward, ...none, ...some }]);

/** Much longer than any test waits. */
const hourMs = 3_600_000;

async function arrivalMs(from: Socket, text: string, heard: () => string): Promise<number> {
  const startedMs = performance.now();
  from.write(text);
  await eventually('what was sent', () => heard().endsWith(text));
  return performance.now() - startedMs;
}

describe('an impaired link', () => {
  it('delays data in its direction, but not the replies', async () => {
    const { pair, near, far, heard, replies } = await connected();
    await impairForward(pair, { delayMs: 80, slowMs: 20 });
    expect(await arrivalMs(near, 'question', heard)).toBeGreaterThanOrEqual(80);
    await impairForward(pair, { delayMs: hourMs });
    near.write('late');
    await arrivalMs(far, 'reply', replies);
    expect(heard()).toBe('question');
    expect(pair.mesh.counts.delayed).toBeGreaterThanOrEqual(2);
  });

  it('returns to full speed after the heal, without data loss', async () => {
    const { pair, near, heard } = await connected();
    await impairForward(pair, { delayMs: hourMs });
    near.write('first ');
    await eventually('a delay', () => pair.mesh.counts.delayed > 0);
    expect(await pair.mesh.impair([])).toMatchObject({ probes: 4 });
    await arrivalMs(near, 'second', heard);
    expect(heard()).toBe('first second');
  });

  it('limits bandwidth across all its connections', async () => {
    const pair = await openPair();
    const both = [await connected(pair), await connected(pair)];
    await impairForward(pair, { bytesPerSecond: 100_000 });
    const text = 'x'.repeat(10_000);
    const startedMs = performance.now();
    await Promise.all(both.map(({ near, heard }) => arrivalMs(near, text, heard)));
    // 20 kB at 100 kB/s.
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(199);
  });

  it('delivers a few bytes at a time', async () => {
    const { pair, near, heard } = await connected();
    await impairForward(pair, { pieceBytes: 7, bytesPerSecond: 100 });
    // Full delivery would take over five minutes, so even a very slow machine sees only a part.
    const text = 'x'.repeat(7 * 4500);
    near.write(text);
    await eventually('a piece', () => heard() !== '');
    expect([heard().length % 7, heard().length < text.length]).toEqual([0, true]);
    await pair.mesh.impair([]);
    await eventually('the rest', () => heard() === text);
  });

  it('resets an active connection at both ends, and accepts the next one', async () => {
    const { pair, near, far } = await connected();
    await impairForward(pair, { resets: 1 });
    const resets = [near, far].map((end) => once(end, 'error'));
    near.write('question');
    for (const [error] of await Promise.all(resets)) {
      expect(error).toMatchObject({ code: 'ECONNRESET' });
    }
    expect(pair.mesh.counts.resets).toBe(1);
    await pair.mesh.impair([]);
    const next = await connected(pair);
    await arrivalMs(next.near, 'again', next.heard);
  });

  it.each([
    ['without delivering the message', { closes: 1 }, ''],
    ['after delivering a message', { idleCloses: 1 }, 'message'],
  ])('closes a connection at both ends %s', async (_, impairments, delivered) => {
    const { pair, near, far, heard } = await connected();
    await impairForward(pair, impairments);
    const ends = [near, far].map((end) => once(end, 'end'));
    near.write('message');
    await Promise.all(ends);
    expect([heard(), pair.mesh.counts.resets]).toEqual([delivered, 1]);
  });

  it('can lag increasingly, and then stall until the heal', async () => {
    const { pair, near, far, heard, replies } = await connected();
    await pair.mesh.impair([
      { ...forward, ...none, backlog: 1 },
      { ...back, ...none, loss: 1, afterMs: 1 },
    ]);
    await arrivalMs(near, 'question', heard);
    await eventually('a reply to be held', () => {
      far.write('.');
      return pair.mesh.counts.held > 0;
    });
    const before = replies();
    await pair.mesh.impair([]);
    await eventually('the replies', () => replies().length > before.length);
  });

  it('delivers nothing while cut, and is still impaired after the cut is healed', async () => {
    const { pair, near, heard } = await connected();
    await impairForward(pair, { delayMs: 5 });
    near.write('question');
    await pair.mesh.apply([forward]);
    const known = heard();
    await eventually('it to be held', () => known !== '' || pair.mesh.counts.held > 0);
    expect(heard()).toBe(known);
    await pair.mesh.apply([]);
    await eventually('the question', () => heard() === 'question');
    expect(await arrivalMs(near, '?', heard)).toBeGreaterThanOrEqual(5);
  });
});

describe('a link with a distance', () => {
  const setRtt = ({ mesh }: Pair, rttMs: number) =>
    mesh.distances.set([forward, back].map((link) => ({ ...link, rttMs })));

  it('adds a fault to it, returns to it, and counts only the fault', async () => {
    const { pair, near, heard } = await connected();
    await setRtt(pair, 100);
    await impairForward(pair, { delayMs: 50 });
    expect(await arrivalMs(near, 'slow', heard)).toBeGreaterThanOrEqual(100);
    await pair.mesh.impair([]);
    expect(await arrivalMs(near, 'healed', heard)).toBeGreaterThanOrEqual(50);
    expect((await pair.mesh.distances.measureMs([forward]))[0]).toBeGreaterThanOrEqual(100);
    expect(pair.mesh.counts.delayed).toBe(1);
  });

  it('verifies a cut without waiting for the distance', async () => {
    const pair = await openPair();
    await setRtt(pair, hourMs);
    expect(await pair.mesh.apply([forward])).toMatchObject({ probes: 4 });
  });
});
