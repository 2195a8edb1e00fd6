import { type Settings, discoverInSettings, withDefaults } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import { UsageError } from '../core/failure.ts';
import { lookUp } from '../core/collections/lookup.ts';
import { type Geography, listRoundTrips } from '../core/cluster/geography.ts';
import { nodeIds } from '../core/cluster/node-id.ts';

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

/** Returns the defaults that a system changes for the longest round trip in its cluster. */
export function getDistanceDefaults(
  { traits }: System,
  { geography, nodes }: { readonly geography?: Geography | undefined; readonly nodes: number },
): Settings {
  if (geography === undefined) return {};
  const roundTrips = listRoundTrips(geography, nodeIds(nodes));
  return (
    traits.scaleDefaults?.(roundTrips.reduce((max, { rttMs }) => Math.max(max, rttMs), 0)) ?? {}
  );
}
