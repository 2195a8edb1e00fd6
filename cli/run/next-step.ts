import { findSystem } from '../../api/registry/find-system.ts';
import { whyNotSimulatedByCommand } from '../../api/worlds/compatibility.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import type { Run } from '../../core/run/run.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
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
 * Lists the line that names the command after a run: `replay` after a failure, and for a system file
 * `try` if the client did not work, and `campaign` after a valid run.
 */
export async function listNextStep(run: Run, given: GivenTest): Promise<string[]> {
  const { plan, results } = run;
  const replay = formatReplayCommand(run);
  if (replay !== null) return [`next       ${oneLine(replay, 600)}   # after a fix, to confirm it`];
  if (plan.systemFile === undefined) return [];
  const format = (command: string, flags: readonly string[], purpose: string): string[] => {
    const words = [command, given.system, ...given.flags, ...flags].map(shellQuote).join(' ');
    return [`next       ${getProgramName()} ${oneLine(words, 2000)}   # ${purpose}`];
  };
  const baseline = results.verdict.parts?.find(({ checker }) => checker === 'baseline');
  if (results.valid === 'unknown' && baseline?.valid === 'unknown')
    return format('try', [], 'shows each request and its response');
  if (results.valid !== 'valid') return [];
  const workload = given.workload === undefined ? [] : ['--workloads', given.workload];
  // The file may have been moved during the run, which must not cost the verdict.
  const system = await findSystem(given.system).catch(() => null);
  if (system === null) return [];
  if ((await whyNotSimulatedByCommand(system)) === null)
    return format('campaign', [...workload, '--time-limit', '10m'], 'many seeds, in the simulator');
  if (plan.world !== 'local' && plan.world !== 'docker') return [];
  return format('campaign', [...workload, '--world', plan.world, '--seeds', '1..10'], 'more seeds');
}
