// A store with the interface of "Test your Raft" in docs/topologies.md. n1 leads for ever and the
// others copy its log, but n2 does not apply one entry. No client can notice that, because only the
// leader serves.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';

type Entry = readonly [key: string, value: unknown];

const { NODE_ID, LISTEN = '', PEERS = '' } = process.env;
const isLeader = NODE_ID === 'n1';
const log: Entry[] = [];
const values = new Map<string, unknown>();
let hash = 0;

function append(entry: Entry): void {
  if (log.push(entry) === 1 && NODE_ID === 'n2') return;
  values.set(...entry);
  hash = crc32(JSON.stringify(entry), hash);
}

function respond(url: string, body: string): readonly [status: number, result?: unknown] {
  const [, resource, key = '', action] = url.split('/');
  if (resource === 'status') return [200, { isLeader, term: 1, applied: log.length, hash }];
  if (resource === 'log') return [200, log.slice(Number(key))];
  if (!isLeader) return [503];
  const current = values.get(key) ?? null;
  if (body === '') return [200, { value: current }];
  const { from, to, value = to } = JSON.parse(body) as Record<string, unknown>;
  if (action === 'cas' && from !== current) return [409];
  append([key, value]);
  return [200];
}

const { hostname, port } = new URL(`http://${LISTEN}`);
createServer((request, response) => {
  text(request).then(
    (body) => {
      const [status, result = {}] = respond(request.url ?? '', body);
      response.writeHead(status).end(JSON.stringify(result));
    },
    () => response.destroy(),
  );
}).listen(Number(port), hostname);

async function follow(leaderUrl: string): Promise<never> {
  for (;;) {
    const entries: unknown = await fetch(`${leaderUrl}/log/${log.length}`)
      .then((response) => response.json())
      .catch(() => []);
    for (const entry of entries as Entry[]) append(entry);
    await sleep(20);
  }
}

if (!isLeader) await follow(/n1=([^,]+)/.exec(PEERS)?.[1] ?? '');
