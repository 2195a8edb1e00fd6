// The installed package explores the services in testing/deposits/ with each driver.
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { importInstalled } from '../../cli/testing/installation.ts';
import type { Exploration, Scenario } from '../../index.ts';
import { oraclePython } from '../../systems/databases/testing/oracle.ts';
import { type ProxiedCluster, startProxiedCluster } from './testing/cluster.ts';

const dtest = await importInstalled();
const directory = join(import.meta.dirname, 'testing/deposits');
const urls = { postgres: '', mysql: '' };
let servers: ProxiedCluster;

beforeAll(async () => {
  const setup = join(directory, 'schema.sql');
  const roles = { postgres: dtest.postgres({ setup }), mysql: dtest.mysql({ setup }) };
  servers = await startProxiedCluster(roles);
  for (const [index, name] of (['postgres', 'mysql'] as const).entries()) {
    urls[name] = roles[name].database!.formatUrl(servers.nodes[index]!.addresses.port!);
  }
});
afterAll(() => servers[Symbol.asyncDispose]());

const depositTwice: Scenario<'web' | 'db'> = async ({ web, db, id, once, prepare, check }) => {
  const user = await once(async () => {
    assert.equal((await web.request('POST /deposit/0/0')).status, 401);
    const session = web.session();
    await session.request('POST /login');
    return session;
  });
  await prepare(() => db.query(`INSERT INTO accounts VALUES (${id}, 0)`));
  const responses = await Promise.all(
    [1, 2].map((number) => user.request(`POST /deposit/${id}/${number}`, { retries: 2 })),
  );
  await check(async () => {
    const { length } = await db.query(`SELECT 1 FROM deposits WHERE account = ${id}`);
    const [account] = await db.query<{ balance: number }>(
      `SELECT * FROM accounts WHERE id = ${id}`,
    );
    assert.ok(length >= responses.filter(({ ok }) => ok).length, 'a deposit is missing');
    assert.ok(account?.balance === length, 'an update was lost');
  });
};

describe.each([
  ['node-postgres', 'postgres', process.execPath, 'service.ts'],
  ['psycopg', 'postgres', '/usr/bin/python3', 'service.py'],
  ['mysql2', 'mysql', process.execPath, 'service.ts'],
  ['PyMySQL', 'mysql', '/usr/bin/python3', 'service.py'],
  ["Oracle's client library", 'mysql', oraclePython, 'service.py'],
  ['DBD::MariaDB', 'mysql', 'perl', 'service.pl'],
] as const)('a service with %s', (_, server, program, file) => {
  async function explore(MODE: string, ISOLATION: string) {
    using store = mkdtempDisposableSync(join(tmpdir(), 'dtest-drivers-'));
    const system = dtest.defineSystem({
      name: 'deposits',
      roles: {
        db: dtest[server]({ url: urls[server] }),
        web: {
          nodes: 1,
          command: [program, join(directory, file)],
          env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db?.url, MODE, ISOLATION }),
        },
      },
    });
    const options = { store: store.path, faults: 'reset,conflict', preemptions: 1, time: '10m' };
    const { scenarios } = await dtest
      .explore(system, depositTwice, options)
      .catch((error: unknown) => {
        if (!(error instanceof Error && 'exploration' in error)) throw error;
        return error.exploration as Exploration;
      });
    return scenarios[0]!;
  }

  describe.each([
    ['READ COMMITTED', 'an update was lost'],
    ['SERIALIZABLE', 'a deposit is missing'],
  ])('at %s', (isolation, violation) => {
    it('is valid if it is correct', async () => {
      const result = await explore('correct', isolation);
      expect(result).toMatchObject({ valid: 'valid', failures: [] });
      const pins = result.cases.filter((each) => each.result === 'passed').map(({ pin }) => pin);
      const hasPassed = (pattern: RegExp) => pins.some((pin) => pattern.test(pin));
      expect(hasPassed(/^run 2 before 1 /)).toBe(true);
      expect(hasPassed(/^reset after web>db COMMIT/i)).toBe(true);
      expect(hasPassed(/^conflict before web>db UPDATE .* for id/)).toBe(true);
      expect(hasPassed(/^conflict before web>db COMMIT/i)).toBe(
        server === 'postgres' && isolation === 'SERIALIZABLE',
      );
    });

    it(`is invalid if ${violation}`, async () => {
      expect(await explore('broken', isolation)).toMatchObject({
        valid: 'invalid',
        failures: [{ message: expect.stringContaining(violation) as string }],
      });
    });
  });
});
