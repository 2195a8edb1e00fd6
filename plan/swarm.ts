import { nodeIds } from '../core/cluster/node-id.ts';
import { type Rng, rngOf } from '../core/math/rng.ts';
import type { SettingSpec, Settings } from '../core/options/settings.ts';
import type { CampaignHints, WeakerMode } from '../core/system/system.ts';
import type { NemesisChoice } from '../runner/faults/fault-plan.ts';
import { clientStallSetting } from '../systems/client-stalls.ts';
import { randomEnvironment } from '../worlds/simulator/environment.ts';
import { type Pace, fitPace } from './swarm-scaling.ts';
import {
  type Load,
  type SwarmProfile,
  listAddedProfiles,
  listFocusedProfiles,
  listWideProfiles,
  narrowProfile,
} from './swarm-profiles.ts';

/**
 * Lets a seed choose the options that the user did not set (Groce et al., "Swarm Testing", ISSTA
 * 2012). A feature that is always on can hide bugs, and so can large batches, long timeouts, few
 * clients, or five nodes instead of four. The plan records every choice.
 */
export interface Swarm {
  readonly isWide: boolean;
  readonly nodes: number;
  /** Varies only in a wide swarm. */
  readonly load: Load;
  /** The operation limit of a short run, or 0. */
  readonly ops: number;
  readonly opsPerKey?: number;
  readonly timeoutMs: number;
  readonly texts: SwarmProfile['texts'];
  /** Set if the times follow the system's own time scale. */
  readonly timeMs: number | undefined;
  /** Set in a third of the seeds of a wide swarm, if the system has such a mode for the workload. */
  readonly weakerMode: WeakerMode | undefined;
  /** Mean time between faults in a run of this length. */
  intervalMs(timeMs: number): number;
  /** Chooses values for some of the settings that have swarm values and were not given. */
  settings(specs: readonly SettingSpec[], given: Settings, nodes: number): Settings;
  /** Chooses a non-empty subset of the faults, and of each one's variants. */
  faults(kinds: readonly NemesisChoice[]): NemesisChoice[];
}

interface SwarmOptions {
  readonly isWide: boolean;
  readonly defaultNodes: number;
  /** The seeds from which this one inherits most of its choices, parent first. */
  readonly ancestors: readonly number[];
  /**
   * Absent outside the simulator and for custom protocols without `roundTrips`, which
   * draw from fewer profiles and do not scale their timing.
   */
  readonly hints?: CampaignHints | undefined;
  /** With hints, each workload of a campaign makes its own choices from a seed. */
  readonly workload: string;
  /** Replaces the profiles of a wide swarm. */
  readonly ownProfiles?: readonly SwarmProfile[] | undefined;
  /** Present if some seeds use the focused profiles. */
  readonly focus?: { readonly maySingleNodeRun: boolean } | undefined;
}

/**
 * The fraction of seeds that use a focused profile. Without them, a campaign would hardly ever fill a
 * queue, and would interrupt a transfer or a membership change only by chance. The other seeds keep
 * the variety that finds bugs at which no profile aims.
 */
const focusedFraction = 1 / 3;

/** Values of `clientStallMs`. The highest outlasts the lease of a lock. */
const stallsMs = ['0', '0', '100', '1500'];

/**
 * Creates the seeded random choices of cluster size, load, faults and other options that the user
 * did not set. Varying these between runs is known as swarm testing.
 */
export function createSwarm(seed: number, options: SwarmOptions): Swarm {
  const { isWide, ancestors, hints, workload, focus } = options;
  const streamName = hints === undefined ? 'swarm' : `swarm of ${workload}`;
  const source = (label: string): Rng => rngOf(findDonorSeed(label, seed, ancestors), streamName);
  const stream = (label: string): Rng => source(label).split(label);
  const profiles = listProfiles(findDonorSeed('range', seed, ancestors), options);
  const isFocused = focus !== undefined && stream('focus').float() < focusedFraction;
  const profile = stream('range').pick(
    isFocused ? listFocusedProfiles(focus.maySingleNodeRun) : profiles,
  );
  const size = stream('nodes').pick(profile.nodes);
  const drawnPace: Pace = {
    load: profile.load(stream('load')),
    ...(profile.opsPerKey && { opsPerKey: stream('ops per key').pick(profile.opsPerKey) }),
    timeoutMs: stream('timeout').pick(profile.timeoutsMs),
    intervalMs: stream('interval').pick(profile.intervalsMs),
  };
  const {
    intervalMs,
    isSlow = false,
    ...pace
  } = hints === undefined
    ? drawnPace
    : fitPace(drawnPace, { hints, profile, nodes: size, conditions: randomEnvironment(seed) });
  return {
    isWide,
    nodes: size,
    ...pace,
    ops: profile.ops ?? 0,
    timeMs: profile.timeMs,
    texts: profile.texts,
    weakerMode:
      isWide && stream('mode').float() < 1 / 3 ? hints?.weakerModes?.[workload] : undefined,
    intervalMs: (timeMs) => Math.max(100, Math.min(intervalMs, Math.round(timeMs / 4))),
    settings(specs, given, nodes) {
      const drawn = specs.flatMap((spec): [string, string][] => {
        const { name, swarm, wideSwarm = swarm, wideSwarmAmong, extremes = [] } = spec;
        const own = stream(`setting ${name}`);
        // Without membership faults, spare machines would only make the cluster smaller.
        const among =
          profile.fewFaults === undefined ? wideSwarmAmong?.(nodeIds(nodes)) : undefined;
        const values = isWide ? (among ?? wideSwarm) : swarm;
        const isExtreme = isFocused && extremes.length > 0 && own.float() < 0.5;
        if ((values.length === 0 && !isExtreme) || name in given) return [];
        const value = isExtreme ? own.pick(extremes) : profile.setting(values, own, name);
        if (isSlow && Number(value) < Number(spec.default)) return [];
        return value === undefined ? [] : [[name, value]];
      });
      const common = { ...Object.fromEntries(drawn), ...hints?.requiredSettings?.[workload] };
      // The rest concerns the settings of the bundled stores.
      if (!isWide || hints?.minimalRedundancy === undefined) return common;
      const redundancy = stream('redundancy').pick(hints.minimalRedundancy);
      // The settings of such a combination depend on each other.
      const isMinimal =
        profile.hasMinimalRedundancy === true &&
        nodes >= 3 &&
        Object.keys(redundancy).every((each) => !(each in given));
      return {
        ...common,
        ...(isMinimal ? redundancy : {}),
        ...(profile.changesMembers === true
          ? chooseReconfiguration(nodes, stream('snapshots'))
          : {}),
        [clientStallSetting.name]: stream('stalls').pick(stallsMs),
      };
    },
    faults(kinds) {
      const rng = source('kinds');
      const few = pickProfileFaults(profile, kinds, rng);
      if (few.length > 0) return few;
      const isOn = ({ nemesis }: NemesisChoice): boolean =>
        profile.changesMembers === true
          ? nemesis.name === 'membership' || rng.float() < 0.2
          : rng.float() < 0.5;
      const some = atLeastOne(omitFaults(profile, kinds), isOn, rng.split('kinds'));
      return some.map(({ nemesis, variants }) => {
        const own = stream(nemesis.name);
        return { nemesis, variants: atLeastOne(variants, () => own.float() < 0.7, own) };
      });
    },
  };
}

function listProfiles(
  seed: number,
  { isWide, ownProfiles, defaultNodes, hints }: SwarmOptions,
): readonly SwarmProfile[] {
  if (!isWide) return [narrowProfile];
  const added = hints === undefined ? [] : listAddedProfiles(defaultNodes);
  return ownProfiles ?? [...listWideProfiles(seed, defaultNodes), ...added];
}

/**
 * Chooses the settings for frequent membership changes: spare nodes, and in half of the seeds so
 * many snapshots that some fall on the log entries of those changes.
 */
function chooseReconfiguration(nodes: number, rng: Rng): Settings {
  return {
    ...(nodes >= 5 ? { members: 'n1,n2,n3' } : {}),
    ...(rng.float() < 0.5 ? { snapshotEntries: '2', keepEntries: '0' } : {}),
  };
}

/**
 * The fraction of choices that a seed does not inherit from its parent. At 0 it would repeat all of
 * its parent's options, and at 1 it would be an independent seed.
 */
const mutationRate = 0.2;

/** The seed, this one or an ancestor, that makes the labeled choice. */
function findDonorSeed(
  label: string,
  seed: number,
  [parent, ...earlier]: readonly number[],
): number {
  if (parent === undefined || rngOf(seed, `mutation/${label}`).float() < mutationRate) return seed;
  return findDonorSeed(label, parent, earlier);
}

/**
 * Chooses the profile's faults. Unfocused profiles exclude membership changes, because they may not heal
 * while other faults are active. A focused profile chooses none if the system lacks its first fault.
 */
function pickProfileFaults(
  { fewFaults = [], isFocused = false, onlyFault }: SwarmProfile,
  kinds: readonly NemesisChoice[],
  rng: Rng,
): NemesisChoice[] {
  if (onlyFault !== undefined) {
    const own = kinds.filter(({ nemesis }) => nemesis.name === onlyFault.kind);
    return own.map(({ nemesis }) => ({ nemesis, variants: [onlyFault.variant] }));
  }
  const candidates = kinds
    .filter(({ nemesis }) => isFocused || !nemesis.effects.needsQuorumToHeal)
    .flatMap(({ nemesis, variants }) => {
      const optIn = isFocused ? nemesis.selection.optInVariants : [];
      return [...variants, ...optIn].map((variant) => ({ nemesis, variant }));
    });
  if (isFocused && !candidates.some(({ nemesis, variant }) => fewFaults[0]?.(nemesis, variant))) {
    return [];
  }
  const drawn = fewFaults.flatMap(
    (fits) => rng.shuffle(candidates).find(({ nemesis, variant }) => fits(nemesis, variant)) ?? [],
  );
  const few = candidates.filter((candidate) => drawn.includes(candidate));
  return [...Map.groupBy(few, ({ nemesis }) => nemesis)].map(([nemesis, own]) => ({
    nemesis,
    variants: own.map(({ variant }) => variant),
  }));
}

function omitFaults(
  { omits }: SwarmProfile,
  kinds: readonly NemesisChoice[],
): readonly NemesisChoice[] {
  if (omits === undefined) return kinds;
  return kinds
    .map(({ nemesis, variants }) => ({
      nemesis,
      variants: variants.filter((variant) => !omits(nemesis, variant)),
    }))
    .filter(({ variants }) => variants.length > 0);
}

function atLeastOne<T>(all: readonly T[], isOn: (item: T) => boolean, rng: Rng): T[] {
  const some = all.filter(isOn);
  return some.length > 0 || all.length === 0 ? some : [rng.pick(all)];
}
