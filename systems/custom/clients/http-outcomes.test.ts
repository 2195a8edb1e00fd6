import { afterAll, describe, expect, it } from 'vitest';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import { createHttpClient } from './http-client.ts';
import { type HttpOperation, type HttpOptions, type HttpRequest, http } from './http-requests.ts';
import { toPeer } from '../nodes.ts';
import { createClientOptions } from '../testing/loopback.ts';
import { type OddServer, oddServer } from '../testing/odd-server.ts';

const [first, second, outsider] = await Promise.all([oddServer(), oddServer(), oddServer()]);
afterAll(() => Promise.all([first, second, outsider].map((each) => each[Symbol.asyncDispose]())));

const inputs: Readonly<Record<string, Json>> = {
  write: 7,
  cas: [1, 2],
  scan: { from: 'a', to: 'b' },
};

/** Sends the operations to n1, in a cluster whose other node is n2. */
async function invokeAll(client: ReturnType<typeof http>, ops: readonly Op[]): Promise<Outcome[]> {
  const other = toPeer('n2', second.node.addresses);
  const findNode = ({ port }: Address) => (port === other.port ? other : undefined);
  const options = { ...createClientOptions(first.port), transport: { findNode } };
  await using connected = createHttpClient(client, options);
  const outcomes: Outcome[] = [];
  for (const op of ops) outcomes.push(await connected.invoke(op));
  return outcomes;
}

async function invoke(
  op: string,
  request: HttpRequest | HttpOperation,
  options: HttpOptions = {},
): Promise<Outcome> {
  const client = http({ [op]: request }, options);
  const [outcome] = await invokeAll(client, [{ op, key: 42, value: inputs[op] ?? null }]);
  return outcome as Outcome;
}

/** Turns `200 {"a":1} -> a` into a request to which the server gives that response. */
function respondWith(response: string): HttpRequest {
  const [, status, body = '', arrow = ''] = /^(\d+) ?(.*?)( -> .*)?$/.exec(response) ?? [];
  return `POST /say/${String(status)}?${encodeURIComponent(body)}${arrow}`;
}

const redirectTo = (url: string): HttpRequest => `POST /goto/{key}?${encodeURIComponent(url)}`;

function describeOutcome(outcome: Outcome): string {
  return `${outcome.phase} ${outcome.phase === 'ok' ? JSON.stringify(outcome.value) : outcome.reason}`;
}

describe('without conditions', () => {
  it.each([
    ['write', '200 {"ok":true,"error":null,"created":false}', 'ok 7'],
    ['write', '200 {"Err":"OK","errors":[],"code":0,"timeoutMs":50}', 'ok 7'],
    ['write', '200 {"stored":true} -> stored', 'ok 7'],
    ['write', '200 {"stored":false} -> stored', 'fail refused'],
    ['write', '429 slow down', 'fail refused'],
    ['cas', '200 true', 'ok [1,2]'],
    ['cas', '200 false', 'fail mismatch'],
    ['cas', '200 {"swapped":true,"cached":false} -> swapped', 'ok [1,2]'],
    ['cas', '409 {"code":6,"message":"exists"}', 'fail mismatch'],
    ['scan', '404 -> rows', 'ok null'],
    ['scan', '204 -> rows', 'ok []'],
    ['scan', '200 {} -> rows.*.id, rows.*.data', 'ok []'],
    ['scan', '200 {"revision":3} -> rows?', 'ok null'],
    ['scan', '200 {"hint":"later"} -> rows', 'info unclear'],
    ['scan', '200 {"error":"overload"} -> rows?', 'info unclear'],
    ['scan', '404 Cannot GET /scan -> rows', 'info unclear'],
    ['read', '404 {"error":"key not found"}', 'ok null'],
    ['read', '200 {"error":"key not found"} -> value?', 'ok null'],
    ['read', '200 {"value":0,"ok":false} -> value if ok', 'ok null'],
    ['read', '200 {"41":1,"42":2} -> {key}', 'ok 2'],
    ['write', '400 {"error":"bad key","committed":false}', 'fail refused'],
    ['dequeue', '200 31', 'ok 31'],
    ['dequeue', '204', 'ok null'],
    ['generate', '200 7c9e6679-7425-40de', 'ok "7c9e6679-7425-40de"'],
    ['withdraw', '200 false', 'ok false'],
    ['withdraw', '200 {"state":"rejected"} -> state', 'ok "rejected"'],
  ])('%s answered by %s is %s', async (op, response, expected) => {
    expect(describeOutcome(await invoke(op, respondWith(response)))).toBe(expected);
  });

  it.each([
    ['write', '200 {"success":false}', 'add `fail: { body: { "success": false } }`'],
    ['write', '200 {"error":"not leader"}', 'add `fail: { body: { "error": "not leader" } }`'],
    ['write', '200 {"status":"FAILED"} -> status', 'add `fail:'],
    ['write', '200 {"results":[{"error":"busy"}]}', '{ "results": [{ "error": "busy" }] }'],
    ['write', '200 {"written":0}', 'add `fail:'],
    ['write', '200 {"isLeader":false}', 'add `fail:'],
    ['write', '200 {"code":503}', 'add `fail:'],
    ['write', '200 ERR no quorum', 'add `fail: { body: "ERR no quorum" }`'],
    ['write', '200 false', 'add `fail: { body: false }`'],
    ['write', '200 {"ok":false,"error":"commit timed out"} -> ok', 'may still take effect'],
    ['write', '200 {} -> index', 'expected JSON with "index"'],
    ['write', '200 <!DOCTYPE html><p>Sign in', 'HTML page'],
    ['write', '202', '`ok: 202`'],
    ['cas', '400 {"code":"QuorumError"}', 'may still take effect'],
    ['read', '200 {"42":""} -> {key}', 'add `absent: { body: { "{key}": "" } }`'],
    ['write', '499', '`fail: 499`'],
    ['write', '400 {"error":"proposal timeout"}', 'may still take effect'],
    ['write', '409 {"code":10,"message":"aborted"}', '`fail: 409`'],
    ['cas', '200 {"ok":true,"swapped":false}', 'add `fail: { body: { "swapped": false } }`'],
    ['cas', '200 {"rows":0} -> rows', 'add `fail: { body: { "rows": 0 } }`'],
    ['dequeue', '200 {"error":"busy"} -> item?', 'add `absent:'],
    ['read', '200 {"error":"busy"} -> value?', 'add `absent:'],
    [
      'read',
      '200 {"value":0,"found":false} -> value',
      'add `absent: { body: { "found": false } }`',
    ],
    ['read', '200 {"value":""} -> value', 'add `absent: { body: { "value": "" } }`'],
    ['read', '404 <html>nginx</html>', 'add `absent: 404`'],
    ['read', '404 {"message":"no Route matched"}', 'add `absent: 404`'],
    ['read', '202 5', '202'],
  ])('%s answered by %s is not understood', async (op, response, advice) => {
    expect(await invoke(op, respondWith(response))).toMatchObject({
      phase: op === 'read' ? 'fail' : 'info',
      reason: 'unclear',
      error: expect.stringContaining(advice) as string,
    });
  });
});

describe('conditions', () => {
  const isRefusal: HttpOptions = { fail: { body: { success: false } } };
  const isNotLeader: HttpOptions = { fail: { status: [500, 503], body: 'not leader' } };
  const isMissingKey: HttpOptions = { absent: { status: 404, body: /no such key/g } };

  it.each<[string, string, HttpOptions, string]>([
    ['write', '200 {"success":false,"hint":"n2"}', isRefusal, 'fail refused'],
    ['write', '200 {"success":true}', isRefusal, 'ok 7'],
    ['write', '202', { ok: [200, 202] }, 'ok 7'],
    ['write', '200 {"error":"deprecated"}', { ok: 200 }, 'ok 7'],
    ['write', '200 {"success":false}', { ok: 200, ...isRefusal }, 'fail refused'],
    ['write', '200 {"state":"new"}', { ok: { body: { state: 'durable' } } }, 'info unclear'],
    ['write', '400 bad', { ok: 200 }, 'fail refused'],
    ['write', '409', { indeterminate: 409, notDone: [409] }, 'info unclear'],
    ['write', '500 not leader', isNotLeader, 'fail refused'],
    ['write', '502 not leader', isNotLeader, 'info unclear'],
    [
      'write',
      '200 {"e":{"text":"read-only"}}',
      { fail: { body: { e: { text: /^read/ } } } },
      'fail refused',
    ],
    [
      'write',
      '200 {"copies":1}',
      { indeterminate: ({ body }) => Number(body.copies) < 2 },
      'info unclear',
    ],
    ['write', '200 text', { ok: ({ text }) => JSON.parse(text) as unknown }, 'info unclear'],
    ['write', '200', { fail: () => Promise.resolve(false) }, 'info unclear'],
    ['write', '200', { absent: { body: '' } }, 'ok 7'],
    ['read', '200 {"value":""} -> value', { absent: { body: { value: '' } } }, 'ok null'],
    ['read', '200 {"value":3} -> value', { absent: { body: { value: '' } } }, 'ok 3'],
    ['read', '200 {"42":""} -> {key}', { absent: { body: { '{key}': '' } } }, 'ok null'],
    ['read', '404 no such key', isMissingKey, 'ok null'],
    ['read', '404 no such key: 42', isMissingKey, 'ok null'],
    ['read', '404 not found', isMissingKey, 'fail unclear'],
    ['read', '404 <html>', { absent: 404 }, 'ok null'],
    ['read', '404', { notDone: [404] }, 'ok null'],
    ['cas', '200 false', { ok: 200 }, 'fail mismatch'],
  ])('%s answered by %s with %o is %s', async (op, response, options, expected) => {
    expect(describeOutcome(await invoke(op, respondWith(response), options))).toBe(expected);
  });

  it("an operation's conditions take precedence over the client's", async () => {
    const cas = { request: respondWith('500 compare failed'), fail: { body: /compare/ } };
    expect(describeOutcome(await invoke('cas', cas, { indeterminate: 500 }))).toBe('fail mismatch');
  });

  it.each<[object, string]>([
    [{ fail: { success: false } }, 'such as { body: { success: false } }'],
    [{ fail: {} }, 'to have a status or a body'],
    [{ fail: '503' }, 'an HTTP status such as 503'],
    [{ fail: /not leader/ }, '{ body: /not leader/ }'],
    [{ fails: 503 }, 'did you mean "fail"'],
  ])('%o is rejected', (options, message) => {
    expect(() => http({ read: 'GET /kv/{key}' }, options)).toThrow(message);
  });
});

describe('redirects', () => {
  const headers = { Authorization: 'Bearer tulip-4711-x', 'X-Tenant': 'blue' };

  it('a 404 is not a missing key after a redirect that dropped the key', async () => {
    const request = redirectTo(`http://${second.address}/say/404`);
    expect(await invoke('read', request, { absent: 404 })).toMatchObject({
      phase: 'fail',
      error: expect.stringContaining('dropped the key') as string,
      raw: { response: `307 to ${second.address}/say/404, then 404`, answeredBy: 'n2' },
    });
  });

  it('a loop is quoted once', async () => {
    expect(await invoke('write', 'PUT /loop/{key}')).toMatchObject({
      error: expect.stringContaining('more than 5 redirects') as string,
      raw: { response: `307 to ${first.address}/loop/42, then 307` },
    });
  });

  it('a success counts only if the redirect kept the key', async () => {
    expect((await invoke('write', redirectTo('/say/200'))).phase).toBe('info');
    expect((await invoke('write', redirectTo('/say/200/42'))).phase).toBe('ok');
  });

  it('a 404 for another path needs an `absent` condition', async () => {
    expect((await invoke('read', redirectTo('/say/404/42'))).phase).toBe('fail');
    expect((await invoke('read', redirectTo('/say/404/42'), { absent: 404 })).phase).toBe('ok');
  });

  it.each<[string, string, HttpOptions, string]>([
    ['write', '400', {}, 'info unclear'],
    ['cas', '409', {}, 'info unclear'],
    ['cas', '409', { fail: 307 }, 'fail mismatch'],
    ['write', '400', { notDone: [307] }, 'fail refused'],
    ['write', '200', { indeterminate: 307 }, 'info unclear'],
    ['write', '500', { ok: ({ status }) => status < 400 }, 'info unclear'],
    ['read', '200', { indeterminate: 307, absent: { body: '' } }, 'ok 5'],
  ])('%s that is redirected to a %s with %o is %s', async (op, status, options, expected) => {
    const outcome = await invoke(op, redirectTo(`/say/${status}/42?5`), options);
    expect(describeOutcome(outcome)).toBe(expected);
  });

  it.each<[string, string, string, HttpOptions, string]>([
    ['read', 'GET /refer/301', '/say/200/42?5', {}, 'ok 5'],
    ['read', 'GET /refer/302', 'NODE/say/200/blob?5', {}, 'ok 5'],
    ['read', 'GET /refer/303', '/say/200/blob?5', { absent: { body: '' } }, 'ok 5'],
    ['read', 'GET /refer/302', '/say/200/blob?5', { absent: 302 }, 'ok null'],
    ['read', 'GET /refer/302', '/say/200/login', {}, 'fail'],
    ['read', 'GET /refer/302', '/say/200/status?{"up":true}', {}, 'fail'],
    ['read', 'GET /refer/302', '/say/404/blob', { absent: 404 }, 'fail'],
    ['read', 'GET /refer/302', 'OUTSIDER/say/200/42?5', {}, 'fail'],
    ['read', 'POST /refer/302', '/say/200/42?5', {}, 'fail'],
    ['write', 'GET /refer/303', '/say/200/42', {}, 'info'],
    ['write', 'GET /refer/303', '/say/500/42', { ok: 303 }, 'ok'],
  ])('%s by %s to %s with %o is %s', async (...row) => {
    const [op, request, target, options, expected] = row;
    const url = target
      .replace('NODE', `http://${second.address}`)
      .replace('OUTSIDER', `http://${outsider.address}`);
    const template = `${request}/{key}?${encodeURIComponent(url)}` as HttpRequest;
    expect(describeOutcome(await invoke(op, template, options))).toContain(expected);
  });

  it('an update is not sent again after a redirect that is declared indeterminate', async () => {
    await invoke('write', redirectTo('/say/200/42/again'), { indeterminate: 307 });
    expect(first.asked).not.toContain('POST /say/200/42/again');
  });

  it('headers are sent to other nodes, but not to other servers', async () => {
    const readHeaders = (server: OddServer): Promise<Outcome> =>
      invoke('read', redirectTo(`http://${server.address}/echo/200/42`), { headers });
    expect(await readHeaders(second)).toMatchObject({
      value: { authorization: headers.Authorization, 'x-tenant': 'blue' },
    });
    const outcome = await readHeaders(outsider);
    expect(outcome).toMatchObject({ phase: 'ok', raw: { answeredBy: outsider.address } });
    expect(JSON.stringify(outcome)).not.toMatch(/authorization|tenant/);
  });

  it.each([
    ['https', '{"v": 1}', 'expected an http: URL'],
    ['http', '{"password": "tulip"}', 'the request body has credentials'],
  ])('a redirect to %s with the body %s is not followed', async (scheme, body, error) => {
    const target = redirectTo(`${scheme}://${outsider.address}/say/200/42/never`);
    expect(await invoke('write', `${target} ${body}`, { headers })).toMatchObject({
      phase: 'info',
      error: expect.stringContaining(error) as string,
    });
    expect(outsider.asked.join()).not.toContain('never');
  });
});

describe('the raw exchange', () => {
  it('has no part of a secret where it is truncated', async () => {
    const request = respondWith(`200 ${'.'.repeat(290)}lilac-0815-x`);
    const { raw } = await invoke('write', request, { headers: { 'X-Key': 'lilac-0815-x' } });
    expect(raw?.response).toMatch(/\.\*\*\*$/);
  });

  it('has the request and the response', async () => {
    const { raw } = await invoke('write', 'PUT /say/201/{key}?done {"v": {value}}');
    expect(raw).toEqual({ request: 'PUT /say/201/42?done {"v": 7}', response: '201 done' });
    expect((await invoke('write', 'PUT /drop')).raw).toEqual({ request: 'PUT /drop' });
  });

  it('and the error show no secret of the headers, the query or the body', async () => {
    const outcome = await invoke('write', 'PUT /echo/500?api_key=iris-1 {"password": "iris-2"}', {
      headers: { 'X-Custom': 'iris-3-long', 'X-Other': 'Digest iris-4' },
    });
    expect(outcome.raw?.response).toContain('"x-custom":"***"');
    expect(JSON.stringify(outcome)).not.toContain('iris');
  });
});

describe('integers beyond 2^53', () => {
  it.each([
    ['9007199254740991', 9007199254740991],
    ['9007199254740993', '9007199254740993'],
    ['-18446744073709551615', '-18446744073709551615'],
  ])('%s is read exactly', async (digits, value) => {
    const outcome = await invoke('generate', respondWith(`200 {"id":${digits}} -> id`));
    expect(outcome).toMatchObject({ phase: 'ok', value });
  });

  it.each(['9007199254740993', '"9007199254740993"'])(
    'the token %s is sent back unchanged',
    async (token) => {
      const client = http({
        acquire: respondWith(`200 ${token}`),
        release: 'POST /say/200 {"token": {token}}',
      });
      await invokeAll(client, [
        { op: 'acquire', key: 1, value: { leaseMs: 10 } },
        { op: 'release', key: 1, value: '9007199254740993' },
      ]);
      expect(first.asked.at(-1)).toBe(`POST /say/200 {"token": ${token}}`);
    },
  );
});

it.each([
  ['200 false', '200', false],
  ['200 {"swapped":false} -> swapped', '200', false],
  ['412', '200', true],
  ['409', '200', true],
  ['404', '200', true],
  ['200 {"swapped":false,"error":"busy"} -> swapped', '200', true],
  ['200 {"done":false} -> done', '200 {"done":true} -> done', true],
])(
  'a cas answered by %s, beside writes answered by %s, may be a refusal: %s',
  async (cas, write, expected) => {
    const client = http({ cas: respondWith(cas), write: respondWith(write) });
    const [outcome = {}] = await invokeAll(client, [{ op: 'cas', key: 3, value: [1, 2] }]);
    expect(outcome).toMatchObject({ phase: 'fail', reason: 'mismatch' });
    expect('mayBeRefusal' in outcome).toBe(expected);
  },
);

it('status 412 is a definite mismatch of a cas whose condition is in a header', async () => {
  const client = http({ cas: respondWith('412') }, { headers: { 'If-Match': '"1"' } });
  const [outcome = {}] = await invokeAll(client, [{ op: 'cas', key: 3, value: [1, 2] }]);
  expect(outcome).toMatchObject({ phase: 'fail', reason: 'mismatch' });
  expect(outcome).not.toHaveProperty('mayBeRefusal');
});

it.each([
  '200 {"not_leader":true,"value":null} -> value',
  '200 {"error":"wrong leader"} -> value',
  '404 not the leader',
])('a read that a follower refuses with %s gets no advice to call it absent', async (response) => {
  const outcome = await invoke('read', respondWith(response));
  expect(outcome.phase).toBe('fail');
  expect(JSON.stringify(outcome)).not.toContain('absent');
});
