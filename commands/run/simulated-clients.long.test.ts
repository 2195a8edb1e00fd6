import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { isFaultEvent } from '../../core/history/event.ts';
import { messageOf } from '../../core/failure.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { createStoreProject } from '../testing/simulated-clients.ts';

const project = createStoreProject();
const isUnsupported = whyMachineUnsupported() !== null;
const { resolve } = createRequire(import.meta.url);

afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(isUnsupported)('a simulated client of functions', () => {
  it('shares its variables with the hooks of roles and of faults', async () => {
    const system = project.writeSystem(
      `import assert from 'node:assert';
      import { defineNemesis, http } from 'dtest';
      let leader: string | undefined;
      const seen = new Set<string>();
      const note = (hook: string) => void (seen.has(hook) || console.log([...seen.add(hook)].length, hook));
      const onFirst = (work) => (args, { nodes: [{ url }], signal }) => work(args, { url, signal });`,
      `nodes: 3,
      asksAllNodes: true,
      roles: { store: { nodes: 3, afterStart: () => note('afterStart'), ready: () => note('ready') } },
      setup: async ([first], { sleep }) => { await sleep(10); await first.request('GET /kv/a'); leader = first.id; },
      leader: () => leader,
      transfer: ({ to }) => { leader = to.id; note('transfer'); },
      membership: { remove: (node, { targets }) => assert(targets.includes(node)), add: () => note('add') },
      nemeses: [defineNemesis({
        name: 'freeze', targets: 'one', uses: ['pause', 'cut'],
        async inject({ nodes, targets: [target], findLeader, cut, rng }) {
          assert(nodes.includes(await findLeader()) && typeof http === 'function');
          await cut([{ from: target, to: rng.pick(nodes.filter((node) => node !== target)) }]);
          await target.pause();
          return { frozen: target.id };
        },
        heal: () => note('heal'),
      })],
      client: { read: onFirst(get), write: onFirst(put) },`,
    );
    const options = { system, nemesis: 'transfer,membership,freeze', time: '10s' };
    const { events, log } = await project.simulateTwice(options);
    const faults = events.filter(isFaultEvent);
    expect(faults.filter(({ phase }) => phase === 'failed')).toEqual([]);
    expect(JSON.stringify(faults)).toMatch(/"frozen":"n\d"/);
    expect(log).toMatch(/\| 5 \w+\n/);
  });

  it('runs the steps of a transaction in its async context, with their own errors', async () => {
    const system = project.writeSystem(
      `import { AsyncLocalStorage } from 'node:async_hooks';
      class Conflict extends Error {}
      const pending = new AsyncLocalStorage<Map<string, unknown>>();
      let previous: Promise<unknown> = Promise.resolve();
      async function transact(steps, node) {
        const writes = new Map();
        await pending.run(writes, steps).catch((error) => {
          throw new Error(error instanceof Conflict ? 'a conflict' : 'another error');
        });
        for (const [key, value] of writes) await put({ key, value }, node);
      }`,
      `client: {
        read: (args, node) => pending.getStore()?.get(args.key) ?? get(args, node),
        write({ key, value }) {
          if (Math.random() < 0.05) throw new Conflict();
          pending.getStore().set(key, value);
        },
        transaction: (steps, node) => (previous = previous.catch(() => null).then(() => transact(steps, node))),
      },`,
    );
    const { valid, reason, read } = await project.run({ system, workload: 'bank', time: '4s' });
    expect(valid, reason).toBe('valid');
    expect(read('history.jsonl')).toContain('"reason":"refused","error":"a conflict"');
  });

  it('has deadlines in virtual time, and survives an uncaught error', async () => {
    const system = project.writeSystem(
      `import { once } from 'node:events';
      import { DefiniteFailure } from 'dtest';
      let writes = 0;
      const never = new Promise(() => undefined);
      const troubles = [
        () => never,
        (signal) => once(signal, 'abort').then(() => Promise.reject(new DefiniteFailure('gave up'))),
        () => (setTimeout(() => { throw new Error('from a timer'); }), never),
      ];`,
      `client: { read: get, write: (args, node) => troubles[++writes - 8]?.(node.signal) ?? put(args, node) },`,
    );
    const { valid, reason, read } = await project.run({ system, time: '4s', timeout: '300ms' });
    expect(valid, reason).toBe('valid');
    for (const error of ['no answer within 300 ms', 'gave up', 'from a timer'])
      expect(read('history.jsonl')).toContain(`"error":"${error}"`);
  });

  it('is blamed for its own mistake, whose line is in the verdict and in its log', async () => {
    const system = project.writeSystem(
      `const parse = (): unknown => JSON.parse('not JSON');
      import { secret } from 'dtest';
      let writes = 0;`,
      `setup: () => console.log('the key is', secret(crypto.randomUUID())),
      client: {
        read: (args, node) => (writes > 5 ? parse() : get(args, node)),
        write: (args, node) => (++writes, put(args, node)),
      },`,
    );
    const { valid, reason, read } = await project.run({ system });
    expect(valid).toBe('unknown');
    expect(reason).toMatch(
      /^operations kept failing because the client threw SyntaxError at \d+\.system\.ts:6:/,
    );
    expect(read('client.log')).toContain('| the key is ***\n');
    expect(read('client.log')).toMatch(/at parse \(file:.*\.system\.ts:6:35\)/);
  });

  it.each([
    ['', "setup() { console.error('goodbye'); process.exit(3); },", /exited with code 3\ngoodbye/],
    [
      "if ((await import('node:os')).hostname() === 'client') throw new Error('wrong machine');",
      '',
      /to load in the simulator too.*wrong machine/,
    ],
  ])('ends its run without a verdict after %s%s', async (code, hook, message) => {
    const system = project.writeSystem(code, `${hook} client: { read: get, write: put },`);
    expect(await project.run({ system }).catch(messageOf)).toMatch(message);
  });

  it.skipIf(!isInstalled('redis-server'))('can be ioredis, and finds a missing sync', async () => {
    const system = project.writeSystem(
      `import Redis from ${JSON.stringify(resolve('ioredis'))};`,
      `command: ({ port, dataDir }) => \`redis-server --port \${port} --dir \${dataDir} --appendonly yes --appendfsync no --protected-mode no\`,
      client: {
        async open({ host, port }) {
          const redis = new Redis({ host, port, lazyConnect: true, retryStrategy: null });
          await redis.on('error', () => undefined).connect();
          return redis;
        },
        close: (redis) => redis.disconnect(),
        read: async ({ key }, { connection }) => JSON.parse(await connection.get(key)),
        write: ({ key, value }, { connection }) => connection.set(key, JSON.stringify(value)),
      },`,
    );
    const { valid, reason } = await project.simulateTwice({ system, nemesis: 'power', time: '4s' });
    expect(valid, reason).toBe('invalid');
  });
});

describe.skipIf(isUnsupported || !isInstalled('curl'))('simulated commands', () => {
  it('of `setup` and `shell` run with Bash, and get the variables that they name', async () => {
    vi.stubEnv('STORE_PATH', 'kv');
    const system = project.writeSystem(
      "import { shell } from 'dtest';",
      `nodePorts: [7000],
      setup: ['echo \\'{"value": 1}\\' | curl -fs -X PUT -d @- localhost:7000/$STORE_PATH/ready'],
      ready: async (node) => { if ((await node.request('GET /kv/ready -> value')) !== 1) throw new Error('not set up'); },
      client: shell({
        read: 'curl -fsS {host}:{port}/$STORE_PATH/{key} -> value',
        write: { request: \`curl -fsS -X PUT {host}:{port}/kv/{key} -d '{"value": {value}}'\`, ok: 0 },
      }),`,
    );
    const { valid, reason, facts } = await project.simulateTwice({ system, rate: 10, time: '1s' });
    expect(valid, reason).toBe('valid');
    expect(facts.launchInputs).toHaveProperty('STORE_PATH');
  });
});

describe.skipIf(isUnsupported)('a simulated client with TLS', () => {
  const subject = '-subj /CN=store.test -addext subjectAltName=DNS:store.test';
  const options = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ${subject} -out cert.pem -keyout key.pem`;
  execFileSync('openssl', options.split(' '), { cwd: project.directory, stdio: 'pipe' });
  // A proxy for mutual TLS, in front of the store.
  writeFileSync(
    join(project.directory, 'secure.js'),
    `import { readFileSync } from 'node:fs';
    import { connect } from 'node:net';
    import { createServer } from 'node:tls';
    const [cert, key] = ['cert.pem', 'key.pem'].map((path) => readFileSync(path));
    const port = Number(process.env.PORT);
    process.env.PORT = 9000;
    await import('./server.js');
    createServer({ cert, key, ca: cert, requestCert: true }, (socket) =>
      socket.on('error', () => undefined).pipe(connect(9000, '127.0.0.1')).pipe(socket),
    ).listen(port);`,
  );
  const writeSystem = (serverName: string): string =>
    project.writeSystem(
      "import { http } from 'dtest';",
      `command: 'node secure.js',
      startTimeoutMs: 3000,
      tls: { ca: 'cert.pem', cert: 'cert.pem', key: 'key.pem', serverName: '${serverName}' },
      client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),`,
    );
  // The certificate is valid from now on.
  const date = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);

  it('repeats its seed', async () => {
    const system = writeSystem('store.test');
    const { valid, reason } = await project.simulateTwice({
      system,
      date,
      nemesis: 'kill',
      time: '5s',
    });
    expect(valid, reason).toBe('valid');
  });

  it("verifies the node's name", async () => {
    const { valid, reason } = await project.run({ system: writeSystem('other.test'), date });
    expect([valid, reason]).toEqual(['unknown', expect.stringContaining('set `tls.serverName`')]);
  });
});
