import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import type { Workload } from '../core/workload/workload.ts';
import type { Option } from '../core/options/option.ts';

/** The value of a flag. An array repeats the flag; undefined and false leave it out. */
export type FlagValue = string | number | boolean | readonly string[] | undefined;

/** An option of `run`. Its flag, help, campaign option and part of the `reproduce` line derive from this. */
export type RunOption = Option & {
  /**
   * `system` says what is tested, and `promise` what counts as correct. Every command that starts nodes
   * takes both from the configuration file. `run` is the load, the faults and the output of one run.
   */
  readonly scope: 'system' | 'promise' | 'run';
  /**
   * `varied`: a campaign accepts several comma-separated values, and runs each. `none`: a campaign
   * lacks the option, or declares its own.
   */
  readonly campaign: 'varied' | 'none';
  /** The value that applies unless the user or the swarm chooses one. The help states it. */
  readonly fallback?: string | number;
  /** Returns the value that reproduces a plan. Null if the option leaves no distinct trace in a plan. */
  readonly format: ((plan: Plan, system: System, getWorkload: () => Workload) => FlagValue) | null;
};

export type RunOptionTable = Readonly<Record<string, RunOption>>;

/** Returns the table with each fallback stated in its option's description. */
export function describeFallbacks<const Table extends RunOptionTable>(table: Table): Table {
  const entries = Object.entries(table).map(([name, option]) => {
    const { description, fallback } = option;
    if (fallback === undefined) return [name, option];
    return [name, { ...option, description: `${description} Default: ${fallback}.` }];
  });
  return Object.fromEntries(entries) as Table;
}
