// The phases of the workload `api`. Its steps heal each fault and read everything back, so they replace both
// the main phase and the recovery check.
import { collectExecution } from '../runner/execution.ts';
import { finishPhase, inapplicable, unfinished } from '../runner/phases/outcomes.ts';
import { type Recording, finishRecording } from '../runner/phases/recording.ts';
import { performRace, searchRaces } from './races/perform.ts';
import type { RaceRecord, RacedExecution } from './races/record.ts';
import { Rounds } from './perform/rounds.ts';
import { Sequence } from './perform/sequence.ts';
import { ClusterFailure } from './perform/step-faults.ts';
import type { ApiExecution, Scope } from './observations/transcript.ts';

/** A `trial` sends the writes of all groups, and compares nothing. */
export async function perform(
  run: Recording,
  purpose: 'test' | 'trial' = 'test',
): Promise<ApiExecution & RacedExecution> {
  const { test, cluster, recorder, observer, meter, earlyStop } = run;
  const { api: driver } = test.system.driver;
  if (driver === undefined) throw new Error(`expected ${test.system.name} to have an \`api\``);
  // Plans refuse the other worlds, but a saved plan can be moved to one.
  if (cluster.isIsolated !== true)
    throw new Error(
      `expected nodes without a route out for the workload api, got --world ${cluster.world}`,
    );
  meter.enter('running', { recorder, observer });
  await observer.look();
  using sequence = new Sequence(run, driver);
  const { script } = test.plan;
  let scope: Scope | undefined;
  let races: RaceRecord | undefined;
  let problem: string | undefined;
  try {
    if (script === undefined) {
      const description = await sequence.describe();
      const rounds = new Rounds(
        run,
        sequence,
        description.operations,
        purpose === 'trial' ? 'all' : test.plan.seed,
      );
      scope = { ...description, focus: rounds.listFocus() };
      await (purpose === 'trial' ? rounds.tryEachWrite() : rounds.perform());
      if (purpose === 'test' && !earlyStop.signal.aborted)
        races = await searchRaces({ run, driver, sequence }, rounds.source, description.operations);
    }
    if (script !== undefined && driver.descriptionRequest !== undefined) await sequence.describe();
    if (script !== undefined) await sequence.waitUntilServing();
    for (const step of script?.steps ?? []) {
      if (!earlyStop.signal.aborted) await sequence.perform(step);
    }
    if (script?.race !== undefined)
      races = await performRace({ run, driver, sequence }, script.race);
  } catch (error) {
    if (!(error instanceof ClusterFailure)) throw error;
    problem = error.message;
  }
  const main = { mainEndNs: recorder.nowNs(), unissued: 0 };
  const healing = earlyStop.signal.aborted ? unfinished : finishPhase(problem ?? null);
  const aftermath = {
    phases: { healing, resume: inapplicable, finalReads: inapplicable },
    facts: {},
  };
  const measurements = await finishRecording(run, aftermath);
  meter.enter('stopping');
  const finalChecks = { outcome: inapplicable };
  return {
    ...collectExecution(run, { main, aftermath, catchUp: inapplicable, measurements, finalChecks }),
    transcript: sequence.getTranscript(problem),
    scope,
    races,
  };
}
