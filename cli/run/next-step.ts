import { findSystem } from '../../api/registry/find-system.ts';
import { whyNotSimulatedByCommand } from '../../api/worlds/compatibility.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Run } from '../../core/run/run.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import type { NextStep } from '../../reports/brief/rows.ts';
import { formatReplayCommand } from '../../reports/replay-command.ts';
import { getProgramName } from '../shared/program-name.ts';

/** What the command line says about the test, as far as the next command needs it. */
export interface GivenTest {
  readonly system: string;
  readonly workload: string | undefined;
  /** Flags that `dtest try` and `dtest campaign` take too. */
  readonly flags: readonly string[];
}

/**
 * Chooses the command after a run: `replay` after a failure, `try` if the client of a system file did not
 * work, `campaign` after a valid run, and otherwise the run's own.
 */
export async function chooseNextStep(run: Run, given: GivenTest): Promise<NextStep> {
  const { plan, results } = run;
  if (results.valid === 'invalid') {
    const command = formatReplayCommand(run) ?? run.command;
    return { command, purpose: 'repeats the failure, or confirms a fix' };
  }
  const propose = (command: string, flags: readonly string[], purpose: string): NextStep => {
    const words = [command, given.system, ...given.flags, ...flags].map(shellQuote).join(' ');
    return { command: `${getProgramName()} ${words}`, purpose };
  };
  const again = { command: run.command, purpose: 'repeats this run' };
  const baseline = results.verdict.parts?.find(({ checker }) => checker === 'baseline');
  if (plan.systemFile !== undefined && baseline?.valid === 'unknown')
    return propose('try', [], 'shows each request and its response');
  if (results.exitCode !== exitCodes.valid) return again;
  const workload = given.workload === undefined ? [] : ['--workloads', given.workload];
  // The file may have been moved during the run, which must not cost the verdict.
  const system = await findSystem(given.system).catch(() => null);
  if (system === null || plan.world === 'existing') return again;
  if ((await whyNotSimulatedByCommand(system)) === null)
    return propose('campaign', [...workload, '--time-limit', '10m'], 'many runs, in the simulator');
  if (plan.world !== 'local' && plan.world !== 'docker') return again;
  return propose('campaign', [...workload, '--world', plan.world, '--seeds', '1..10'], 'more runs');
}
