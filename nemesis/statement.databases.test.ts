import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { rngOf } from '../core/math/rng.ts';
import { eventually } from '../core/testing/eventually.ts';
import { type RoleDefinition, defineSystem, http, redis, run } from '../index.ts';
import { type ProxiedCluster, startProxiedCluster } from '../worlds/statements/testing/cluster.ts';
import { duplicate, statement } from './statement.ts';
import { skipReportsInFile } from '../reports/testing/skip-reports.ts';

skipReportsInFile();

const roles: Record<string, RoleDefinition> = {
  db: redis(),
  web: {
    nodes: 1,
    command: [process.execPath, join(import.meta.dirname, 'testing/list-service.ts')],
    env: ({ port, roles: { db } }) => ({ PORT: port, REDIS_URL: db?.url }),
  },
};

describe('a fault at a statement', () => {
  let cluster: ProxiedCluster;
  beforeAll(async () => {
    cluster = await startProxiedCluster(roles, { clientStatements: true });
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  async function request(method: string, path: string): Promise<string> {
    const url = `http://127.0.0.1:${cluster.nodes[1]?.addresses.port?.port}/${path}`;
    const response = await fetch(url, { method }).catch(() => null);
    return (await response?.text()) ?? 'no response';
  }

  /** Injects a fault that makes one sweep, and returns the function that ends it. */
  async function inject(nemesis: Nemesis, variant: string, data: object = {}) {
    await request('GET', 'connected');
    const chosen = nemesis.choose(variant, {
      nodes: ['n2'],
      routes: cluster.statements.routes,
      leader: undefined,
      afflicted: new Set(),
      maxAfflicted: 1,
      rng: rngOf(1),
    })!;
    const fault = { ...chosen, data: { ...chosen.data, ...data } };
    const ended = new AbortController();
    const over = new Promise<void>((resolve) => (ended.signal.onabort = () => resolve()));
    const clock = { nowNs: () => 0, sleep: () => over, after: () => () => undefined };
    const time = { clock, over, signal: ended.signal, waitUntilReady: () => Promise.resolve(true) };
    const sustained = nemesis.sustain?.(fault, cluster, time);
    return async () => {
      ended.abort();
      return { ...(await sustained), ...(await nemesis.heal(fault, cluster)) };
    };
  }

  const waitUntilHeld = (phase: string) =>
    eventually('a held statement', () =>
      cluster.statements
        .listBusyConnections()
        .some(({ caller, pending }) => caller === 'n2' && pending?.phase === phase),
    );

  it('loses a reply once, and names the statement', async () => {
    const end = await inject(statement, 'reset');
    await request('POST', 'a/1');
    await request('POST', 'a/2');
    expect(await end()).toMatchObject({
      summary: expect.stringContaining('(RST) at statements: after "RPUSH a"') as string,
      statements: expect.arrayContaining([
        { moment: 'after', caller: 'n2', callee: 'n1', request: 'RPUSH a 1', input: [] },
      ]) as unknown,
    });
    expect(await request('GET', 'a')).toBe('[1,1,2]');
  });

  it('closes the connection after a reply, and then in place of one', async () => {
    const end = await inject(statement, 'fin');
    expect(await request('POST', 'b/1')).toBe('1');
    expect(await request('POST', 'b/2')).toBe('3');
    await end();
  });

  it('fails a statement', async () => {
    const end = await inject(statement, 'failover');
    expect(await request('POST', 'c/1')).toContain('LOADING');
    expect(await end()).toMatchObject({ faultedStatements: 1 });
  });

  it('has no effect if it is impossible at every statement', async () => {
    const end = await inject(statement, 'conflict');
    expect(await request('POST', 'd/1')).toBe('1');
    expect(await end()).toMatchObject({ faultedStatements: 0 });
  });

  it.each([
    ['delay', 'before', {}],
    ['pause', 'after', { skipped: 1 }],
  ])('holds a statement with %s until the fault ends', async (variant, moment, data) => {
    const end = await inject(statement, variant, data);
    const response = request('POST', `${variant}/1`);
    await waitUntilHeld(moment);
    await end();
    expect(await response).toBe('1');
  });

  it.each([
    [0, '[]'],
    [1, '[1]'],
  ])('kills the caller after %d moments, and restarts it', async (skipped, list) => {
    const end = await inject(statement, 'kill', { skipped });
    expect(await request('POST', `killed-${skipped}/1`)).toBe('no response');
    await end();
    expect(await request('GET', `killed-${skipped}`)).toBe(list);
  });

  it('duplicates a request of a client', async () => {
    const end = await inject(duplicate, 'request');
    expect(await request('POST', 'e/1')).toBe('2');
    await end();
  });
});

it('a run finds a request that is not idempotent', async () => {
  const store = await mkdtemp(join(tmpdir(), 'dtest-statement-'));
  onTestFinished(() => rm(store, { recursive: true, force: true }));
  const client = http({ add: 'POST /{key}/{value}', read: 'GET /{key}' });
  const { verdict, faults } = await run({
    workload: 'set',
    system: defineSystem({ name: 'shop', roles, client }),
    world: 'local',
    nemesis: 'duplicate',
    nemesisInterval: '1s',
    time: '3s',
    timeout: '10s',
    rate: 40,
    seed: 1,
    store,
  });
  expect(verdict).toMatchObject({ valid: 'invalid' });
  expect(faults[0]?.effects.faultedStatements).toBeGreaterThan(0);
});
