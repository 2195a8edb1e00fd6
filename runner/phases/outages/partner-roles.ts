import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Role, listRoles } from '../../../core/system/roles.ts';
import type { RunContext } from '../../run-context.ts';
import type { Exemption } from '../../waivers.ts';

type Context = Pick<RunContext, 'test' | 'cluster'>;

export function findRole({ test }: Context, node: NodeId): Role | undefined {
  return listRoles(test.plan).find(({ nodes }) => nodes.includes(node));
}

/** A quorum need not serve by itself if another role takes part in it. */
export function findExemptionByPartner(context: Context, quorum: Role): Exemption | undefined {
  const partner = findPartnerRole(context, quorum);
  if (partner === undefined) return undefined;
  return {
    reason: `the role ${partner.name} may hold a vote or a lease of the quorum`,
    remedy:
      "if it holds none, give it `kind: 'replicas'`, and leave it out of the quorum's `dependsOn`",
  };
}

/**
 * Finds another role that may hold a vote or a lease of a quorum. A role cannot if the two have never
 * exchanged data, or if it only uses the quorum, as a worker or an exporter of metrics does.
 */
function findPartnerRole({ test, cluster }: Context, quorum: Role): Role | undefined {
  return listRoles(test.plan).find((other) => {
    if (other.name === quorum.name) return false;
    if (other.kind === 'replicas' && !quorum.dependsOn.includes(other.name)) return false;
    return quorum.nodes.some((one) =>
      other.nodes.some((node) => cluster.programs?.haveCommunicated(one, node) ?? true),
    );
  });
}
