import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { splitPlainCommand } from '../plain-command.ts';
import { listen } from '../testing/loopback.ts';
import { parseSetupStep } from './setup-commands.ts';

it.each([
  'ADDRESS/join?id=2',
  `-sS --fail-with-body -XPOST 'http://ADDRESS/join?id=2&at=:7002'`,
  `ADDRESS -d a=1 -d "b=two words"`,
  `-X PUT -H 'Content-Type: text/plain' --data-raw "{\\"id\\": \\"a\\b\\"}" ADDRESS/peers/2`,
  `-L --json '{"cost": "$5"}' --max-time 3 ADDRESS/join`,
])('the simulator sends what the real `curl %s` sends', async (args) => {
  const received: unknown[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      received.push([request.method, request.url, request.headers['content-type'], body]);
      response.end();
    });
  });
  onTestFinished(() => void server.close());
  const line = `curl ${args.replace('ADDRESS', `127.0.0.1:${await listen(server)}`)}`;
  await execa('bash', ['-c', line], { env: { no_proxy: '*' } });
  const step = parseSetupStep(line);
  if (step?.kind !== 'curl') throw new Error(`expected a request, got ${JSON.stringify(step)}`);
  const { method, url, headers, body = '' } = step;
  expect([[method, url.pathname + url.search, headers['content-type'], body]]).toEqual(received);
});

it.each([
  'curl -u admin:secret localhost:1/join',
  'curl -d @peers.json localhost:1/join',
  'curl https://localhost:1/join',
  'curl localhost:1/a localhost:1/b',
  'curl localhost:1/join?a=1&b=2',
  'curl localhost:1/join | grep ok',
  'curl "localhost:$PORT/join"',
  'curl localhost:1/a\ncurl',
  'sleep 1m',
  'kv-admin join 7002',
])('%j is refused instead of being sent in another way', (line) => {
  expect(parseSetupStep(line)).toBeNull();
});

it('a plain command has the words that Bash gives it', async () => {
  const args = String.raw`a\ b '' "c\"\\\d"e 'f\'"'" --g=h,i?j \$k`;
  const { stdout } = await execa('bash', ['-c', `printf '%s|' ${args}`]);
  expect(
    splitPlainCommand(args)
      ?.map((word) => `${word}|`)
      .join(''),
  ).toBe(stdout);
});
