// What a pin needs besides its scenario: how an exploration records it, and the command that has it.
import { relative, resolve } from 'node:path';
import { formatArguments } from '../../plan/options/arguments.ts';
import type { Promises } from '../../plan/promises.ts';
import type { GivenSetting } from '../../plan/settings.ts';
import { getCurrentProject } from '../shared/saved-data/project.ts';
import type { Completed, Option } from '../../core/options/option.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { CaseSelection, Exploration, ExplorationInputs } from '../../core/run/exploration.ts';
import { exploreOptions } from './options.ts';
import type { PinFormat } from '../../reports/exploration/document.ts';

/** `file` is the file of the scenarios, if they came from one. */
export function recordInputs(
  options: Completed<typeof exploreOptions>,
  settings: readonly GivenSetting[],
  { expectedExits, logViolations }: Promises,
  file?: string,
): ExplorationInputs {
  const selection = pickSelection(options);
  return {
    ...(file !== undefined && { file: relative(getCurrentProject(), file) }),
    settings: Object.fromEntries(settings),
    ...(expectedExits && { expectedExits }),
    ...(logViolations && { logViolations }),
    durations: pickDurations(options),
    ...(Object.keys(selection).length > 0 && { selection }),
  };
}

function pickSelection(options: Completed<typeof exploreOptions>): CaseSelection {
  const { pairs, preemptions, time } = options;
  const faults = [options.faults].flat().join(',');
  return {
    ...(faults !== exploreOptions.faults.default && { faults }),
    ...(pairs && { pairs }),
    ...(preemptions !== exploreOptions.preemptions.default && { preemptions }),
    ...(time !== undefined && { time }),
  };
}

/** Selects the durations that affect a single case and are not at their defaults. */
export function pickDurations(
  values: Readonly<Record<string, unknown>> = {},
): ExplorationInputs['durations'] {
  const picked: Record<string, string> = {};
  for (const [name, option] of Object.entries<Option>(exploreOptions)) {
    const value = values[name];
    const affectsCase =
      option.kind === 'text' && option.valueName === 'DURATION' && name !== 'time';
    if (affectsCase && typeof value === 'string' && value !== option.default) picked[name] = value;
  }
  return picked;
}

/** Formats pins as commands for the working directory, or as options if a program called `explore`. */
export function createPinFormat({ inputs }: Exploration, program = 'dtest'): PinFormat {
  if (inputs !== undefined && inputs.file === undefined) return (pin) => `{ pin: '${pin}' }`;
  const command = formatCommand(inputs && { ...inputs, selection: {} }, program);
  return (pin, scenario) =>
    `${command} --scenario ${shellQuote(scenario)} --pin ${shellQuote(pin)}`;
}

/** Formats the command that runs an exploration again. */
export function formatCommand(inputs: ExplorationInputs | undefined, program = 'dtest'): string {
  const path =
    inputs?.file === undefined ? 'FILE' : relative('.', resolve(getCurrentProject(), inputs.file));
  const file = path.startsWith('-') ? `./${path}` : path;
  const set = Object.entries(inputs?.settings ?? {}).map((setting) => setting.join('='));
  const values = { ...inputs?.selection, ...pickDurations(inputs?.durations), set };
  const flags = formatArguments(exploreOptions, values);
  return `${program} explore ${[file, ...flags].map(shellQuote).join(' ')}`;
}
