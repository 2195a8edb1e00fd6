import { type Settings, discoverInSettings, withDefaults } from '../../core/settings.ts';
import type { System } from '../../core/system.ts';
import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/lookup.ts';
import { type Geography, listRoundTrips } from '../../core/geography.ts';
import { nodeIds } from '../../core/node-id.ts';

export type GivenSetting = readonly [name: string, value: string];

/** Parses `name=value`, as in `--set`. */
export function parseSetting(text: string): GivenSetting {
  const at = text.indexOf('=');
  if (at <= 0) throw new UsageError(`expected --set name=value, got "${text}"`);
  return [text.slice(0, at), text.slice(at + 1)];
}

/**
 * Merges a system's default settings, the randomly `drawn` ones and the user's, with later ones
 * taking precedence. Throws `UsageError` for an invalid user setting, because a node would exit and
 * report it only in its log.
 */
export function resolveSettings(
  system: System,
  given: readonly GivenSetting[],
  drawn: Settings = {},
): Settings {
  const known = Object.fromEntries(system.settings.map((spec) => [spec.name, spec]));
  for (const [name, value] of given) {
    discoverInSettings(system.settings, { [name]: value });
    const spec = lookUp(`setting of ${system.name}`, known, name);
    if (spec.parse(value) !== undefined) continue;
    throw new UsageError(`expected the setting ${name} to be ${spec.expected}, got "${value}"`);
  }
  return withDefaults(system.settings, { ...drawn, ...Object.fromEntries(given) });
}

/** The longest round trip that the default timeouts of bundled systems suit. */
const maxUnscaledRttMs = 50;

/** Returns the factor by which the timeouts of a bundled system grow in this cluster. */
export function computeTimeoutFactor(geography: Geography | undefined, nodes: number): number {
  const roundTrips = geography === undefined ? [] : listRoundTrips(geography, nodeIds(nodes));
  return roundTrips.reduce((factor, { rttMs }) => Math.max(factor, rttMs / maxUnscaledRttMs), 1);
}

/** Returns `settings` with the system's timeouts, or their fixed defaults, multiplied. */
export function scaleTimeouts(system: System, factor: number, settings: Settings = {}): Settings {
  const scaled = { ...settings };
  for (const spec of system.traits?.timeouts ?? []) {
    const value = settings[spec.name] ?? spec.default;
    if (typeof value === 'string') scaled[spec.name] = String(Math.round(factor * Number(value)));
  }
  return scaled;
}
