import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { listUnsentFields } from '../../../whole-api/judge/coverage.ts';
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
