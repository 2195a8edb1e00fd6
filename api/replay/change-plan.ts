import type { Plan } from '../../core/run.ts';
import { mask, maskSecrets } from '../../core/secrets/mask.ts';
import { defaultOf } from '../../core/settings.ts';
import type { System } from '../../core/system.ts';
import { systems } from '../../systems/index.ts';
import { unmaskPlan, upgradePrefix } from '../plan/masked-settings.ts';
import { parseSetting, resolveSettings } from '../plan/settings.ts';
import { type Parts, loadParts } from '../registry/parts.ts';
import type { SavedRun } from '../run/open-run.ts';
import { admitPlan } from '../saved-data/saved-paths.ts';
import type { ConvertedPlan } from './convert-plan.ts';
import type { ReplayChoices } from './options.ts';

export interface ChangedPlan extends ConvertedPlan {
  readonly parts: Parts;
  /** What the user changed, such as `reads=index`. */
  readonly changes: readonly string[];
}

/** Loads the system of a replay, and applies `--system` and `--set` to the saved plan. */
export async function changePlan(
  { test, origin }: SavedRun,
  { system: named, set = [] }: ReplayChoices,
): Promise<ChangedPlan> {
  const saved = test.plan;
  const admitted = await admitPlan({ ...test, plan: { ...saved, settings: {} } }, origin, named);
  const parts = await loadParts(admitted);
  const { system } = parts;
  if (named === undefined && set.length === 0) {
    const plan = unmaskPlan({ ...admitted, settings: saved.settings }, system, []);
    return { plan, parts, changes: [], left: [] };
  }
  const ofUpgrade = set.filter((each) => each.startsWith(upgradePrefix));
  const given = set.filter((each) => !ofUpgrade.includes(each)).map(parseSetting);
  const chosen = listChosenSettings(saved, system);
  const kept = chosen.filter(([name, value]) => {
    const spec = system.settings.find((each) => each.name === name);
    return spec !== undefined && (value.includes(mask) || spec.parse(value) !== undefined);
  });
  const merged = { ...admitted, settings: Object.fromEntries([...kept, ...given]) };
  const unmasked = unmaskPlan(merged, system, ofUpgrade);
  const settings = resolveSettings(system, Object.entries(unmasked.settings));
  const plan = { ...unmasked, settings };
  const changed = given.filter(([name, value]) => {
    const before = saved.settings[name];
    return before !== value && before?.includes(mask) !== true;
  });
  const changes = changed.map((each) => maskSecrets(each.join('=')));
  if (maskSecrets(system.name) !== saved.system) changes.unshift(maskSecrets(system.name));
  const left = chosen
    .filter((each) => !kept.includes(each))
    .map((each) => `the setting ${each.join('=')}, which ${system.name} does not have`);
  return { plan, parts, changes, left };
}

/** Leaves out the defaults of a replaced system, and those that follow another setting. */
function listChosenSettings({ settings, ...plan }: Plan, system: System): [string, string][] {
  const isReplaced = plan.system !== system.name && plan.systemFile === undefined;
  const specs = isReplaced
    ? (systems[plan.system]?.settings ?? [])
    : system.settings.filter(({ default: it }) => typeof it !== 'string' && it.setting in settings);
  return Object.entries(settings).filter(
    ([name, value]) =>
      !specs.some((spec) => spec.name === name && value === defaultOf(spec, settings)),
  );
}
