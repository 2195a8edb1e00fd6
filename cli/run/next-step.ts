import { formatArguments } from '../../plan/options/arguments.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { formatRunCommand } from '../../plan/command-line.ts';
import { type TestFlags, testOptions } from '../../plan/options.ts';
import { tryOptions } from '../../commands/try/options.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { whyNotSimulatedByCommand } from '../../plan/worlds/compatibility.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Run } from '../../core/run/run.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import type { NextStep } from '../../reports/document/rows.ts';
import { formatReplayCommand } from '../../reports/replay-command.ts';
import { getProgramName } from '../shared/program-name.ts';

/** What the command line says about the test, as far as the next command needs it. */
export interface GivenTest {
  readonly system: string;
  readonly workload: string | undefined;
  /** The options of the system and of its guarantee. */
  readonly options: TestFlags;
}

/** A run of this many intervals between faults has room for several of them. */
const intervalsForFaults = 6;

/**
 * Chooses the command after a run: `replay` after a failure, `try` if the client of a system file did not
 * work, a longer run if there was no time for a fault, `campaign` after a valid run, and otherwise the run's own.
 */
export async function chooseNextStep(run: Run, given: GivenTest): Promise<NextStep> {
  const { plan, results } = run;
  if (results.valid === 'invalid') {
    const command = formatReplayCommand(run) ?? run.command;
    return { command, purpose: 'repeats the failure, or confirms a fix' };
  }
  const propose = (command: string, flags: readonly string[], purpose: string): NextStep => {
    const words = [command, given.system, ...flags].map(shellQuote).join(' ');
    return { command: `${getProgramName()} ${words}`, purpose };
  };
  const { nodes, set } = given.options;
  const again = { command: run.command, purpose: 'this run, to repeat or to change' };
  const baseline = results.verdict.parts?.find(({ checker }) => checker === 'baseline');
  if (plan.systemFile !== undefined && baseline?.valid === 'unknown')
    return propose(
      'try',
      formatArguments(tryOptions, { nodes, set }),
      'shows each request and its response',
    );
  // The file may have been moved during the run, which must not cost the verdict.
  const system = await findSystem(given.system).catch(() => null);
  if (system === null) return again;
  const timeMs = intervalsForFaults * plan.nemesisIntervalMs;
  const isTooShort = plan.nemesis.length > 0 && plan.faults.length === 0 && plan.timeMs < timeMs;
  if (results.valid === 'unknown' && isTooShort)
    return {
      command: formatRunCommand({ ...plan, timeMs }, system),
      purpose: 'lasts long enough for faults',
    };
  if (results.exitCode !== exitCodes.valid || !worldTraits[plan.world].startsNodes) return again;
  const flags = [
    ...formatArguments(testOptions, { ...given.options, system: undefined, world: undefined }),
    ...(given.workload === undefined ? [] : ['--workloads', given.workload]),
  ];
  if ((await whyNotSimulatedByCommand(system)) === null)
    return propose('campaign', [...flags, '--time-limit', '10m'], 'many runs, in the simulator');
  if (!worldTraits[plan.world].isOnThisMachine) return again;
  return propose('campaign', [...flags, '--world', plan.world, '--seeds', '1..10'], 'more runs');
}
