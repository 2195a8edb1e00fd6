import type { WorldName } from '../core/cluster/cluster.ts';
import type { MechanismTexts } from '../core/cluster/mechanism.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import {
  findMissingMechanism,
  isAvailableIn,
  isInAll,
  listSupportingWorlds,
} from '../core/faults/mechanisms.ts';
import type { Database } from '../core/system/database.ts';
import { findNearest } from '../core/options/nearest.ts';
import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import { targetsLeader } from '../core/faults/nemesis.ts';
import type { LeaderScope } from './leader-faults.ts';
import {
  type Role,
  type Topology,
  listFaultableRoles,
  listRoles,
  mapNodeReferences,
} from '../core/system/roles.ts';
import type { Settings } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import { formatAim } from '../core/faults/planned-fault.ts';
import type { Mode } from '../core/run/run.ts';
import { faultAliases, faultGroups, findFaultGroup } from '../nemesis/catalog.ts';
import { nemeses } from '../nemesis/index.ts';
import type { NemesisChoice } from '../runner/faults/fault-plan.ts';
import { UsageError } from '../core/failure.ts';
import { NoFaultsLeftError, hasExclusions, removeExcludedFaults } from './excluded-faults.ts';
import { targetsExactly } from './named-targets.ts';

/** The role or the node at which a fault is aimed, and the role at the other end of its links. */
type Aim = Pick<NemesisChoice, 'role' | 'nodes' | 'peerRole'>;

/** The context that determines which faults are available. */
export interface NemesisScope extends LeaderScope {
  /** All nemeses by name. Default: the bundled ones. */
  readonly known?: Readonly<Record<string, CompleteNemesis>>;
  readonly world: WorldName;
  readonly mode: Mode;
  readonly topology: Topology;
  /** The roles that `postgres()` and `redis()` define. Default: none. */
  readonly databases?: readonly Database[] | undefined;
  /** Whether `all` includes state-triggered faults. */
  readonly aims?: boolean;
  /** Whether the nodes are a simulated protocol. Default: false. */
  readonly isProtocol?: boolean;
  /** Whether a fault's name alone leaves out the variants that need a leader. Default: false. */
  readonly hasNoLeader?: boolean;
  /** Whether the nodes get network namespaces. Default: false. */
  hasPacketLinks?(): boolean;
  /** The assumption of the system that a fault violates, or null. */
  outside(fault: string): string | null;
  /** Why a fault cannot be injected, as a clause, or null. */
  impossible(fault: string): string | null;
  /** The same for `KIND:VARIANT`, if the reason lies in the system. Default: null. */
  whyVariantImpossible?(fault: string): string | null;
  /** The workload's default faults, if it has any. */
  readonly usual?: readonly string[] | undefined;
  /** The faults that the system claims to survive, which join the default ones and `all`. Default: none. */
  readonly claimed?: readonly string[] | undefined;
}

/** Returns the assumption of a system that a kind of fault violates, or null. `all` leaves such a fault out. */
export function findViolatedAssumption(
  system: System,
  kind: string,
  settings: Settings,
): string | null {
  // By default, `restart` restarts all nodes at once.
  if (kind === 'restart' && !system.traits.fullRestart)
    return 'the system declares `fullRestart: false`';
  return system.constraints?.violatedAssumption?.(kind, settings) ?? null;
}

/** The default faults, as far as they can be injected. */
const defaultFaults = ['partition', 'kill'];

/** Parses the requested faults, or returns the default ones. */
export function chooseNemeses(text: string | undefined, scope: NemesisScope): NemesisChoice[] {
  const { usual = defaultFaults } = scope;
  const possible = [
    ...usual.filter((kind) => scope.impossible(kind) === null),
    ...listClaimedKinds(scope).filter((kind) => !usual.includes(kind)),
  ];
  return parseNemesis(text ?? (possible.join(',') || 'none'), scope);
}

/** Lists the faults that the system claims to survive, as far as they can be injected. */
export function listClaimedKinds(scope: NemesisScope): readonly string[] {
  return listAllFaults(scope).filter((kind) => scope.claimed?.includes(kind) === true);
}

/** Parses `--nemesis`, such as `partition,kill:leader`, `kill:web-2,reset:web/db`, `all`, `all,-power` or `none`. */
export function parseNemesis(text: string, scope: NemesisScope): NemesisChoice[] {
  if (text.trim() === 'none') return [];
  const requested = splitFaults(text);
  if (requested.includes('none')) {
    throw new UsageError(`expected --nemesis none or faults, got both in "${text}"`);
  }
  const named = requested.flatMap((part) => (part === 'all' ? listAllFaults(scope) : [part]));
  const choices = mergeChoices(named.map((part) => parseFault(part, scope)));
  const remaining = removeExcludedFaults(choices, text, scope.known);
  if (remaining.length > 0 || !hasExclusions(text)) return remaining;
  throw new NoFaultsLeftError(
    `expected --nemesis to keep a fault, as in all,-power, got "${text}"; use --nemesis none for a run without faults`,
  );
}

/** Whether `--nemesis` has `all`, whatever it adds or leaves out. */
export function hasAllFaults(text: string | undefined): boolean {
  return splitFaults(text ?? '').includes('all');
}

/** Whether `--nemesis` is `all`, apart from the faults that it leaves out. */
export function isAllFaults(text: string | undefined): boolean {
  return splitFaults(text ?? '').join() === 'all';
}

/** Parses the faults of `--nemesis` that `all` selects, and those that it names besides. */
export function parseAroundAll(
  text: string,
  scope: NemesisScope,
): Readonly<Record<'all' | 'added', NemesisChoice[]>> {
  const parse = (names: readonly string[]): NemesisChoice[] =>
    removeExcludedFaults(
      mergeChoices(names.map((name) => parseFault(name, scope))),
      text,
      scope.known,
    );
  const added = splitFaults(text).filter((name) => name !== 'all');
  return { all: parse(listAllFaults(scope)), added: parse(added) };
}

/** Whether `--nemesis` names this fault itself, as `KIND` or `KIND:VARIANT`, and not only through a group such as `all`. */
export function namesFault(text: string, name: string): boolean {
  return splitFaults(text).some((fault) => `${fault}:`.startsWith(`${name}:`));
}

/**
 * Lists the variants that `--nemesis` names one by one. A plan must keep their names, because each is
 * an obligation: `kill,kill:leader` selects the same faults as `kill`, but owes the kill of a leader.
 */
export function listNamedVariants(text: string, scope: NemesisScope): string[] {
  const named = splitFaults(text)
    .filter((part) => !['all', 'default', 'none'].includes(part))
    .map((part) => parseFault(part, scope))
    .filter(({ variants }) => variants.length === 1);
  return removeExcludedFaults(named, text, scope.known).flatMap((choice) =>
    formatNemesisChoice(choice, scope),
  );
}

function splitFaults(text: string): string[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => !hasExclusions(part));
}

/**
 * Merges the choices of one fault with the same roles. Variants keep their declared order, so that
 * a seed gives the same plan however they were listed.
 */
export function mergeChoices(choices: readonly NemesisChoice[]): NemesisChoice[] {
  const groups = Map.groupBy(choices, ({ nemesis, role, nodes, peerRole }) =>
    JSON.stringify([nemesis.name, role, nodes, peerRole]),
  );
  return [...groups.values()].map((group) => {
    const [first] = group as [NemesisChoice];
    const chosen = new Set(group.flatMap(({ variants }) => variants));
    return { ...first, variants: first.nemesis.variants.filter((each) => chosen.has(each)) };
  });
}

/** Parses `KIND[:VARIANT][:ROLE[/ROLE]]`, in which a node may replace the first role. A variant takes precedence over a role of the same name. */
function parseFault(text: string, scope: NemesisScope): NemesisChoice {
  const [kind = '', second, ...rest] = text.split(':');
  if (rest.length > 0) {
    return chooseFaultOfRole({ kind, variant: second, ...parseAim(rest.join(':'), scope) }, scope);
  }
  const namesRoles =
    second !== undefined &&
    findNemesis(kind, scope)?.variants.includes(second) !== true &&
    (second.includes('/') || mapNodeReferences(scope.topology).has(second));
  const parts = namesRoles ? parseAim(second, scope) : { variant: second };
  return chooseFaultOfRole({ kind, ...parts }, scope);
}

function parseAim(text: string, scope: NemesisScope): Aim {
  const names = listRoleNames(scope);
  const parts = text.split('/');
  const [first = '', peerRole] = parts;
  const nodes = names.includes(first) ? undefined : mapNodeReferences(scope.topology).get(first);
  if (names.length === 0 && (nodes === undefined || peerRole !== undefined)) {
    throw new UsageError(`expected no role in a fault, because the system has none, got "${text}"`);
  }
  const role = scope.topology.roles?.find(
    ({ name, nodes: own }) => name === first || own.some((node) => nodes?.includes(node)),
  )?.name;
  const isPeerValid = peerRole === undefined || (peerRole !== role && names.includes(peerRole));
  if (parts.length > 2 || (role ?? nodes) === undefined || !isPeerValid) {
    throw new UsageError(
      `expected a role (${names.join(', ')}) or a node, or two different ones as ROLE/ROLE, got "${text}"`,
    );
  }
  if (nodes !== undefined && scope.mode === 'liveness') {
    throw new UsageError(
      `expected no node in a fault, because --mode liveness needs a majority without faults, got "${text}"`,
    );
  }
  return {
    ...(role === undefined ? {} : { role }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(peerRole === undefined ? {} : { peerRole }),
  };
}

function listRoleNames({ topology: { roles = [] } }: NemesisScope): string[] {
  return roles.map(({ name }) => name);
}

function findNemesis(name: string, { known = nemeses }: NemesisScope): CompleteNemesis | undefined {
  return Object.hasOwn(known, name) ? known[name] : undefined;
}

/** A fault or an alias, as the parts of its name give it. */
interface NamedFault extends Aim {
  readonly kind: string;
  readonly variant?: string | undefined;
}

/** Selects a fault, or throws if it is unavailable. A custom fault takes precedence over an alias. */
export function chooseFaultOfRole(named: NamedFault, scope: NemesisScope): NemesisChoice {
  const { kind, variant, ...aim } = named;
  const nemesis = findNemesis(kind, scope);
  if (nemesis === undefined) return chooseAlias(named, scope);
  assertFaultAvailable(nemesis, scope);
  const variants =
    variant === undefined
      ? listDefaultVariants(nemesis, aim, scope)
      : [nemesis.selection.resolveVariant?.(variant, nemesis.variants) ?? variant];
  for (const each of variants) assertVariantAvailable(nemesis, each, scope);
  const choice = { nemesis, variants, ...aim };
  assertFitsRoles(choice, scope);
  return choice;
}

function assertFitsRoles({ nemesis, variants, ...aim }: NemesisChoice, scope: NemesisScope): void {
  const {
    name,
    selection: { betweenRoles },
  } = nemesis;
  if (aim.peerRole !== undefined && betweenRoles === undefined) {
    throw new UsageError(
      `expected one role after the fault "${name}", got "${formatAim(aim, scope.topology)}"`,
    );
  }
  if (nemesis.requires.intercepts && scope.databases?.some(({ role }) => role === aim.role)) {
    throw new UsageError(
      `expected a role that is not a database after the fault "${name}", got "${formatAim(aim, scope.topology)}"; statement:CALLER/${aim.role ?? ''} disturbs the statements to it`,
    );
  }
  if (!meetsClients(nemesis, aim, scope)) {
    const served = listRoles(scope.topology).filter(({ hasClients }) => hasClients);
    throw new UsageError(
      `the fault "${name}" needs a role that clients talk to, such as ${name}:${served[0]?.name ?? ''}`,
    );
  }
  if (
    aim.nodes !== undefined &&
    (variants.length === 0 || !variants.every((variant) => fitsNodes(nemesis, variant, aim, scope)))
  ) {
    const what = [name, ...variants].join(':');
    const alternative = aim.role === undefined ? '' : `, or name its role (${aim.role})`;
    throw new UsageError(
      `the fault "${what}" cannot target ${formatAim(aim, scope.topology)}, because it chooses its own nodes; leave out the node${alternative}`,
    );
  }
  for (const variant of variants) {
    if (aim.peerRole !== undefined && betweenRoles?.variants.includes(variant) === false) {
      throw new UsageError(
        `expected a variant of ${name} between two roles (${betweenRoles.variants.join(', ')}), got "${variant}"`,
      );
    }
    if (hasEnoughNodes(nemesis, variant, aim, scope)) continue;
    throw new UsageError(`the fault "${name}:${variant}" needs at least 3 nodes of one role`);
  }
}

function hasEnoughNodes(
  { selection }: CompleteNemesis,
  variant: string,
  aim: Aim,
  scope: NemesisScope,
): boolean {
  if (!selection.threeNodeVariants.includes(variant)) return true;
  return listTargetRoles(aim, scope).some(({ nodes }) => nodes.length >= 3);
}

function meetsClients({ requires }: CompleteNemesis, aim: Aim, scope: NemesisScope): boolean {
  return !requires.cutsClients || listTargetRoles(aim, scope).some(({ hasClients }) => hasClients);
}

function fitsNodes(
  nemesis: CompleteNemesis,
  variant: string,
  { nodes }: Aim,
  { topology }: NemesisScope,
): boolean {
  return nodes === undefined || targetsExactly(nodes, { nemesis, variant, topology });
}

function listTargetRoles({ role }: Aim, { topology }: NemesisScope): readonly Role[] {
  return role === undefined
    ? listFaultableRoles(topology)
    : listRoles(topology).filter(({ name }) => name === role);
}

/** Selects the first available fault of an alias, or throws with the reason for each. */
function chooseAlias(
  { kind: name, variant, ...aim }: NamedFault,
  scope: NemesisScope,
): NemesisChoice {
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
      const [kind = '', chosen = variant] = target.split(':');
      return chooseFaultOfRole({ kind, variant: chosen, ...aim }, scope);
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
  known: Readonly<Record<string, CompleteNemesis>>,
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
 * Formats a choice as a user would write it: without variants if it has all of the world's default
 * ones.
 */
export function formatNemesisChoice(
  { nemesis, variants, ...aim }: NemesisChoice,
  scope: NemesisScope,
): string[] {
  const defaults = listDefaultVariants(nemesis, aim, { ...scope, mode: 'safety' });
  const target = formatAim(aim, scope.topology);
  const roles = target === '' ? [] : [target];
  const isAll =
    variants.length === defaults.length && defaults.every((each) => variants.includes(each));
  const isAmbiguous = nemesis.variants.includes(target);
  if (isAll && !isAmbiguous) return [[nemesis.name, ...roles].join(':')];
  return variants.map((variant) => [nemesis.name, variant, ...roles].join(':'));
}

/** Expands `all`: the world's listed faults and the custom ones, as far as the system supports them. */
function listAllFaults(scope: NemesisScope): readonly string[] {
  const all = Object.values(scope.known ?? nemeses).filter(
    (nemesis) =>
      (nemeses[nemesis.name] !== nemesis ||
        isInAll(scope.world, nemesis) ||
        scope.claimed?.includes(nemesis.name) === true) &&
      isAvailableIn(scope.world, nemesis) &&
      scope.impossible(nemesis.name) === null &&
      listAllowedVariants(nemesis, scope).length > 0 &&
      meetsClients(nemesis, {}, scope) &&
      (!nemesis.selection.isStateTriggered || scope.aims === true) &&
      scope.outside(nemesis.name) === null,
  );
  return all.map(({ name }) => name);
}

/** The variants that a fault's name alone selects. */
function listDefaultVariants(
  nemesis: CompleteNemesis,
  aim: Aim,
  scope: NemesisScope,
): readonly string[] {
  const { optInVariants, optInForProtocols, betweenRoles } = nemesis.selection;
  return listAllowedVariants(nemesis, scope)
    .filter((variant) =>
      aim.peerRole === undefined
        ? !optInVariants.includes(variant) && hasEnoughNodes(nemesis, variant, aim, scope)
        : betweenRoles?.defaults.includes(variant),
    )
    .filter((variant) => !nemesis.selection.standaloneVariants.includes(variant))
    .filter((variant) => fitsNodes(nemesis, variant, aim, scope))
    .filter((variant) => scope.isProtocol !== true || !optInForProtocols.includes(variant))
    .filter((variant) => scope.hasNoLeader !== true || !needsLeader(nemesis, variant));
}

function needsLeader(nemesis: CompleteNemesis, variant: string): boolean {
  return targetsLeader(nemesis, variant) || nemesis.selection.electionVariants.includes(variant);
}

function listAllowedVariants(nemesis: CompleteNemesis, scope: NemesisScope): readonly string[] {
  const mechanisms = getMechanisms(nemesis, scope);
  const available = nemesis.variants.filter(
    (variant) =>
      findMissingMechanism(mechanisms, nemesis, variant) === undefined &&
      !scope.whyVariantImpossible?.(`${nemesis.name}:${variant}`),
  );
  return restrictToMode(available, nemesis, scope);
}

/** Returns the mechanisms that decide a fault's default variants. Links between network namespaces carry packets. */
function getMechanisms(nemesis: CompleteNemesis, scope: NemesisScope): MechanismTexts {
  const { mechanisms, namespaceMechanisms } = worldTraits[scope.world];
  if (namespaceMechanisms === undefined || !nemesis.requires.impairsLinks) return mechanisms;
  return scope.hasPacketLinks?.() === true ? namespaceMechanisms : mechanisms;
}

function restrictToMode(
  variants: readonly string[],
  nemesis: CompleteNemesis,
  { mode }: NemesisScope,
): readonly string[] {
  const { minorityVariants: minority } = nemesis.selection;
  return mode === 'safety' ? variants : minority.filter((variant) => variants.includes(variant));
}

function assertFaultAvailable(nemesis: CompleteNemesis, scope: NemesisScope): void {
  const { world } = scope;
  const reason = scope.impossible(nemesis.name);
  if (reason !== null) throw new UsageError(`the fault "${nemesis.name}" is impossible: ${reason}`);
  if (isAvailableIn(world, nemesis)) return;
  throw new UsageError(
    `the fault "${nemesis.name}" needs --world ${listSupportingWorlds(nemesis).join(' or ')}, got ${world}`,
  );
}

function assertVariantAvailable(
  nemesis: CompleteNemesis,
  variant: string,
  scope: NemesisScope,
): void {
  const { name, variants } = nemesis;
  if (!variants.includes(variant)) {
    const roles = listRoleNames(scope);
    const orRole = roles.length === 0 ? '' : `, a node or a role (${roles.join(', ')})`;
    throw new UsageError(
      `expected a variant of ${name} (${variants.join(', ')})${orRole}, got "${variant}"`,
    );
  }
  const reason = scope.whyVariantImpossible?.(`${name}:${variant}`) ?? null;
  if (reason !== null)
    throw new UsageError(`the fault "${name}:${variant}" is impossible: ${reason}`);
  const { mechanisms, whyLacking } = worldTraits[scope.world];
  const missing = findMissingMechanism(
    { ...mechanisms, ...getMechanisms(nemesis, scope) },
    nemesis,
    variant,
  );
  if (missing !== undefined) {
    const why = whyLacking?.[missing] ?? `it lacks the mechanism ${missing}`;
    throw new UsageError(
      `the fault "${name}:${variant}" is impossible in --world ${scope.world}: ${why}`,
    );
  }
  if (restrictToMode([variant], nemesis, scope).length > 0) return;
  throw new UsageError(
    `the fault "${name}:${variant}" can hit a majority of the nodes, but --mode liveness needs a majority without faults`,
  );
}
