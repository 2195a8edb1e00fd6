import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from '../../../core/cluster.ts';
import { nodeIds } from '../../../core/node-id.ts';
import type { StatementProxies } from '../../../core/statement.ts';
import { type WorldOptions, getDefaultNodes } from '../../../core/system.ts';
import { createCustomSystem } from '../../../systems/custom/create-system.ts';
import { type RoleDefinition, defineSystem } from '../../../systems/custom/definition.ts';
import { localWorld } from '../../local/world.ts';

export type ProxiedCluster = Cluster & { readonly statements: StatementProxies };

/** Starts roles as local processes, with statement proxies. */
export async function startProxiedCluster(
  roles: Readonly<Record<string, RoleDefinition>>,
  options: Partial<WorldOptions> = {},
): Promise<ProxiedCluster> {
  const definition = defineSystem({ name: 'proxied', roles });
  const system = createCustomSystem(definition, { directory: import.meta.dirname }, null);
  await using undo = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), 'dtest-statements-'));
  undo.defer(() => rm(root, { recursive: true, force: true }));
  const workDir = join(root, 'work');
  await mkdir(workDir);
  const cluster = undo.use(
    await localWorld(join(root, 'state')).start({
      system,
      nodes: nodeIds(getDefaultNodes(system)),
      settings: {},
      runId: 'statements',
      owner: 'test',
      keep: false,
      workDir,
      linkFaults: false,
      statements: true,
      ...options,
    }),
  );
  const { statements } = cluster;
  if (statements === undefined) throw new Error('expected a cluster with statement proxies');
  const resources = undo.move();
  return { ...cluster, statements, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}
