import { formats } from '../../histories/formats/index.ts';
import { groupWorldsByMeans, listSupportingWorlds } from '../../core/faults/mechanisms.ts';
import { worldNames } from '../../core/cluster/world-traits.ts';
import { type CheckerEntry, checkers, sectionOf } from '../../checkers/index.ts';
import { checkerUsage } from '../../checkers/usage.ts';
import { models } from '../../checkers/models/index.ts';
import type { PlantedBugEntry } from '../../core/protocol/bug.ts';
import { formatDefault } from '../../core/options/settings.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import { faultAliases, findFaultGroup, listFaultAliases } from '../../nemesis/catalog.ts';
import type { System } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { mask } from '../../core/secrets/mask.ts';
import { nemeses } from '../../nemesis/index.ts';
import { reporters } from '../../reports/index.ts';
import type { DatabaseFinding } from '../../systems/databases/findings/finding.ts';
import { databaseFindings } from '../../systems/databases/findings/index.ts';
import { systems } from '../../systems/index.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { checkerOptions, modelledCheckers } from '../../histories/check/checker-options.ts';
import { listSupportedWorkloads } from '../../plan/registry/parts.ts';
import { supportsWorkload } from '../../plan/registry/workload-support.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';

/** One entry of `dtest list --json`. Each kind adds structured fields. */
export interface Entry {
  readonly name: string;
  readonly summary: string;
  /** The details as lines of text. */
  readonly more: readonly string[];
  readonly operations?: readonly string[];
  /** The systems that support a workload or a planted bug. */
  readonly systems?: readonly string[];
  /** The group of a fault. */
  readonly group?: string;
  /** The worlds that support a fault. */
  readonly worlds?: readonly string[];
  readonly aliases?: readonly string[];
  /** How a planted bug or a database finding shows. */
  readonly anomaly?: string;
  readonly [field: string]: unknown;
}

/** Entries by kind. */
export type Catalog = Readonly<Record<string, readonly Entry[]>>;

/** Lists the entries of each kind. */
export const listers: Readonly<Record<string, () => Promise<Entry[]> | Entry[]>> = {
  systems: () => Object.values(systems).map(describeSystem),
  bugs: listBugs,
  findings: () => databaseFindings.map(describeFinding),
  workloads: () => Object.values(workloads).map((workload) => describeWorkload(workload)),
  faults: () => Object.values(nemeses).map(describeFault),
  checkers: () => Object.values(checkers).map(describeChecker),
  models: () =>
    Object.values(models).map(({ name, summary, operations, usage }) => ({
      name,
      summary,
      operations,
      more: [
        `operations: ${operations.join(', ')}`,
        ...(usage === undefined ? [] : [usage.exchanges, `--init: ${usage.initial}`]),
        ...(usage?.monitored === undefined ? [] : [`checked without a search: ${usage.monitored}`]),
        ...(usage?.advice === undefined ? [] : [usage.advice]),
      ],
    })),
  formats: () =>
    Object.values(formats).map(({ name, summary, details = [] }) => ({
      name,
      summary,
      more: details,
    })),
  reports: () => Object.values(reporters).map(({ name, summary }) => ({ name, summary, more: [] })),
  worlds: listWorlds,
};

/** Describes a custom system with the workloads and faults that it defines. */
export function describeCustomSystem(system: System): Catalog {
  const { workloads: customWorkloads = [], nemeses: faults = [] } = system.extensions ?? {};
  const described = customWorkloads.map((each) =>
    describeWorkload(createCustomWorkload(each), [system]),
  );
  return {
    systems: [describeSystem(system)],
    ...(described.length > 0 && { workloads: described }),
    ...(faults.length > 0 && { faults: faults.map(describeFault) }),
  };
}

function describeSystem(system: System): Entry {
  const { name, summary, bugs = [] } = system;
  const { operations } = system.driver;
  const supported = listSupportedWorkloads(system).map((workload) => workload.name);
  const settings = system.settings
    // Planted bugs have their own flag and list.
    .filter((setting) => setting.name !== 'bug')
    .map((setting) => ({
      name: setting.name,
      values: setting.form,
      default: setting.isSecret === true ? mask : formatDefault(setting),
      summary: setting.summary,
    }));
  return {
    name,
    summary,
    operations,
    workloads: supported,
    bugs: bugs.map((bug) => bug.name),
    settings,
    more: [
      `operations: ${operations.join(', ') || 'none'}`,
      `workloads: ${supported.join(', ') || 'none'}`,
      ...(bugs.length === 0 ? [] : [`--bug NAME: one of ${bugs.length} (dtest list bugs ${name})`]),
      ...settings.map(
        (each) => `--set ${each.name}=${each.values} (default: ${each.default}): ${each.summary}`,
      ),
    ],
  };
}

/** Lists every planted bug once, with the systems that support it. */
function listBugs(): Entry[] {
  const bugs = new Map<string, PlantedBugEntry>();
  for (const system of Object.values(systems)) {
    for (const bug of system.bugs ?? []) bugs.set(bug.name, bug);
  }
  return [...bugs.values()].map(({ name, summary, source, anomaly }) => {
    const supported = Object.values(systems)
      .filter((system) => system.bugs?.some((bug) => bug.name === name))
      .map((system) => system.name);
    const more = [`systems: ${supported.join(', ')}`, `anomaly: ${anomaly}`, `source: ${source}`];
    return { name, summary, systems: supported, anomaly, source, more };
  });
}

function describeFinding(finding: DatabaseFinding): Entry {
  const { name, product, anomaly, summary, source, run, trigger, cure } = finding;
  const command = `dtest run ${run} ${trigger}`;
  return {
    name,
    summary,
    product,
    anomaly,
    source,
    command,
    mitigation: cure ?? null,
    more: [`${product}, ${anomaly}: ${source}`, command, `mitigation: ${cure ?? 'none known'}`],
  };
}

function describeWorkload(
  workload: Workload,
  candidates: readonly System[] = Object.values(systems),
): Entry {
  const { name, summary, operations, dialect, details = [] } = workload;
  const supported = candidates
    .filter((each) => supportsWorkload(each, workload))
    .map((each) => each.name);
  if (dialect !== undefined) supported.push('maelstrom:COMMAND');
  return {
    name,
    summary,
    operations,
    systems: supported,
    more: [
      `operations: ${operations.join(', ')}`,
      `systems: ${supported.join(', ') || 'none'}`,
      ...details,
    ],
  };
}

function describeFault(nemesis: CompleteNemesis): Entry {
  const {
    name,
    summary,
    variants,
    variantSummaries = {},
    details = [],
    requires,
    effects,
  } = nemesis;
  const group = findFaultGroup(name);
  const aliases = listFaultAliases(name);
  return {
    name,
    summary,
    group,
    variants,
    aliases,
    worlds: listSupportingWorlds(nemesis),
    prerequisites: requires.prerequisites ?? null,
    more: [
      `variants: ${variants.map((variant) => `${name}:${variant}`).join(', ')}`,
      ...Object.entries(variantSummaries).map(([variant, text]) => `${name}:${variant}: ${text}`),
      ...aliases.map((alias) => `alias: ${alias} (${faultAliases[alias]?.join(' or ') ?? name})`),
      ...[...groupWorldsByMeans(nemesis)].map(
        ([means, worlds]) => `${worlds.join(', ')}: ${means}`,
      ),
      ...(requires.prerequisites === undefined ? [] : [`requires ${requires.prerequisites}`]),
      ...(effects.violatesAssumption === undefined
        ? []
        : ['not included in --nemesis all: systems may assume that it never happens']),
      ...details,
    ],
  };
}

function describeChecker(checker: CheckerEntry): Entry {
  const { name, summary, cost } = checker;
  const { details = [], unlikeJepsen = [] } = checkerUsage[sectionOf(checker)] ?? {};
  const options = Object.entries(checkerOptions)
    .filter(([, option]) => option.checkers.includes(name))
    .map(([flag]) => `--${flag}`);
  if (modelledCheckers.has(name)) options.unshift('--model');
  const more = [
    ...details,
    ...unlikeJepsen.map((text) => `unlike in Jepsen: ${text}`),
    ...(options.length === 0 ? [] : [`options: ${options.join(', ')}`]),
  ];
  return { name, summary, cost, options, more };
}

async function listWorlds(): Promise<Entry[]> {
  return Promise.all(
    worldNames.map(async (name) => {
      const reason = await (await loadWorld(name)).unavailable();
      const summary = reason === null ? 'available' : `not available: ${reason}`;
      return { name, summary, aliases: [], available: reason === null, more: [] };
    }),
  );
}
