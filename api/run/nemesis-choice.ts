import { type WorldName, formatWorld } from '../../core/cluster.ts';
import { findNearest } from '../../core/nearest.ts';
import { type Nemesis, isAvailableIn, listSupportingWorlds } from '../../core/nemesis.ts';
import type { Mode } from '../../core/run.ts';
import { faultAliases, faultGroups, faultsInAll, findFaultGroup } from '../../nemesis/catalog.ts';
import { nemeses } from '../../nemesis/index.ts';
import { UsageError } from '../failure.ts';

/** A nemesis and the variants of it to use. */
export interface NemesisChoice {
  readonly nemesis: Nemesis;
  readonly variants: readonly string[];
}

/** The context that determines which faults are available. */
export interface NemesisScope {
  /** All nemeses by name. Default: the bundled ones. */
  readonly known?: Readonly<Record<string, Nemesis>>;
  readonly world: WorldName;
  readonly mode: Mode;
  /** Whether `all` includes state-triggered faults. */
  readonly aims?: boolean;
  /** Whether the nodes of the `local` world get network namespaces. Default: false. */
  hasPacketLinks?(): boolean;
  /** The assumption of the system that a fault violates, or null. */
  outside(fault: string): string | null;
  /** Why a fault cannot be injected, as a clause, or null. */
  impossible(fault: string): string | null;
  /** The workload's default faults, if it has any. */
  readonly usual?: readonly string[] | undefined;
}

/** The default faults, as far as they can be injected. */
const defaultFaults = ['partition', 'kill'];

/** Parses the requested faults, or returns the default ones. */
export function chooseNemeses(text: string | undefined, scope: NemesisScope): NemesisChoice[] {
  const { usual = defaultFaults } = scope;
  const possible = usual.filter((kind) => scope.impossible(kind) === null);
  return parseNemesis(text ?? (possible.join(',') || 'none'), scope);
}

/** Parses `--nemesis`, such as `partition,kill:leader`, `all` or `none`. */
export function parseNemesis(text: string, scope: NemesisScope): NemesisChoice[] {
  if (text.trim() === 'none') return [];
  const requested = text.split(',').map((part) => part.trim());
  if (requested.includes('none')) {
    throw new UsageError(`expected --nemesis none or faults, got both in "${text}"`);
  }
  const named = requested.flatMap((part) => (part === 'all' ? listAllFaults(scope) : [part]));
  const choices = new Map<Nemesis, Set<string>>();
  for (const part of named) {
    const { nemesis, variants } = parseFault(part, scope);
    const chosen = choices.get(nemesis) ?? new Set();
    for (const each of variants) chosen.add(each);
    choices.set(nemesis, chosen);
  }
  // Variants keep their declared order, so that a seed gives the same plan however they were
  // listed.
  return [...choices].map(([nemesis, chosen]) => ({
    nemesis,
    variants: nemesis.variants.filter((variant) => chosen.has(variant)),
  }));
}

/** Parses one name, `name:variant` or alias. A custom fault takes precedence over an alias. */
function parseFault(text: string, scope: NemesisScope): NemesisChoice {
  const [name = '', variant] = text.split(':');
  const known = scope.known ?? nemeses;
  const nemesis = Object.hasOwn(known, name) ? known[name] : undefined;
  if (nemesis === undefined) return parseAlias(name, variant, scope);
  assertFaultAvailable(nemesis, scope);
  const variants = variant === undefined ? listDefaultVariants(nemesis, scope) : [variant];
  for (const each of variants) assertVariantAvailable(nemesis, each, scope);
  return { nemesis, variants };
}

/** Selects the first available fault of an alias, or throws with the reason for each. */
function parseAlias(name: string, variant: string | undefined, scope: NemesisScope): NemesisChoice {
  const targets = Object.hasOwn(faultAliases, name) ? faultAliases[name] : undefined;
  if (targets === undefined) throw new UsageError(describeUnknownFault(name, scope));
  if (variant !== undefined && targets.some((target) => target.includes(':'))) {
    throw new UsageError(
      `expected no variant after "${name}", which means ${targets.join(' or ')}, got "${variant}"`,
    );
  }
  const reasons: string[] = [];
  for (const target of targets) {
    try {
      return parseFault(variant === undefined ? target : `${target}:${variant}`, scope);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      reasons.push(error.message);
    }
  }
  throw new UsageError(`"${name}" means ${targets.join(' or ')}, but ${reasons.join('; ')}`);
}

function describeUnknownFault(name: string, { known = nemeses }: NemesisScope): string {
  const names = [...Object.keys(known), ...Object.keys(faultAliases)];
  const suggestion = findNearest(name, names) ?? findRelatedFault(name, names, known);
  const groups = Map.groupBy(Object.keys(known), findFaultGroup);
  const lists = [...Object.keys(faultGroups), 'custom'].flatMap((group) => {
    const faults = groups.get(group);
    return faults === undefined ? [] : [`${group}: ${faults.join(', ')}`];
  });
  const hint = suggestion === undefined ? '' : `; did you mean "${suggestion}"?`;
  return `expected a fault (${lists.join('; ')}; aliases: ${Object.keys(faultAliases).join(', ')}), got "${name}"${hint}`;
}

/** Matches the words of a name: `packet-loss` gives `loss`, and `delay` gives `congestion:delay`. */
function findRelatedFault(
  name: string,
  names: readonly string[],
  known: Readonly<Record<string, Nemesis>>,
): string | undefined {
  const words = name.toLowerCase().split(/[-_ ]/).reverse();
  const variants = Object.values(known).flatMap((nemesis) =>
    nemesis.variants.map((variant) => `${nemesis.name}:${variant}`),
  );
  return (
    words.find((word) => names.includes(word)) ??
    [name, ...words].flatMap((word) => variants.filter((each) => each.endsWith(`:${word}`)))[0]
  );
}

/**
 * Formats a choice as a user would write it: only the name if it has all of the world's default
 * variants.
 */
export function formatNemesisChoice(
  { nemesis, variants }: NemesisChoice,
  world: WorldName,
): string[] {
  const defaults = listAvailableVariants(nemesis, world).filter((variant) =>
    isDefaultVariant(nemesis, variant),
  );
  const isAll =
    variants.length === defaults.length && defaults.every((each) => variants.includes(each));
  return isAll ? [nemesis.name] : variants.map((variant) => `${nemesis.name}:${variant}`);
}

/** Expands `all`: the world's listed faults and the custom ones, as far as the system supports them. */
function listAllFaults(scope: NemesisScope): readonly string[] {
  const all = Object.values(scope.known ?? nemeses).filter(
    (nemesis) =>
      (nemeses[nemesis.name] !== nemesis || faultsInAll[scope.world].includes(nemesis.name)) &&
      isAvailableIn(scope.world, nemesis) &&
      scope.impossible(nemesis.name) === null &&
      listAllowedVariants(nemesis, scope).length > 0 &&
      (nemesis.selection?.isStateTriggered !== true || scope.aims === true) &&
      scope.outside(nemesis.name) === null,
  );
  return all.map(({ name }) => name);
}

/** The variants that a fault's name alone selects. */
function listDefaultVariants(nemesis: Nemesis, scope: NemesisScope): readonly string[] {
  return listAllowedVariants(nemesis, scope).filter((variant) =>
    isDefaultVariant(nemesis, variant),
  );
}

function isDefaultVariant(
  { selection: { optInVariants: optIn = [] } = {} }: Nemesis,
  variant: string,
): boolean {
  return !optIn.includes(variant);
}

function listAllowedVariants(nemesis: Nemesis, scope: NemesisScope): readonly string[] {
  return restrictToMode(
    listAvailableVariants(nemesis, findVariantWorld(nemesis, scope)),
    nemesis,
    scope,
  );
}

/**
 * Returns the world whose variants a fault has by default. Links between network namespaces carry
 * packets, as in Docker.
 */
export function findVariantWorld(nemesis: Nemesis, scope: NemesisScope): WorldName {
  const isPacketFault =
    nemesis.requires?.impairsLinks === true && scope.hasPacketLinks?.() === true;
  return isPacketFault ? 'docker' : scope.world;
}

function restrictToMode(
  variants: readonly string[],
  nemesis: Nemesis,
  { mode }: NemesisScope,
): readonly string[] {
  const { selection: { minorityVariants: minority = [] } = {} } = nemesis;
  return mode === 'safety' ? variants : minority.filter((variant) => variants.includes(variant));
}

function listAvailableVariants(nemesis: Nemesis, world: WorldName): readonly string[] {
  return nemesis.variants.filter((variant) => isAvailableIn(world, nemesis, variant));
}

function assertFaultAvailable(nemesis: Nemesis, scope: NemesisScope): void {
  const { world } = scope;
  const reason = scope.impossible(nemesis.name);
  if (reason !== null) throw new UsageError(`the fault "${nemesis.name}" is impossible: ${reason}`);
  if (isAvailableIn(world, nemesis)) return;
  throw new UsageError(
    `the fault "${nemesis.name}" needs --world ${(listSupportingWorlds(nemesis) ?? []).map(formatWorld).join(' or ')}, got ${formatWorld(world)}`,
  );
}

function assertVariantAvailable(nemesis: Nemesis, variant: string, scope: NemesisScope): void {
  const { name, variants, requires: { unavailableVariants: unavailable } = {} } = nemesis;
  if (!variants.includes(variant)) {
    throw new UsageError(
      `expected a variant of ${name} (${variants.join(', ')}), got "${variant}"`,
    );
  }
  const absent = unavailable?.[scope.world];
  const isAvailable = isAvailableIn(findVariantWorld(nemesis, scope), nemesis, variant);
  if (absent?.variants.includes(variant) === true && !isAvailable) {
    throw new UsageError(
      `the fault "${name}:${variant}" is impossible in --world ${formatWorld(scope.world)}: ${absent.why}`,
    );
  }
  if (restrictToMode([variant], nemesis, scope).length > 0) return;
  throw new UsageError(
    `the fault "${name}:${variant}" can hit a majority of the nodes, but --mode liveness needs a majority without faults`,
  );
}
