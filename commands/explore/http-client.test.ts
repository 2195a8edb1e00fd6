import { expect, it, onTestFinished, vi } from 'vitest';
import { createSession, parseRequest } from './http-client.ts';

/** The server sets the lines of a body as cookies, and responds with those that it received. */
async function logIn(...lines: readonly string[]) {
  const session = createSession((text, { headers = {} } = {}) =>
    Promise.resolve({
      ok: true,
      status: 200,
      headers: { 'set-cookie': parseRequest(text, {}).body?.split('\n') },
      body: headers.cookie ?? '',
    }),
  );
  await session.request(`POST /auth/login ${lines.join('\n')}`);
  const send = async (headers = {}) => (await session.request('GET /shop?at=/', { headers })).body;
  return { ...session, send };
}

it.each([
  [['id=1; Path=/', 'id=; Path=/v1; Max-Age=0'], 'id=1'],
  [['id=1', 'id=; Domain=example.com; Max-Age=0'], 'id=1'],
  [['id=1; Path=/', 'id=2; Path=/shop', 'id=3; Path=/admin'], 'id=2; id=1'],
  [['id=1; Secure; Domain=example.com; Path=/prefix'], 'id=1'],
  [['id=1', 'id=2; Path=/auth'], 'id=2'],
  [['id=1', 'id=; Expires=Thu, 01 Jan 1970 00:00:00 GMT'], ''],
  [['a=1; Expires=0', 'b=2; Expires=Mon, 01-Jan-68 00:00:00 GMT'], 'a=1; b=2'],
])('after %j, a session sends "%s"', async (lines, expected) => {
  expect(await (await logIn(...lines)).send()).toBe(expected);
});

it('a stored cookie expires', async () => {
  const { send } = await logIn('short=1; Max-Age=3600', 'long=2');
  expect(await send()).toBe('short=1; long=2');
  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(Date.now() + 3_600_000);
  expect(await send()).toBe('long=2');
});

it('a Cookie header replaces only the cookies that it names, unless it is empty', async () => {
  const { send } = await logIn('id=1', 'theme=dark');
  expect(await send({ Cookie: 'theme=light' })).toBe('id=1; theme=light');
  expect(await send({ Cookie: '' })).toBe('');
});

it('a scenario can change cookies, and a response can replace those', async () => {
  const { cookies, request, send } = await logIn('id=1', 'theme=dark');
  cookies.set('id', '2').delete('theme');
  expect(await send()).toBe('id=2');
  await request('POST /logout id=; Path=/auth; Max-Age=0');
  expect([...cookies]).toEqual([]);
});

it.each([
  ['user[name]=Ann Lee&age=3', 'application/x-www-form-urlencoded'],
  ['{"a":"b=c"}', undefined],
  ['<a b="c"/>', null],
  ['plain text', null],
])('the body %s has the type %s', (body, expected) => {
  expect(parseRequest(`POST / ${body}`, {}).contentType).toBe(expected);
});
