import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksCompose } from '../../../systems/custom/testing/compose.ts';
import { formatRoles } from '../../../core/system/roles.ts';
import { init } from './init.ts';
import { fence, initProject } from './testing/init-project.ts';

describe('dtest init derives requests from curl commands', () => {
  it.each([
    [
      `curl -X PUT x:1/kv/a \\\n --json '{"count": 5}'\ncurl x:1/kv/a\n# {"key": "a", "count": 5}`,
      'GET /kv/{key} -> count',
      'PUT /kv/{key} {"count": {value}}',
    ],
    [
      `curl x:1/status\ncurl x:1/set -d '{"key":"a",\n"value":"b"}'\ncurl x:1/get/a | jq`,
      'GET /get/{key} -> value',
      'POST /set {"key": "{key}", "value": "{value}"}',
    ],
    [
      'curl "http://x:1/set?key=a&value=b"\ncurl x:1/get\\?key\\=a',
      'GET /get?key={key}',
      'GET /set?key={key}&value={value}',
    ],
    [
      `curl -XPOST x:1/key -d '{"a": "b"}'\ncurl x:1/key/a\n{"a":"b"}`,
      'GET /key/{key} -> {key}',
      'POST /key {"{key}": "{value}"}',
    ],
    ['curl -sX PUT x:1/a -d b\ncurl -L x:1/a', 'GET /{key}', 'PUT /{key} {value}'],
    [
      'curl -d value=5 x:1/kv/a\ncurl -G x:1/kv -d key=a',
      'GET /kv?key={key}',
      'POST /kv/{key} value={value}',
    ],
  ])('%s', async (examples, read, write) => {
    const { text, load } = await initProject({ 'README.md': fence(examples) });
    expect(text).toContain(`read: '${read}', // `);
    expect(text).toContain(`write: '${write}', // From README.md:`);
    await load();
  });

  it('and lists them as candidates if none reads what another writes', async () => {
    const { text, open } = await initProject({
      'README.md': fence('curl x:1/status', 'curl -d 5 x:1/orders'),
    });
    expect(text).toContain('/your-path/{key}');
    expect(open.join()).toContain(
      'candidates: GET /status (README.md:2), POST /orders (README.md:3)',
    );
  });

  it('and rejects flags that show no such pair', async () => {
    await expect(initProject({}, { curl: ['curl x:1/kv/a'] })).rejects.toThrow('got GET /kv/a');
  });
});

it('reads a script whose function calls itself', async () => {
  const { text } = await initProject({ 'run.sh': 'again() {\n  again $1$1\n}\nagain a' });
  expect(text).toContain('your-path/program');
});

it('derives requests from an OpenAPI description', async () => {
  const body = {
    content: { 'application/json': { schema: { $ref: '#/components/schemas/Cell' } } },
  };
  const description = {
    servers: [{ url: 'http://localhost/v1' }],
    paths: {
      '/cells/{name}': {
        get: { responses: { 200: body } },
        put: { requestBody: body },
        delete: {},
      },
    },
    components: { schemas: { Cell: { properties: { content: { type: 'integer' } } } } },
  };
  const { text } = await initProject({ 'api/openapi.json': JSON.stringify(description) });
  expect(text).toContain("read: 'GET /v1/cells/{key} -> content'");
  expect(text).toContain(`write: 'PUT /v1/cells/{key} {"content": {value}}'`);
  expect(text).toContain("delete: 'DELETE /v1/cells/{key}'");
});

it.each([
  ['only for Windows', (line: string) => [line]],
  ['for both systems', (line: string) => [line, line.replace(/^\S+/, './bin/kv')]],
])('dtest init writes no Windows command if the README is %s', async (_, variants) => {
  const lines = [7001, 7002, 7003].map((port) => String.raw`.\bin\kv.exe --port ${port}`);
  const { text } = await initProject({ 'README.md': fence(...lines.flatMap(variants)) });
  expect(text).toContain("'./bin/kv'");
  expect(text).toContain('nodePorts: [7001, 7002, 7003]');
});

describe.skipIf(lacksCompose)('dtest init reads a Compose file', () => {
  it('whose nodes are built', async () => {
    const { text } = await initProject({
      'compose.yaml':
        'services:\n  red: { build: . }\n  blue: { build: . }\n  db: { image: postgres }',
    });
    expect(text).toContain("compose: { file: 'compose.yaml', nodes: ['blue', 'red'] }, // Guessed");
  });

  const front = 'front: { image: haproxy, ports: ["8404:8404", "9000:80"], depends_on: [app] }';
  const store = 'store: { image: mysql, expose: [3306] }';
  it.each([
    [
      'replicas behind a proxy',
      [front, 'app: { build: ., scale: 2, expose: [3000], depends_on: [store] }', store],
      'front (server, using app), app (2 replicas, using store), store (server)',
      'ports: { front: 80 }',
    ],
    [
      'one service, a migration, and a database whose port only a URL gives',
      [
        'app: { build: ., ports: ["9000:3000"], environment: { DB: "mysql://u:p@store:3306/x" }, ' +
          'depends_on: { store: { condition: service_started }, migrate: { condition: ' +
          'service_completed_successfully } } }',
        'migrate: { image: flyway, depends_on: [store] }',
        'store: { image: mysql }',
      ],
      'app (1 replica, using store), store (server)',
      'ports: { store: 3306 }',
    ],
    [
      'a service with more workers than replicas',
      [
        'app: { build: ., ports: ["9000:3000"], depends_on: [store] }',
        'jobs: { build: ., command: work, scale: 3, depends_on: [store] }',
        store,
      ],
      'app (1 replica, using store), store (server), jobs (3 replicas, using store)',
      "dependsOn: ['store'], clients: false, listens: false }",
    ],
    [
      'replicas on a larger cluster',
      [
        front,
        'app: { build: ., scale: 2, expose: [3000], depends_on: [db1] }',
        ...['db1', 'db2', 'db3'].map((name) => `${name}: { image: db, expose: [4001] }`),
      ],
      'front (server, using app), app (2 replicas, using db), db (quorum of 3)',
      "nodes: ['front', 'app', 'db1', 'db2', 'db3']",
    ],
    [
      'peers that use a coordinator',
      [
        'pg1: { image: pg, expose: [5432], command: run --peer pg2, depends_on: [store] }',
        'pg2: { image: pg, expose: [5432], command: run --peer pg1, depends_on: [store] }',
        store,
      ],
      'pg (quorum of 2, using store), store (server)',
      "nodes: ['pg1', 'pg2', 'store'] }",
    ],
  ])('and writes the roles of %s', async (_, services, expected, code) => {
    const { text, load } = await initProject({
      Dockerfile: 'FROM scratch',
      'compose.yaml': `services:\n  ${services.join('\n  ')}`,
      'README.md': fence('curl -X PUT localhost:9000/kv/a -d 5', 'curl localhost:9000/kv/a'),
    });
    const { roles = [] } = (await load()).traits;
    expect(formatRoles(roles)).toBe(expected);
    expect(roles.filter(({ hasClients }) => hasClients)).toEqual([roles[0]]);
    expect(text).toContain(code);
  });

  it('and asks for the port of a database that no file states', async () => {
    const { open } = await initProject({
      'compose.yaml':
        'services: { app: { build: ., ports: ["9000:3000"], depends_on: [db] }, db: { image: pg } }',
    });
    expect(open[0]).toContain('the port of db');
  });

  it('with tiers of one image', async () => {
    const commands = { a1: 'vote', a2: 'vote', a3: 'vote', b1: 'keep', b2: 'keep', c: 'route' };
    const services = Object.entries(commands).map(
      ([name, command]) => `  ${name}: { image: all, command: ${command} }`,
    );
    const { open, guessed } = await initProject({
      'compose.yaml': `services:\n${services.join('\n')}`,
    });
    expect(guessed).toEqual(['a cluster of a1, a2, a3, from compose.yaml']);
    expect(open[0]).toContain('[a1, a2, a3] or [b1, b2]');
  });

  it('but prefers local commands, or says what is missing, without a container engine', async () => {
    const compose = { 'compose.yaml': 'services: { a: { build: . }, b: { build: . } }' };
    const files = { ...compose, 'README.md': fence('./kv --port 7001', './kv --port 7002') };
    const input = { hasEngine: () => Promise.resolve(false) };
    expect((await initProject(files)).text).toContain('compose:');
    expect((await initProject(files, input)).text).toContain('nodePorts: [7001, 7002]');
    expect((await initProject(compose, input)).open.join()).toContain('Compose needs Docker');
  });

  it('or says why it cannot', async () => {
    const { notes } = await initProject({ 'compose.yml': 'services:\n\ta: {}' });
    expect(notes.join()).toMatch(/compose\.yml was not used: .*docker compose config says/);
  });
});

const proto = `
syntax = "proto3";
package shop.v1;
import "google/protobuf/empty.proto";

message Item { string sku = 1; int64 count = 2; } // { is no block
service Audit { rpc Watch (Item) returns (stream Item); }
service Stock {
  rpc CompareAndSet(Swap) returns (Swapped) {}
  rpc Get(Sku) returns (Level) { option deprecated = true; }
  rpc Set(Item) returns (google.protobuf.Empty);
}
message Sku { string sku = 1; }
message Level { int64 count = 1; bool found = 2; }
message Swap { string sku = 1; int64 expected = 2; int64 next = 3; }
message Swapped { bool done = 1; }`;

it('guesses the operations of a gRPC service', async () => {
  const { text } = await initProject({ 'api/stock.proto': proto });
  expect(text).toContain(
    `read: 'Get {"sku": "{key}"} -> count if found', // Guessed from api/stock.proto:10.`,
  );
  expect(text).toContain(
    `cas: 'CompareAndSet {"sku": "{key}", "expected": {from}, "next": {to}} -> done'`,
  );
  expect(text).toContain("{ proto: 'api/stock.proto', service: 'shop.v1.Stock' }");
});

it('reports a gRPC service whose calls it cannot infer, and missing libraries', async () => {
  const files = {
    'a.proto': 'service Odd { rpc Do(A) returns (A); }\nmessage A { string b = 1; }',
  };
  const { text, open, load } = await initProject(files);
  expect(text).toContain("{ proto: 'a.proto', service: 'Odd' }");
  expect(open.join()).toMatch(
    /which calls read and write a value.* there are Do \(b\)\. .*npm install --save-dev @grpc\/grpc-js/,
  );
  expect((await load()).driver.operations).toEqual(['read', 'write']);
});

it('lists the fields of nested gRPC messages, and guesses none of them', async () => {
  const { text, open } = await initProject({
    'cells.proto': `service Cells { rpc Get(GetRequest) returns (Entry); rpc Put(PutRequest) returns (Entry); }
      message Entry { string key = 1; int64 value = 2; }
      message GetRequest { string key = 1; }
      message PutRequest { string id = 1; int64 term = 2; Entry new = 3; }`,
  });
  expect(text).toContain('YourMethod');
  expect(open.join()).toContain('there are Get (key), Put (id, term, new: { key, value })');
});

it('writes files that a CommonJS package can load', async () => {
  const { written } = await initProject({ 'package.json': '{}' });
  expect(written).toEqual(['dtest.system.mts', 'dtest.config.mts']);
  const modern = await initProject({ 'package.json': '{"type":"module"}' });
  expect(modern.written).toEqual(['dtest.system.ts', 'dtest.config.ts']);
});

it.each([
  ['{ "compilerOptions": {\n  // "allowJs": true\n} }', ['dtest.system.mjs', 'dtest.config.mjs']],
  ['{ "compilerOptions": { "allowJs": true } }', ['.dtest.system.mjs', 'dtest.config.json']],
])('writes no file that tsc would compile under %j', async (tsconfig, names) => {
  const { written, directory, load } = await initProject({ 'tsconfig.json': tsconfig });
  expect(written).toEqual(names);
  expect((await load()).driver.operations).toEqual(['read', 'write']);
  expect((await init({ directory, force: true })).written).toEqual(names);
});

it.each([
  ['go run ./cmd/kv', './cmd/kv'],
  ['go run main.go', 'main.go'],
  ['PEERS=:7001,:7002 go run cmd/main.go cmd/store.go', './cmd'],
  ['go run -race .', undefined],
])('lets dtest build the package of `%s`, so that the simulator can run it', async (run, path) => {
  const start = [`${run} --port 7001`, `${run} --port 7002 --join :7001`];
  for (const template of [true, false]) {
    const { load, notes } = await initProject({}, { start, template });
    const { launch, constraints } = await load();
    expect([launch.go?.path, constraints?.checkWorld?.('sim')]).toEqual([path, null]);
    expect(notes.join().includes('run the compiler')).toBe(path === undefined);
  }
});

it('calls gRPC instead of the client program of the examples, and gives that as an alternative', async () => {
  const proto = `service Cells { rpc Get(Key) returns (Cell); rpc Put(Cell) returns (Key); }
    message Key { string key = 1; } message Cell { string key = 1; string value = 2; }`;
  const curl = ['./cells -s localhost:7001 put a 5', './cells -s localhost:7001 get a'];
  const { text, notes } = await initProject({ 'cells.proto': proto }, { curl });
  expect(text).toContain('client: grpc(');
  expect(notes.join()).toContain("shell({ read: './cells -s {host}:{port} get {key}', write: ");
  const internal = proto.replace('Get', 'Vote').replace('Put', 'Replicate');
  expect((await initProject({ 'raft.proto': internal }, { curl })).text).toContain('shell({');
});

it('overwrites nothing without --force', async () => {
  const { directory, system } = await initProject({ 'dtest.config.ts': 'export default {};' });
  expect(readFileSync(join(directory, 'dtest.config.ts'), 'utf8')).toBe('export default {};');
  writeFileSync(join(directory, system), 'mine');
  await expect(init({ directory, force: false })).rejects.toThrow('overwrite it with --force');
  expect(readFileSync(join(directory, system), 'utf8')).toBe('mine');
});

it('detects that the configuration already names the system', async () => {
  const { directory } = await initProject({});
  expect(await init({ directory, force: true })).toMatchObject({ isConfigured: true });
  const other = await initProject({ 'dtest.config.ts': 'export default {};' });
  expect(other.isConfigured).toBe(false);
});

const note = {
  content: { 'application/json': { schema: { properties: { text: { type: 'string' } } } } },
};

it.each([
  ['it cannot derive', { '/jobs': { post: {} } }],
  [
    'no example confirms',
    { '/jobs/{id}': { get: {} }, '/jobs/{id}/notes': { post: { requestBody: note } } },
  ],
])('names an OpenAPI description as `api`, in place of a client that %s', async (_, paths) => {
  const description = { openapi: '3.0.3', paths };
  const { text } = await initProject({ 'api/openapi.json': JSON.stringify(description) });
  expect(text).toContain("api: './api/openapi.json',");
  expect(text).not.toContain('client');
});

it('names a file of example requests as `api` if there is no description', async () => {
  const { text } = await initProject({ 'api.http': 'POST /jobs {"name": "a"}\nGET /jobs' });
  expect(text).toContain("api: './api.http',");
});
