// A seed gives another run after any edit of a program or of dtest, and so does not outlive a fix.
// What lasts is a plan for any seed. It is written as the flags of `dtest run`, because every later
// version of dtest accepts those.
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../core/failure.ts';
import { type Settings, defaultOf } from '../../../core/options/settings.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Bug } from '../../../core/verdict/bug.ts';
import { isDataRace } from '../../../diagnosis/bugs/identity.ts';
import type { Plan } from '../../../core/run/run.ts';
import { maskData } from '../../../core/secrets/mask.ts';
import type { System } from '../../../core/system/system.ts';
import { isWorldName, worldTraits } from '../../../core/cluster/world-traits.ts';
import { toFlagName } from '../../../plan/options/accept.ts';
import { parseArguments, readArguments } from '../../../plan/options/arguments.ts';
import { maskedDefault } from '../../../plan/masked-settings.ts';
import { runOptions } from '../../../plan/options.ts';
import { prepareTest, resolveWithParts } from '../../../plan/resolve-test.ts';
import { parseSetting } from '../../../plan/settings.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import type { Parts } from '../../../plan/registry/parts.ts';

/** Flags of `dtest run` by name, without their dashes. A repeated flag has a list. */
export type PlanFlags = Readonly<Record<string, string | true | readonly string[]>>;

/** A run without its system and its seed. */
export interface SeedPlan {
  readonly workload: string;
  readonly flags: PlanFlags;
}

/** Creates the plan of a run for any seed. */
export type SeedPlanner = (seed: number) => Plan;

/** These choose code, files or clusters, or belong to one run. Saved data must not set them. */
const forbiddenFlags: ReadonlySet<string> = new Set([
  'system',
  'seed',
  'store',
  'keep',
  'context',
  'helper-image',
  'nemesis-file',
]);

/** Each of these flags changes the setting of its name. */
const settingFlags = ['bug', 'reads', 'forward', 'transport'];

/** Converts arguments of `dtest run`, and leaves out those that a plan may not have. */
export function toPlanFlags(words: readonly string[]): PlanFlags {
  const kinds = new Map(
    Object.entries(runOptions).map(([name, { kind }]) => [toFlagName(name), kind]),
  );
  const flags: Record<string, PlanFlags[string]> = {};
  for (let at = 0; at < words.length; at++) {
    const [name = '', ...joined] = String(words[at]).slice('--'.length).split('=');
    if (kinds.get(name) === 'switch') {
      flags[name] = true;
      continue;
    }
    const value = joined.length > 0 ? joined.join('=') : String(words[++at]);
    flags[name] = kinds.get(name) === 'list' ? [...listValues(flags[name]), value] : value;
  }
  return omitFlags(flags, [...forbiddenFlags]);
}

export function isSamePlan(one: SeedPlan, other: SeedPlan): boolean {
  return (
    one.workload === other.workload && isDeepStrictEqual(maskData(one.flags), maskData(other.flags))
  );
}

export function omitFlags(flags: PlanFlags, names: readonly string[]): PlanFlags {
  return Object.fromEntries(Object.entries(flags).filter(([name]) => !names.includes(name)));
}

export function toArguments(flags: PlanFlags): string[] {
  return Object.entries(flags).flatMap(([name, value]) =>
    value === true ? `--${name}` : listValues(value).map((text) => `--${name}=${text}`),
  );
}

function listValues(value: PlanFlags[string] | undefined): readonly string[] {
  return value === undefined || value === true ? [] : [value].flat();
}

/** Throws `UsageError` unless these are valid flags that saved data may have. */
export function validatePlanFlags(flags: PlanFlags): void {
  const forbidden = Object.keys(flags).find((name) => forbiddenFlags.has(name));
  if (forbidden !== undefined) {
    throw new UsageError(`expected no flag "${forbidden}" in a saved plan; remove it`);
  }
  parseArguments(runOptions, toArguments(flags));
}

/** Returns the settings that flags change from their defaults, with their secrets masked. */
export function listChangedSettings(flags: PlanFlags, system: System): Settings {
  const given = Object.fromEntries([
    ...listValues(flags.set).map(parseSetting),
    ...settingFlags.flatMap((name) => listValues(flags[name]).map((value) => [name, value])),
  ]) as Settings;
  const changed = Object.entries(given).filter(([name, value]) => {
    const spec = system.settings.find((each) => each.name === name);
    return spec === undefined || (value !== defaultOf(spec, given) && value !== maskedDefault);
  });
  return maskData({ settings: Object.fromEntries(changed) }).settings;
}

/** Returns flags in which the values of `--set` replace the saved ones. */
export function withSettings(flags: PlanFlags, set: readonly string[]): PlanFlags {
  if (set.length === 0) return flags;
  const names = set.map((text) => parseSetting(text)[0]);
  const kept = listValues(flags.set).filter((text) => !names.includes(parseSetting(text)[0]));
  const replaced = settingFlags.filter((name) => names.includes(name));
  return { ...omitFlags(flags, replaced), set: [...kept, ...set] };
}

export interface PlannerOptions extends Pick<ProgressOptions, 'signal' | 'onNote'> {
  /** The bug that the runs look for. */
  readonly bug?: Pick<Bug, 'identity'>;
}

/** Builds and measures the system if the plan's world needs that. Throws the same errors as `dtest run`. */
export async function createSeedPlanner(
  flags: PlanFlags,
  parts: Parts,
  { signal, onNote, bug }: PlannerOptions = {},
): Promise<SeedPlanner> {
  validatePlanFlags(flags);
  const test = await resolveWithParts(parts, {
    ...readArguments(runOptions, toArguments(flags)),
    seed: 0,
  });
  const prepared = await prepareTest(test, getPlanWorld({ flags }), { signal, onNote });
  const planFor: SeedPlanner = (seed) => prepared.createPlan({ seed });
  return bug !== undefined && isDataRace(bug) ? preferDetector(planFor) : planFor;
}

/** One seed in four has Go's race detector, if any has. All of this many lack it with a probability of 1e-10. */
const maxDraws = 80;

/** Replaces each seed that lacks Go's race detector with one that has it, and always with the same. */
function preferDetector(planFor: SeedPlanner): SeedPlanner {
  const findPlan = (seed: number): Plan | undefined => {
    const rng = rngOf(seed, 'seed with the detector');
    for (let draws = 0; draws < maxDraws; draws++) {
      const plan = planFor(draws === 0 ? seed : rng.int(0, 2 ** 31));
      if (plan.conditions?.detectsRaces === true) return plan;
    }
    return undefined;
  };
  return findPlan(0) === undefined ? planFor : (seed) => findPlan(seed) ?? planFor(seed);
}

/** As in a campaign, a plan is simulated unless it names another world. */
export function getPlanWorld({ flags }: Pick<SeedPlan, 'flags'>): Plan['world'] {
  const { world } = parseArguments(runOptions, toArguments(flags));
  return isWorldName(world) ? world : 'sim';
}

export function isSimulated(plan: SeedPlan): boolean {
  return worldTraits[getPlanWorld(plan)].isDeterministic;
}
