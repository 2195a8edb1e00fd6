import type { Settings } from '../../../core/settings.ts';

/** Not a setting that users can choose. */
const name = 'legacyForwarding';

/**
 * Returns the settings that replicas need to reproduce the runs of a plan's revision. Before the
 * fourth, they did not deduplicate forwarded writes in a session, so a write could be rejected and
 * still be applied.
 */
export function getRevisionSettings(revision: number): Settings {
  return revision < 4 ? { [name]: 'on' } : {};
}

/** Whether `getRevisionSettings` has selected the former forwarding. */
export function hasLegacyForwarding(settings: Settings): boolean {
  return settings[name] === 'on';
}
