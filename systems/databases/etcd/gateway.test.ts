import { createServer } from 'node:http';
import { expect, it } from 'vitest';
import { listen } from '../../custom/testing/loopback.ts';
import { callGateway } from './gateway.ts';

it.each([
  ['of etcd 3.4', 503, { error: 'no leader', message: 'no leader', code: 14 }],
  ['of etcd 3.6 and newer', 503, { code: 14, message: 'no leader' }],
  ['within a stream', 200, { error: { code: 14, message: 'no leader' } }],
])('an error %s is no empty result', async (_, status, body) => {
  await using server = createServer((_request, response) => {
    response.writeHead(status).end(JSON.stringify(body));
  });
  const member = {
    url: `http://127.0.0.1:${await listen(server)}`,
    signal: new AbortController().signal,
  };
  await expect(callGateway(member, 'kv/range', {})).rejects.toThrow('no leader');
});
