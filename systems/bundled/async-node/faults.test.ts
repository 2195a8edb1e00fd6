import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { healthyDisk } from '../../../core/cluster/cluster.ts';
import { defaultEnvironment, randomEnvironment } from '../../../worlds/simulator/environment.ts';
import { type ProbedNode, runNatively, runSimulated, simulateProbes } from './testing/cluster.ts';
import type { Probe } from './testing/probe.ts';

const seeds = [...Array(12).keys()];

describe('a start of a simulated node', () => {
  it('has fresh modules, no timers of the last one, and its log', async () => {
    await simulateProbes(async ({ n1, n2, sleep }) => {
      await n2.ask(({ env, memory }) => env.onMessage(() => (memory.hasMessage = true)));
      await n1.ask(async ({ env, memory }) => {
        memory.isOld = true;
        await env.log.append({ bytes: Uint8Array.of(0, 255) });
        setTimeout(() => env.send('n2', 'late'), 100);
      });
      await n1.losePower();
      await n1.boot();
      await sleep(1000);
      const probe: Probe = ({ env, memory }) => [
        memory,
        env.log.records.map((each) => [...(each as { bytes: Buffer }).bytes]),
      ];
      expect([await n1.ask(probe), await n2.ask(probe)]).toEqual([
        [{}, [[0, 255]]],
        [{}, []],
      ]);
    });
  });

  it('shows its own clock in Temporal, and one version of Node.js', async () => {
    const found = await simulateProbes(({ n1 }) =>
      n1.ask(() => [
        Temporal.Now.instant().epochMilliseconds - Date.now(),
        Temporal.Now.plainDateISO().toString() === new Date().toISOString().slice(0, 10),
        navigator.userAgent === `Node.js/${Number.parseInt(process.versions.node, 10)}`,
      ]),
    );
    expect(found).toEqual([0, true, true]);
  });

  it('takes all time and randomness from the seed', async () => {
    const draw = (seed: number) =>
      simulateProbes(
        ({ n1 }) =>
          n1.ask(({ require }) => [
            ...[
              Math.random(),
              crypto.randomUUID(),
              require('crypto').randomBytes(8).toString('hex'),
            ],
            ...[Date.now(), performance.now(), String(process.hrtime.bigint())],
          ]),
        { seed },
      ) as Promise<unknown[]>;
    const [first, again, other] = [await draw(1), await draw(1), await draw(2)];
    expect(again).toEqual(first);
    expect(other.filter((value, at) => value === first[at])).toEqual([]);
  });

  it('lives in UTC, on the simulated date', async () => {
    const result = await runSimulated(() => [
      new Intl.DateTimeFormat().format(),
      new Date(2020, 0, 2, 3).toString(),
      new Date().getHours(),
    ]);
    expect(result).toEqual([
      '1/15/2027',
      'Thu Jan 02 2020 03:00:00 GMT+0000 (Coordinated Universal Time)',
      8,
    ]);
  });

  it('shares the wall clock of the others, except during a clock fault', async () => {
    await simulateProbes(async ({ n1, n2 }) => {
      const read = async (node: ProbedNode) => (await node.ask(() => Date.now())) as number;
      const measureLead = async () => Math.round(((await read(n1)) - (await read(n2))) / 100) + 0;
      expect(await measureLead()).toBe(0);
      await n1.jumpClock(5000);
      expect(await measureLead()).toBe(50);
      await n1.setClockRate(1);
      expect(await measureLead()).toBe(0);
      expect(await n1.ask(() => performance.now() > 5000)).toBe(true);
    });
  });

  it('runs due timers before the messages that arrived during a pause', async () => {
    const inNode = await runNatively(({ env }) => {
      const timer = new Promise((resolve) => setTimeout(resolve, 1, 'timer'));
      const input = env.fs.stat('/').then(() => 'input');
      // The thread stands still until both are due.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      return Promise.race([timer, input]);
    });
    expect(inNode).toBe('timer');
    await simulateProbes(async ({ n1, n2, sleep }) => {
      await n1.ask(({ env, memory }) => {
        env.onMessage(() => (memory.first ??= 'message'));
        setTimeout(() => (memory.first ??= 'timer'), 100);
      });
      await n1.pause();
      await n2.ask(({ env }) => env.send('n1', 'early'));
      await sleep(200);
      await n1.resume();
      expect(await n1.ask(({ memory }) => memory.first)).toBe('timer');
    });
  });
});

describe('an error in a simulated node', () => {
  const crashes: Record<string, Probe> = {
    'a timer': ({ fail }) => void setTimeout(fail, 10),
    'a tick': ({ fail }) => process.nextTick(fail),
    'a microtask': ({ fail }) => queueMicrotask(fail),
    'a promise without a handler': ({ fail }) => void Promise.resolve().then(fail),
  };

  it.each(Object.entries(crashes))('crashes it from %s, with the source line', async (_, probe) => {
    await simulateProbes(async ({ cluster, n1, n2, sleep }) => {
      await n1.ask(probe);
      await sleep(50);
      expect([await n1.isRunning(), await n2.isRunning()]).toEqual([false, true]);
      expect(cluster.thrown?.[0]?.stack).toMatch(
        /^RangeError: out of luck\n.*\(probe\.node\.ts:16:\d+\)/,
      );
    });
  });

  it.each(Object.entries(crashes))(
    'reaches a listener of the process from %s',
    async (_, probe) => {
      await simulateProbes(async ({ n1, sleep }) => {
        await n1.ask(
          ({ memory }) => void process.on('uncaughtException', ({ name }) => (memory.name = name)),
        );
        await n1.ask(probe);
        await sleep(50);
        expect(await n1.ask(({ memory }) => memory.name)).toBe('RangeError');
      });
    },
  );

  it('leaves an operation indeterminate, unless it is a DefiniteFailure', async () => {
    await simulateProbes(async ({ n1 }) => {
      expect(await n1.ask(({ fail }) => fail())).toMatch(/^UNKNOWN .*out of luck$/);
      expect(await n1.logs()).toMatch(
        /a request failed: RangeError: out of luck\n.*probe\.node\.ts:16/,
      );
      const decline: Probe = ({ require }) => {
        throw new (require('dtest') as { DefiniteFailure: ErrorConstructor }).DefiniteFailure(
          'not the leader',
        );
      };
      expect(await n1.ask(decline)).toBe('REFUSED not the leader');
    });
  });

  it('rejects a message that JSON would change', async () => {
    const result = await runSimulated(({ env }) => env.send('n2', { peers: new Set() }));
    expect(result).toMatch(/expected JSON or a Uint8Array, got a Set$/);
  });
});

describe('a simulated node whose write fails on a full disk', () => {
  const stop = (probe: Probe) =>
    simulateProbes(async ({ cluster, n1, sleep }) => {
      await n1.setDiskFault({ ...healthyDisk, full: true });
      await n1.ask(probe);
      await sleep(50);
      expect(await n1.isRunning()).toBe(false);
      return { thrown: cluster.thrown, log: await n1.logs() };
    });

  const responses: Record<string, Probe> = {
    'leave the error uncaught': ({ env }) => void env.fs.writeFile('a', 'b'),
    'throw an error with that cause later': ({ env }) =>
      env.fs.writeFile('a', 'b').catch((cause: unknown) =>
        setTimeout(() => {
          throw new Error('cannot save', { cause });
        }, 10),
      ),
    'throw an error that quotes it': ({ env }) =>
      void env.fs.writeFile('a', 'b').catch((error: unknown) => {
        throw new Error(`cannot save: ${String(error)}`);
      }),
    'leave the error of a synchronous call uncaught': ({ syncFs }) =>
      void setImmediate(() => syncFs.writeFileSync('a', 'b')),
    'exit at once': ({ env }) => env.fs.writeFile('a', 'b').catch(() => process.exit(1)),
    'remove the file and exit': ({ env }) =>
      env.fs.writeFile('a', 'b').catch(() => env.fs.unlink('a').then(() => process.exit(1))),
    'exit from a listener for the error': ({ env }) => {
      process.on('unhandledRejection', () => process.exit(1));
      void env.fs.writeFile('a', 'b');
    },
  };
  it.each(Object.entries(responses))('may %s', async (_, probe) => {
    const { thrown, log } = await stop(probe);
    expect([thrown, log]).toEqual([[], expect.stringContaining('exited after a disk error')]);
  });

  const crashes: Record<string, Probe> = {
    'throws another error later': ({ env, fail }) =>
      env.fs.writeFile('a', 'b').catch(() => setTimeout(fail, 10)),
    'has a defect in its error handler': ({ env, fail }) =>
      void env.fs.writeFile('a', 'b').catch(fail),
    'exits after it has carried on': ({ env }) =>
      env.fs.writeFile('a', 'b').catch(() => setTimeout(() => process.exit(1), 10)),
    'leaves another file error uncaught': ({ env }) =>
      void env.fs.writeFile('a', 'b').catch(() => env.fs.readFile('missing')),
  };
  it.each(Object.entries(crashes))('crashes if it %s', async (_, probe) => {
    expect((await stop(probe)).thrown).toHaveLength(1);
  });
});

describe('a power failure', () => {
  const replace: Probe<string[]> = async ({ env: { fs } }, syncs) => {
    const syncDirectory = async () => (await fs.open('/')).sync();
    await fs.writeFile('data', 'old', { flush: true });
    await syncDirectory();
    await fs.writeFile('next', 'new', { flush: syncs.includes('file') });
    await fs.rename('next', 'data');
    if (syncs.includes('directory')) await syncDirectory();
  };

  const replaceSync: Probe<string[]> = ({ syncFs: fs }, syncs) => {
    fs.writeFileSync('data', 'old', { flush: true });
    fs.fsyncSync(fs.openSync('/', 'r'));
    fs.writeFileSync('next', 'new', { flush: syncs.includes('file') });
    fs.renameSync('next', 'data');
    if (syncs.includes('directory')) fs.fsyncSync(fs.openSync('/', 'r'));
  };

  async function listSurvivors(probe: Probe<string[]>, syncs: string[]): Promise<unknown[]> {
    const contents = new Set();
    for (const seed of seeds) {
      const content = await simulateProbes(
        async ({ n1 }) => {
          await n1.ask(probe, syncs);
          await n1.losePower();
          await n1.boot();
          return n1.ask(({ env }) => env.fs.readFile('data', 'utf8'));
        },
        { seed },
      );
      contents.add(content === 'old' || content === 'new' ? content : 'damaged');
    }
    return [...contents].sort();
  }

  it('can undo a rename if only another directory was synced', async () => {
    const syncOther: Probe<string[]> = ({ syncFs: fs }) => {
      fs.mkdirSync('other');
      fs.writeFileSync('data', 'old', { flush: true });
      fs.fsyncSync(fs.openSync('/', 'r'));
      fs.writeFileSync('next', 'new', { flush: true });
      fs.renameSync('next', 'data');
      fs.fsyncSync(fs.openSync('other', 'r'));
    };
    expect(await listSurvivors(syncOther, [])).toEqual(['new', 'old']);
  });

  it('can come between two synchronous calls, after which the program has no effect', async () => {
    await simulateProbes(async ({ cluster, n1, n2, sleep }) => {
      await n2.ask(({ env, memory }) =>
        env.onMessage((_, message) => (memory[message as string] = true)),
      );
      await n1.ask(replaceSync, ['file', 'directory']);
      await n1.failAfter('syncing', 1);
      const reply = await n1.ask(({ env, syncFs }) => {
        for (const text of ['first', 'second']) {
          env.send('n2', text);
          try {
            syncFs.writeFileSync('data', text, { flush: true });
          } catch {
            env.send('n2', 'caught');
          }
        }
        return 'acknowledged';
      });
      await n1.neverFail();
      await sleep(200);
      expect(reply).not.toBe('acknowledged');
      expect(await n1.ask(({ syncFs }) => syncFs.readFileSync('data', 'utf8'))).toBe('first');
      expect(await n2.ask(({ memory }) => memory)).toEqual({ first: true });
      expect(cluster.thrown).toEqual([]);
    });
  });

  it.each([
    ['promises', replace],
    ['synchronous calls', replaceSync],
  ])('keeps a file only if it and its directory were synced, with %s', async (_, probe) => {
    expect(await listSurvivors(probe, ['file', 'directory'])).toEqual(['new']);
    expect(await listSurvivors(probe, ['file'])).toEqual(['new', 'old']);
    expect(await listSurvivors(probe, ['directory'])).toContain('damaged');
  });
});

describe('a connection between simulated nodes', () => {
  const listen: Probe = ({ env, memory }) =>
    env.listen((connection) => {
      const seen: unknown[] = (memory.seen = []);
      connection.onData((data) => seen.push(data));
      connection.onClose((error) => seen.push(error?.message ?? 'closed'));
    });
  const connect: Probe = async ({ env, memory }) => {
    const connection = await env.connect('n2');
    memory.connection = connection;
    connection.onClose((error) => (memory.end = error?.message ?? 'closed'));
  };
  const send: Probe<string> = ({ memory }, text) =>
    (memory.connection as { send(text: string): void }).send(text);
  const getEnd: Probe = ({ memory }) => memory.end;
  const getSeen: Probe = ({ memory }) => memory.seen;

  it('delivers everything once and in order, on a network that does not', async () => {
    await fc.assert(
      fc.property(fc.nat(), async (seed) => {
        const network = {
          ...randomEnvironment(seed).network,
          loss: 0.2,
          duplication: 0.2,
          reordering: 0.3,
        };
        await simulateProbes(
          async ({ n1, n2, sleep }) => {
            await n2.ask(listen);
            await n1.ask(async ({ env }) => {
              const connection = await env.connect('n2');
              for (let count = 0; count < 30; count++) connection.send(String(count));
              connection.close();
            });
            await sleep(15_000);
            expect(await n2.ask(getSeen)).toEqual([...[...Array(30).keys()].map(String), 'closed']);
          },
          { seed, conditions: { ...defaultEnvironment, network } },
        );
      }),
      { numRuns: 15 },
    );
  });

  it('is refused if nothing listens, and times out if the machine is off', async () => {
    await simulateProbes(async ({ n1, n2 }) => {
      expect(await n1.ask(connect)).toMatch(/connect ECONNREFUSED n2$/);
      await n2.losePower();
      expect(await n1.ask(connect)).toMatch(/connect ETIMEDOUT n2$/);
    });
  });

  it('is closed or reset when the peer is killed', async () => {
    const ends = new Set();
    for (const seed of seeds) {
      await simulateProbes(
        async ({ n1, n2, sleep }) => {
          await n2.ask(listen);
          await n1.ask(connect);
          await n2.kill();
          await sleep(10);
          ends.add(await n1.ask(getEnd));
        },
        { seed },
      );
    }
    expect([...ends].sort()).toEqual(['closed', 'read ECONNRESET n2']);
  });

  it('stays half open after a power failure, until it is used', async () => {
    await simulateProbes(async ({ n1, n2, sleep }) => {
      await n2.ask(listen);
      await n1.ask(connect);
      await n2.losePower();
      await n2.boot();
      await sleep(60_000);
      expect(await n1.ask(getEnd)).toBeNull();
      await n1.ask(send, 'anyone there?');
      await sleep(10);
      expect(await n1.ask(getEnd)).toBe('read ECONNRESET n2');
    });
  });

  it('outlasts a short partition, but not a long one', async () => {
    await simulateProbes(async ({ cluster, n1, n2, sleep }) => {
      await n2.ask(listen);
      await n1.ask(connect);
      for (const cutMs of [3000, 20_000]) {
        await cluster.network.apply({ cut: [{ from: 'n1', to: 'n2' }] });
        await n1.ask(send, `within ${cutMs} ms`);
        await sleep(cutMs);
        await cluster.network.apply({ cut: [] });
        await sleep(2000);
      }
      expect([await n2.ask(getSeen), await n1.ask(getEnd)]).toEqual([
        ['within 3000 ms'],
        'read ETIMEDOUT n2',
      ]);
    });
  });
});
