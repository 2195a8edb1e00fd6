import { oneOf, integerSetting } from '../../core/options/setting-kinds.ts';
import { addPublicTexts, mask } from '../../core/secrets/mask.ts';
import { isSecretName } from '../../core/secrets/positions.ts';
import { type SettingSpec, discoverInSettings, withDefaults } from '../../core/options/settings.ts';
import type { Choice, DescribedChoice, SystemDefinition } from './definition.ts';
import { isMarkedSecret } from './secret.ts';

/**
 * Converts the definition's settings to specifications for `--set`. dtest does not interpret their
 * values.
 */
export function createSettingSpecs({
  name: system,
  settings = {},
}: Pick<SystemDefinition<unknown>, 'name' | 'settings'>): readonly SettingSpec[] {
  return Object.entries(settings).map(([name, given]): SettingSpec => {
    const { choice, description: summary = `A setting of ${system}.` } = normalizeChoice(given);
    if (typeof choice === 'number') {
      return integerSetting(name, { summary, default: choice, least: 0 });
    }
    if (typeof choice === 'string') return createStringSetting(name, summary, choice);
    return oneOf(name, { summary, values: choice, default: choice[0] });
  });
}

/** Marks the settings whose values must not be saved or printed, and learns their defaults. */
export function markSecretSettings(
  specs: readonly SettingSpec[],
  { settings = {} }: Pick<SystemDefinition<unknown>, 'settings'>,
): readonly SettingSpec[] {
  const marked = specs.map((spec): SettingSpec => {
    const { choice, secret } = normalizeChoice(settings[spec.name] ?? '');
    const looksSecret = typeof choice === 'string' && isSecretName(spec.name);
    if (!(secret ?? (looksSecret || isMarkedSecret(choice)))) {
      if (typeof choice === 'object') addPublicTexts(choice);
      return spec;
    }
    // A saved plan is also parsed by commands that start no node.
    const parse = (text: string): unknown => (text.startsWith(mask) ? text : spec.parse(text));
    return { ...spec, isSecret: true, parse };
  });
  discoverInSettings(marked, withDefaults(marked));
  return marked;
}

function normalizeChoice(given: Choice | DescribedChoice): DescribedChoice {
  const isDescribed = typeof given === 'object' && 'choice' in given;
  return isDescribed ? given : { choice: given };
}

function createStringSetting(name: string, summary: string, defaultValue: string): SettingSpec {
  return {
    name,
    summary,
    form: 'TEXT',
    expected: 'a string',
    default: defaultValue,
    swarm: [],
    parse: (text) => text,
  };
}
