import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { RequestSource } from '../../../whole-api/requests/requests.ts';
import { forgetSecrets, maskSecrets } from '../../../core/secrets/mask.ts';
import type { ApiDefinition } from './definition.ts';
import { loadApi } from './load.ts';

const root = createSuiteDirectory();

async function load(files: Record<string, unknown>, api: Partial<ApiDefinition> = {}) {
  const directory = mkdtempSync(join(root, 'api-'));
  for (const [name, content] of Object.entries(files))
    writeFileSync(
      join(directory, name),
      typeof content === 'string' ? content : JSON.stringify(content),
    );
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

it('ends a recursive schema, and takes only the path of a server', async () => {
  const $ref = '#/components/schemas/Job';
  const Job = { properties: { parts: { type: 'array', items: { $ref } } } };
  const servers = [{ url: 'https://elsewhere.invalid/v2' }];
  const sent = await generate(
    describeBody({ $ref }, { servers, components: { schemas: { Job } } }),
  );
  expect(sent).toContain('POST /v2/jobs {"parts":[{}]}');
});

it('invents no address or path, and copies none from an example or an answer', async () => {
  const properties = {
    target: { type: 'string', format: 'uri' },
    webhookUrl: { type: 'string' },
    log_file: { type: 'string' },
    source: { type: 'string', example: 'db.invalid:5432' },
  };
  const sent = await generate(describeBody({ properties }), { source: 'http://db.invalid/' });
  expect(sent.join()).toContain('source');
  expect(sent.join()).not.toMatch(/target|webhook|log_file|invalid|\$from/);
});

it('omits an operation that needs an address', async () => {
  const schema = { required: ['url'], properties: { url: { type: 'string' } } };
  expect((await load(describeBody(schema))).omitted).toEqual([
    { name: 'POST /jobs', reason: 'it needs an address or a path' },
  ]);
});

it('varies the values of examples, apart from addresses', async () => {
  const text =
    '@host = http://localhost:80\nPUT {{host}}/nodes/{name}\nX-Key: 1\n\n{"size": 7, "address": "127.0.0.1"}';
  const sent = await generate({ 'api.http': text });
  expect(sent).toContain('PUT /nodes/a {"size":7,"address":"127.0.0.1"}');
  expect(sent.join()).toContain('"size":0');
  expect(sent.filter((each) => !each.includes('"address":"127.0.0.1"'))).toEqual([]);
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
  [{ 'api.http': 'GET /a\n###\nFETCH /b' }, /^api\.http: line 3: expected a request/],
  [{ 'api.http': 'POST /hooks {"to": "{url}"}' }, /line 1: .* invents no address/],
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
