import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type ApiRequest, getParams } from '../../../core/api/description.ts';
import type { Json } from '../../../core/json.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { listUnsentFields } from '../../../whole-api/judge/coverage.ts';
import { RequestSource, type Send } from '../../../whole-api/requests/requests.ts';
import { forgetSecrets, maskSecrets } from '../../../core/secrets/mask.ts';
import type { ApiDefinition } from './definition.ts';
import { loadApi, requireHeaders } from './load.ts';

const root = createSuiteDirectory();

async function load(files: Record<string, unknown>, api: Partial<ApiDefinition> = {}) {
  const directory = mkdtempSync(join(root, 'api-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(
      join(directory, name),
      typeof content === 'string' ? content : JSON.stringify(content),
    );
  }
  const { http } = await loadApi({ description: Object.keys(files)[0]!, ...api }, directory);
  return http!;
}

/** Lists the writes that dtest sends to a service that answers each of them with `body`. */
async function generate(files: Record<string, unknown>, body = {}): Promise<string[]> {
  const { operations } = await load(files);
  const source = new RequestSource(operations, rngOf(1, 'test'));
  const sent: string[] = [];
  for (let id = 0; id < 200; id++) {
    await source.write(({ operation, args }) => {
      const request = operations.find(({ name }) => name === operation)!.render(args);
      sent.push(`${request.method} ${request.path} ${request.body ?? ''}`.trim());
      return Promise.resolve({ id, answer: { status: 200, body } });
    });
  }
  return sent;
}

function describeBody(schema: object, rest: object = {}) {
  const post = { requestBody: { content: { 'application/json': { schema } } } };
  return { 'api.json': { openapi: '3.0.3', paths: { '/jobs': { post } }, ...rest } };
}

it('reads Swagger 2 in YAML, with a reference to another file', async () => {
  const sent = await generate({
    'api.yaml': `swagger: "2.0"\nhost: elsewhere.invalid\nbasePath: /v1\npaths:\n  /jobs/{name}:\n    put:\n      parameters: [{ in: body, name: body, schema: { $ref: job.yaml } }]`,
    'job.yaml': 'required: [kind]\nproperties: { kind: { enum: [short] } }',
  });
  expect(sent).toContain('PUT /v1/jobs/a {"kind":"short"}');
});

it('a JSON body that nothing describes is an object', async () => {
  const sent = await generate(describeBody({}));
  expect(new Set(sent.map((each) => each.slice(0, 12)))).toEqual(new Set(['POST /jobs {']));
});

it('ends a recursive schema, and takes only the path of a server', async () => {
  const $ref = '#/components/schemas/Job';
  const Job = { properties: { parts: { type: 'array', items: { $ref } } } };
  const servers = [{ url: 'https://elsewhere.invalid/v2' }];
  const sent = await generate(
    describeBody({ $ref }, { servers, components: { schemas: { Job } } }),
  );
  expect(sent).toContain('POST /v2/jobs {"parts":[{}]}');
});

const refer = (name: string) => ({ $ref: `#/components/schemas/${name}` });
const requireAll = (properties: object) => ({ required: Object.keys(properties), properties });

async function generateBodies(schema: object, schemas: object = {}): Promise<unknown[]> {
  const sent = await generate(describeBody(schema, { components: { schemas } }));
  return sent.map((each) => JSON.parse(each.slice('POST /jobs '.length)) as unknown);
}

function describePost(post: object, template = '/jobs') {
  return { 'api.json': { openapi: '3.1.0', paths: { [template]: { post } } } };
}

it('a tree whose children are required but may be null stays small and valid', async () => {
  const child = { anyOf: [refer('Node'), { type: 'null' }] };
  const Node = requireAll({ a: child, b: child, c: child, d: child, name: { const: 'n' } });
  const texts = (await generateBodies(refer('Node'), { Node })).map((each) => JSON.stringify(each));
  expect(Math.max(...texts.map(({ length }) => length))).toBeLessThan(5000);
  expect(texts.join()).not.toContain('"name":null');
});

it.for([
  [
    { oneOf: [refer('Book'), refer('Film')] },
    { novel: 'Book', movie: '#/components/schemas/Film' },
  ],
  [{}, { novel: 'Book', movie: 'Film' }],
] as const)('a subtype has the value of its discriminator (%#)', async ([choice, mapping]) => {
  const discriminator = { propertyName: 'kind', mapping };
  const schemas = {
    Item: { properties: { kind: { type: 'string' } }, discriminator, ...choice },
    Book: { allOf: [refer('Item'), requireAll({ pages: { const: 9 } })] },
    Film: { allOf: [refer('Item'), requireAll({ minutes: { const: 90 } })] },
  };
  const [book, film] = ['{"kind":"novel","pages":9}', '{"kind":"movie","minutes":90}'];
  const listKinds = async (name: string) =>
    new Set((await generateBodies(refer(name), schemas)).map((each) => JSON.stringify(each)));
  expect(await listKinds('Item')).toEqual(new Set([book, film]));
  expect(await listKinds('Film')).toEqual(new Set([film]));
});

it('a discriminator without a mapping has the name of the schema', async () => {
  const schema = { oneOf: [refer('Memo')], discriminator: { propertyName: 'kind' } };
  expect(await generateBodies(schema, { Memo: {} })).toContainEqual({ kind: 'Memo' });
});

it('tries the whole examples of every level first, and defaults', async () => {
  const schema = {
    example: { zone: 'of the schema' },
    ...requireAll({
      zone: { type: 'string', default: 'UTC' },
      tags: { items: {}, example: ['x y'] },
    }),
  };
  const examples = { first: { value: { zone: 'of the body' } } };
  const sent = await generate(
    describePost({ requestBody: { content: { 'application/json': { schema, examples } } } }),
  );
  expect(sent[0]).toBe('POST /jobs {"zone":"of the body"}');
  expect(sent).toContain('POST /jobs {"zone":"of the schema"}');
  expect(sent).toContain('POST /jobs {"zone":"UTC","tags":["x y"]}');
});

it.for<[object, (value: never) => boolean]>([
  [
    { type: 'integer', exclusiveMinimum: 0, exclusiveMaximum: 3 },
    (n: number) => n === 1 || n === 2,
  ],
  [
    { type: 'number', minimum: 0, exclusiveMinimum: true, maximum: 0.1 },
    (n: number) => n > 0 && n <= 0.1,
  ],
  [{ type: 'integer', multipleOf: 5, minimum: 1 }, (n: number) => n % 5 === 0 && n > 0],
  [{ type: 'string', minLength: 120 }, (text: string) => text.length >= 120],
  [{ type: 'array', minItems: 12 }, (list: unknown[]) => list.length > 11],
  [{ type: 'array', maxItems: 1 }, (list: unknown[]) => list.length < 2],
  [{ prefixItems: [{ const: 'x' }, { const: 2 }] }, (list: unknown[]) => list.join() === 'x,2'],
  [
    { allOf: [requireAll({ n: { type: 'integer' } }), { properties: { n: { minimum: 7 } } }] },
    ({ n }: { n: number }) => Number.isInteger(n) && n >= 7,
  ],
  [
    { properties: { id: { allOf: [{ type: 'string', readOnly: true }] } } },
    (record: object) => !('id' in record),
  ],
])('keeps to %j', async ([schema, isValid]) => {
  expect((await generateBodies(schema)).filter((each) => !isValid(each as never))).toEqual([]);
});

it.for<[object, Json, string]>([
  [{ in: 'query' }, [1, 2], '/a?v=1&v=2'],
  [{ in: 'query' }, { x: 1, y: 'é' }, '/a?x=1&y=%C3%A9'],
  [{ in: 'query', explode: false }, [1, 2], '/a?v=1,2'],
  [{ in: 'query', style: 'pipeDelimited' }, [1, 2], '/a?v=1%7C2'],
  [{ in: 'query', style: 'deepObject' }, { x: 1 }, '/a?v%5Bx%5D=1'],
  [{ in: 'query', content: { 'application/json': {} } }, [1], '/a?v=%5B1%5D'],
  [{ in: 'query', type: 'array' }, [1, 2], '/a?v=1,2'],
  [{ in: 'path' }, [1, 2], '/1,2'],
  [{ in: 'path', style: 'label', explode: true }, { x: 1, y: 2 }, '/.x=1.y=2'],
  [{ in: 'path', style: 'matrix', explode: true }, [1, 2], '/;v=1;v=2'],
  [{ in: 'header' }, ['a b', 'c/d'], '/a v a b,c/d'],
  [{ in: 'cookie' }, 7, '/a cookie v=7'],
])('writes the parameter %j with the value %j as %s', async ([parameter, v, expected]) => {
  const parameters = [{ name: 'v', required: true, ...parameter }];
  const { in: place } = parameter as { in: string };
  const { operations } = await load(describePost({ parameters }, place === 'path' ? '/{v}' : '/a'));
  const { path, headers } = operations[0]!.render({ [place === 'path' ? 'params' : place]: { v } });
  expect([path, ...Object.entries(headers).flat()].join(' ')).toBe(expected);
});

it('the innermost `servers` gives the prefix', async () => {
  const at = (url: string) => ({ servers: [{ url }] });
  const paths = {
    '/a': { get: {} },
    '/b': { ...at('desk.test/v2/'), get: {}, put: at('https://desk.test') },
  };
  const { operations } = await load({ 'api.json': { openapi: '3.0.3', ...at('api/v1'), paths } });
  expect(operations.map((each) => each.render({}).path)).toEqual(['/api/v1/a', '/v2/b', '/b']);
});

it('a flaw in a referenced file costs only the operations that need that file', async () => {
  const take = ($ref: string) => ({
    requestBody: { content: { 'application/json': { schema: { $ref } } } },
    responses: { 200: { $ref: 'missing.yaml' } },
  });
  const paths = { '/a': { post: take('../types/a.yaml#/A'), put: take('../types/b.yaml') } };
  const files = {
    'api/api.json': { openapi: '3.0.3', paths },
    'types/a.yaml': 'A: { required: [n], properties: { n: { $ref: "#/N" } } }\nN: { const: 4 }',
    'types/b.yaml': 'type: [\n',
  };
  expect(new Set(await generate(files))).toEqual(new Set(['POST /a {"n":4}']));
  const { omitted } = await load(files);
  expect(omitted.map(({ name }) => name)).toEqual(['PUT /a']);
  expect(omitted[0]?.reason).toMatch(/^it cannot be read: types\/b\.yaml: .* line 2/);
});

it('sends the addresses that the description or the service gives', async () => {
  const properties = {
    location: { type: 'string', example: 'Europe/Paris' },
    site: { type: 'string', format: 'uri', example: 'http://shop.test/' },
    host: { type: 'string' },
  };
  const sent = (await generate(describeBody({ properties }), { host: 'db.test:5432' })).join();
  expect(sent).toContain('"location":"Europe/Paris"');
  expect(sent).toContain('"site":"http://shop.test/"');
  expect(sent).toContain('"host":{"$from"');
});

it('invents a reserved address only for a required field, and lists the others', async () => {
  const uri = { type: 'string', format: 'uri' };
  const properties = {
    owner: { type: 'string', format: 'email' },
    target: uri,
    options: { properties: { mirrors: { type: 'array', items: { anyOf: [uri] } } } },
  };
  const files = describeBody({ required: ['owner'], properties });
  const sent = (await generate(files)).join();
  expect(sent).toContain('"owner":"user@a.example.invalid"');
  expect(sent).not.toMatch(/target|mirrors/);
  expect(listUnsentFields((await load(files)).operations[0]!.shape)).toEqual(['target', 'mirrors']);
});

it('varies the values of examples', async () => {
  const text =
    '@host = http://localhost:80\nPUT {{host}}/files/{file}\nX-Key: 1\n\n{"size": 7, "address": "127.0.0.1"}';
  const sent = await generate({ 'api.http': text });
  expect(sent).toContain('PUT /files/a {"size":7,"address":"127.0.0.1"}');
  expect(sent.join()).toContain('"size":0');
});

const postJson = 'POST http://localhost:80/a\nContent-Type: application/json\n\n';

it.for([
  ['http://localhost:80/a', 'GET /a'],
  ['get localhost:80/a?q=x é HTTP/1.1', 'GET /a?q=x%20%C3%A9'],
  ['GET {{unknown}}/a\n  /b\n  ?page=1\n  &size=5\nAccept: */*', 'GET /a/b?page=1&size=5'],
  ['GET {{base}}/a?q={{%q}}\n@base = {{host}}/v1\n@host = a.test\n@q = x&y', 'GET /v1/a?q=x%26y'],
  ['GET /a\n\n> {%\nGET /b\n@c = 1\n%}\n<> saved.json\n>> out.json', 'GET /a'],
  ['< {% throw 1 %}\n< ./before.js\nGET /a\n\n> after.js', 'GET /a'],
  [`${postJson}{"n": null}\n\n> {% client.global.set("id", 1); %}`, 'POST /a {"n":null}'],
  [`${postJson}{"n": {{$randomInt 1 9}}}`, 'POST /a {"n":1}'],
  [`${postJson}{"n": "{{$guid}}"}`, 'POST /a {"n":"00000000-0000-4000-8000-000000000001"}'],
  [`@n = 7\n${postJson}< ./body.json`, 'POST /a {"n":7}'],
  ['PUT /a\nContent-Type: application/x-www-form-urlencoded\n\nb=1\n&c = 2', 'PUT /a b=1&c=2'],
  ['POST /sql\n\nDELETE FROM notes', 'POST /sql DELETE FROM notes'],
] as const)('reads %j as the editors do', async ([text, expected]) => {
  onTestFinished(forgetSecrets);
  const files = { 'api.HTTP': text, 'body.json': '{"n": {{n}}}' };
  const { operations, omitted } = await load(files);
  expect([operations.length, omitted]).toEqual([1, []]);
  const [operation] = operations;
  const read = () => `GET ${operation!.render({ params: {} }).path}`;
  expect(operation!.isRead ? [read()] : await generate(files)).toContain(expected);
  if (operation!.isRead) expect(JSON.stringify(operation!.shape)).not.toContain('body');
});

it.for([
  'PATCH /books/{{add.response.body.$.id}} {"lent": true}',
  '@book = {{add.response.body.id}}\nPATCH /books/{{book}} {"lent": true}',
  'PATCH /books/17 {"lent": true}',
  'PATCH /loans {"of": "{{add.response.body.$.id}}"}',
])('takes the identifier of %j from an earlier answer', async (request) => {
  const text = `# @name add\nPOST /books {"title": "Rivers"}\n###\n${request}`;
  const sent = await generate({ 'api.http': text }, { id: 'generated-1' });
  const patches = sent.filter((each) => each.startsWith('PATCH'));
  expect(patches.filter((each) => each.includes('from')).length).toBeGreaterThan(
    patches.length / 2,
  );
});

it('leaves out by name the requests that it cannot read or send', async () => {
  const sections = [
    'GET /a',
    'HEAD /a',
    'curl.exe -u user:secret /b',
    'POST /c {"broken": }',
    'POST /d\n{"early": 1}',
    'POST /e\n\n< ../outside.json',
  ];
  const { operations, omitted } = await load({ 'api.http': sections.join('\n###\n') });
  expect(operations.map(({ name }) => name)).toEqual(['GET /a']);
  const names = ['HEAD /a', 'the request in line 5', 'POST /c', 'POST /d', 'POST /e'];
  expect(omitted.map(({ name }) => name)).toEqual(names);
  expect(JSON.stringify(omitted)).not.toContain('secret');
});

it('a placeholder in a header is filled, unless it may be a credential', async () => {
  const lines = ['PUT /a', 'If-Match: {tag}', 'X-Source: b/{from}', 'X-Api-Key: {key}'];
  const [operation] = (await load({ 'api.http': lines.join('\n') })).operations;
  expect(operation?.render({ params: { tag: '"1"', from: 'é\n' } }).headers).toEqual({
    'if-match': '"1"',
    'x-source': 'b/%C3%A9%0A',
  });
  expect(operation?.openHeaders).toEqual(['x-api-key']);
});

it('a multipart body without a file is sent as it is, with CRLF', async () => {
  const body = ['--cut', '', '{name}', '--cut--'];
  const lines = ['POST /a', 'Content-Type: multipart/related; boundary=cut', '', ...body];
  expect(await generate({ 'api.http': lines.join('\n') })).toContain(
    'POST /a --cut\r\n\r\na\r\n--cut--',
  );
});

it('a write with an optional If-Match reads the entity tag of its own object', async () => {
  const parameters = [{ name: 'If-Match', in: 'header', schema: { type: 'string' } }];
  const paths = { '/a/{name}': { parameters, get: {}, put: {} } };
  const { operations } = await load({ 'api.json': { openapi: '3.0.3', paths } });
  const sent: ApiRequest[] = [];
  const send: Send = (request) => {
    const headers = request.operation.startsWith('GET') && { headers: { etag: '"1"' } };
    return Promise.resolve({
      id: sent.push(request),
      answer: { status: 200, body: {}, ...headers },
    });
  };
  const source = new RequestSource(operations, rngOf(1, 'test'), { lookUp: send });
  for (let turn = 0; turn < 20; turn++) await source.write(send);
  const conditional = sent.flatMap((write, at) =>
    JSON.stringify(write).includes('$from') ? { write, read: sent[at - 1]!, readId: at } : [],
  );
  expect(conditional).not.toEqual([]);
  for (const { write, read, readId } of conditional) {
    const params = getParams(write);
    expect(write.args).toMatchObject({
      header: { 'If-Match': { $from: [readId, 'headers', 'etag'] } },
    });
    expect(read).toEqual({ operation: 'GET /a/{name}', args: { params, query: {}, header: {} } });
  }
});

it('an entry of `accept` must name a pair', async () => {
  await expect(load({ 'api.http': 'PUT /a' }, { accept: ['PUT /a'] })).rejects.toThrow(
    'to begin with a pair of operations',
  );
});

it('a header whose variable has no value must come from `api.headers`', async () => {
  const description = await load({ 'api.http': 'GET /a\nAuthorization: Bearer {{token}}' });
  expect(description.operations[0]?.render({ params: {} }).headers).toEqual({});
  expect(requireHeaders(description, { Authorization: 'Bearer 1' })).toEqual(description);
  expect(requireHeaders(description)).toEqual({
    operations: [],
    omitted: [
      { name: 'GET /a', reason: 'its header authorization has no value; set it in `api.headers`' },
    ],
  });
});

it.for<[Record<string, unknown>, RegExp]>([
  [{ 'api.yaml': 'openapi: 3.0.0\npaths: [\n' }, /^api\.yaml: .* at line 3/],
  [{ 'api.json': { paths: {} } }, /expected `openapi: 3\.x`/],
  [
    { 'api.json': { openapi: '3.0.0', paths: { '/a': { get: { parameters: [{}] } } } } },
    /paths → \/a → get/,
  ],
  [describeBody({ $ref: '#/components/Missing' }), /#\/components\/Missing/],
  [describeBody({ $ref: 'http://127.0.0.1:1/job.json' }), /expected a \$ref to a file in/],
  [describeBody({ $ref: '../job.json' }), /expected a \$ref to a file in/],
  [{ 'api.http': '# Notes\n\nFETCH /b' }, /^api\.http: line 3: expected a request/],
])('names the place of a mistake (%#)', async ([files, message]) => {
  await expect(load(files)).rejects.toThrow(message);
});

it('rejects an exclusion that matches nothing', async () => {
  await expect(load(describeBody({}), { without: ['POST /job'] })).rejects.toThrow(
    'such as "POST /jobs"',
  );
});

it('sends the secret variables of examples, and keeps them out of names and arguments', async () => {
  onTestFinished(forgetSecrets);
  const text =
    '@door = o"pen!\n@kind = plain\nPOST /notes?as={{kind}}&door={{door}} {"door": "{{door}}"}';
  const [operation] = (await load({ 'api.http': text })).operations;
  expect(operation?.name).toBe('POST /notes?as=plain&door=<door>');
  expect(JSON.stringify(operation?.shape)).not.toContain('pen!');
  expect(await generate({ 'api.http': text })).toContain(
    String.raw`POST /notes?as=plain&door=o"pen! {"door":"o\"pen!"}`,
  );
  expect(maskSecrets('o"pen!')).toBe('***');
});

it.for([
  ['POST /a?key=Ab3De6Fg9Hi2Kl5&size=20 {}', 'POST /a?key=<key>&size=20'],
  ['POST /hooks/Ab3De6Fg9Hi2Kl5/send {}', 'POST /hooks/<hooks>/send'],
  ['POST /a?token=Ab3%2Fc {"password": "Ab3\\"c"}', 'POST /a?token=<token>'],
  ['POST /a {"login":{"code":"Ab3De6Fg9Hi2Kl5"}}', 'POST /a'],
  ['POST /a\nContent-Type: text/xml\n\n<password>Ab3c</password>', 'POST /a'],
] as const)(
  'sends the secrets of %j, and keeps them out of names and arguments',
  async ([text, name]) => {
    onTestFinished(forgetSecrets);
    const [operation] = (await load({ 'api.http': text })).operations;
    expect(operation?.name).toBe(name);
    expect(JSON.stringify(operation?.shape)).not.toContain('Ab3');
    const sent = text.replace(/\n.*\n\n/, ' ').replace('": "', '":"');
    expect(await generate({ 'api.http': text })).toContain(sent);
    expect(maskSecrets(sent)).not.toContain('Ab3');
  },
);

it('an example replaces the most specific operation with its route, and joins its group', async () => {
  const post = (tag: string) => ({ post: { tags: [tag] }, get: {} });
  const paths = { '/{kind}/{id}': post('any'), '/zones/{id}': post('dns'), '/zones': post('dns') };
  const { operations } = await load(
    {
      'api.json': { openapi: '3.0.3', servers: [{ url: '/v1' }], paths },
      'api.http': 'POST /v1/zones/a.test. {"ttl": 1}\nPUT /v1/keys {"size": 1}',
    },
    { examples: 'api.http' },
  );
  expect(operations.flatMap(({ isRead, name, group }) => (isRead ? [] : [[name, group]]))).toEqual([
    ['POST /{kind}/{id}', 'any'],
    ['POST /zones', 'dns'],
    ['POST /v1/zones/a.test.', 'dns'],
    ['PUT /v1/keys', 'keys'],
  ]);
});

it('a served description may refer to itself, but to no file', async () => {
  const file = join(root, 'job.json');
  writeFileSync(file, '{"type": "string"}');
  const { served } = await loadApi('GET /openapi.json', root);
  const read = ($ref: string) =>
    served!.read(JSON.stringify(describeBody({ $ref }, { job: { type: 'string' } })['api.json']));
  expect((await read('#/job')).operations).toHaveLength(1);
  await expect(read(file)).rejects.toThrow('expected a $ref within the served description');
});

it('takes the values that the prose of a field quotes', async () => {
  const name = { type: 'string', description: "The zone's name, such as “a.test.” or `b.test.`" };
  const sent = await generate(describeBody({ required: ['name'], properties: { name } }));
  expect(sent).toContain('POST /jobs {"name":"a.test."}');
  expect(sent).toContain('POST /jobs {"name":"b.test."}');
});

it('posts to the root of a tree, unless another operation has that route', async () => {
  const post = { post: {} };
  const paths = { '/tree/{path}': post, '/users': post, '/users/{name}': post };
  const sent = await generate({ 'api.json': { openapi: '3.0.3', paths } });
  expect(sent).toContain('POST /tree/');
  expect(sent).not.toContain('POST /users/');
});
