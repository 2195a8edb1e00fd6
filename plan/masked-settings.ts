/* Saved runs and campaigns have a mask in place of a secret setting, which must be given again. */
import type { Plan } from '../core/run/run.ts';
import { mask, maskData } from '../core/secrets/mask.ts';
import { type Settings, defaultOf } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import { UsageError } from '../core/failure.ts';
import { parseSetting, resolveSettings } from './settings.ts';

/** The system file has this value, so the user need not give it again. */
export const maskedDefault = `${mask} (default)`;
/** Introduces a setting of `--upgrade-to` in `--set`. */
export const upgradePrefix = 'upgrade-to.';

/** Returns the plan as it is saved and reported. */
export function maskPlan(plan: Plan, system: System): Plan {
  const masked = maskData(plan);
  const defaults = system.settings
    .filter(({ name }) => masked.settings[name] !== plan.settings[name])
    .filter((spec) => plan.settings[spec.name] === defaultOf(spec, plan.settings))
    .map(({ name }) => [name, maskedDefault] as const);
  if (defaults.length === 0) return masked;
  return { ...masked, settings: { ...masked.settings, ...Object.fromEntries(defaults) } };
}

/** Replaces the masks in a saved plan with the values of `--set`, or with the system's defaults. */
export function unmaskPlan(plan: Plan, system: System, given: readonly string[]): Plan {
  if (isMasked(plan.system)) {
    throw new UsageError(
      `expected the real command of ${plan.system}, but secrets are not saved; give it again with --system`,
    );
  }
  const upgraded = Object.entries(plan.upgrade?.settings ?? {});
  const entries = unmaskSettings(
    [
      ...Object.entries(plan.settings).filter(([, value]) => value !== maskedDefault),
      ...upgraded.map(([name, value]) => [upgradePrefix + name, value] as const),
    ],
    given,
  );
  if (![...Object.values(plan.settings), ...upgraded.map(([, value]) => value)].some(isMasked)) {
    return plan;
  }
  const own = entries.filter(([name]) => !name.startsWith(upgradePrefix));
  const settings = resolveSettings(system, own);
  if (plan.upgrade?.settings === undefined) return { ...plan, settings };
  const next = entries.slice(own.length).map(([name, value]) => {
    return [name.slice(upgradePrefix.length), value] as const;
  });
  // This validates the values.
  resolveSettings(system, [...own, ...next]);
  return { ...plan, settings, upgrade: { ...plan.upgrade, settings: Object.fromEntries(next) } };
}

type Entries = readonly (readonly [name: string, value: string])[];

/** Throws `UsageError` unless `--set` gives exactly the masked settings. */
export function unmaskSettings(saved: Entries, given: readonly string[]): Entries {
  const values = new Map(given.map(parseSetting));
  const masked = new Set(saved.filter(([, value]) => isMasked(value)).map(([name]) => name));
  const other = [...values.keys()].find((name) => !masked.has(name));
  if (other !== undefined) {
    throw new UsageError(
      `expected --set only for masked settings (${[...masked].join(', ') || 'there are none'}), got ${other}; the others keep their saved values`,
    );
  }
  const entries = saved.map(([name, value]) => [name, values.get(name) ?? value] as const);
  assertUnmasked(Object.fromEntries(entries));
  return entries;
}

/** Throws `UsageError` if a setting has the mask, as in a command that was copied from a report. */
export function assertUnmasked(settings: Settings): void {
  const names = Object.keys(settings).filter((name) => isMasked(settings[name] ?? ''));
  if (names.length === 0) return;
  throw new UsageError(
    `expected the real value of ${names.join(' and ')}, got the mask ${mask}, because secrets are not saved; give it again with --set NAME=VALUE`,
  );
}

function isMasked(value: string): boolean {
  return value.includes(mask);
}
