import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { expectFits } from '../../../cli/shared/ci/testing/schemas.ts';
import type { Exploration, ScenarioResult } from '../../../core/run/exploration.ts';
import { defineSystem } from '../../../systems/custom/definition.ts';
import { openDatabase } from '../../../systems/databases/database-client.ts';
import { mysql, postgres } from '../../../systems/databases/roles.ts';
import { type ExploreOptions, explore } from '../explore.ts';
import type { RequestList } from '../scenario.ts';
import { defineOffice, listRequests, startServer } from '../testing/ticket-system.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-requests-'));
const resources = new AsyncDisposableStack();
const roles = { postgres, mysql };
const urls = { postgres: '', mysql: '' };
const buy = listRequests({ buy: '/ann/1' });

beforeAll(async () => {
  urls.postgres = await startServer(postgres(), resources);
  urls.mysql = await startServer(mysql(), resources);
});

afterAll(async () => {
  await resources.disposeAsync();
  rmSync(store, { recursive: true, force: true });
});

async function run(
  mode: string,
  list: RequestList<'web' | 'db'>,
  options: ExploreOptions = {},
  server: keyof typeof roles = 'postgres',
) {
  const system = defineOffice(roles[server]({ url: urls[server], disposable: true }), mode);
  const exploration = await explore(system, list, {
    store,
    faults: 'none',
    preemptions: 1,
    ...options,
  }).catch((error: unknown) => {
    if (!(error instanceof Error && 'exploration' in error)) throw error;
    return error.exploration as Exploration;
  });
  expectFits('exploration.json', exploration);
  return { ...(exploration.scenarios[0] as ScenarioResult), path: exploration.path };
}

describe.each(['postgres', 'mysql'] as const)('on %s,', (server) => {
  it.each(['lock', 'unique', 'version', 'serializable'])(
    'a service that is correct by %s is valid',
    async (mode) => {
      const { valid, reason, coverage } = await run(mode, buy, {}, server);
      expect(valid, reason).toBe('valid');
      expect(coverage?.conflict.covered).toBeGreaterThan(3);
    },
  );

  it('a lost update is found once, its pin repeats it, and the prepared rows remain', async () => {
    const { valid, failures, path } = await run('unguarded', buy, {}, server);
    expect(valid).toBe('invalid');
    expect(failures).toHaveLength(1);
    expect(failures[0]?.finding).toMatchObject({
      id: '[buy, buy] wrong shows.sold (sold=2), wrong shows.version (version=1)',
      rows: {
        order: ['buy', 'buy'],
        extra: ['update shows where id=1: sold=2', 'update shows where id=1: version=1'],
        missing: ['update shows where id=1: sold=3', 'update shows where id=1: version=2'],
      },
    });
    for (const file of ['report.html', 'summary.md', 'junit.xml']) {
      const text = readFileSync(join(path, file), 'utf8');
      expect(text).toContain('api_key=***');
      expect(text).toContain('⇄');
      expect(text).not.toContain('key-of-ann');
    }
    const pin = failures[0]?.pin ?? '';
    expect((await run('unguarded', buy, { pin }, server)).cases).toMatchObject([
      { pin, result: 'failed' },
    ]);
    await using client = openDatabase(server, urls[server]);
    expect(await client.query('SELECT sold FROM shows')).toEqual([{ sold: 1 }]);
    expect(
      await client.query(
        "SELECT 1 FROM information_schema.triggers WHERE trigger_name LIKE 'dtest%'",
      ),
    ).toEqual([]);
  });
});

it('an accepted finding hides neither another pair nor another table', async () => {
  const { comparison, failures } = await run('unguarded', {
    ...listRequests({ buy: '/ann/1', refund: '/bob/-1', visit: '/' }),
    ignore: ['visits', 'shows.version'],
    accept: ['[buy, buy] shows.sold', '[refund, refund] audit'],
  });
  expect(failures.map(({ finding }) => finding?.id)).toEqual([
    '[refund, refund] both succeeded, extra audit (action=refund), extra sales (buyer=bob seats=-1)',
    '[buy, refund] wrong shows.sold (sold=2)',
    '[buy, refund] wrong shows.sold (sold=0)',
  ]);
  expect(comparison?.parts.map(({ requests, result }) => `${requests.join()} ${result}`)).toEqual([
    'buy,buy accepted',
    'refund,refund invalid',
    'visit,visit valid',
    'buy,refund invalid',
  ]);
});

it('a conflict that a view hides is essential, also for a library in the process of the test', async () => {
  const enter =
    (table: string): RequestList<'db'>['requests'][string] =>
    async ({ db }) => {
      await using client = openDatabase('postgres', db.url);
      if (((await client.query('SELECT FROM present')) as object[]).length > 0) return false;
      return await client.query(`INSERT INTO ${table} VALUES (1)`);
    };
  const { failures, coverage } = await run('lock', {
    prepare: ({ db }) =>
      db.query(`CREATE TABLE cats (id int UNIQUE); CREATE TABLE dogs (id int UNIQUE);
      CREATE VIEW present AS TABLE cats UNION TABLE dogs`),
    requests: { cat: enter('cats'), dog: enter('dogs') },
  });
  expect(failures).toMatchObject([{ finding: { requests: ['cat', 'dog'] } }]);
  expect(coverage?.conflict).toEqual({ covered: 8, total: 8 });
});

it('a table that a request creates is named as not compared', async () => {
  const db = postgres({ url: urls.postgres, disposable: true });
  const explored = explore(
    defineOffice(db, 'lock'),
    {
      prepare: () => ({
        sql: 'CREATE TABLE IF NOT EXISTS late (id int); INSERT INTO late VALUES (1)',
      }),
      requests: {
        async add(context, { sql }) {
          await using client = openDatabase('postgres', context.db.url);
          return await client.query(sql);
        },
      },
    },
    { store, faults: 'none' },
  );
  await expect(explored).rejects.toThrow(/UNKNOWN[^]*late is written but not compared/);
});

it('the rows of a worker are compared although it loads slowly', async () => {
  await using admin = openDatabase('postgres', urls.postgres);
  await admin.query(
    'CREATE TABLE letters (sent boolean DEFAULT false, created timestamp DEFAULT now())',
  );
  const system = defineSystem({
    name: 'mail',
    roles: {
      db: postgres({ url: urls.postgres, disposable: true }),
      worker: {
        nodes: 1,
        clients: false,
        listens: false,
        command: [process.execPath, join(import.meta.dirname, '../testing/mail-worker.ts')],
        env: ({ roles: { db } }) => ({ DATABASE_URL: db?.url }),
      },
    },
  });
  const write: RequestList<'db'>['requests'][string] = async ({ db }) => {
    await using client = openDatabase('postgres', db.url);
    if (((await client.query('SELECT FROM letters')) as object[]).length > 0) return false;
    return await client.query('INSERT INTO letters DEFAULT VALUES');
  };
  const explored = explore(system, { requests: { write } }, { store, faults: 'none' });
  await expect(explored).rejects.toThrow(/INVALID[^]*extra +insert letters: sent=t/);
  await expect(explored).rejects.toThrow('rows that worker writes more than a second after');
});

it('rows that a retry does not repair are a doubt, and a failure if the request is atomic', async () => {
  const { comparison } = await run('autocommit', buy, { faults: 'default' });
  const { pin = '', finding } =
    comparison?.findings.find((each) => each.finding?.kind === 'retry') ?? {};
  expect(finding).toMatchObject({
    id: '[buy] extra sales (buyer=ann seats=1), wrong shows.sold (sold=3), wrong shows.version (version=2)',
    level: 'warning',
  });
  // The whole exploration is invalid, because this service also has a race.
  const { valid, reason } = await run('autocommit', buy, { pin });
  expect([valid, reason]).toEqual(['unknown', expect.stringContaining('`atomic`')]);
  expect((await run('autocommit', { ...buy, atomic: ['buy'] }, { pin })).valid).toBe('invalid');
});

it.each([
  ['serial runs differ', listRequests({ visit: '/' }), {}, "add ignore: ['visits']"],
  [
    'a request is always refused',
    listRequests({ buy: '/ann/1', all: '/bob/9' }),
    {},
    'all was refused in every serial order, with 409',
  ],
  [
    'every changed table is ignored',
    { ...buy, ignore: ['shows', 'sales', 'audit'] },
    {},
    'buy wrote nothing that is compared',
  ],
  [
    'a write fires no trigger',
    {
      ...buy,
      requests: {
        visit: ({ db }) =>
          db.query("ALTER TABLE visits DISABLE TRIGGER ALL; INSERT INTO visits VALUES ('home')"),
      },
    },
    {},
    'a restore did not undo the changes in visits',
  ],
  ['the time is too short', buy, { time: '1ms' }, '`time` left out essential cases'],
  [
    'the preparation fails',
    { ...buy, prepare: () => Promise.reject(new Error('no login')) },
    {},
    'prepare: no login',
  ],
])('the verdict is unknown if %s', async (_, list, options, expected) => {
  const { valid, reason } = await run('lock', list, options);
  expect(reason).toContain(expected);
  expect(valid).toBe('unknown');
});

it.each<[object, string]>([
  [{ ignore: ['audits'] }, 'did you mean "audit"'],
  [{ atomic: ['by'] }, 'did you mean "buy"'],
  [{ accept: ['shows'] }, 'as a finding prints it'],
  [{ ignored: [] }, 'did you mean "ignore"'],
  [
    {
      requests: {
        buy: async (context: never) => {
          await buy.requests.buy?.(context, null);
        },
      },
    },
    'to return its response',
  ],
])('a list with %j is refused', (change, expected) =>
  expect(run('lock', { ...buy, ...change })).rejects.toThrow(expected),
);

it("a user's database is refused before its setup, unless it is disposable", async () => {
  const setup = vi.fn();
  const system = defineOffice(postgres({ url: urls.postgres, setup }), 'lock');
  await expect(explore(system, buy, { store })).rejects.toThrow('disposable: true');
  expect(setup).not.toHaveBeenCalled();
});
