import { randomInt } from 'node:crypto';
import { parseRatio } from '../../../plan/options/accept.ts';
import type { WorldName } from '../../../core/cluster/cluster.ts';
import type { System } from '../../../core/system/system.ts';
import type { Distribution } from '../load/keys/key-source.ts';
import { keyOperationsOf } from '../load/key-operations.ts';
import { type MixEntry, createReadWriteMix, mixes } from '../load/mixes.ts';
import { minValueBytes } from '../load/values.ts';
import type { Axes } from '../analysis/cells.ts';
import { stages } from '../compare/stages.ts';
import { parseDuration } from '../../../plan/options/durations.ts';
import type { TestFlags } from '../../../plan/options.ts';
import { parseGeography } from '../../../plan/geography.ts';
import { UsageError } from '../../../core/failure.ts';
import { plural } from '../../../reports/format.ts';
import { lookUp } from '../../../core/collections/lookup.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import { assertValidSettings, assertWorldSupported } from '../../../plan/worlds/compatibility.ts';
import { assertUpdatesHaveKeys } from '../../../runner/clients/unused-keys.ts';
import { type FaultChoice, parseFaultChoices } from './fault-choices.ts';
import { planGuarantee } from './guarantee.ts';
import { isNullSystem } from './null-systems.ts';
import { type Objective, parseLoads, parseObjectives } from './loads.ts';
import { parseIntegers, parseNumbers, omitEmpty } from './number-lists.ts';
import type { ResolvedBenchOptions } from './options.ts';
import { type SystemsByName, benchmarkableSystems, parseSubjects } from './subjects.ts';

/** A benchmark's parameters, validated before any cluster starts. */
export interface BenchRequest extends Omit<Axes, 'faults'> {
  /** The systems that subjects can refer to. */
  readonly known: SystemsByName;
  /** The configured options of the systems and of their guarantees. */
  readonly test: TestFlags;
  /** `null` means no fault (steady state). */
  readonly faults: readonly (FaultChoice | null)[];
  readonly objectives: readonly Objective[];
  readonly timeMs: number;
  readonly rounds: number;
  /** The time within which rounds may be added, or null if their number is fixed. */
  readonly budgetMs: number | null;
  readonly timeoutMs: number;
  readonly seed: number;
}

const minTimeMs = 1000;

/** Validates the options of `dtest bench` and converts them to the systems and loads to measure. */
export function parseBenchRequest(
  options: ResolvedBenchOptions,
  world: WorldName,
  known: SystemsByName = benchmarkableSystems,
  test: TestFlags = {},
): BenchRequest {
  assertRealTime(world);
  const named = omitEmpty(options.systems);
  const subjects = parseSubjects(
    named.length === 0 ? ['raft'] : named,
    options.set ?? [],
    known,
    test,
  );
  const systems = subjects.map(({ system }) => lookUp('system', known, system));
  const timeMs = parseDuration(options.time, '--time');
  if (timeMs < minTimeMs) {
    throw new UsageError(`expected --time of at least 1s, got ${options.time}`);
  }
  const entries = [...new Set(omitEmpty(options.workload))].map(mixNamed);
  const nodes = parseNodeCounts(options, systems);
  const faults = parseFaultChoices(options.nemesis, { world, systems, nodes, subjects });
  const objectives = parseObjectives(options);
  if (objectives.length > 0 && faults.some((fault) => fault !== null)) {
    throw new UsageError(
      'expected no --nemesis with --slo, because the search injects no faults; pass the rate that it finds as --rate, with --nemesis',
    );
  }
  assertKeyValueSystems(systems);
  for (const [at, system] of systems.entries()) {
    const settings = subjects[at]?.settings ?? {};
    // An option of the guarantee that does not apply must not cost a round.
    planGuarantee(system, test, { world, settings });
    for (const count of nodes) assertValidSettings(system, settings, count);
    if (system.file === undefined) continue;
    assertWorldSupported(system, world);
    assertUpdatesHaveKeys(system, world, { operations: keyOperationsOf(system).slice(1) });
  }
  const budgetMs = parseDuration(options.budget, '--budget');
  const isCompared =
    options.slo === undefined && (subjects.length > 1 || options.baseline !== undefined);
  return {
    known,
    test,
    subjects,
    world,
    nodes,
    geographies: parseGeographies(options, world),
    faults,
    timeMs,
    loads: parseLoads(options),
    mixes: parseMixes(options, entries),
    keys: { distribution: chooseDistribution(options, entries), count: options.keys },
    valueBytes: parseIntegers(options.valueSize, '--value-size', {
      min: minValueBytes,
      max: 1 << 20,
    }),
    objectives,
    rounds: options.rounds ?? stages[0].rounds,
    budgetMs: options.rounds === undefined && isCompared ? budgetMs : null,
    timeoutMs: parseDuration(options.timeout, '--timeout'),
    seed: options.seed ?? randomInt(2 ** 32),
  };
}

function parseGeographies(options: ResolvedBenchOptions, world: WorldName): Axes['geographies'] {
  const { rtt = ['0'], regions } = options;
  const given = regions?.map((each) => ({ regions: each })) ?? rtt.map((each) => ({ rtt: each }));
  const all = given.map((each) => parseGeography(each, world));
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}

function assertRealTime(world: WorldName): void {
  if (!worldTraits[world].hasVirtualTime) return;
  throw new UsageError(
    'expected --world docker or local, got sim: the simulator uses virtual time, ' +
      'so there is nothing to measure; use dtest run --world sim for correctness tests',
  );
}

const defaultNodes = 3;

/**
 * Returns the cluster size that the system files agree on. Otherwise it is 3, or 1 if all systems
 * are single-node or no-op systems.
 */
function chooseDefaultNodes(systems: readonly System[]): number {
  const custom = systems.filter(({ file }) => file !== undefined);
  const [declared, ...others] = new Set(custom.map(({ traits }) => traits.defaultNodes));
  if (declared !== undefined && others.length === 0) return declared;
  const isSmall = ({ name, traits: { maxNodes } }: System): boolean =>
    maxNodes === 1 || isNullSystem({ system: name });
  return systems.every(isSmall) ? 1 : defaultNodes;
}

function parseNodeCounts(
  { nodes }: ResolvedBenchOptions,
  systems: readonly System[],
): readonly number[] {
  const counts =
    nodes === undefined
      ? [chooseDefaultNodes(systems)]
      : parseIntegers(nodes, '--nodes', { min: 1, max: 49 });
  const max = Math.max(...counts);
  const limit = Math.min(...systems.map(({ traits }) => traits.maxNodes));
  if (max <= limit) return counts;
  const { name = '' } = systems.find(({ traits }) => traits.maxNodes === limit) ?? {};
  throw new UsageError(
    `expected at most ${plural(limit, 'node')} of the system "${name}", got ${nodes?.join(',') ?? `${max} (the default)`}; use --nodes ${limit}`,
  );
}

/** The load generator only reads and writes keys. */
function assertKeyValueSystems(systems: readonly System[]): void {
  for (const system of systems) {
    const { operations } = system.driver;
    const missing = keyOperationsOf(system).filter((op) => !operations.includes(op));
    if (missing.length === 0) continue;
    throw new UsageError(
      `a benchmark reads and writes keys, and the system "${system.name}" has no ${missing.join(' and no ')} (it has ${operations.join(', ')})`,
    );
  }
}

function mixNamed(name: string): MixEntry {
  return lookUp(
    'workload of a benchmark',
    Object.fromEntries(mixes.map((each) => [each.name, each])),
    name,
  );
}

function parseMixes(
  { readRatio = ['0.5'] }: ResolvedBenchOptions,
  entries: readonly MixEntry[],
): BenchRequest['mixes'] {
  if (entries.length > 0) return entries.map(({ name, shares }) => ({ name, shares }));
  const ratios = parseNumbers(readRatio, '--read-ratio', { min: 0, max: 1, parse: parseRatio });
  return ratios.map(createReadWriteMix);
}

/**
 * All workloads share one key distribution, so they must agree unless `--distribution` is given.
 */
function chooseDistribution(
  { distribution }: ResolvedBenchOptions,
  entries: readonly MixEntry[],
): Distribution {
  if (distribution !== undefined) return distribution;
  const defaults = [...new Set(entries.map((entry) => entry.distribution))];
  if (defaults.length <= 1) return defaults[0] ?? 'uniform';
  throw new UsageError(
    `expected workloads with one distribution of keys, got ${entries.map(({ name, distribution: each }) => `${name} (${each})`).join(', ')}; set --distribution, or run them one after the other`,
  );
}
