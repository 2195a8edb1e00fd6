import { closeSync, openSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { type Leader, spawnLeader } from './spawn.ts';

async function start(...command: string[]): Promise<Leader | string> {
  const log = openSync('/dev/null', 'a');
  const request = { command, directory: '/', environment: { PATH: process.env.PATH, NAME: 'n1' } };
  const leader = await spawnLeader(request, { log, usesStdio: true });
  closeSync(log);
  return leader;
}

it.each([
  ['exit 0', { code: 0, signal: null }],
  ['exit 139', { code: 139, signal: null }],
  ['kill -QUIT $$', { code: null, signal: 'SIGQUIT' }],
  ['kill -TERM -$$', { code: null, signal: 'SIGTERM' }],
])('reports the status of `%s`', async (script, status) => {
  const leader = (await start('sh', '-c', `ulimit -c 0; ${script}`)) as Leader;
  expect(await leader.exit).toEqual(status);
});

it('passes on the streams, the directory and the environment', async () => {
  const { pid, stdin, stdout } = (await start('sh', '-c', 'echo $$ $NAME $PWD; cat')) as Leader;
  stdin!.end('hello');
  expect(await text(stdout!)).toBe(`${pid} n1 /\nhello`);
});

it('says why a command cannot be started', async () => {
  expect(await start('./missing')).toBe('spawn ./missing ENOENT');
});
