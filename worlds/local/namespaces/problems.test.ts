import { expect, it } from 'vitest';
import { parseListeners } from './listeners.ts';
import { findNamespaceProblem } from './problems.ts';

const listen = (...sockets: string[]) =>
  parseListeners(sockets.map((each) => `${each.replace(' ', ' LISTEN 0 1 ')} *:*\n`).join(''));

function inspect({ inside = ['tcp 127.0.0.1:21000'], host = [] as string[], log = '' }) {
  const declared = new Map([[21_000, 21_000]]);
  const node = { id: 'n1', address: '127.70.0.11', declared, listeners: listen(...inside), log };
  return findNamespaceProblem([node], listen(...host));
}

it.each([
  ['ports on all addresses', { inside: ['tcp *:21000', 'udp 0.0.0.0:7946', 'tcp [::]:8300'] }],
  ['both loopback addresses', { inside: ['tcp 127.0.0.1:21000', 'tcp [::1]:21000'] }],
  ['a client socket on IPv6', { inside: ['udp [::1]:45000'] }],
  ['no port yet', { inside: [], host: ['tcp 127.0.0.1:5432'] }],
])('a node with %s keeps its namespace', (_what, node) => {
  expect(inspect(node)).toBeNull();
});

it.each([
  ['outside its network namespace', { inside: [], host: ['tcp 0.0.0.0:21000'] }],
  ['port 9100 of ::1', { inside: ['tcp 127.0.0.1:21000', 'tcp [::1]:9100'] }],
  ['epmd', { inside: ['tcp 0.0.0.0:4369'] }],
  [
    'an address of the host',
    { log: 'listen tcp 10.0.0.5:9: bind: cannot assign requested address' },
  ],
  ['uses sudo', { log: 'starting\nsudo: /etc/sudo.conf is owned by uid 65534' }],
])('a node needs proxies: %s', (reason, node) => {
  expect(inspect(node)).toContain(reason);
});
