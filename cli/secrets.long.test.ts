// @module-tag gate
import {
  cpSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { describe, expect, it, type TestContext } from 'vitest';
import { bin } from './testing/installation.ts';

/** Logs and echoes all that it is given. It needs the real settings, and returns stale reads on request. */
const server = `
const { HOST, PORT, ...env } = process.env;
const given = JSON.stringify([process.argv, env.DB_PASSWORD, env.OPAQUE, env.CI_TOKEN, env.CODE]);
console.log(given, require('node:fs').readFileSync(env.CONFIG, 'utf8'));
if (env.CODE !== 'zq' + "7 set's" || env.PIN !== '1') throw new Error('wrong login ' + given);
const values = new Map();
require('node:http').createServer(({ url, headers }, response) => {
  const [, key, value] = url.split(/[/?]/);
  console.log(url, JSON.stringify(headers), atob(headers.authorization?.slice(6) ?? ''));
  if (value !== 'get' && !(env.READS === 'stale' && values.has(key))) values.set(key, Number(value));
  response.end(JSON.stringify({ value: values.get(key) ?? null, echo: [url, headers, given] }));
}).listen(PORT, HOST);`;

const httpClient = `http(
  { read: 'GET /{key}/get?api_key=zq7query -> value', write: 'PUT /{key}/{value} {"password": "zq7body"}' },
  { headers: { Authorization: 'Basic ' + btoa('ann:zq7basic'), 'X-Tenant': 'zq7header' } },
)`;

const curl = `curl -s -u ann:zq7user -H 'X-Api-Key: zq7key' -H \\"X-Other: $CI_TOKEN\\"`;
const shellClient = `shell({
  read: "${curl} http://ann:zq7url@{host}:{port}/{key}/get -> value",
  write: { request: "${curl} {host}:{port}/{key}/{value} # redis-cli -a zq7redis --password zq7flag", ok: 0 },
})`;

const defineSystem = (client: string): string => `
import { defineSystem, http, secret, shell } from 'dtest';
export default defineSystem({
  name: 'orchard',
  nodes: 1,
  settings: {
    password: 'zq7default',
    code: { choice: '', secret: true },
    pin: secret('0'),
    token: 'orchard',
    reads: ['fresh', 'stale'],
  },
  command: ({ settings }) => [process.execPath, 'server.cjs', settings.password, '--api-key', 'zq7argument'],
  files: { 'kv.conf': 'requirepass zq7file' },
  env: ({ host, port, dataDir, settings }) => ({
    HOST: host, PORT: port, CONFIG: dataDir + '/kv.conf',
    CODE: settings.code, PIN: settings.pin, READS: settings.reads,
    DB_PASSWORD: 'zq7variable', OPAQUE: secret('zq7marked'), CI_TOKEN: process.env.CI_TOKEN,
  }),
  client: ${client},
});`;

const settings = ['--set', "code=zq7 set's", '--set', 'pin=1'];
const brief = '--world local --nemesis none --time 1s --rate 20 --keys 1';
const system = './orchard.system.ts';
const run = `run rw -s ${system} ${brief} --verbose`;

/**
 * Any three characters occur by chance in base64 and in the name of a temporary directory. A page's
 * compressed timeline is unpacked, and its images, hashes and columns of numbers hold no text.
 */
function removeRandomText(text: string, cwd: string): string {
  return text
    .replaceAll(basename(cwd), '')
    .replaceAll(/(?:base64,|sha256-|"columns":")[\w+/=]+/g, '')
    .replaceAll(/(?<="lines":")H4sI[\w+/=]+/g, (packed) =>
      gunzipSync(Buffer.from(packed, 'base64')).toString(),
    );
}

function createProject({ onTestFinished }: TestContext, client: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'dtest-masking-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const sources = { 'server.cjs': server, 'orchard.system.ts': defineSystem(client) };
  for (const [name, text] of Object.entries(sources)) writeFileSync(join(cwd, name), text);
  const env = {
    CI_TOKEN: 'zq7inherited',
    GITHUB_ACTIONS: 'true',
    GITHUB_STEP_SUMMARY: join(cwd, 'summary.md'),
    DTEST_DEBUG: '1',
  };
  const outputs: string[] = [];
  return {
    cwd,
    read: (path: string) => readFileSync(join(cwd, path), 'utf8'),
    /** Splits `line` at spaces, and passes the other arguments as they are. */
    dtest: async (exitCode: number, line: string, ...args: readonly string[]): Promise<string> => {
      const result = await execa(process.execPath, [bin, ...line.split(' '), ...args], {
        cwd,
        env,
        all: true,
        reject: false,
      });
      expect(result.exitCode, result.all).toBe(exitCode);
      outputs.push(result.all);
      return result.all;
    },
    /** Fails if a secret appears, plain or in Basic authentication, in an output or a file. */
    expectNoLeaks: (): void => {
      const files = readdirSync(cwd, { recursive: true, withFileTypes: true })
        .filter(
          (entry) => entry.isFile() && !(entry.name in sources) && !entry.name.endsWith('.png'),
        )
        .map(
          ({ parentPath, name }) => [name, readFileSync(join(parentPath, name), 'utf8')] as const,
        );
      const leak = new RegExp(
        `.{0,60}(?:zq7|${btoa('ann:zq')}|pin"?[=:] ?"?1|token"?[=:] ?"?orchard).{0,20}`,
        'g',
      );
      const leaks = [...outputs.entries(), ...files].flatMap(([where, text]) =>
        (removeRandomText(text, cwd).match(leak) ?? []).map((each) => `${where}: ${each}`),
      );
      expect(leaks, leaks.join('\n')).toEqual([]);
    },
  };
}

describe.concurrent('no secret is saved or printed', () => {
  it('by an invalid run, its reports and its replay', async (context) => {
    const { cwd, dtest, read, expectNoLeaks } = createProject(context, httpClient);
    const reports = '--junit junit.xml --markdown comment.md';
    const given = [...settings, '--set', 'password=zq7given'];
    const output = await dtest(1, `${run} --set reads=stale ${reports}`, ...given);
    expect(output).toContain(`--system ${system}`);
    expect(output).toContain("--set 'code=***' --set pin=***");
    expect(output).toContain('store/rw-orchard/');
    expect(read('store/latest/nodes/n1/node.log')).toContain('requirepass ***');
    await dtest(1, 'check', 'store/latest', '--json');
    expect(await dtest(254, 'replay', 'latest')).toContain(
      'the real value of password and code and pin',
    );
    // A copy counts as a download. What the user gives again needs no --trust-values.
    cpSync(realpathSync(join(cwd, 'store/latest')), join(cwd, 'download'), { recursive: true });
    await dtest(1, 'replay', 'download', '--system', system, ...given, '--json');
    await dtest(254, run, '--set', 'code=***');
    await dtest(0, 'list', system, '--json');
    expectNoLeaks();
  });

  it('by a shell client, or by a node that fails to start', async (context) => {
    const { dtest, read, expectNoLeaks } = createProject(context, shellClient);
    await dtest(0, run, ...settings);
    expect(read('store/latest/history.jsonl')).toContain("curl -s -u *** -H 'X-Api-Key: ***'");
    const wrong = ['--set', 'code=zq7wrong'];
    expect(await dtest(255, run, ...wrong)).toContain('wrong login');
    expect(await dtest(1, 'try', system, '--world', 'local', ...wrong)).toContain('wrong login');
    expectNoLeaks();
  });

  it('by a campaign or a benchmark', async (context) => {
    const { dtest, expectNoLeaks } = createProject(context, httpClient);
    const campaign = `campaign --systems ${system} --seeds 1..2 --fail-fast --swarm off --nodes 1`;
    const stale = '--set reads=stale --workloads rw --junit junit.xml';
    await dtest(1, `${campaign} ${brief} ${stale}`, ...settings);
    expect(await dtest(254, 'campaign', '--resume', 'latest')).toContain('the real value of code');
    expect(await dtest(1, 'campaign', '--resume', 'latest', '--verbose', ...settings)).toMatch(
      /rw +orchard +none +2 +0 +2 /,
    );
    const measured = '--world local --nodes 1 --rounds 1 --time 1s --rate 20 --read-ratio 1';
    await dtest(0, `bench ${system}:password=zq7inline ${measured}`, ...settings);
    expectNoLeaks();
  });
});
