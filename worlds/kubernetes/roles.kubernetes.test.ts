import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ownerMark } from '../shared/owner.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import { testContext } from './testing/cluster.ts';

interface Report {
  readonly pod: string;
  readonly reachesStore?: boolean;
}

/** Resolves with the first report that `isAwaited` accepts. */
function readReport(
  node: Node | undefined,
  isAwaited: (report: Report) => boolean = () => true,
): Promise<Report> {
  const { host = '', port = 0 } = node?.addresses.port ?? {};
  return eventually(`a report of ${node?.id ?? 'no node'}`, async () => {
    const report = await fetch(`http://${host}:${port}`, { signal: AbortSignal.timeout(3000) })
      .then((response) => response.json() as Promise<Report>)
      .catch(() => undefined);
    return report !== undefined && isAwaited(report) && report;
  });
}

it("a Deployment's next pod inherits its node's partition, and serves clients through the Service", async () => {
  const system = await createSystemFromDefinition({
    name: 'tiers',
    kubernetes: {
      manifest: [join(import.meta.dirname, 'testing/tiers.yaml')],
      nodes: { web: 'deployment/web', store: 'statefulset/store' },
      entry: 'service/web',
    },
    roles: { web: { nodes: 2 }, store: { nodes: 1, clients: false } },
    client: http({ read: 'GET /{key}' }),
  });
  const world = await loadWorld('kubernetes', { context: testContext });
  await using cluster = await world.start({
    runId: 'tiers',
    owner: ownerMark(),
    keep: false,
    nodes: ['n1', 'n2', 'n3'],
    system,
    settings: {},
    linkFaults: true,
    workDir: tmpdir(),
  });
  const [first, second, store] = cluster.nodes as [Node, Node, Node];
  const entry = await cluster.openEntry?.();
  expect(cluster.restartObstacle).toBeUndefined();
  expect(await readReport(store)).toEqual({ pod: 'store-0' });
  const killed = await readReport(first, ({ reachesStore }) => reachesStore === true);
  const spared = await readReport(second);

  await cluster.network.apply({ cut: [{ from: 'n1', to: 'n3' }] });
  await first.kill();
  expect(await first.isRunning()).toBe(false);
  await readReport(entry, ({ pod, reachesStore }) => pod === spared.pod && reachesStore === true);

  await first.start();
  const next = await readReport(entry, ({ pod }) => pod !== spared.pod);
  expect(next.pod).not.toBe(killed.pod);
  expect(await readReport(first)).toEqual({ pod: next.pod, reachesStore: false });
});
