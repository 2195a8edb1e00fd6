import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import type { ConnectionEvents, VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { splitPlainCommand } from '../plain-command.ts';
import { listen } from '../testing/loopback.ts';
import { parseSetupStep, runSimulatedCommand } from './setup-commands.ts';

/** The simulator's network, with real connections to this machine. */
const loopback = {
  connect(host: string, port: number, events: ConnectionEvents) {
    const socket = connect(port, host)
      .on('connect', () => events.open())
      .on('data', (data: Buffer) => events.data(data))
      .on('end', () => events.end());
    return { write: (bytes: Uint8Array) => socket.write(bytes), close: () => socket.destroy() };
  },
} as unknown as VirtualNetwork;

/** Starts a server that responds with the status in the path, and redirects to `location`. */
async function startServer(received: unknown[], location = '/loop/307'): Promise<string> {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { host, accept, authorization, 'content-type': type, 'x-node': node } = request.headers;
      received.push([host, request.method, request.url, accept, authorization, type, node, body]);
      const status = Number(/\/(\d{3})$/.exec(request.url ?? '')?.[1] ?? 200);
      response.writeHead(status, status === 300 ? {} : { location }).end();
    });
  });
  onTestFinished(() => void server.close());
  return `127.0.0.1:${await listen(server)}`;
}

it.each([
  'ADDRESS/join?id=2',
  `-sS --fail-with-body -XPOST 'http://ADDRESS/join?id=2&at=:7002'`,
  `ADDRESS -d a=1 -d "b=two words"`,
  `-X PUT -H 'Content-Type: text/plain' --data-raw "{\\"id\\": \\"a\\b\\"}" ADDRESS/peers/2`,
  `-L --json '{"cost": "$5"}' --max-time 3 ADDRESS/join`,
  '-f ADDRESS/409',
  'ADDRESS/409',
  '-L ADDRESS/300',
  '-L ADDRESS/302 -d id=2',
  `-L ADDRESS/303 -X PUT --json '[2]'`,
  `-L ADDRESS/308 -H 'Authorization: Basic abc' -H 'X-Node: 2' -d id=2`,
  '-L OTHER/307',
])('the simulator does what the real `curl %s` does', async (args) => {
  const received: unknown[] = [];
  const other = await startServer(received);
  const address = await startServer(received, `http://${other}/leader`);
  const line = `curl ${args.replace('ADDRESS', address).replace('OTHER', other)}`;
  const real = await execa('bash', ['-c', line], { env: { no_proxy: '*' }, reject: false });
  const expected = received.splice(0);
  const { code } = await runSimulatedCommand(line, loopback, new AbortController().signal);
  expect([code, received]).toEqual([real.exitCode, expected]);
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
  `curl 'localhost:1/join/{2,3}'`,
  `curl 'localhost:1/join?name="a"'`,
  `curl -H 'X-Node: 2' -H 'x-node: 3' localhost:1/join`,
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
