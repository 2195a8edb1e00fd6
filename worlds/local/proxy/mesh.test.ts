import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../core/testing/eventually.ts';
import { back, closePairs, connected, connectTo, openPair, forward } from './testing/pair.ts';

afterEach(closePairs);

describe('a cut', () => {
  it.each([
    ['forward', 'the initiator'],
    ['reverse', 'the target'],
  ])('of the %s link holds only the data of %s', async (direction) => {
    const { pair, near, far, heard, replies } = await connected();
    const [held, passed] = direction === 'forward' ? [heard, replies] : [replies, heard];
    await pair.mesh.apply([direction === 'forward' ? forward : back]);
    near.write('data');
    far.write('data');
    await eventually('the other direction', () => passed() === 'data');
    await eventually('data to be held', () => pair.mesh.counts.held > 0);
    expect(held()).toBe('');
    await pair.mesh.apply([]);
    await eventually('the held data', () => held() === 'data');
  });

  it.each([{ cut: [forward] }, { cut: [back] }, { cut: [forward, back] }])(
    'blocks new connections until the heal: $cut.length links',
    async ({ cut }) => {
      const pair = await openPair();
      await pair.mesh.apply(cut);
      const near = await connectTo(pair.dial);
      near.write('hello');
      await eventually('the attempt to be held', () => pair.mesh.counts.held > 0);
      expect(pair.arrivals).toEqual([]);
      near.write(' world');
      await pair.mesh.apply([]);
      await eventually('the greeting', () => pair.arrivals[0]?.text() === 'hello world');
    },
  );

  it('hides a connection attempt that was abandoned before the heal', async () => {
    const pair = await openPair();
    await pair.mesh.apply([forward]);
    const near = await connectTo(pair.dial);
    near.write('hello');
    near.end();
    await once(near.resume(), 'close');
    await pair.mesh.apply([]);
    const { heard, near: second } = await connected(pair);
    second.write('second');
    await eventually('the second', () => heard() === 'second');
    expect(pair.arrivals).toHaveLength(1);
  });

  it('holds a FIN until the heal', async () => {
    const { pair, near, far, heard } = await connected();
    let ended = false;
    far.on('end', () => (ended = true));
    await pair.mesh.apply([forward]);
    near.end('goodbye');
    await eventually('bytes and end to be held', () => pair.mesh.counts.held >= 2);
    expect([heard(), ended]).toEqual(['', false]);
    await pair.mesh.apply([]);
    await eventually('the end', () => ended);
    expect(heard()).toBe('goodbye');
  });

  it('holds a reset until the heal', async () => {
    const { pair, near, far } = await connected();
    await pair.mesh.apply([forward]);
    near.resetAndDestroy();
    await eventually('the reset to be held', () => pair.mesh.counts.held > 0);
    expect(far.destroyed).toBe(false);
    await pair.mesh.apply([]);
    await eventually('the reset', () => far.destroyed);
  });

  it('applies back pressure to a bulk sender, and delivers every byte after the heal', async () => {
    const { pair, near, far } = await connected();
    let arrivedBytes = 0;
    far.on('data', (bytes: Buffer) => (arrivedBytes += bytes.length));
    await pair.mesh.apply([forward]);
    const chunk = Buffer.alloc(64 * 1024, 'x');
    let sentBytes = 0;
    // Kernel buffers hold a few megabytes. An unbounded proxy would accept all 64.
    while (sentBytes < 64 * 1024 * 1024 && near.writableLength < 4 * chunk.length) {
      near.write(chunk);
      sentBytes += chunk.length;
      await new Promise(setImmediate);
    }
    expect(near.writableLength).toBeGreaterThan(0);
    expect(arrivedBytes).toBe(0);
    await pair.mesh.apply([]);
    await eventually('every byte', () => arrivedBytes === sentBytes);
  });

  it('can be repeated or replaced, and the last state applies', async () => {
    const pair = await openPair();
    for (const cut of [[forward], [forward], [back], [back, forward], [], [], [forward]]) {
      expect(await pair.mesh.apply(cut)).toMatchObject({ probes: 4, mechanism: 'proxy' });
    }
    await connectTo(pair.dial);
    await eventually('the attempt to be held', () => pair.mesh.counts.held > 0);
    expect(pair.arrivals).toEqual([]);
  });
});

describe('a healthy link', () => {
  it('keeps the other direction open after a FIN', async () => {
    const { near, far, heard, replies } = await connected();
    near.end('question');
    await eventually('the question', () => heard() === 'question');
    far.end('late reply');
    await eventually('the reply', () => replies() === 'late reply');
    await eventually('both ends to close', () => near.destroyed && far.destroyed);
  });

  it.each(['near', 'far'] as const)('forwards a reset of the %s end', async (resetEnd) => {
    const { near, far } = await connected();
    const [resetting, other] = resetEnd === 'near' ? [near, far] : [far, near];
    const reset = once(other, 'error') as Promise<[NodeJS.ErrnoException]>;
    resetting.resetAndDestroy();
    expect((await reset)[0].code).toBe('ECONNRESET');
  });

  it('resets the initiator if the target is not listening, and recovers once it is', async () => {
    const pair = await openPair();
    const { port } = pair.server.address() as { port: number };
    pair.server.close();
    const near = connect({ ...pair.dial });
    const [error] = (await once(near, 'error')) as [NodeJS.ErrnoException];
    expect(error.code).toBe('ECONNRESET');
    pair.server.listen(port, '127.0.0.1');
    await once(pair.server, 'listening');
    await connected(pair);
    expect(await pair.mesh.apply([])).toMatchObject({ probes: 4 });
  });

  it('counts nothing as held', async () => {
    const { pair, near, heard } = await connected();
    near.write('question');
    await eventually('the question', () => heard() === 'question');
    expect(pair.mesh.counts.held).toBe(0);
  });
});
