import { worldTraits } from '../../../core/cluster/world-traits.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Mechanism, mechanismNames } from '../../../core/cluster/mechanism.ts';
import { type Shape, assertShape, shapes } from '../../../core/options/definitions.ts';
import type { FaultCluster } from '../../../core/faults/fault-cluster.ts';
import { type JsonObject, isObject } from '../../../core/json.ts';
import { messageOf } from '../../../core/message-of.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import {
  type Fault,
  type FaultContext,
  type FaultEffects,
  type FaultRequirements,
  type Nemesis,
  isFaultTracker,
} from '../../../core/faults/nemesis.ts';
import {
  chooseProcessFault,
  formatNodes,
  nodeVariants,
  rareVariants,
} from '../../../nemesis/targets.ts';
import type { DescribedCluster } from './bound-nemesis.ts';
import { HookCall, type Injection, createInjection } from './hook-call.ts';
import { type FaultAbility, type NemesisContext, faultAbilities } from './nemesis-context.ts';
import { getClock } from '../system-clock.ts';

/** A custom fault: how to inject it and how to heal it. */
export interface NemesisDefinition {
  readonly name: string;
  /** One sentence for `dtest list faults`. */
  readonly summary?: string;
  /**
   * Which nodes it disrupts: `one`, `leader`, `follower`, `minority`, `majority` or `all`, or an array
   * of these to alternate between. With `majority` and `all`, no other fault is active at the same
   * time. Default: the fault applies to the cluster and has no target nodes.
   */
  readonly targets?: NodeChoice | readonly NodeChoice[];
  /**
   * The actions that it needs: `kill`, `pause`, `wipe`, `files`, `exec`, `cut` or `impair`. dtest
   * prepares the cluster for them, or refuses the run. Default: none.
   */
  readonly uses?: readonly FaultAbility[];
  /** The consequences that the verdict must allow for, such as `{ mayCrashNodes: true }`. Default: none. */
  readonly effects?: FaultEffects;
  /**
   * Injects the fault. A return value is recorded in the history as evidence that it had an effect,
   * as are the actions that changed a node or affected a message. Without either, the effect must be
   * visible to clients or in node statuses, or the verdict is UNKNOWN.
   */
  readonly inject: (context: NemesisContext) => unknown;
  /**
   * Heals the fault, even if it was only partly injected. Afterwards dtest restores links, resumes
   * paused nodes and starts killed ones, so omit it if there is nothing else to undo.
   */
  readonly heal?: (context: NemesisContext) => unknown;
}

type NodeChoice = (typeof nodeVariants | typeof rareVariants)[number];

const nodeAbilities: readonly FaultAbility[] = ['kill', 'pause', 'wipe', 'files'];

/**
 * Defines a custom fault, for `nemeses` in `defineSystem` and `--nemesis NAME`. Throws if the
 * definition is invalid.
 */
export function defineNemesis(definition: NemesisDefinition): Nemesis {
  validateDefinition(definition);
  const { name, summary, targets, uses = [], effects, inject, heal } = definition;
  const injections = new WeakMap<Fault, Injection>();
  return {
    name,
    summary: summary ?? `${name}, a custom fault`,
    variants: targets === undefined ? ['cluster'] : [targets].flat(),
    requires: { ...(uses.length > 0 && listRequirements(uses)), hasManagedHooks: true },
    ...(effects && { effects }),
    unsupportedReason: (cluster) => explainUnsupported(uses, cluster),
    async preflight(_cluster, _variant, { tryMechanism }) {
      if (uses.includes('pause')) await tryMechanism('pause');
    },
    choose: (variant, context) => chooseTargets(definition, variant, context),
    describe: (fault, { leader }) => describe(fault, leader),
    inject(fault, cluster, interruption) {
      const injection = createInjection(fault, uses);
      injections.set(fault, injection);
      // In an existing cluster, an abandoned hook could take effect after the fault was healed.
      const signal = isFaultTracker(cluster) ? undefined : interruption;
      const action = async (): Promise<JsonObject> => ({
        ...(await callHook(inject, { hook: 'inject', injection, cluster, signal })),
        ...injection.changes.takeTally(),
      });
      const isTracked = heal !== undefined && isFaultTracker(cluster);
      return isTracked ? cluster.trackInjection(fault, action) : action();
    },
    heal(fault, cluster) {
      // `dtest clean` heals a fault that another process injected.
      const injection = injections.get(fault) ?? createInjection(fault, uses);
      const action = async (): Promise<JsonObject> => {
        const calling = callHook(heal, { hook: 'heal', injection, cluster });
        await Promise.allSettled([calling]);
        const undone = await injection.changes.undo(cluster);
        return { ...(await calling), ...undone, ...injection.changes.takeTally() };
      };
      return isFaultTracker(cluster) ? cluster.trackHealing(fault, action) : action();
    },
  };
}

const targetsShape: Shape = {
  expected: 'a name such as one, or an array of them',
  matches: (value) => shapes.names.matches([value].flat()) && [value].flat().length > 0,
};

function validateDefinition(definition: NemesisDefinition): void {
  assertShape(definition, 'fault', {
    required: { name: shapes.name, inject: shapes.function },
    optional: {
      summary: shapes.text,
      targets: targetsShape,
      uses: shapes.names,
      effects: shapes.object,
      heal: shapes.function,
    },
  });
  const { name, targets = [], uses = [], effects = {} } = definition;
  assertFaultName(name);
  const variants: readonly string[] = [targets].flat();
  assertKnown(variants, ['cluster', ...nodeVariants, ...rareVariants], `\`targets\` of ${name}`);
  assertKnown(uses, faultAbilities, `\`uses\` of ${name}`);
  assertShape(effects, "fault's `effects`", {
    optional: {
      violatesAssumption: shapes.text,
      mayCrashNodes: shapes.boolean,
      delayingVariants: shapes.names,
      needsQuorumToHeal: shapes.boolean,
    },
  });
  const onNodes = uses.find((each) => nodeAbilities.includes(each));
  if (onNodes !== undefined && variants.length === 0) {
    throw new Error(
      `expected the fault ${name}, which uses ${onNodes}, to have \`targets\` such as 'one', 'leader' or 'all'`,
    );
  }
}

function assertFaultName(name: string): void {
  if (/^[\w-]+$/.test(name) && !['all', 'none'].includes(name)) return;
  throw new Error(
    `expected a fault's name of letters, digits and dashes, and not all or none, got "${name}"`,
  );
}

/** Throws unless a member of `nemeses` is the result of `defineNemesis`, or an object of the same form. */
export function assertNemesis(nemesis: Nemesis): void {
  const given: unknown = nemesis;
  if (isObject(given) && !('choose' in given)) {
    throw new Error(
      'expected each of `nemeses` to be the result of defineNemesis, or a `Nemesis` with `choose`',
    );
  }
  assertShape(nemesis, 'fault', {
    required: {
      name: shapes.name,
      summary: shapes.text,
      variants: {
        ...shapes.names,
        matches: (value) => Array.isArray(value) && targetsShape.matches(value),
      },
      unsupportedReason: shapes.function,
      choose: shapes.function,
      inject: shapes.function,
      heal: shapes.function,
    },
    optional: {
      selection: shapes.object,
      requires: shapes.object,
      effects: shapes.object,
      describe: shapes.function,
      preflight: shapes.function,
      sustain: shapes.function,
    },
  });
  assertFaultName(nemesis.name);
  const { mechanisms = [], variantMechanisms = {} } = nemesis.requires ?? {};
  assertShape({ mechanisms }, "fault's `requires`", { required: { mechanisms: shapes.names } });
  assertKnown(
    [...mechanisms, ...Object.values(variantMechanisms)],
    mechanismNames,
    `a mechanism of ${nemesis.name}`,
  );
}

function chooseTargets(
  { name, uses = [] }: NemesisDefinition,
  variant: string,
  context: FaultContext,
): Fault | null {
  // Without targets, dtest cannot tell which nodes a change of links makes unavailable.
  const changesLinks = uses.includes('cut') || uses.includes('impair');
  const fault =
    variant === 'cluster'
      ? { kind: name, variant, targets: [], ...(changesLinks && { alone: true }) }
      : chooseProcessFault({ kind: name, variant, done: '' }, context);
  if (fault === null) return null;
  return {
    ...fault,
    summary: describe(fault, context.leader),
    data: { seed: context.rng.int(0, 2 ** 31) },
  };
}

function describe(
  { kind, targets }: Pick<Fault, 'kind' | 'targets'>,
  leader: NodeId | undefined,
): string {
  return targets.length === 0 ? kind : `${kind} of ${formatNodes(targets, leader)}`;
}

/** For each ability, what it needs of a world, and a bundled fault that needs the same of a system. */
const support: Readonly<Record<FaultAbility, { mechanism: Mechanism; like?: string }>> = {
  kill: { mechanism: 'kill', like: 'kill' },
  pause: { mechanism: 'pause', like: 'pause' },
  wipe: { mechanism: 'damage-data' },
  files: { mechanism: 'edit-files' },
  exec: { mechanism: 'exec' },
  cut: { mechanism: 'cut-links', like: 'partition' },
  impair: { mechanism: 'throttle-links', like: 'congestion' },
};

function listRequirements(uses: readonly FaultAbility[]): FaultRequirements {
  return {
    mechanisms: uses.map((each) => support[each].mechanism),
    like: uses.flatMap((each) => support[each].like ?? []),
    setsCuts: uses.includes('cut'),
    cutsLinks: uses.includes('cut') || uses.includes('impair'),
    impairsLinks: uses.includes('impair'),
    ...((uses.includes('wipe') || uses.includes('files')) && { changes: 'files' }),
  };
}

function explainUnsupported(uses: readonly FaultAbility[], cluster: FaultCluster): string | null {
  const { nodes, network, restartObstacle } = cluster;
  if (uses.includes('kill') && restartObstacle !== undefined) return restartObstacle;
  if (uses.includes('impair') && network.impair === undefined) {
    return 'the links of this system cannot be impaired';
  }
  const changesLinks = uses.includes('cut') || uses.includes('impair');
  return changesLinks && nodes.length < 2 ? 'a single node has no links' : null;
}

/** An existing cluster must be healed soon. Elsewhere, a node may take minutes to start. */
function getHookTimeoutMs({ world }: FaultCluster): number {
  return worldTraits[world].startsNodes ? 300_000 : 60_000;
}

interface HookOptions {
  readonly hook: 'inject' | 'heal';
  readonly injection: Injection;
  readonly cluster: FaultCluster;
  readonly signal?: AbortSignal | undefined;
}

async function callHook(
  work: NemesisDefinition['heal'],
  { hook, injection, cluster, signal }: HookOptions,
): Promise<JsonObject> {
  if (work === undefined) return {};
  const name = `${injection.fault.kind}.${hook}`;
  const timeoutMs = getHookTimeoutMs(cluster);
  const ended = new AbortController();
  const cancelTimer = getClock(cluster.nodes[0]).after(timeoutMs, () => {
    ended.abort(new Error(`expected it to finish within ${timeoutMs / 1000} s, but it did not`));
  });
  const interrupt = (): void => ended.abort(new Error('the run was interrupted'));
  signal?.addEventListener('abort', interrupt);
  try {
    // `bindNemesis` has added the system.
    const described = cluster as DescribedCluster;
    const placed = described.placeHook?.(hook, work) ?? work;
    return await new HookCall(injection, described, ended.signal).run(placed);
  } catch (cause) {
    throw new Error(`\`${name}\` failed: ${messageOf(cause)}`, { cause });
  } finally {
    cancelTimer();
    signal?.removeEventListener('abort', interrupt);
  }
}
