import type { DerivedDefault, SettingSpec } from './settings.ts';

interface Described {
  readonly summary: string;
}

/**
 * Defines an integer setting from `least` (default 1) to `most` (default 999,999,999). `swarm`,
 * `wideSwarm` and `extremes` list the values to choose from when settings are randomized.
 */
export function integerSetting<const Name extends string>(
  name: Name,
  options: Described & {
    readonly default: number | DerivedDefault;
    /** Default: 1. */
    readonly least?: number;
    readonly most?: number;
    readonly swarm?: readonly number[];
    readonly wideSwarm?: readonly number[];
    readonly extremes?: readonly number[];
  },
): SettingSpec<Name, number> {
  const { summary, default: defaultValue, least = 1, most = 999_999_999 } = options;
  const { swarm = [], wideSwarm = swarm, extremes = [] } = options;
  return {
    name,
    summary,
    form: 'N',
    expected: `an integer from ${least} to ${most}`,
    default: typeof defaultValue === 'number' ? String(defaultValue) : defaultValue,
    swarm: swarm.map(String),
    wideSwarm: wideSwarm.map(String),
    extremes: extremes.map(String),
    parse(text) {
      const value = Number(text);
      return /^\d+$/.test(text) && value >= least && value <= most ? value : undefined;
    },
  };
}

/** Defines a setting that is a number from 0 to 1. */
export function fraction<const Name extends string>(
  name: Name,
  { summary, default: defaultValue }: Described & { readonly default: number },
): SettingSpec<Name, number> {
  return {
    name,
    summary,
    form: 'N',
    expected: 'a number from 0 to 1',
    default: String(defaultValue),
    swarm: [],
    parse(text) {
      const value = text.trim() === '' ? NaN : Number(text);
      return value >= 0 && value <= 1 ? value : undefined;
    },
  };
}

/** Defines a setting with a fixed set of values. */
export function oneOf<const Name extends string, const Word extends string>(
  name: Name,
  options: Described & {
    readonly values: readonly Word[];
    readonly default: NoInfer<Word>;
    readonly swarm?: readonly NoInfer<Word>[];
  },
): SettingSpec<Name, Word> & { readonly values: readonly Word[] } {
  const { summary, values, default: defaultValue, swarm = [] } = options;
  return {
    name,
    summary,
    values,
    form: values.join('|'),
    expected: `one of ${values.join(', ')}`,
    default: defaultValue,
    swarm,
    parse: (text) => values.find((each) => each === text),
  };
}

/** Defines a boolean setting that is written as `on` or `off`. */
export function onOrOff<const Name extends string>(
  name: Name,
  options: Described & {
    readonly default: 'on' | 'off';
    readonly swarm?: readonly ('on' | 'off')[];
  },
): SettingSpec<Name, boolean> & { readonly values: readonly ('on' | 'off')[] } {
  const spec = oneOf(name, { ...options, values: ['on', 'off'] });
  return { ...spec, parse: (text) => (spec.parse(text) === undefined ? undefined : text === 'on') };
}
