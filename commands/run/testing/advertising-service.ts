// A key-value service without replication. n1 serves clients, and n2 does too once it loses n1.
// The other nodes keep asking n1 for its address at SEED_URL, and send heartbeats to that address.

import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { ID: id, PORT: port = '', SEED_URL: seedUrl = '', EXPECTED_UID: uid = '' } = process.env;
if (String(process.getuid?.()) !== uid) throw new Error(`expected to run as user ${uid}`);

const intervalMs = 100;
const timeoutMs = 2000;
const values = new Map<string, number>();
let primaryUrl: string | undefined;
let isServing = id === 'n1';

async function get(url: string): Promise<string | undefined> {
  try {
    return await (await fetch(url, { signal: AbortSignal.timeout(timeoutMs) })).text();
  } catch {
    return undefined;
  }
}

async function discoverPrimary(): Promise<void> {
  for (;;) {
    primaryUrl = (await get(`${seedUrl}/address`)) ?? primaryUrl;
    await sleep(intervalMs);
  }
}

async function watchPrimary(): Promise<void> {
  for (;;) {
    await sleep(intervalMs);
    if (primaryUrl === undefined) continue;
    const isUp = (await get(`${primaryUrl}/address`)) !== undefined;
    isServing = id === 'n2' && !isUp;
  }
}

if (id !== 'n1') void Promise.all([discoverPrimary(), watchPrimary()]);

createServer((request, response) => {
  const [, route, key = '', value] = (request.url ?? '').split('/');
  if (route === 'address') {
    response.end(`http://127.0.0.1:${port}`);
    return;
  }
  if (!isServing) response.statusCode = 503;
  else if (route === 'put') values.set(key, Number(value));
  response.end(JSON.stringify({ value: values.get(key) ?? null }));
}).listen(Number(port), '127.0.0.1');
