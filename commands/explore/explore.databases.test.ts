import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Exploration, ScenarioResult } from '../../core/run/exploration.ts';
import {
  type DefinedSystem,
  type RoleDefinition,
  defineSystem,
} from '../../systems/custom/definition.ts';
import { openRedis } from '../../systems/databases/redis-connection.ts';
import { postgres, redis } from '../../systems/databases/roles.ts';
import { type ExploreOptions, explore } from './explore.ts';
import type { Scenario } from './scenario.ts';
import { defineShop, defineShopRole, schema } from './testing/shop-system.ts';
import { startServer } from './testing/ticket-system.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-explore-'));
const resources = new AsyncDisposableStack();
/** One server for all tests, which for `explore` is one that the user started. */
let db: RoleDefinition;

beforeAll(async () => {
  const setup = join(store, 'schema.sql');
  writeFileSync(setup, schema);
  db = postgres({ url: await startServer(postgres({ setup }), resources) });
});

afterAll(async () => {
  await resources.disposeAsync();
  rmSync(store, { recursive: true, force: true });
});

/** Explores without a time limit that a busy machine could reach, and resolves for any verdict. */
async function run<Role extends string>(
  system: DefinedSystem<Role>,
  scenario: Scenario<NoInfer<Role>>,
  options: ExploreOptions = {},
): Promise<ScenarioResult & { path: string }> {
  const { scenarios, path } = await explore(system, scenario, {
    store,
    time: '10m',
    ...options,
  }).catch((error: unknown) => {
    if (!(error instanceof Error && 'exploration' in error)) throw error;
    return error.exploration as Exploration;
  });
  return { ...(scenarios[0] as ScenarioResult), path };
}

const payTwice: Scenario<'web' | 'db'> = async ({ web, db, id }) => {
  await Promise.all([1, 2].map(() => web.request(`POST /orders/${id}`, { retries: 2 })));
  expect(await db.query('SELECT FROM charges WHERE id = $1', [id])).toHaveLength(1);
};

const enqueue: Scenario<'web' | 'db'> = async ({ web, db, id, eventually }) => {
  await web.request(`POST /jobs/${id}`, { retries: 2 });
  await eventually(
    async () => (await db.query('SELECT FROM charges WHERE id = $1', [id])).length === 1,
  );
};

const defineWorkers = (bug?: string) =>
  defineSystem({
    name: 'jobs',
    roles: { db, web: defineShopRole('web'), worker: defineShopRole('worker', bug) },
  });

const lostCommit = 'reset after web>db COMMIT of INSERT INTO charges VALUES (?)';

describe('an application', () => {
  it('is valid if it is correct, and a request that waits for a lock gives way', async () => {
    const result = await run(defineShop(db), payTwice, {
      faults: 'reset,conflict',
      preemptions: 1,
    });
    expect(result).toMatchObject({ valid: 'valid', leftOut: {}, failures: [] });
    expect(result.reason).toContain('covering 1 commit, 2 requests, 3 conflicts');
    const passed = result.cases.filter((each) => each.result === 'passed').map(({ pin }) => pin);
    expect(passed).toContain(lostCommit);
    expect(passed).toContain(
      'run 2 before 1 sends web>db COMMIT of INSERT INTO charges VALUES (?)',
    );
    for (const file of ['report.html', 'junit.xml', 'exploration.json', 'nodes/n1/node.log']) {
      expect(existsSync(join(result.path, file)), file).toBe(true);
    }
  });

  it('has its race found with one preemption, and the pin finds it again', async () => {
    const { valid, failures } = await run(defineShop(db, 'race'), payTwice);
    expect(valid).toBe('invalid');
    const pin = failures[0]?.pin;
    expect(pin).toBe('run 2 before 1 sends web>db INSERT INTO charges VALUES (?) for id');
    const again = await run(defineShop(db, 'race'), payTwice, { pin });
    expect(again).toMatchObject({ valid: 'invalid', cases: [{ pin, result: 'failed' }] });
  });

  it.for([
    ['crash', 'idle-close after web>db BEGIN', 'crash'],
    [
      'no-rollback',
      'conflict before web>db INSERT INTO charges VALUES (?) for id',
      'open-transaction',
    ],
  ])('with the bug %s fails under "%s"', async ([bug, pin, kind]) => {
    const pay: Scenario<'web'> = ({ web, id }) => web.request(`POST /orders/${id}`);
    const { valid, failures } = await run(defineShop(db, bug), pay, { pin, timeout: '1s' });
    expect(valid).toBe('invalid');
    expect(failures).toMatchObject([{ kind, pin }]);
    expect(failures[0]?.steps.filter(({ fault }) => fault !== undefined)).toHaveLength(1);
  });

  it('has its race found through a client of its own', async () => {
    const scenario: Scenario<'web' | 'db'> = async ({ web, db, id }) => {
      const pay = (order: number) => fetch(`${web.url}/orders/${order}`, { method: 'POST' });
      await pay(0);
      await Promise.all([pay(id), pay(id)]);
      expect(await db.query('SELECT FROM charges WHERE id = $1', [id])).toHaveLength(1);
    };
    const { failures } = await run(defineShop(db, 'race'), scenario, { faults: 'none' });
    expect(failures).toMatchObject([
      { pin: 'run 2 before 1 sends web>db INSERT INTO charges VALUES (?) for id' },
    ]);
  });

  it('is unknown if it serves one request at a time', async () => {
    const options = { faults: 'none', preemptions: 1, timeout: '2s' };
    const { valid, reason } = await run(defineShop(db, 'one-thread'), payTwice, options);
    expect([valid, reason]).toEqual(['unknown', expect.stringContaining('never overlapped')]);
  });

  it.for([
    ['session', 'valid'],
    ['session,no-rollback', 'invalid'],
  ])('with "%s" has its open transactions compared with the usual one', async ([bug, valid]) => {
    const pay: Scenario<'web'> = ({ web, id }) => web.request(`POST /orders/${id}`);
    const pin =
      // cspell:ignore bccb
      'conflict before web>db INSERT INTO orders VALUES (?) ON CONFLICT DO NOT~bccb for id';
    expect(await run(defineShop(db, bug), pay, { pin, timeout: '2s' })).toMatchObject({
      valid,
      warnings: ['web keeps a transaction open even without faults'],
    });
  });

  it('survives a kill, a pause and a delay of a worker, whose polls do not move the position', async () => {
    const position = 'worker>db COMMIT of INSERT INTO charges VALUES (?)';
    const pin = ['kill before', 'pause after', 'delay before'].map(
      (fault) => `${fault} ${position}`,
    );
    const result = await run(defineWorkers(), enqueue, { pin, delay: '50ms', timeout: '1m' });
    expect(result).toMatchObject({ valid: 'valid', reason: '3 cases passed' });
  });

  it('has a worker that never resumes blamed on the fault that stopped it', async () => {
    const pin = 'reset after worker>db COMMIT of INSERT INTO charges VALUES (?)';
    const { valid, failures } = await run(defineWorkers('stuck-worker'), enqueue, {
      pin,
      timeout: '2s',
    });
    expect(valid).toBe('invalid');
    expect(failures).toMatchObject([{ kind: 'timeout', pin }]);
    expect(failures[0]?.message).toContain('the next run, without faults, failed');
  });
});

describe('a library in the process of the test', () => {
  const select: Scenario<'db'> = async ({ db, defer }) => {
    const pool = new pg.Pool({ connectionString: db.url }).on('error', () => undefined);
    defer(() => pool.end());
    await pool.query('SELECT 1');
  };
  const defineServer = () => defineSystem({ name: 'library', roles: { db } });

  it.for<[string, Scenario<'db'>, string, string]>([
    ['fails without faults', () => expect(1).toBe(2), 'none', 'the scenario fails without faults'],
    ['bypasses the proxy', ({ db }) => db.query('SELECT 1'), 'none', 'no statement reached db'],
    [
      'lets an error escape',
      select,
      'reset after test>db SELECT ? with rows',
      'inconclusive: read ECONNRESET',
    ],
    [
      'no longer reaches its pin',
      select,
      'reset after test>db COMMIT',
      'the pinned case was not reached',
    ],
  ])('is unknown if it %s', async ([, scenario, pin, reason]) => {
    const result = await run(defineServer(), scenario, pin === 'none' ? {} : { pin });
    expect(result.valid).toBe('unknown');
    expect(result.reason).toContain(reason);
  });

  it('has a late commit faulted before any read, although an error escapes at an earlier one', async () => {
    const scenario: Scenario<'db'> = async ({ db, id, defer }) => {
      const pool = new pg.Pool({ connectionString: db.url }).on('error', () => undefined);
      defer(() => pool.end());
      for (let count = 0; count < 4; count++) await pool.query('INSERT INTO charges VALUES (0)');
      for (let count = 0; count < 20; count++) await pool.query('SELECT FROM orders');
      const charge = () => pool.query('INSERT INTO charges VALUES ($1)', [id]);
      await charge().catch(charge);
      expect(await db.query('SELECT FROM charges WHERE id = $1', [id])).toHaveLength(1);
    };
    const { reason, failures } = await run(defineServer(), scenario);
    expect(reason).toMatch(/^1 of 5 cases/);
    expect(failures).toMatchObject([{ kind: 'assertion' }, { kind: 'error' }]);
  });

  it('has a race that occurred by itself replayed in its order, beyond the limit of preemptions', async () => {
    let runs = 0;
    const scenario: Scenario<'db'> = async ({ db, id, defer, concurrently }) => {
      const pool = new pg.Pool({ connectionString: db.url });
      defer(() => pool.end());
      const isFirstRun = ++runs === 1;
      const reads: Promise<unknown>[] = [];
      const charge = async () => {
        const read = pool.query('SELECT FROM charges WHERE id = $1', [id]);
        reads.push(read);
        if ((await read).rowCount !== 0) return;
        if (isFirstRun) await Promise.all(reads);
        await pool.query('INSERT INTO charges VALUES ($1)', [id]);
      };
      await concurrently(charge, charge);
      expect(await db.query('SELECT FROM charges WHERE id = $1', [id])).toHaveLength(1);
    };
    expect(await run(defineServer(), scenario, { preemptions: 0 })).toMatchObject({
      valid: 'invalid',
      failures: [{ pin: 'run 2 before 1 sends test>db INSERT INTO charges VALUES (?) for id' }],
    });
  });

  it('has a promise that never settles reported as a hang', async () => {
    const hang: Scenario<'db'> = (context) =>
      Promise.resolve(select(context)).catch(() => new Promise(() => undefined));
    const { failures } = await run(defineServer(), hang, { faults: 'reset', timeout: '1s' });
    expect(failures).toMatchObject([
      { kind: 'hang', pin: 'reset after test>db SELECT ? with rows' },
    ]);
  });

  it('reports a hang that takes two cases in a row, as if each leaked a connection', async () => {
    let errorsInRow = 0;
    const leak: Scenario<'db'> = (context) =>
      Promise.resolve(select(context)).then(
        () => void (errorsInRow = 0),
        () => (++errorsInRow < 2 ? undefined : new Promise(() => undefined)),
      );
    const pin = 'reset after test>db SELECT ? with rows; close after test>db SELECT ? with rows';
    const { valid, reason, failures } = await run(defineServer(), leak, { pin, timeout: '1s' });
    expect(valid).toBe('invalid');
    expect(reason).toContain('after 2 cases in a row');
    expect(failures).toMatchObject([{ kind: 'hang', pin }]);
  });

  it('reports a hang that builds up while another process is killed', async () => {
    const pidFile = join(store, 'web.pid');
    const program = join(import.meta.dirname, 'testing/shop.ts');
    const command = ['sh', '-c', 'echo $$ >"$0"; exec "$@"', pidFile, process.execPath, program];
    const roles = {
      db,
      web: { ...defineShopRole('web'), command },
      worker: defineShopRole('worker'),
    };
    // As if each error leaked one of two connections of the web process.
    const leaking = new Set<string>();
    const leak: Scenario<'web' | 'db'> = async (context) => {
      await Promise.resolve(select(context)).catch(async () => {
        const pid = readFileSync(pidFile, 'utf8');
        if (leaking.has(pid)) await new Promise(() => undefined);
        leaking.add(pid);
      });
      await enqueue(context);
    };
    const pin = [
      'reset after test>db SELECT ? with rows',
      'kill before worker>db COMMIT of INSERT INTO charges VALUES (?)',
      'close after test>db SELECT ? with rows',
    ].join('; ');
    const { failures } = await run(defineSystem({ name: 'jobs', roles }), leak, {
      pin,
      timeout: '5s',
    });
    expect(failures).toMatchObject([{ kind: 'hang', pin }]);
  });

  it('loses the reply of a blocking pop that was sent before the explored part', async () => {
    const pass: Scenario<'db'> = async ({ db, id, prepare, eventually }) => {
      let waiting: Promise<unknown> | undefined;
      const block = async () => {
        const connection = await openRedis(db);
        waiting = connection
          .ask('BLPOP', 'jobs', 0)
          .catch(() => null)
          .finally(() => connection.close());
        await eventually(async () =>
          expect(await db.command('INFO')).toContain('blocked_clients:1'),
        );
      };
      await prepare(block);
      const producer = await openRedis(db);
      await producer.ask('RPUSH', 'jobs', id).finally(() => producer.close());
      expect(await waiting).toEqual(['jobs', `${id}`]);
    };
    const pin = 'reset after test>db BLPOP jobs with rows';
    const { cases } = await run(defineSystem({ name: 'jobs', roles: { db: redis() } }), pass, {
      pin,
    });
    expect(cases).toMatchObject([{ pin, result: 'failed' }]);
  });

  it('needs a pair of faults to exhaust one retry on Redis, and its secrets are masked', async () => {
    const system = defineSystem({ name: 'counter', roles: { db: redis() } });
    const write: Scenario<'db'> = async ({ db, id, defer }) => {
      const send = async () => {
        const connection = await openRedis(db);
        defer(() => connection.close());
        return connection.ask('SET', `key:${id}`, 'postgres://user:correct-horse@host/');
      };
      await send()
        .catch(send)
        .catch(() => undefined);
      expect(await db.command('EXISTS', `key:${id}`)).toBe(1);
    };
    expect(await run(system, write, { faults: 'reset' })).toMatchObject({ valid: 'valid' });
    const { failures, path } = await run(system, write, { faults: 'reset', pairs: true });
    const position = 'reset before test>db SET key:? for id';
    expect(failures).toMatchObject([{ kind: 'assertion', pin: `${position} + ${position} #2` }]);
    for (const file of ['report.html', 'junit.xml', 'exploration.json']) {
      const text = readFileSync(join(path, file), 'utf8');
      expect(text).toContain('SET key:');
      expect(text).not.toContain('correct-horse');
    }
  });
});
