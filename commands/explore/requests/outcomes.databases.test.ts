import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ScenarioResult } from '../../../core/run/exploration.ts';
import { type RoleDefinition, defineSystem } from '../../../systems/custom/definition.ts';
import { openDatabase } from '../../../systems/databases/database-client.ts';
import { postgres, redis } from '../../../systems/databases/roles.ts';
import type { RequestList } from '../scenario.ts';
import { exploreRaces } from '../testing/explore-races.ts';
import { listRequests, startServer } from '../testing/ticket-system.ts';

const resources = new AsyncDisposableStack();
let url = '';

beforeAll(async () => {
  url = await startServer(postgres(), resources);
  await using client = openDatabase('postgres', url);
  await client.query(`CREATE TABLE counts (name text PRIMARY KEY, n int); CREATE TABLE notes (body text);
    INSERT INTO counts VALUES ('loans', 0), ('idle', 0)`);
});

afterAll(() => resources.disposeAsync());

function defineService(hasTimer = false): RoleDefinition {
  return {
    nodes: 1,
    command: [process.execPath, join(import.meta.dirname, '../testing/library.ts')],
    env: ({ port, roles }) => ({
      PORT: port,
      DATABASE_URL: roles.db?.url,
      REDIS_URL: 'cache' in roles ? roles.cache.url : '',
      MAIL_URL: 'mail' in roles ? roles.mail.url : '',
      HAS_TIMER: String(hasTimer),
    }),
  };
}

function run(routes: string, list: Partial<RequestList<'web' | 'db'>> = {}, others = {}) {
  const roles = { db: postgres({ url, disposable: true }), web: defineService(), ...others };
  const { requests } = listRequests(
    Object.fromEntries(routes.split(' ').map((name) => [name, `/${name}`])),
  );
  return exploreRaces(defineSystem({ name: 'library', roles }), { requests, ...list });
}

function listIds({ failures }: ScenarioResult): readonly string[] {
  return failures.map(({ finding, doubt, message }) => doubt ?? finding?.id ?? message);
}

const mail = { ...defineService(), clients: false };
const lostUpdate = 'wrong counts.n (name=loans n=1)';

it.each([
  ['two redirects to the page of a winner', 'borrow', {}, 'both succeeded'],
  ['a second call to another role', 'remind', { mail }, 'extra mail:POST /send (to=reader)'],
  ['a lost update in a job', 'countLater', {}, lostUpdate],
  ['a lost update with the queries of a timer', 'count', { web: defineService(true) }, lostUpdate],
  ['a race within one statement', 'register', {}, 'extra notes (body=card)'],
  ['a race that the memory of the process hides', 'shelve', {}, 'extra notes (body=shelf)'],
])('a list finds %s', async (_, route, roles, difference) => {
  expect(listIds(await run(route, {}, roles))).toEqual([`[${route}, ${route}] ${difference}`]);
});

it('a stale cache is a finding, unlike one that has not been loaded', async () => {
  expect(listIds(await run('show add', {}, { cache: redis() }))).toEqual([
    '[show, add] extra cache:loans, missing cache:loans (value=1)',
  ]);
});

describe('with one connection to Redis for all requests,', () => {
  it('holding the previous reply reaches a race', async () => {
    const { valid, failures } = await run('publish', {}, { cache: redis() });
    expect(failures.map(({ pin }) => pin)).toEqual([
      expect.stringContaining('before 1 receives web>db UPDATE'),
    ]);
    expect(valid).toBe('invalid');
  });

  it('a command that cannot be overtaken is not covered', async () => {
    const { valid, reason, coverage } = await run('tally', {}, { cache: redis() });
    expect(reason).toContain('none can overtake INCR loans');
    expect(coverage?.conflict.covered).toBe(coverage!.conflict.total - 1);
    expect(valid).toBe('unknown');
  });
});

it('an outcome that only needs a late job is no race', async () => {
  const result = await run('summarize');
  expect(listIds(result)).toEqual([expect.stringContaining('It is no race')]);
  expect(result.valid).toBe('unknown');
});

it('a job that changes nothing adds no conflicts to the next request', async () => {
  const plain = await run('lend');
  const { valid, reason, coverage } = await run('lendAndReport');
  expect(valid, reason).toBe('valid');
  expect(plain.coverage?.conflict.total).toBeGreaterThan(0);
  expect(coverage).toEqual(plain.coverage);
});

it('two calls with one idempotency key count as one', async () => {
  const { valid, reason } = await run('remindOnce', {}, { mail });
  expect(valid, reason).toBe('valid');
});

it('a redirect is a refusal if the request says so', async () => {
  const { valid, reason } = await run('', {
    requests: {
      async renew({ web }) {
        const response = await web.request('POST /renew');
        return { ...response, ok: response.headers.location === '/loans' };
      },
    },
  });
  expect(valid, reason).toBe('valid');
});

it.each([
  ['a conflict is never reached', 'vary', '1 essential conflict never ran'],
  ['a job may have moved every preemption', 'lendWithBacklog', 'never ran'],
  ['a request only creates a session', 'account', 'login page (POST /account: 303 to /login)'],
  ['a request writes nothing', 'send', "add readOnly: ['send']"],
])('the verdict is unknown if %s', async (_, routes, expected) => {
  const { valid, reason } = await run(routes);
  expect(reason).toContain(expected);
  expect(valid).toBe('unknown');
});

it('a generated code is not saved, although neither its name nor its form shows it', async () => {
  const saved = JSON.stringify(await run('issue'));
  expect(saved).toContain('pin <gen1>');
  expect(saved).not.toMatch(/pin \d/);
});

describe('a crash', () => {
  const entry = '[audit, audit] crash: Error: the count moved in process ?';

  it('names the entry that accepts it', async () => {
    expect(listIds(await run('audit', { accept: ['[audit, audit] crash: another'] }))).toEqual([
      entry,
    ]);
  });

  it('can be accepted, and only an entry without a finding is obsolete', async () => {
    const accept = [entry, '[audit, audit] extra notes'];
    const { valid, reason, warnings } = await run('audit send', { accept, readOnly: ['send'] });
    expect(valid, reason).toBe('valid');
    expect(reason).toContain('1 accepted finding');
    expect(warnings).toEqual([expect.stringContaining(`no finding matches '${accept[1]}'`)]);
  });
});
