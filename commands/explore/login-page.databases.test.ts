// cspell:ignore csrfmiddlewaretoken
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type DefinedSystem, defineSystem } from '../../systems/custom/definition.ts';
import { postgres } from '../../systems/databases/roles.ts';
import type { ScenarioRole } from './scenario.ts';
import { exploreRaces } from './testing/explore-races.ts';
import { startServer } from './testing/ticket-system.ts';

const resources = new AsyncDisposableStack();
let django: DefinedSystem<'db' | 'web'>;

beforeAll(async () => {
  django = defineSystem({
    name: 'django',
    roles: {
      db: postgres({ url: await startServer(postgres(), resources), disposable: true }),
      web: {
        nodes: 1,
        command: ['/usr/bin/python3', join(import.meta.dirname, 'testing/django-admin.py')],
        env: ({ port, roles }) => ({ PORT: port, DATABASE_URL: roles.db?.url }),
      },
    },
  });
});

afterAll(() => resources.disposeAsync());

/** Resolves with a function that submits a form, even if the login has failed. */
async function logIn(web: ScenarioRole, password: string) {
  const user = web.session();
  const readToken = async (path: string) =>
    /csrfmiddlewaretoken" value="(\w+)/.exec(
      (await user.request(`GET ${path}`)).body as string,
    )?.[1];
  let token = await readToken('/admin/login/');
  const submit = (path: string, fields: string) =>
    user.request(`POST /admin/${path} ${fields}&csrfmiddlewaretoken=${token}`);
  await submit('login/', `username=ann&password=${password}`);
  token = (await readToken('/admin/auth/group/add/')) ?? token;
  return { submit, sessionKey: user.cookies.get('sessionid') ?? '' };
}

async function exploreDeletion(password: string) {
  let sessionKey = '';
  const result = await exploreRaces(django, {
    prepare: ({ web }) => logIn(web, password),
    requests: {
      remove(_, user) {
        ({ sessionKey } = user);
        return user.submit('auth/group/1/delete/', 'post=yes');
      },
    },
  });
  return { result, sessionKey };
}

it("Django's admin site deletes a group twice, and the result has no session key", async () => {
  const { result, sessionKey } = await exploreDeletion('only-for-tests');
  expect(result.valid, result.reason).toBe('invalid');
  expect(result.failures[0]?.finding?.id).toContain('both succeeded, extra django_admin_log');
  expect(result.comparison?.responses).toEqual({ remove: '302 to /admin/auth/group/' });
  expect(JSON.stringify(result)).not.toContain(sessionKey);
});

it('a list whose login has failed is unknown, although its request writes a session', async () => {
  const { valid, reason } = (await exploreDeletion('mistyped-for-tests')).result;
  expect(reason).toContain('remove may only have met a login page');
  expect(valid).toBe('unknown');
});

it.each([
  ['only-for-tests', 'cases passed'],
  ['mistyped-for-tests', 'may only have met a login page'],
])('a scenario with the password %s ends with "%s"', async (password, expected) => {
  const { reason } = await exploreRaces(django, async ({ web, id, once }) => {
    const { submit } = await once(() => logIn(web, password));
    await Promise.all([1, 2].map(() => submit('auth/group/add/', `name=${id}`)));
  });
  expect(reason).toContain(expected);
});
