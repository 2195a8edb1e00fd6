import type { Plan } from '../../core/run/run.ts';
import { plural } from '../../reports/format.ts';
import { writeRates } from '../shared/bugs/campaign-rates.ts';
import { watchBugs } from '../shared/bugs/project-bugs.ts';
import { listReplayObligations } from '../../plan/obligations.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { type RunResult, cleanAndRun } from '../shared/runs/run-result.ts';
import { assertSettingsEffective, assertValidSettings } from '../../plan/worlds/compatibility.ts';
import type { WorldChooser } from '../../plan/worlds/worlds.ts';
import type { ReplayChoices } from './options.ts';
import { type ReplaySource, assertPlanTrusted } from './saved-source.ts';

/** A source, with what the user is told about it. */
export interface Series extends ReplaySource {
  readonly path: string;
  readonly notCarriedOver: readonly string[];
}

/** Runs and saves the repetitions of a replay. */
export interface Repeater {
  readonly runs: readonly RunResult[];
  /**
   * `searchedRuns` is given if a search chose this run for its finding, and counts the runs before it.
   * Such a run is no sample of how often the failure recurs.
   */
  repeat(plan: Plan, searchedRuns?: number): Promise<RunResult>;
}

export function createRepeater(
  series: Series,
  options: ReplayChoices,
  progress: ProgressOptions,
  chooseWorld: WorldChooser,
): Repeater {
  const { path, parts, saved, notCarriedOver, isChanged, hasFileChanged } = series;
  const { store } = options;
  const { system } = parts;
  const isUnchanged = !isChanged && !hasFileChanged && series.losses.length === 0;
  const common = {
    replayOf: path,
    ...(saved && { originalStartedAt: saved.test.startedAt }),
    replayStartedAt: new Date().toISOString(),
    // The story of a run with several bugs begins with this one.
    ...(series.followed && { followedBug: { ...series.followed.bug.identity } }),
    ...(notCarriedOver.length > 0 && { notCarriedOver }),
  };
  const cause = saved?.results?.causes?.find(({ experiment }) => experiment !== undefined);
  const earlier = cause && { cause, checksum: saved?.test.facts.checksum };
  const runs: RunResult[] = [];
  return {
    runs,
    async repeat(chosen, searchedRuns) {
      const plan = completePlan(chosen, series);
      // A simulated world cannot be reused.
      const { world } = await chooseWorld(plan.world, system, options);
      assertPlanTrusted(plan, series, options);
      assertValidSettings(system, plan.settings, plan.nodes);
      if (isChanged) assertSettingsEffective(system, plan.settings, world.name);
      const turn = runs.length + 1;
      if (turn === 1) progress.onNote?.(`dtest replay ${path} · ${describePlan(plan)}`);
      const isSample = saved !== undefined && isUnchanged && searchedRuns === undefined;
      const facts = {
        ...common,
        ...(searchedRuns !== undefined && { searchedRuns }),
        ...(isSample && { unchangedFrom: saved.test.startedAt }),
      };
      const asked = listReplayObligations(system, plan, saved?.results ?? undefined);
      const request = { plan, parts, world, store, keep: false, facts, asked };
      const { onProgress } = progress;
      const run = await cleanAndRun(
        { ...request, ...(isSample && { earlier }) },
        {
          ...progress,
          onProgress: onProgress && ((step) => onProgress({ ...step, repetition: turn })),
        },
      );
      runs.push(run);
      // The repetition is now `latest`, and a replay of it must know how rare its failure is.
      if (run.valid === 'invalid') await writeRates(run.path, series.rates ?? []);
      return run;
    },
  };
}

/** Gives a plan the system file as it is now, and the log lines that tell the project's bugs apart. */
export function completePlan(plan: Plan, { parts: { system }, followed }: ReplaySource): Plan {
  const bugs = followed === undefined ? [] : [followed.bug, ...followed.remembered];
  return watchBugs({ ...plan, ...(system.file && { systemFile: system.file }) }, bugs);
}

function describePlan({ operations, faults, seed, world, script }: Plan): string {
  if (script?.race !== undefined) return `${world} · the saved race · seed ${seed}`;
  const amount =
    operations === undefined ? 'original workload' : plural(operations.length, 'operation');
  return `${world} · ${amount} · ${plural(faults.length, 'fault')} · seed ${seed}`;
}
