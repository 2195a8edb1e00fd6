import { afterAll, describe, expect, it } from 'vitest';
import type { Op } from '../../../core/history/event.ts';
import { program } from './program.ts';
import { createProgramPool } from './program-client.ts';
import { createClientOptions } from '../testing/loopback.ts';
import { createManualClock } from '../testing/manual-clock.ts';

const directory = `${import.meta.dirname}/..`;
const odd = program([process.execPath, 'testing/odd-client.ts']);
const pool = createProgramPool(odd, directory);
afterAll(() => pool.close());

const options = createClientOptions(1);
const write = (key: string): Op => ({ op: 'write', key, value: 7 });
const read = (key: string): Op => ({ op: 'read', key, value: null });

describe('a client program', () => {
  it.each([
    [write('echo'), { phase: 'ok', value: 7 }],
    [write('refuse'), { phase: 'fail', reason: 'refused', error: 'no leader' }],
    [write('doubt'), { phase: 'info', reason: 'unclear', error: 'who knows' }],
    [read('doubt'), { phase: 'fail', reason: 'unclear', error: 'who knows' }],
    [
      { op: 'cas', key: 'mismatch', value: [1, 2] },
      { phase: 'fail', reason: 'mismatch' },
    ],
    [write('babble'), { phase: 'info', reason: 'unclear' }],
    [read('"ok":18446744073709551615'), { phase: 'ok', value: '18446744073709551615' }],
    [write('"ok":null,"notDone":null,"unknown":""'), { phase: 'ok' }],
    [write('"ok":null,"notDone":"full"'), { phase: 'fail', error: 'full' }],
    [write('"ok":null,"unknown":"slow"'), { phase: 'info', error: 'slow' }],
    [write('"ok":false'), { phase: 'info', reason: 'unclear' }],
    [read('"ok":null,"error":"no leader"'), { phase: 'fail', reason: 'unclear' }],
    [
      write('refuse'),
      {
        raw: {
          request: expect.stringContaining('"op":"write","key":"refuse"') as string,
          response: expect.stringContaining('"notDone":"no leader"') as string,
        },
      },
    ],
    [write('die'), { phase: 'info', reason: 'disconnected' }],
  ])('given %j returns %j', async (op, outcome) => {
    await using client = await pool.connect(options);
    expect(await client.invoke(op)).toMatchObject(outcome);
  });

  it('is reused if it has no pending request, and is killed otherwise', async () => {
    const clock = createManualClock();
    const own = createProgramPool(odd, directory);
    const pidOf = async (isHeld = false): Promise<unknown> => {
      await using client = await own.connect({ ...options, clock });
      const outcome = await client.invoke(read('echo'));
      const held = isHeld ? client.invoke(write('hold')) : undefined;
      clock.fireTimers();
      await held;
      return outcome.phase === 'ok' && outcome.value;
    };
    const first = await pidOf();
    expect(await pidOf(true)).toEqual(first);
    expect(await pidOf()).not.toEqual(first);
    own.close();
  });

  it('outlives a deadline that passes while it starts', async () => {
    const own = createProgramPool(odd, directory);
    const deadline = new AbortController();
    const early = own.query('status {}', { ...options, signal: deadline.signal });
    deadline.abort(new Error('too late'));
    await expect(early).rejects.toThrow('too late');
    const client = await own.connect(options);
    // The first request that a new program sees has the ID 0.
    expect((await client.invoke(read('echo'))).raw?.request).toContain('"id":2');
    await client[Symbol.asyncDispose]();
    own.close();
  });

  it.each([
    [['no-such-program'], /no-such-program could not be started: .*ENOENT/],
    [[process.execPath, '-e', 'console.error("no library"); process.exit(2)'], /\(2\).*no library/],
  ])('that cannot start reports why: %j', async (command, words) => {
    await expect(createProgramPool(program(command), directory).connect(options)).rejects.toThrow(
      words,
    );
  });
});
