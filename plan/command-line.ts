import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import { toFlagName } from './options/accept.ts';
import { shellQuote } from '../core/host/shell-quote.ts';
import { runOptions } from './options.ts';
import { getWorkload } from './registry/parts.ts';
import type { RunOption } from './run-option.ts';
import { getDefaultLoad } from './swarm-profiles.ts';

/** The shortest command that reproduces a plan. It is printed at the end of every run. */
export function formatRunCommand(plan: Plan, system: System): string {
  return ['dtest run', ...listRunArguments(plan, system).map(shellQuote)].join(' ');
}

/** Lists the workload and the flags that reproduce a plan. */
export function listRunArguments(plan: Plan, system: System): readonly string[] {
  const flags = Object.entries<RunOption>(runOptions).flatMap(([name, option]) => {
    const value = option.format?.(plan, system, () => getWorkload(plan.workload, system));
    const fallback = name === 'rate' ? getDefaultLoad(plan).rate : option.fallback;
    if (value === undefined || value === false || value === fallback) return [];
    const flag = `--${toFlagName(name)}`;
    if (value === true) return [flag];
    // A separate argument that begins with a dash would be read as a flag.
    const texts = [value].flat().map(String);
    return texts.flatMap((text) => (text.startsWith('-') ? `${flag}=${text}` : [flag, text]));
  });
  return [plan.workload, ...flags];
}
