// cspell:ignore grpcurl
import { createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Client } from '../../../core/system/system.ts';
import { realClock } from '../../../worlds/shared/real-clock.ts';
import { listen } from '../../../systems/custom/testing/loopback.ts';
import { nodeAt } from '../../../systems/custom/testing/odd-server.ts';
import { quote } from './code.ts';
import { initProject } from './testing/init-project.ts';

/** Generates a client from examples, and connects it to a server that sends one reply to everything. */
async function connectGenerated(
  examples: string,
  reply: string,
  requests: string[] = [],
): Promise<Client> {
  const { load } = await initProject({ 'README.md': `\`\`\`\n${examples}\n\`\`\`` });
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      requests.push(data.toString());
      socket.write(`${reply}\r\n`);
    });
  });
  onTestFinished(() => void server.close());
  const node = nodeAt(await listen(server));
  const { driver } = await load();
  return driver.connect(node, { settings: {}, timeoutMs: 10_000, clock: realClock });
}

describe.each([
  {
    examples: 'redis-cli -p 7001 SET a b\nredis-cli -p 7001 GET a',
    sent: '*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\n5\r\n',
    replies: { done: '+OK', five: '$1\r\n5', absent: '$-1', refusal: '-ERR leader not found' },
  },
  {
    examples: 'echo "PUT a b" | nc localhost 7001\necho "GET a" | nc localhost 7001',
    sent: 'PUT k 5\n',
    replies: { done: 'OK', five: 'VALUE 5', absent: 'NOT_FOUND', refusal: 'ERR leader not found' },
  },
  {
    examples: 'printf "SET|a|b" | nc localhost 7001\nprintf "GET|a" | nc localhost 7001',
    sent: 'SET|k|5',
    replies: { done: '+ok', five: '5', absent: '(nil)', refusal: 'redirect 7002' },
  },
])('the client generated from $examples', ({ examples, sent, replies }) => {
  it('sends a write', async () => {
    const requests: string[] = [];
    await using client = await connectGenerated(examples, replies.done, requests);
    expect(await client.invoke({ op: 'write', key: 'k', value: 5 })).toMatchObject({ phase: 'ok' });
    expect(requests).toEqual([sent]);
  });

  it.each([
    [replies.five, 5],
    [replies.absent, null],
  ])('reads %j', async (reply, value) => {
    await using client = await connectGenerated(examples, reply);
    const outcome = await client.invoke({ op: 'read', key: 'k', value: null });
    expect(outcome).toMatchObject({ phase: 'ok', value });
  });

  it('takes an error neither for a missing key nor for a definite failure', async () => {
    await using client = await connectGenerated(examples, replies.refusal);
    expect((await client.invoke({ op: 'read', key: 'k', value: null })).phase).toBe('fail');
    expect((await client.invoke({ op: 'write', key: 'k', value: 5 })).phase).toBe('info');
  });
});

it.each([
  [
    ['127.0.0.1:5379> set testing b\nOK\n127.0.0.1:5379> get testing\n"b"'],
    'resp',
    'set {key} {value}',
    'get {key}',
  ],
  [
    ['./redis-cli -c -p 7001 get user:1', './redis-cli -p 7001 set user:1 "a b"'],
    'resp',
    "set {key} '{value}'",
    'get {key}',
  ],
  [
    ['$ nc localhost 7001\nSET key value\nOK\nGET key\nvalue'],
    'tcp',
    'SET {key} {value}',
    'GET {key}',
  ],
  [
    ['nc localhost 7001 <<< "set a=1"', 'nc localhost 7001 <<< "get a"'],
    'tcp',
    'set {key}={value}',
    'get {key}',
  ],
  [['echo SET:a:1 | nc x 7001', 'echo GET:a | nc x 7001'], 'tcp', 'SET:{key}:{value}', 'GET:{key}'],
  [
    [
      `echo '{"op":"put","key":"a","value":"b","request_id":"r1"}' | nc x 7001`,
      `echo '{"op":"get","key":"a"}' | nc x 7001`,
    ],
    'tcp',
    '{"op":"put","key":"{key}","value":"{value}","request_id":"{unique}"}',
    '{"op":"get","key":"{key}"}',
  ],
  [
    ['./ctl put a 5 --to localhost:7001', './ctl get --to localhost:7001 a'],
    'shell',
    './ctl put {key} {value} --to {host}:{port}',
    './ctl get --to {host}:{port} {key}',
  ],
  [
    ['ctl -p 7001 -op w -key a -value b', 'ctl -p 7001 -op r -key a'],
    'shell',
    'ctl -p {port} -op w -key {key} -value {value}',
    'ctl -p {port} -op r -key {key}',
  ],
  [
    ['python3 client.py 7001 "SET x = 5"', 'python3 client.py 7001 "GET x"'],
    'shell',
    'python3 client.py {port} "SET {key} = {value}"',
    'python3 client.py {port} "GET {key}"',
  ],
  [
    ['./client 7001\n> put a b\ndone\n> get a\nb'],
    'shell',
    "echo 'put {key} {value}' | ./client {port}",
    "echo 'get {key}' | ./client {port}",
  ],
  [
    [
      String.raw`printf 'put a b\nexit\n' | ./client 7001`,
      String.raw`printf 'get a\nexit\n' | ./client 7001`,
    ],
    'shell',
    String.raw`printf 'put {key} {value}\nexit\n' | ./client {port}`,
    String.raw`printf 'get {key}\nexit\n' | ./client {port}`,
  ],
  [
    [`curl x:7001/do -d '{"command":"SET a 5"}'`, `curl x:7001/do -d '{"command":"GET a"}'`],
    'http',
    'POST /do {"command":"SET {key} {value}"}',
    'POST /do {"command":"GET {key}"}',
  ],
  [
    [`curl x:7001/kv/testing -d '{"key":"testing","value":5}'`, 'curl x:7001/kv/testing'],
    'http',
    'POST /kv/{key} {"key": "{key}", "value": {value}}',
    'GET /kv/{key} -> value',
  ],
  [
    ['curl -F value={value} x:7001/kv/{key}', 'curl x:7001/kv/{key}'],
    'shell',
    'curl -sS --fail-with-body -F value={value} x:{port}/kv/{key}',
    'curl -sS --fail-with-body x:{port}/kv/{key}',
  ],
  [
    [
      'echo SET {keyLength} {key} {valueLength} {value} | nc x 7001',
      'echo GET {keyLength} {key} | nc x 7001',
    ],
    'tcp',
    'SET {keyLength} {key} {valueLength} {value}',
    'GET {keyLength} {key}',
  ],
  [
    [
      String.raw`printf 'set {key} 0 0 {valueLength}\r\n{value}\r\n' | nc x 7001`,
      String.raw`printf 'get {key}\r\n' | nc x 7001`,
    ],
    'tcp',
    'set {key} 0 0 {valueLength}\r\n{value}',
    'get {key}',
  ],
  [
    [`curl x:7001/put -d '{"key":1,"value":5}'`, 'curl x:7001/get/1'],
    'http',
    'POST /put {"key": {numericKey}, "value": {value}}',
    'GET /get/{key} -> value',
  ],
  [
    [
      `grpcurl -d '{"key":"a","value":"b"}' x:7001 kv.KV/Put`,
      `grpcurl -d '{"key":"a"}' x:7001 kv.KV/Get`,
    ],
    'shell',
    `grpcurl -d '{"key":"{key}","value":"{value}"}' x:{port} kv.KV/Put`,
    `grpcurl -d '{"key":"{key}"}' x:{port} kv.KV/Get`,
  ],
  [
    ['odd 7001 {value} to {key}', 'odd 7001 {key} please'],
    'shell',
    'odd {port} {value} to {key}',
    'odd {port} {key} please',
  ],
  [
    ['curl x:7001/do -d "set {key} {value}"', 'curl x:7001/state'],
    'http',
    'POST /do set {key} {value}',
    'GET /state',
  ],
  [
    ['curl x:7001/set -d a=5', 'curl x:7001/get/a'],
    'http',
    'POST /set {key}={value}',
    'GET /get/{key}',
  ],
  [
    ['./cli -p 7001\nkv> put user:1001 b\nkv> get user:1001'],
    'shell',
    "echo 'put {key} {value}' | ./cli -p {port}",
    "echo 'get {key}' | ./cli -p {port}",
  ],
])('derives the client from %j', async (curl, kind, write, read) => {
  const { text, load } = await initProject({}, { curl });
  expect(text).toContain(`client: ${kind}(`);
  expect(text).toContain(`write: ${quote(write)},`);
  expect(text).toContain(`read: ${quote(read)},`);
  await load();
});

it.each([
  [['./client 7001 a 5', './client 7001 a']],
  [[`curl x:7001/kv -d '{"key":"a","value":5}'`, 'curl x:7001/kv']],
])('asks for placeholders if no verb or label shows the key in %j', async (curl) => {
  await expect(initProject({}, { curl })).rejects.toThrow(
    'write {key} and {value} in their places',
  );
});
