import type { WorldName } from '../cluster/cluster.ts';
import { discoverSecrets } from '../secrets/discover.ts';
import { addPublicTexts, addSecret, addSecretSetting } from '../secrets/mask.ts';
import { isSecretName } from '../secrets/positions.ts';

/** The settings of a run's nodes and clients, by name. The run's plan holds all of them. */
export type Settings = Readonly<Record<string, string>>;

/**
 * A setting of a system or protocol, chosen with `--set name=value`. This is the only definition of
 * its default, unit and meaning: nodes, clients, help and `dtest list` all read it.
 */
export interface SettingSpec<Name extends string = string, Value = unknown> {
  readonly name: Name;
  /** What it controls, in one sentence and with its unit. */
  readonly summary: string;
  /** The form of its values in help: `N`, `on|off`. */
  readonly form: string;
  /** The same for error messages: "an integer from 1 to 50". */
  readonly expected: string;
  readonly default: string | DerivedDefault;
  /** Values that expose bugs which the default hides. Swarm testing chooses among them. */
  readonly swarm: readonly string[];
  /** The values for a wide swarm. Default: those of `swarm`. */
  readonly wideSwarm?: readonly string[];
  /** Values at which a short run reaches a limit or a threshold. Only focused seeds of a wide swarm use them. */
  readonly extremes?: readonly string[];
  /** The values for a wide swarm, if they name nodes. */
  readonly wideSwarmAmong?: (nodes: readonly string[]) => readonly string[];
  /** The worlds in which it applies. Default: all. Other worlds accept only its default value. */
  readonly worlds?: readonly WorldName[];
  /** Whether its value is masked in everything that is saved or printed. Default: false. */
  readonly isSecret?: boolean;
  /** Parses a value. Returns undefined if it is malformed. */
  readonly parse: (text: string) => Value | undefined;
}

/** A default that is a multiple of another setting. */
export interface DerivedDefault {
  readonly setting: string;
  readonly times: number;
}

/** The values of a list of settings, by name. */
export type ValuesOf<Specs extends readonly SettingSpec[]> = {
  readonly [Spec in Specs[number] as Spec['name']]: Spec extends SettingSpec<string, infer Value>
    ? Value
    : never;
};

/** Returns every setting in `specs`, with the default for those that are not given. */
export function withDefaults(specs: readonly SettingSpec[], given: Settings = {}): Settings {
  const all: Record<string, string> = {};
  for (const spec of specs) all[spec.name] = given[spec.name] ?? defaultOf(spec, all);
  return all;
}

/** Learns the values of secret settings, and the secrets inside others, such as the password of a URL. */
export function discoverInSettings(specs: readonly SettingSpec[], settings: Settings): void {
  for (const { name, isSecret = false } of specs) {
    const value = settings[name];
    if (value === undefined) continue;
    discoverSecrets(value);
    if (isSecret) {
      addSecretSetting(name);
      addSecret(value);
    } else if (isSecretName(name)) {
      // Such as `auth=basic`.
      addPublicTexts([`${name}=${value}`]);
    }
  }
}

/** Returns the default of a setting, given the values of the others. */
export function defaultOf({ name, default: declared }: SettingSpec, others: Settings): string {
  if (typeof declared === 'string') return declared;
  const followed = others[declared.setting];
  if (followed !== undefined) return String(declared.times * Number(followed));
  throw new Error(
    `expected the setting ${declared.setting}, which ${name} follows, before it; got none`,
  );
}

/** Formats a setting's default: a value, or the setting that it derives from. */
export function formatDefault({ default: declared }: SettingSpec): string {
  if (typeof declared === 'string') return declared;
  return declared.times === 1 ? declared.setting : `${declared.times} × ${declared.setting}`;
}

/** Parses the settings in `specs` and ignores all others. Throws on a malformed value. */
export function readSettings<const Specs extends readonly SettingSpec[]>(
  specs: Specs,
  given: Settings,
): ValuesOf<Specs> {
  const all = withDefaults(specs, given);
  const values = specs.map((spec) => [spec.name, parseSetting(spec, all[spec.name] ?? '')]);
  return Object.fromEntries(values) as ValuesOf<Specs>;
}

/** Parses the value of a setting. Throws if it is malformed. */
export function parseSetting<Value>(spec: SettingSpec<string, Value>, text: string): Value {
  const value = spec.parse(text);
  if (value !== undefined) return value;
  throw new Error(`expected the setting ${spec.name} to be ${spec.expected}, got "${text}"`);
}
