import type { Cluster } from '../../../core/cluster/cluster.ts';
import { nodeIds } from '../../../core/cluster/node-id.ts';
import type { StatementProxies } from '../../../core/system/statement.ts';
import { getDefaultNodes } from '../../../core/system/system.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import { createCustomSystem } from '../../../systems/custom/create-system.ts';
import { type RoleDefinition, defineSystem } from '../../../systems/custom/definition.ts';
import { startOnStage } from '../../local/testing/heartbeats.ts';

export type ProxiedCluster = Cluster & { readonly statements: StatementProxies };

/** Starts roles as local processes, with statement proxies. */
export async function startProxiedCluster(
  roles: Readonly<Record<string, RoleDefinition>>,
  options: Partial<WorldOptions> = {},
): Promise<ProxiedCluster> {
  const definition = defineSystem({ name: 'proxied', roles });
  const system = createCustomSystem(definition, { directory: import.meta.dirname }, null);
  const nodes = nodeIds(getDefaultNodes(system));
  const cluster = await startOnStage({
    system,
    nodes,
    linkFaults: false,
    statements: true,
    ...options,
  });
  return cluster as ProxiedCluster;
}
