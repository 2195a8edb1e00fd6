import type { PlantedBugEntry } from '../core/protocol/bug.ts';
import { oneOf } from '../core/options/setting-kinds.ts';
import type { SettingSpec } from '../core/options/settings.ts';

/** Creates the `bug` setting, which selects one of these planted bugs. */
export function bugSetting(bugs: readonly PlantedBugEntry[]): SettingSpec {
  return oneOf('bug', {
    summary: 'The planted bug to enable, for testing dtest itself. Same as --bug.',
    values: ['none', ...bugs.map(({ name }) => name)],
    default: 'none',
  });
}
