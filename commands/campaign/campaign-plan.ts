import { UsageError } from '../../core/failure.ts';
import { readPackageJson } from '../../core/host/package-root.ts';
import { unmaskSettings } from '../../plan/masked-settings.ts';
import { parseSetting } from '../../plan/settings.ts';
import type { Combination } from './combinations.ts';
import { maskData } from '../../core/secrets/mask.ts';

/** The definition of a campaign, as stored in `campaign.json`. */
export interface CampaignPlan {
  readonly schema: 2;
  readonly dtest: string;
  readonly node: string;
  readonly startedAt: string;
  /** The command that reproduces the campaign. */
  readonly command: string;
  /** The seeds as the user specified them, such as `1..1000`. */
  readonly seeds: string;
  /** The shard, such as `3/16`, if the campaign is sharded. */
  readonly shard?: string;
  readonly combinations: readonly Combination[];
}

/** A seed gives the same run only within one version. */
export function isOfThisVersion({ dtest }: CampaignPlan): boolean {
  return dtest === readPackageJson().version;
}

/** Returns the flags and settings of a combination as a map from name to value. */
export function parseCombinationFlags({ words }: Combination): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>();
  for (let at = 0; at < words.length; at++) {
    const [flag = '', ...joined] = String(words[at]).slice('--'.length).split('=');
    const hasNext = joined.length === 0 && words[at + 1]?.startsWith('--') === false;
    const value = hasNext ? String(words[++at]) : joined.join('=');
    if (flag !== 'set') pairs.set(flag, value);
    else pairs.set(value.slice(0, value.indexOf('=')), value.slice(value.indexOf('=') + 1));
  }
  return pairs;
}

/**
 * Describes the options that distinguish a combination from the others, apart from system, workload
 * and faults.
 */
export function describeVariedOptions(
  combination: Combination,
  all: readonly Combination[],
): string {
  const others = all.map(parseCombinationFlags);
  const own = [...parseCombinationFlags(combination)].filter(
    ([flag, value]) =>
      !['system', 'nemesis'].includes(flag) && others.some((pairs) => pairs.get(flag) !== value),
  );
  const { settings } = maskData({ settings: Object.fromEntries(own) });
  return own.map(([flag]) => `${flag} ${settings[flag] ?? ''}`).join(', ');
}

/** Replaces the masks in the settings of a saved campaign with the values of `--set`. */
export function unmaskCampaign(plan: CampaignPlan, given: readonly string[]): CampaignPlan {
  const distinct = new Set(
    plan.combinations.map(({ workload, words }) => JSON.stringify([workload, words])),
  );
  if (distinct.size < plan.combinations.length) {
    throw new UsageError(
      'expected a campaign with one value of each secret setting, got one with several, which are not saved; start a new campaign',
    );
  }
  const combinations = plan.combinations.map((combination) => {
    const { words } = combination;
    const isSetting = (_: string, at: number): boolean => words[at - 1] === '--set';
    const settings = new Map(unmaskSettings(words.filter(isSetting).map(parseSetting), given));
    const restore = (word: string): string => {
      const [name] = parseSetting(word);
      return `${name}=${settings.get(name) ?? ''}`;
    };
    return {
      ...combination,
      words: words.map((word, at) => (isSetting(word, at) ? restore(word) : word)),
    };
  });
  return { ...plan, combinations };
}
