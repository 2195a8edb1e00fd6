import { afterEach, expect, it, vi } from 'vitest';
import { type Address, healthyLinks } from '../../core/cluster/cluster.ts';
import { eventually } from '../../core/testing/eventually.ts';
import type { RoleDefinition } from '../../systems/custom/definition.ts';
import { redis } from '../../systems/databases/roles.ts';
import { startProxiedCluster } from '../statements/testing/cluster.ts';
import { detectNamespaces } from './namespaces/support.ts';

const service: Omit<RoleDefinition, 'nodes'> = {
  command: [process.execPath, 'calling-service.ts'],
  env: ({ port, roles: { db, given, bank } }) => ({
    PORT: port,
    DB: db?.url,
    GIVEN: given?.url,
    BANK: bank?.url,
  }),
};

async function get(address: Address | undefined, path: string): Promise<string> {
  return (await fetch(`http://${address?.host}:${address?.port}/${path}`)).text();
}

afterEach(() => void vi.unstubAllEnvs());

it.for(['direct', 'proxies', 'namespaces'])(
  'every statement has a known caller in a network of the kind %s',
  async (kind, { skip }) => {
    if (kind === 'namespaces' && detectNamespaces().tools === undefined) skip();
    if (kind !== 'direct') vi.stubEnv('DTEST_LOCAL_NETWORK', kind);
    await using external = await startProxiedCluster({ db: redis() });
    const url = `redis://127.0.0.1:${external.nodes[0]?.addresses.port?.port}`;
    await using cluster = await startProxiedCluster(
      {
        db: redis(),
        given: redis({ url }),
        bank: { ...service, nodes: 1 },
        web: { ...service, nodes: 2 },
      },
      { linkFaults: kind !== 'direct' },
    );
    const { statements, network, facts, nodes } = cluster;
    const [db, , first, second] = nodes;
    expect(facts.network).toBe(kind);

    const seen: string[] = [];
    statements.intercept({
      before: ({ caller, callee, text }) => void seen.push(`${caller} ${callee} ${text}`),
    });
    expect(await get(statements.getClientAddress('n3'), 'DB')).toBe('+PONG');
    expect(await get(second?.addresses.port, 'GIVEN')).toBe('+PONG');
    expect(await get(second?.addresses.port, 'BANK')).toBe('HTTP/1.1 200 OK');
    expect(seen).toEqual(['.clients n3 GET /DB', 'n3 n1 PING', 'n4 given PING', 'n4 n2 GET /']);

    statements.intercept({ after: () => ({ kind: 'reset' }) });
    expect(await get(first?.addresses.port, 'DB')).toBe('ECONNRESET');
    statements.intercept(null);

    await db?.kill();
    expect(await get(first?.addresses.port, 'DB')).toBe('ECONNREFUSED');
    await db?.start();
    await eventually('a reply', async () => (await get(first?.addresses.port, 'DB')) === '+PONG');

    if (kind === 'direct') return;
    await network.apply({ cut: [{ from: 'n3', to: 'n1' }] });
    let isAnswered = false;
    const cut = get(first?.addresses.port, 'DB').finally(() => (isAnswered = true));
    await eventually('blocked traffic', async () => ((await network.dropped()) ?? 0) > 0);
    expect(await get(second?.addresses.port, 'DB')).toBe('+PONG');
    expect(isAnswered).toBe(false);
    await network.apply(healthyLinks);
    expect(await cut).toBe('+PONG');
  },
);
