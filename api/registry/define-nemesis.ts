import { fieldAliases, resolveAliases } from '../../core/aliases.ts';
import type { Cluster } from '../../core/cluster.ts';
import type { JsonObject } from '../../core/json.ts';
import { assertKnown } from '../../core/nearest.ts';
import { type Fault, type Nemesis, isFaultTracker } from '../../core/nemesis.ts';
import { chooseNodes, formatNodes, nodeVariants } from '../../nemesis/targets.ts';
import { listNamedNodes } from '../../systems/custom/bound-nemesis.ts';
import { callHook } from '../../systems/custom/existing-cluster.ts';
import type { NamedNode } from '../../systems/custom/peer.ts';

/** A custom fault: how to inject it and how to heal it. */
export interface NemesisDefinition {
  readonly name: string;
  /** One sentence for `dtest list faults`. */
  readonly summary?: string;
  /**
   * Which nodes it disrupts: `one`, `leader` or `minority`, or an array of these to alternate
   * between. A majority is never targeted. Default: the fault applies to the cluster and has no
   * target nodes.
   */
  readonly targets?: NodeChoice | readonly NodeChoice[];
  /** @internal The former name of `targets`. */
  readonly strikes?: NodeChoice | readonly NodeChoice[];
  /**
   * Injects the fault. A return value is recorded in the history as evidence that it had an effect.
   * Without one, the effect must be visible to clients or in node statuses, or the verdict is
   * UNKNOWN.
   */
  readonly inject: (context: NemesisContext) => unknown;
  /**
   * Heals the fault, even if it was only partly injected. Omit it if there is nothing to undo, as
   * after flushing a cache.
   */
  readonly heal?: (context: NemesisContext) => unknown;
}

type NodeChoice = (typeof nodeVariants)[number];

/** The argument of a custom fault's `inject` and `heal`. */
export interface NemesisContext {
  /** The nodes chosen for this injection. */
  readonly targets: readonly NamedNode[];
  /** All nodes of the cluster. */
  readonly nodes: readonly NamedNode[];
}

const fields = ['name', 'summary', 'targets', 'inject', 'heal'];

/**
 * Defines a custom fault, for `nemeses` in `defineSystem` and `--nemesis NAME`. Throws if the
 * definition is invalid.
 */
export function defineNemesis(declared: NemesisDefinition): Nemesis {
  const definition = resolveAliases(declared, fieldAliases.nemesis);
  const { name, summary, targets: choices, inject, heal } = definition;
  assertKnown(Object.keys(definition), fields, 'a field of a fault');
  if (!/^[\w-]+$/.test(name) || ['all', 'none'].includes(name)) {
    throw new Error(
      `expected a fault's name of letters, digits and dashes, and not all or none, got "${name}"`,
    );
  }
  const variants: readonly string[] = choices === undefined ? ['cluster'] : [choices].flat();
  assertKnown(variants, ['cluster', ...nodeVariants], `\`targets\` of ${name}`);
  return {
    name,
    summary: summary ?? `${name}, a custom fault`,
    variants,
    unsupportedReason: () => null,
    choose(variant, context) {
      const common = { kind: name, variant, data: {} };
      if (variant === 'cluster') return { ...common, targets: [], summary: name };
      const targets = chooseNodes(variant, context);
      if (targets === null) return null;
      return { ...common, targets, summary: `${name} of ${formatNodes(targets, context.leader)}` };
    },
    inject(fault, cluster) {
      const action = async () => toEvidence(await inject(createContext(fault, cluster)));
      if (heal === undefined || !isFaultTracker(cluster)) return action();
      return cluster.trackInjection(fault, () => callHook(`${name}.inject`, action));
    },
    heal(fault, cluster) {
      const action = async () => toEvidence(await heal?.(createContext(fault, cluster)));
      if (!isFaultTracker(cluster)) return action();
      return cluster.trackHealing(fault, () => callHook(`${name}.heal`, action));
    },
  };
}

function createContext({ targets }: Fault, cluster: Cluster): NemesisContext {
  const peers = listNamedNodes(cluster);
  return { nodes: peers, targets: peers.filter(({ id }) => targets.includes(id)) };
}

/** The value is stored in the history, so it is converted to JSON. */
function toEvidence(returned: unknown): JsonObject {
  if (returned === undefined || returned === null) return {};
  return { effect: JSON.parse(JSON.stringify(returned)) as JsonObject };
}
