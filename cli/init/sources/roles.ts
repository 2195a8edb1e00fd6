/* The rules by which the services of a Compose file and the workloads of a manifest become roles. */
import type { RoleKind } from '../../../core/system/roles.ts';

export interface InferredRole {
  readonly name: string;
  readonly kind: RoleKind;
  readonly dependsOn: readonly string[];
  /** Clients connect to these nodes. */
  readonly isEntry: boolean;
  /** It stands between the clients and the application. */
  readonly isProxy: boolean;
  /** It has no port, and takes its work from another role. */
  readonly isWorker: boolean;
}

/** What a file states about nodes that run the same program. */
interface TierFacts {
  readonly nodes: number;
  readonly isProxy: boolean;
  readonly usesOthers: boolean;
  /** The nodes know each other, or each has its own volume. */
  readonly hasOwnState: boolean;
}

/** Nodes that use others are replicas, unless they have local state. */
export function inferKind({ nodes, isProxy, usesOthers, hasOwnState }: TierFacts): RoleKind {
  if (usesOthers && !hasOwnState && !(isProxy && nodes === 1)) return 'replicas';
  return nodes === 1 ? 'server' : 'quorum';
}

/** Returns a tier and all on which it depends, nearest first. */
export function listReachableTiers<Tier>(
  start: Tier,
  listDependencies: (tier: Tier) => readonly Tier[],
): Set<Tier> {
  const reached = new Set([start]);
  for (const tier of reached) for (const each of listDependencies(tier)) reached.add(each);
  return reached;
}
