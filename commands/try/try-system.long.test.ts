import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { type HttpRequest, http } from '../../systems/custom/clients/http-requests.ts';
import type { Operations } from '../../systems/custom/operations.ts';
import { reservePorts } from '../../worlds/local/ports.ts';
import type { TryCheck } from './try-check.ts';
import { type TryResult, trySystem } from './try-system.ts';

const requests = {
  read: 'GET /keys/{key} -> value',
  write: 'PUT /keys/{key} {"value": {value}}',
  cas: 'POST /keys/{key} {"from": {from}, "to": {to}}',
} satisfies Record<string, HttpRequest>;

/** Two nodes of a small service, defined correctly except for what a test changes. */
function copies(
  variables: Readonly<Record<string, string>> = {},
  changed: Partial<Record<keyof typeof requests, HttpRequest>> = {},
): SystemDefinition<unknown> {
  return {
    name: 'copies',
    nodes: 2,
    command: [process.execPath, join(import.meta.dirname, 'testing/copies.js')],
    env: ({ host, port, dataDir, peers }) => ({
      ...variables,
      HOST: host,
      PORT: port,
      DATA_DIR: dataDir,
      PEERS: peers.map(({ url }) => url).join(),
    }),
    client: http({ ...requests, ...changed }),
  };
}

const tried = (system: SystemDefinition<unknown>): Promise<TryResult> =>
  trySystem({ system, world: 'local', timeout: '10s' });

/** The action of each failed check, with its advice. */
function listProblems({ findings }: TryResult): readonly string[] {
  const found = findings.filter(({ result }) => result !== 'good');
  return found.map(({ did, next }: TryCheck) => `${did}: ${next ?? ''}`);
}

it('finds nothing to fix in a correct definition whose nodes reject the first writes', async () => {
  const result = await tried(copies({ REFUSES: '2' }));
  expect(listProblems(result)).toEqual([]);
  expect([result.valid, result.workloads[0]]).toEqual(['valid', 'register']);
});

it.each([
  [{}, false],
  [{ staleReads: 'allow' }, true],
])(
  'with the options %j, accepts increments that are only queued: %s',
  async (checkerOptions, isAccepted) => {
    const sums = new Map<string, number>();
    const client: Operations<unknown> = {
      increment({ key }) {
        sums.set(key, (sums.get(key) ?? 0) + 1);
        return 500;
      },
      read: ({ key }) => sums.get(key) ?? null,
    };
    const { findings } = await tried({ ...copies(), nodes: 1, client, checkerOptions });
    const finding = findings.find(({ did }) => did.startsWith('increment, increment again'));
    expect(finding?.result).toBe(isAccepted ? 'good' : 'wrong');
  },
);

it('reports a node that exits at its restart, together with the other checks', async () => {
  const result = await tried(copies({ STARTS_ONCE: '1' }));
  const finding = result.findings.find(({ did }) => did.includes('which is dead'));
  expect(finding?.came).toMatch(/did not recover after its restart.*cannot open the data/s);
  expect([result.valid, result.findings[0]?.result]).toEqual(['invalid', 'good']);
});

it('does not propose to read a refusal as a missing key if the key has a value', async () => {
  const system = copies();
  const env: SystemDefinition['env'] = (node) => ({
    ...(typeof system.env === 'function' ? system.env(node) : {}),
    MISDIRECTS: node.index === 1 ? 'reads' : undefined,
  });
  const { findings } = await tried({ ...system, env });
  const finding = findings.find(({ did }) => did.includes('then read through n2'));
  expect([finding?.result, finding?.change]).toEqual(['unclear', undefined]);
});

it.concurrent('stops at a read that misses the value, and shows the exchange', async () => {
  const { findings } = await tried(copies({}, { read: 'GET /keys/{key}' }));
  expect(findings.slice(1)).toMatchObject([
    {
      result: 'wrong',
      next: expect.stringContaining('at `value`') as string,
      exchanges: [{ response: '200 {}' }, { response: '200 {"value":7341}' }],
    },
  ]);
});

it.concurrent.each([
  ['a node that exits', { command: 'node no-such-file.js' }, 'dtest did not stop it'],
  ['a missing program', { command: './no-such-program' }, 'installed or built'],
  ['a file that dtest cannot write', { files: { a: '', 'a/b': '' } }, 'does not know the cause'],
])('says what is known about a failed start: %s', async (_, fields, advice) => {
  const result = await tried({ ...copies(), ...fields });
  expect(listProblems(result)).toEqual([expect.stringContaining(advice)]);
});

it('gives nodes the ports at which they expect each other, unless one is in use', async () => {
  await using block = await reservePorts(2);
  const nodePorts = block.ports;
  const env: SystemDefinition['env'] = ({ index, dataDir }) => ({
    HOST: '127.0.0.1',
    PORT: nodePorts[index],
    DATA_DIR: dataDir,
    PEERS: `http://127.0.0.1:${nodePorts[1 - index]}`,
  });
  const system = { ...copies(), env, nodePorts };
  const { findings } = await tried(system);
  // Without network namespaces, the links cannot be cut.
  expect(findings.filter(({ result }) => result !== 'good' && result !== 'skipped')).toEqual([]);
  await using other = createServer().listen(nodePorts[1], '127.0.0.1');
  await once(other, 'listening');
  expect((await tried(system)).findings).toMatchObject([
    { came: expect.stringContaining('of `nodePorts` to be free') as string },
  ]);
});

it('accepts a write beside a dead node only from a client that declares that it chooses nodes', async () => {
  const client: Operations<unknown> = {
    read: async ({ key }, { nodes }) => {
      const response = await fetch(`${nodes[0]?.url}/keys/${key}`);
      return ((await response.json()) as { value: number | null }).value;
    },
    write: async ({ key, value }, { nodes }) => {
      const body = JSON.stringify({ value });
      await fetch(`${nodes[0]?.url}/keys/${key}`, { method: 'PUT', body });
    },
  };
  expect(listProblems(await tried({ ...copies(), client }))).toEqual([
    expect.stringMatching(/^write to n2, which is dead.*`asksAllNodes: true`/),
  ]);
  expect(listProblems(await tried({ ...copies(), client, asksAllNodes: true }))).toEqual([]);
});

/** A queue of one element, and a lock, in the register of a key. Only sequential use is correct. */
const objects: Operations<unknown> = {
  enqueue: ({ key, value }, { url }) => store(url, key, value),
  async dequeue({ key }, { url }) {
    const value = await load(url, key);
    await store(url, key, null);
    return value;
  },
  acquire: async ({ key }, { url }) => (await load(url, key)) === null && store(url, key, 'held'),
  release: ({ key }, { url }) => store(url, key, null),
};

async function load(url: string, key: unknown): Promise<number | null> {
  const response = await fetch(`${url}/keys/${String(key)}`);
  return ((await response.json()) as { value: number | null }).value;
}

async function store(url: string, key: unknown, value: unknown): Promise<boolean> {
  const body = JSON.stringify({ value });
  return (await fetch(`${url}/keys/${String(key)}`, { method: 'PUT', body })).ok;
}

const keyless = http({ read: 'GET /keys/one -> value', write: 'PUT /keys/one {"value": {value}}' });
const withObjects = {
  client: objects,
  checkerOptions: ({ workload }) => (workload === 'lock' ? { lease: '60s' } : {}),
} satisfies Partial<SystemDefinition<unknown>>;

it.concurrent.each([
  ['a queue and a lock', withObjects, 4],
  ['a service without keys', { client: keyless, hasKeys: false }, 2],
])('checks %s across nodes and after a restart', async (_, fields, count) => {
  const result = await tried({ ...copies(), ...fields });
  expect(listProblems(result)).toEqual([]);
  expect(result.findings.filter(({ did }) => /each node|kill all/.test(did))).toHaveLength(count);
});

it.concurrent.each([
  [
    'a queue and a lock',
    withObjects,
    [
      'lock: acquire through',
      'queue: enqueue through',
      'cut all',
      'acquire, kill',
      'enqueue, kill',
    ],
  ],
  [
    'a service without keys',
    { client: keyless, hasKeys: false },
    ['rw: write through', 'cut all', 'write, kill'],
  ],
])('finds unconnected nodes and lost data of %s', async (_, fields, checks) => {
  const result = await tried({ ...copies({ FORGETS: '1', ALONE: '1' }), ...fields });
  expect(listProblems(result)).toEqual(checks.map((did): unknown => expect.stringContaining(did)));
});

it.concurrent('distinguishes a client that confuses values, unconnected nodes, and data lost in a kill', async () => {
  const swapped = { cas: 'POST /keys/{key} {"from": {to}, "to": {from}}' } as const;
  const result = await tried(copies({ FORGETS: '1', ALONE: '1' }, swapped));
  expect(result.valid).toBe('invalid');
  expect(listProblems(result)).toEqual([
    expect.stringMatching(/^cas from 1 to 2 when the value is 1.*does not know/),
    expect.stringMatching(/^cas from null to 1.*each such cas fails/),
    expect.stringMatching(/^write 7341 through n1, then read through n2.*did not return the value/),
    expect.stringMatching(/^cut all links.*--nemesis kill/),
    expect.stringMatching(/^write, kill all nodes.*as a violation/),
  ]);
});
