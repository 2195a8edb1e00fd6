import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunResult, check, defineSystem, http, run } from '../../index.ts';

const store = createSuiteDirectory();

/** Doubles of this size are 1024 apart. */
const base = 2n ** 62n;
const secret = 'marigold-8841';

/** Runs a workload against a server whose JSON responses also echo the client's credentials. */
async function runAgainst(
  workload: string,
  respond: (action: string, token: string) => bigint | boolean,
): Promise<RunResult> {
  await using server = createServer(({ url = '', headers }, response) => {
    const [, action = '', token = ''] = url.split('/');
    const result = String(respond(action, token));
    response.end(`{"result":${result},"caller":"${String(headers['x-caller'])}"}`);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const system = defineSystem({
    name: 'wide-numbers',
    addresses: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    hasKeys: false,
    client: http(
      {
        generate: 'POST /generate -> result',
        acquire: 'POST /acquire -> result',
        release: 'POST /release/{token} -> result',
        guardedWrite: 'POST /write/{token} -> result',
      },
      { headers: { 'X-Caller': secret } },
    ),
  });
  return await run({ workload, system, store, nemesis: 'none', ops: 40, concurrency: 2, seed: 1 });
}

it('a saved run has exact identifiers and raw exchanges, and no secret', async () => {
  let count = 0n;
  const {
    valid,
    reason,
    run: saved,
  } = await runAgainst('unique-ids', () => base + (++count === 30n ? 21n : count));
  const duplicate = String(base + 21n);
  expect(valid).toBe('invalid');
  expect(reason).toContain(duplicate);
  expect(reason).toContain('duplicated: 1)');
  const checked = await check({ files: saved.path });
  expect(checked.valid).toBe('invalid');
  expect(JSON.stringify(checked)).toContain(duplicate);

  const read = (file: string): string => readFileSync(join(saved.path, file), 'utf8');
  const response = `200 {"result":${duplicate},"caller":"***"}`;
  expect(read('history.jsonl')).toContain(JSON.stringify({ request: 'POST /generate', response }));
  expect(read('report.html')).toContain(duplicate);
  const files = readdirSync(saved.path).filter((name) => name.includes('.'));
  expect(files.filter((file) => read(file).includes(secret))).toEqual([]);
});

it('fencing tokens beyond 2^53 reach the service and the checker exactly', async () => {
  const issued = new Set<string>();
  const received = new Set<string>();
  // Every client gets the lock at once, with a smaller token than the one before.
  const { run: saved } = await runAgainst('lock', (action, token) => {
    if (action !== 'acquire') return received.add(token).has(token);
    const next = base - BigInt(issued.size);
    issued.add(String(next));
    return next;
  });
  expect(received.size).toBeGreaterThan(1);
  expect(received.difference(issued)).toEqual(new Set());
  expect(saved.results.verdict.summary).toContain('tokens out of order');
});
