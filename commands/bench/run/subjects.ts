import type { System } from '../../../core/system/system.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import { discoverInSettings } from '../../../core/options/settings.ts';
import { nullSystems } from '../load/null/index.ts';
import type { Subject } from '../analysis/cells.ts';
import { systems } from '../../../systems/index.ts';
import { UsageError } from '../../../core/failure.ts';
import { lookUp } from '../../../core/collections/lookup.ts';
import {
  type GivenSetting,
  parseSetting,
  resolveSettings,
  getDistanceDefaults,
} from '../../../plan/settings.ts';
import type { TestFlags } from '../../../plan/options.ts';
import { listTestSettings } from '../../../plan/session-plan.ts';
import { assertUnmasked } from '../../../plan/masked-settings.ts';

/** Systems by their names. */
export type SystemsByName = Readonly<Record<string, System>>;

/** The built-in systems that can be benchmarked. */
export const benchmarkableSystems: SystemsByName = { ...systems, ...nullSystems };

/**
 * Parses the systems to benchmark, such as `raft` or `raft:reads=lease,maxBatch=64`, and applies
 * `--set`: `raft.maxBatch=64` to that system, `maxBatch=64` to all that have the setting. The configured
 * settings count as the first of `--set`. Repeated names are numbered: `raft raft` yields `raft` and `raft#2`.
 */
export function parseSubjects(
  args: readonly string[],
  sets: readonly string[],
  known: SystemsByName = benchmarkableSystems,
  configured: TestFlags = {},
): readonly Subject[] {
  const named = numberDuplicates(args.map((arg) => parseSubject(arg, known)));
  const [first] = named;
  const inherited = first === undefined ? [] : listTestSettings(first.system, configured);
  const given = [...inherited.map((setting) => setting.join('=')), ...sets].map((text) =>
    parseScopedSetting(
      text,
      named.map(({ system }) => system),
    ),
  );
  return named.map(({ name, system, inlineSettings }) => {
    const fromSets = given.flatMap(({ systemName, setting }) =>
      systemName === system.name || (systemName === null && has(system, setting[0]))
        ? [setting]
        : [],
    );
    const chosen = [...fromSets, ...inlineSettings];
    const scaleSettings: Subject['scaleSettings'] = (cell) =>
      resolveSettings(system, chosen, getDistanceDefaults(system, cell));
    const settings = resolveSettings(system, chosen);
    assertUnmasked(settings);
    return { name, system: system.name, settings, scaleSettings };
  });
}

interface ParsedSubject {
  readonly name: string;
  readonly system: System;
  readonly inlineSettings: readonly GivenSetting[];
}

/** Parses one subject. `raft:` is the same as `raft`. */
function parseSubject(arg: string, known: SystemsByName): ParsedSubject {
  const [name = '', ...rest] = arg.split(':');
  const texts = rest
    .join(':')
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
  const system = lookUp('system', known, name);
  const inlineSettings = texts.map(parseSetting);
  discoverInSettings(system.settings, Object.fromEntries(inlineSettings));
  return {
    name: texts.length === 0 ? name : `${name}:${texts.map(maskSecrets).join(',')}`,
    system,
    inlineSettings,
  };
}

/** Makes names unique, because rounds are stored and compared by subject name. */
function numberDuplicates(all: readonly ParsedSubject[]): readonly ParsedSubject[] {
  return all.map((each, at) => {
    const before = all.slice(0, at).filter(({ name }) => name === each.name).length;
    return before === 0 ? each : { ...each, name: `${each.name}#${before + 1}` };
  });
}

interface ScopedSetting {
  /** Null means every system that has it. */
  readonly systemName: string | null;
  readonly setting: GivenSetting;
}

function parseScopedSetting(text: string, all: readonly System[]): ScopedSetting {
  const [name, value] = parseSetting(text);
  const dot = name.indexOf('.');
  const systemName = dot < 0 ? null : name.slice(0, dot);
  const setting: GivenSetting = [name.slice(dot + 1), value];
  if (systemName !== null && all.every((system) => system.name !== systemName)) {
    throw new UsageError(
      `expected --set to name one of ${all.map((system) => system.name).join(', ')}, got "${maskSecrets(text)}"`,
    );
  }
  if (systemName === null && !all.some((system) => has(system, name))) {
    throw new UsageError(
      `expected a setting of ${all.map((system) => system.name).join(' or ')}, got --set "${maskSecrets(text)}"; see dtest list systems`,
    );
  }
  return { systemName, setting };
}

function has({ settings }: System, name: string): boolean {
  return settings.some((spec) => spec.name === name);
}
