// Each probe runs in real Node.js and in a simulated node, and must give the same result.
import { execa } from 'execa';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { expectSame, runNatively, runSimulated } from './testing/cluster.ts';
import type { Probe } from './testing/probe.ts';

/** TypeScript declares it only together with the DOM. */
declare const WebAssembly: {
  readonly Instance: new () => object;
  readonly Memory: new (limits: { initial: number }) => { readonly buffer: unknown };
  instantiate(bytes: object): Promise<{ instance: object }>;
};

/** Schedules a callback, which records its label and schedules those of its children. */
type Task = [how: 'tick' | 'promise' | 'microtask' | 'await' | 'immediate', children: Task[]];

describe('the event loop of a simulated node', () => {
  it('runs ticks, microtasks and immediates in the order of Node.js', async () => {
    const { task } = fc.letrec<{ task: Task }>((tie) => ({
      task: fc.tuple(
        fc.constantFrom('tick', 'promise', 'microtask', 'await', 'immediate'),
        fc.oneof({ maxDepth: 4 }, fc.constant<Task[]>([]), fc.array(tie('task'), { maxLength: 3 })),
      ),
    }));
    const probe: Probe<Task[]> = (_, tasks) =>
      new Promise((resolve) => {
        const seen: string[] = [];
        let pending = 0;
        const schedulers = {
          tick: (act: () => void) => process.nextTick(act),
          promise: (act: () => void) => Promise.resolve().then(act),
          microtask: queueMicrotask,
          await: async (act: () => void) => {
            await (async () => Promise.resolve())();
            act();
          },
          immediate: setImmediate,
        };
        const schedule = (all: Task[], prefix: string): void => {
          for (const [at, [how, children]] of all.entries()) {
            pending++;
            void schedulers[how](() => {
              seen.push(`${prefix}${at} ${how}`);
              schedule(children, `${prefix}${at}.`);
              if (--pending === 0) resolve(seen);
            });
          }
        };
        schedule(tasks, '');
      });
    await fc.assert(
      fc.property(fc.array(task, { minLength: 2, maxLength: 6 }), async (tasks) => {
        expect(await runSimulated(probe, tasks)).toEqual(await runNatively(probe, tasks));
      }),
      { numRuns: 40 },
    );
  });

  const rules: Record<string, Probe> = {
    'runs an immediate of an I/O callback before any timer': () =>
      Promise.race([
        new Promise((resolve) => setTimeout(resolve, 0, 'timer')),
        new Promise((resolve) => setImmediate(resolve, 'immediate')),
      ]),
    'runs equal timers in order, each with its ticks and microtasks': () =>
      new Promise((resolve) => {
        const seen: string[] = [];
        for (const name of ['a', 'b']) {
          setTimeout(() => {
            void Promise.resolve().then(() => seen.push(`${name} promise`));
            process.nextTick(() => seen.push(`${name} tick`));
            seen.push(name);
          }, 2);
        }
        setTimeout(resolve, 2, seen);
      }),
    'treats an invalid delay as 1 ms': () =>
      new Promise((resolve) => {
        const seen: unknown[] = [];
        for (const delay of [1, 0, undefined, 1.9])
          setTimeout(() => seen.push(String(delay)), delay);
        setTimeout(resolve, 1, seen);
      }),
    'does not run what was cleared, even in the same phase': () =>
      new Promise((resolve) => {
        const seen: string[] = [];
        setImmediate(() => clearImmediate(immediate));
        const immediate = setImmediate(() => seen.push('immediate'));
        setTimeout(() => clearTimeout(Number(timeout)), 1);
        const timeout = setTimeout(() => seen.push('timeout'), 1);
        setTimeout(() => {
          timeout.refresh();
          setTimeout(resolve, 1, seen);
        }, 1);
      }),
    'repeats an interval until it clears itself, and a timeout when it is refreshed': () =>
      new Promise((resolve) => {
        const counts = { interval: 0, timeout: 0 };
        const interval = setInterval(() => {
          if (++counts.interval < 3) return;
          clearInterval(interval);
          const timeout = setTimeout(
            () => (++counts.timeout < 3 ? timeout.refresh() : resolve(counts)),
            1,
          );
        }, 1);
      }),
    'runs timers by deadline, and a refreshed one after its equals': () =>
      new Promise((resolve) => {
        const seen: string[] = [];
        const late = setTimeout(() => seen.push('late'), 60_000);
        const [first] = ['a', 'b'].map((name) => setTimeout(() => seen.push(name), 1));
        first?.refresh();
        setTimeout(() => {
          clearTimeout(late);
          resolve(seen);
        }, 1);
      }),
    'repeats an interval after an equal timeout that its callback has started': () =>
      new Promise((resolve) => {
        const seen: string[] = [];
        const interval = setInterval(() => {
          if (seen.push('interval') === 1) setTimeout(() => seen.push('timeout'), 2);
          else {
            clearInterval(interval);
            resolve([...seen]);
          }
        }, 2);
      }),
    'stops an aborted interval whose consumer is slower': async ({ require }) => {
      const timers = require('timers/promises');
      const controller = new AbortController();
      let count = 0;
      try {
        for await (const _ of timers.setInterval(1, null, { signal: controller.signal })) {
          if (++count === 10) break;
          controller.abort();
          await timers.setTimeout(3);
        }
        return 'not stopped';
      } catch (error) {
        return [count, (error as Error).name];
      }
    },
    'does not run an immediate that was disposed': () =>
      new Promise((resolve) => {
        setImmediate(resolve, 'disposed')[Symbol.dispose]();
        setImmediate(resolve, 'kept');
      }),
    'lets time pass for a loop that reads a clock': () =>
      [Date.now, () => performance.now(), () => Number(process.hrtime.bigint()) / 1e6].map(
        (read) => {
          const endMs = read() + 2;
          for (let count = 0; count < 1e7; count++) if (read() >= endMs) return true;
          return false;
        },
      ),
    'lets timers and I/O through an endless chain of immediates': async ({ env }) => {
      let immediate: NodeJS.Immediate | undefined;
      const spin = (): void => void (immediate = setImmediate(spin));
      spin();
      await new Promise((resolve) => setTimeout(resolve, 1));
      const stats = await env.fs.stat('/');
      clearImmediate(immediate);
      return stats.isDirectory();
    },
    'calls back from I/O after the pending microtasks, and then runs its ticks first': async ({
      require,
    }) => {
      const starters: ((done: () => void) => void)[] = [
        (done) => require('zlib').gzip('a', done),
        (done) => require('crypto').randomBytes(1, done),
        (done) => require('fs').stat('/', done),
      ];
      const seen: string[] = [];
      for (const start of starters) {
        await new Promise<void>((resolve) => {
          start(() => {
            seen.push('callback');
            queueMicrotask(() => resolve(void seen.push('its microtask')));
            process.nextTick(() => seen.push('its tick'));
          });
          queueMicrotask(() => seen.push('microtask'));
        });
      }
      return seen;
    },
    'does not report a rejection that a later tick handles': async () => {
      const rejected = Promise.reject(new Error('handled'));
      await Promise.resolve();
      await new Promise((resolve) => process.nextTick(resolve));
      const message = await rejected.catch((error: unknown) => (error as Error).message);
      return new Promise((resolve) => setTimeout(resolve, 1, message));
    },
    'continues a promise whose handler is a built-in function': async ({ require }) => {
      const emitter = new (require('events'))();
      const text = Promise.resolve('aGk=').then(atob);
      // oxlint-disable-next-line typescript/unbound-method -- That is the case to test.
      const bytes = await text.then(Buffer.from);
      return [bytes.toString('hex'), await text.then(emitter.emit.bind(emitter, 'none'))];
    },
  };
  it.each(Object.entries(rules))('%s', (_, probe) => expectSame(probe));
});

describe('the modules and globals of a simulated node', () => {
  const probes: Record<string, Probe> = {
    'timers/promises and AbortSignal': async ({ require }) => {
      const timers = require('timers/promises');
      const seen: unknown[] = [await timers.setTimeout(1, 'a'), await timers.setImmediate('b')];
      for await (const value of timers.setInterval(1, 'c')) if (seen.push(value) === 4) break;
      const signal = AbortSignal.any([new AbortController().signal, AbortSignal.timeout(1)]);
      const error = (await timers
        .setTimeout(5000, '', { signal })
        .catch((each: unknown) => each)) as Error;
      const slept = await require('util').promisify(setTimeout)(1, 'd');
      return [
        ...seen,
        slept,
        error.name,
        (error.cause as Error).name,
        error.cause instanceof Error,
      ];
    },
    events: async ({ require }) => {
      const Emitter = require('events');
      function Old(this: object): void {
        Reflect.apply(Emitter, this, []);
      }
      require('util').inherits(Old, Emitter);
      const old = Reflect.construct(Old, []) as InstanceType<typeof Emitter>;
      setImmediate(() => old.emit('done', 1, 2));
      const done = await Emitter.once(old, 'done');
      const error = new Error('unheard');
      const thrown = await Promise.resolve()
        .then(() => old.emit('error', error))
        .catch((each: unknown) => each);
      return [done, old.listenerCount('error'), thrown === error, old instanceof Emitter];
    },
    stream: async ({ importStream }) => {
      const { Readable, Transform, Writable, pipeline } = (await importStream()).default;
      const run = (args: string[]) =>
        new Promise((resolve) => {
          const seen: string[] = [];
          const source = new Readable({
            objectMode: true,
            read: () => source.push(args.shift() ?? null),
          });
          const shout = new Transform({
            objectMode: true,
            transform: (word: string, _, done) =>
              done(word === '?' ? new Error('no word') : null, word.toUpperCase()),
          });
          const slowSink = new Writable({
            highWaterMark: 1,
            write: (chunk, _, done) => setTimeout(() => done(void seen.push(String(chunk))), 1),
          });
          pipeline(source, shout, slowSink, (error) => resolve(error?.message ?? seen));
        });
      return [await run(['a', 'b', 'c']), await run(['?'])];
    },
    EventTarget: () => {
      const target = new EventTarget();
      const seen: unknown[] = [];
      target.addEventListener('x', (event) => seen.push((event as CustomEvent).detail), {
        once: true,
      });
      target.addEventListener('x', { handleEvent: (event) => event.preventDefault() });
      const send = (detail: number) =>
        target.dispatchEvent(new CustomEvent('x', { detail, cancelable: true }));
      return [send(1), send(2), seen];
    },
    structuredClone: () => {
      const shared = { bytes: Uint16Array.of(1, 300), at: new Date(5) };
      const copy = structuredClone({ map: new Map([[1, shared]]), set: new Set([shared]), shared });
      const { bytes, at } = copy.shared;
      const isShared = copy.map.get(1) === copy.shared && copy.set.has(copy.shared);
      return [isShared, copy.shared === shared, copy.map instanceof Map, [...bytes], at.getTime()];
    },
    'Buffer, and errors of built-in functions': () => {
      const bytes = Buffer.concat([Buffer.from('é'), new TextEncoder().encode('x')]);
      try {
        return new URL('no scheme');
      } catch (error) {
        const kinds = [
          error instanceof TypeError,
          error instanceof Error,
          error instanceof RangeError,
        ];
        return [bytes.toString('hex'), bytes instanceof Buffer, bytes instanceof Uint8Array, kinds];
      }
    },
    'the cause of a cloned error': () => {
      const cause = { term: 3 };
      const copy = structuredClone(new Error('deposed', { cause }));
      return [copy.cause, copy.cause === cause, Object.keys(copy)];
    },
    'values of one context': ({ require }) => {
      const all = new URLSearchParams('a=1&a=2').getAll('a');
      const { isDeepStrictEqual } = require('util');
      const assertEqual: (one: unknown, other: unknown) => void =
        require('assert/strict').deepEqual;
      assertEqual(Buffer.of(1).toJSON(), { type: 'Buffer', data: [1] });
      return [
        [Buffer.alloc(1) instanceof Object, URL instanceof Function, all instanceof Array],
        [all instanceof class extends Array {}, Object.create(null) instanceof Object],
        new WebAssembly.Memory({ initial: 1 }).buffer instanceof ArrayBuffer,
        [['1', '2'], ['1', 2], { 0: '1', 1: '2' }].map((other) =>
          isDeepStrictEqual({ all }, { all: other }),
        ),
      ];
    },
    'the pure helpers of net': ({ require }) => {
      const { isIP, isIPv4, isIPv6, BlockList } = require('net');
      const list = new BlockList();
      list.addSubnet('10.0.0.0', 8);
      return ['10.0.0.1', '::1', 'n1'].map((host) => [
        isIP(host),
        isIPv4(host),
        isIPv6(host),
        list.check(host),
      ]);
    },
    'crypto and zlib': async ({ require }) => {
      const { createHash, randomBytes, randomInt } = require('crypto');
      const zlib = require('zlib');
      const zipped = await require('util').promisify(zlib.gzip)('text');
      return [
        createHash('sha1').update('a').copy().update('b').digest('hex'),
        Buffer.from(await crypto.subtle.digest('SHA-256', zipped.subarray(0, 2))).toString('hex'),
        zlib.gunzipSync(zipped).toString(),
        [randomBytes(3).length, randomInt(4, 5), crypto.randomUUID().replace(/[^-]/g, '.')],
      ];
    },
    'the means by which Lodash finds util.types': () => {
      const binding = Reflect.get(process, 'binding') as ((name: string) => object) | undefined;
      return typeof (binding?.call(process, 'util') ?? {});
    },
    WebAssembly: async () => {
      const { instance } = await WebAssembly.instantiate(
        Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0),
      );
      return instance instanceof WebAssembly.Instance;
    },
    ws: async ({ require, hostName }) => {
      const { WebSocket, WebSocketServer } = require('ws');
      const once = require('events').once.bind(null);
      const server = new WebSocketServer({ host: hostName, port: 0 });
      await once(server, 'listening');
      const url = `ws://${hostName}:${(server.address() as { port: number }).port}/a?b`;
      const seen: unknown[] = [];
      server.on('connection', (socket, request) => {
        const { token, upgrade, 'sec-websocket-key': key } = request.headers;
        socket.send([request.method, request.url, token, upgrade, key?.length].join());
        socket.on('message', (data, binary) => socket.send(data, { binary }));
      });
      const client = new WebSocket(url, { headers: { Token: 't' } });
      client.onmessage = ({ data }) =>
        seen.push(typeof data === 'string' ? data : [...(data as Buffer)]);
      await once(client, 'open');
      client.send('é');
      client.send(Uint8Array.of(1, 2));
      client.ping('p');
      seen.push(String(await once(client, 'pong')));
      client.close(4000, 'bye');
      seen.push(client.readyState, String(await once(client, 'close')));
      const second = new WebSocket(url);
      await once(second, 'open');
      for (const each of server.clients) each.terminate();
      seen.push(String(await once(second, 'close')));
      await new Promise((resolve) => server.close(resolve));
      const refused = new WebSocket(url);
      refused.on('error', () => seen.push('error'));
      seen.push(await new Promise((resolve) => refused.on('close', resolve)));
      // Only the order of the pong among the messages is open.
      return seen.map(String).sort();
    },
    fetch: async ({ serve }) => {
      const origin = await serve(async (request) => {
        const { pathname } = new URL(request.url);
        if (pathname === '/never') await new Promise(() => undefined);
        if (pathname === '/empty') return new Response(null, { status: 204 });
        const echo = [request.method, request.headers.get('content-type'), await request.text()];
        return Response.json(echo, { status: 409, headers: { 'X-Term': '3' } });
      });
      const response = await fetch(`${origin}/echo`, { method: 'PUT', body: 'é' });
      const late = fetch(`${origin}/never`, { signal: AbortSignal.timeout(20) }).catch(
        (error: unknown) => (error as Error).name,
      );
      return [
        [response.ok, response.status, response.headers.get('x-term'), await response.json()],
        await (await fetch(`${origin}/empty`)).text(),
        await late,
        [response.url === `${origin}/echo`, response.redirected, new Response().url],
      ];
    },
  };
  it.each(Object.entries(probes))('have %s', (_, probe) => expectSame(probe));

  it('accept `new` for every function that does in Node.js', async () => {
    const listConstructors: Probe<Record<string, string[]> | null> = ({ require }, names) => {
      const modules = 'assert buffer crypto events net os path querystring timers url util zlib';
      const owners: Record<string, object> = {
        ...Object.fromEntries(modules.split(' ').map((name) => [name, require(name) as object])),
        Buffer,
        globals: { setTimeout, clearTimeout, setImmediate, queueMicrotask, structuredClone, atob },
      };
      const lists = Object.entries(owners).map(([owner, members]) => {
        const isConstructor = (name: string): boolean => {
          try {
            return Boolean(Reflect.construct(Object, [], Reflect.get(members, name) as never));
          } catch {
            return false;
          }
        };
        return [owner, (names?.[owner] ?? Object.keys(members)).filter(isConstructor)] as const;
      });
      return Object.fromEntries(lists);
    };
    const expected = (await runNatively(listConstructors, null)) as Record<string, string[]>;
    expect(expected.Buffer).toContain('allocUnsafeSlow');
    expect(await runSimulated(listConstructors, expected)).toEqual(expected);
  });

  it('include every global of Node.js, if only to refuse it', async () => {
    // A script from standard input would also have the modules as globals.
    const script = 'console.log(Object.getOwnPropertyNames(globalThis).join())';
    const source = `data:text/javascript,${script}`;
    const { stdout } = await execa(process.execPath, ['--import', source, '/dev/null']);
    // Older versions of Node.js have no web storage, so libraries look for it before they use it.
    const names = stdout.split(',').filter((name) => !name.endsWith('Storage'));
    expect(names).toContain('structuredClone');
    const probe: Probe<string[]> = (_, all) => all.filter((name) => !(name in globalThis));
    expect(await runSimulated(probe, names)).toEqual([]);
  });
});
