// cspell:ignore plumtart
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { listFiles } from '../core/host/files.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { findNamespaceSupport } from '../worlds/local/network-mode.ts';
import { bin } from './testing/installation.ts';

const root = createSuiteDirectory();

/** By the kind of input. Only some look generated or have a name that says what they are. */
const secrets = {
  setting: 'plumtart-set',
  variable: 'plumtart!shell',
  literal: 'plumtart-literal',
  imported: 'plumtart!json',
  read: 'plumtart!read',
  dotenv: 'plumtart!dotenv',
  dotenvLogin: 'plumtart-login',
  envFile: 'plumtart!compose',
  composeSecret: 'plumtart',
  mounted: 'plumtart-mounted',
  httpVariable: 'plumtart!variable',
  httpQuery: 'Pl7um3Ta9rt4Qx8Z',
  httpBody: 'plumtart-body',
  httpHeader: 'plumtart-header',
};

/** Knows all secrets, and logs and returns them without their names. It loses its data when it restarts. */
const server = `
const known = Buffer.from(process.argv[2], 'hex').toString();
console.log('known:', known);
const values = new Map();
require('node:http').createServer(({ method, url }, response) => {
  const [, collection, key, value] = url.split(/[/?]/);
  if (collection === 'kv' && method === 'PUT') values.set(key, Number(value));
  if (collection === 'notes' && method === 'POST') values.set('notes', 1);
  response.end(JSON.stringify({ value: values.get(collection === 'kv' ? key : 'notes') ?? null, known }));
}).listen(process.env.PORT, process.env.HOST);`;

const encoded = Buffer.from(Object.values(secrets).join(' ')).toString('hex');
const files = {
  'package.json': '{}',
  'server.cjs': server.replace('process.argv[2]', `'${encoded}'`),
  'credentials.json': JSON.stringify({ title: 'The orchard', door: secrets.imported }),
  'key.txt': `${secrets.read}\n`,
  '.env': `DOOR='${secrets.dotenv}'\nDB=postgres://app:${secrets.dotenvLogin}@db.invalid/app\n`,
  'deploy/variables': `GATE=${secrets.envFile}\n`,
  'deploy/db': `${secrets.composeSecret}\n`,
  'deploy/app.ini': `[mail]\npassword = ${secrets.mounted}\n`,
  'deploy/compose.json': JSON.stringify({
    services: {
      app: {
        image: 'app',
        env_file: 'variables',
        secrets: ['db'],
        volumes: ['./app.ini:/app.ini'],
      },
    },
    secrets: { db: { file: 'db' } },
  }),
  'api.http': [
    `@door = ${secrets.httpVariable}`,
    `POST /notes?key=${secrets.httpQuery}&door={{door}}`,
    `Authorization: Bearer ${secrets.httpHeader}`,
    '',
    `{"title": "plans", "password": "${secrets.httpBody}"}`,
    '###',
    'GET /notes',
  ].join('\n'),
  'dtest.system.mjs': `
    import { readFileSync } from 'node:fs';
    import { defineSystem, http } from 'dtest';
    import credentials from './credentials.json' with { type: 'json' };
    const key = readFileSync(new URL('key.txt', import.meta.url), 'utf8');
    export default defineSystem({
      name: 'orchard',
      compose: { file: 'deploy/compose.json', nodes: ['app'] },
      settings: { password: '${secrets.setting}' },
      command: () => [process.execPath, 'server.cjs', credentials.door],
      env: ({ host, port }) => ({ HOST: host, PORT: port, SALT: process.env.SALT }),
      setup() { const adminPassword = '${secrets.literal}'; return void [adminPassword, key]; },
      client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key}/{value}' }),
      api: { description: './api.http', accept: ['[*, *]'] },
    });`,
};

const local = '--world local --nemesis kill --time 1s --nemesis-interval 300ms --settle 200ms';
const load = '--rate 50 --keys 2';
const reports = '--junit junit.xml --markdown comment.md';
const again = `--set password=${secrets.setting}`;
type Command = readonly [line: string, exitCode: number];
const failingRun: Command = [`run rw ${local} ${load} --seed 1 --verbose`, 1];
const allCommands: readonly Command[] = [
  ['list ./dtest.system.mjs --json', 0],
  ['try --world local', 1],
  ['bench ./dtest.system.mjs --world local --rounds 1 --time 1s --rate 20', 0],
  [`campaign --workloads rw ${local} ${load} --seeds 1 --swarm off ${reports}`, 1],
  failingRun,
  ['check store/latest --json', 1],
  ['shrink latest --budget 5s', 1],
  [`run api ${local} --seed 1 --junit api.xml --markdown api.md`, 1],
  ['report latest', 0],
  [`remember latest --budget 1s`, 0],
  [`replay latest ${again} --json`, 1],
];

/** A page has its timeline in a compressed form. */
function unpack(text: string): string {
  return text.replaceAll(/(?<="lines":")H4sI[\w+/=]+/g, (packed) =>
    gunzipSync(Buffer.from(packed, 'base64')).toString(),
  );
}

/** Runs commands in a new project, and returns all that they print and save, by its place. */
async function collectOutputs(commands: readonly Command[]): Promise<Map<string, string>> {
  const cwd = mkdtempSync(join(root, 'project-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const env = {
    SALT: secrets.variable,
    GITHUB_ACTIONS: 'true',
    GITHUB_STEP_SUMMARY: join(cwd, 'summary.md'),
  };
  const outputs = new Map<string, string>();
  for (const [line, exitCode] of commands) {
    const options = { cwd, env, all: true, reject: false } as const;
    const result = await execa(process.execPath, [bin, ...line.split(' ')], options);
    expect(result.exitCode, `${line}\n${result.all}`).toBe(exitCode);
    outputs.set(line.split(' ', 2).join(' '), result.all);
  }
  for (const path of listFiles(cwd).filter((each) => !(each in files)))
    outputs.set(path, `${path}\n${unpack(readFileSync(join(cwd, path), 'utf8'))}`);
  return outputs;
}

function listLeaks(outputs: ReadonlyMap<string, string>): string[] {
  return [...outputs].flatMap(([where, text]) =>
    Array.from(
      text.matchAll(/plumtart|Pl7um3/gi),
      ({ index }) => `${where}: ${text.slice(Math.max(0, index - 40), index + 30)}`,
    ),
  );
}

const maskedLine = `known: ${Object.keys(secrets)
  .map(() => '***')
  .join(' ')}\n`;

it('a run prints and saves no secret of any input', { tags: ['gate'] }, async () => {
  const outputs = await collectOutputs([failingRun]);
  expect([...outputs.values()].join('\n')).toContain(maskedLine);
  expect(listLeaks(outputs)).toEqual([]);
});

it.skipIf(findNamespaceSupport().tools === undefined)(
  'no command prints or saves a secret of any input',
  async () => {
    const outputs = await collectOutputs(allCommands);
    expect([...outputs.keys()].filter((path) => path.startsWith('dtest-bugs/'))).not.toEqual([]);
    expect(listLeaks(outputs)).toEqual([]);
  },
);
