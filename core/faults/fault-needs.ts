import type { CompleteNemesis } from './complete-nemesis.ts';
import type { FaultRequirements } from './nemesis.ts';
import type { Settings } from '../options/settings.ts';

/**
 * What a world must prepare before the cluster starts, so that the planned faults can be injected.
 */
export interface FaultNeeds {
  /** Calls between roles go through statement proxies (`Cluster.statements`). Default: false. */
  readonly statements?: boolean;
  /** With `statements`, the `addresses` of all nodes but databases are those of proxies. Default: false. */
  readonly clientStatements?: boolean;
  /** Links that can be cut. */
  readonly linkFaults: boolean;
  /** Links that can be slow or lossy. Default: false. */
  readonly linkImpairments?: boolean;
  /** @internal TCP uses Reno, whose window does not depend on the round trip before the delay. */
  readonly hasDistances?: boolean;
  /** Links that are streams of bytes, which can be delivered in pieces. Default: false. */
  readonly needsStreams?: boolean;
  /** Clients can be cut off from nodes. Default: false. */
  readonly clientFaults?: boolean;
  /** @internal Nodes can lose their DNS names, where the world supports that. Default: false. */
  readonly nameFaults?: boolean;
  /** The parts of nodes that faults change. Default: none. */
  readonly changed?: readonly NonNullable<FaultRequirements['changes']>[];
  readonly upgrade?: Upgrade;
}

/** How the second version of a system differs from the first; only containers have an image. */
export type Upgrade = Readonly<{ settings: Settings; image?: string }>;

/** Whether a fault works only on links that are streams of bytes. */
export function isStreamFault(nemesis: CompleteNemesis | undefined, variant: string): boolean {
  return nemesis?.requires.streamVariants.includes(variant) === true;
}

/** Determines what a world must prepare so that these nemeses can inject their faults. */
export function collectFaultNeeds(nemeses: readonly (CompleteNemesis | undefined)[]): FaultNeeds {
  const all = nemeses.flatMap((nemesis) => nemesis?.requires ?? []);
  return {
    linkFaults: all.some(({ cutsLinks, holdsTraffic }) => cutsLinks || holdsTraffic),
    linkImpairments: all.some(({ impairsLinks }) => impairsLinks),
    clientFaults: all.some(({ cutsClients }) => cutsClients),
    nameFaults: all.some(({ withdrawsNames }) => withdrawsNames),
    statements: all.some(({ intercepts }) => intercepts !== undefined),
    clientStatements: all.some(({ intercepts }) => intercepts === 'all'),
    changed: [...new Set(all.flatMap(({ changes }) => changes ?? []))],
  };
}
