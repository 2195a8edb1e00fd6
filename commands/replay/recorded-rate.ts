// Chooses the recorded rate against which a replay confirms a fix. A rate holds only for the plan that
// was measured, so each comes with that plan, and the replay runs it again with new seeds.
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Plan } from '../../core/run/run.ts';
import {
  type Recurrence,
  countPassesNeeded,
  countPassesToConfirm,
  isRecurrence,
  minPasses,
  sumRecurrences,
} from '../../runner/verdict/rates.ts';
import type { MeasuredPlan } from '../shared/bugs/measured-plan.ts';
import { createSeedPlanner, getPlanWorld, withSettings } from '../shared/bugs/seed-plan.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import type { Confirmation, RateSource } from '../shared/bugs/confirmation.ts';
import { omitCut } from '../../runner/schedule/explicit-plan.ts';
import type { ReplayChoices } from './options.ts';
import { countEarlierSeeds } from './recurrence.ts';
import { type FollowedBug, type ReplaySource, assertPlanTrusted } from './saved-source.ts';

/** How often a bug showed, and how to run the plan with which it did. */
export interface RecordedRate {
  /** Absent if the bug's rate was not recorded. No number of passes is enough then. */
  readonly before: Confirmation['before'];
  /** How many runs to try. */
  readonly needed: number;
  /** Whether the repetitions of the replay have the plan that was measured. */
  readonly countsRepetitions: boolean;
  /** Resolves with the plans of the further runs. It may have to measure a program. */
  preparePlans(): Promise<(turn: number) => Plan>;
}

/** What a replay knows before it chooses a rate. */
export interface RateContext {
  readonly source: ReplaySource;
  readonly followed: FollowedBug;
  /** How often the bug recurred in `shrink` and in earlier replays. */
  readonly replays: Recurrence | undefined;
  /** The number of repetitions that have run. */
  readonly repetitions: number;
  readonly options: ReplayChoices;
  readonly progress: ProgressOptions;
}

/** Far from the seeds that found the bug, and from those that measured it. */
const firstNewSeed = 3_000_000_000;

/** Returns the first rate that was measured, in a fixed order, because the best of several would overstate it. */
export async function chooseRecordedRate(context: RateContext): Promise<RecordedRate> {
  const { source, followed, replays } = context;
  const { file, coveringFile, campaignRate } = followed;
  if (file !== undefined) {
    const before = describeRate(file.plan, 'bug-file');
    return { ...continueRepetitions(context), before, needed: countPassesToConfirm(before) };
  }
  if (source.triesOnlyRace === true) return fromRace(context);
  // A real cluster repeats the recorded operations, which the rate of other seeds does not describe.
  const isUsable = (plan: MeasuredPlan | undefined): plan is MeasuredPlan =>
    isSimulated(source) && plan?.workload === source.plan.workload;
  if (isUsable(coveringFile?.plan)) return fromPlan(coveringFile.plan, 'bug-file', context);
  if (replays !== undefined && replays.failures > 0) return fromReplays(replays, context);
  if (isUsable(campaignRate)) return fromPlan(campaignRate, 'campaign', context);
  return isSimulated(source) ? await fromSavedRun(context) : fromRealRun(context);
}

/** Plans one repetition. Other seeds for the simulated network, disks and clocks show how much a failure depends on timing. */
export function planRepetitionOf(source: ReplaySource, turn: number): Plan {
  const { plan, seeded = plan, planner } = source;
  if (turn === 1) return source.triesOnlyRace === true ? plan : seeded;
  if (planner !== undefined) return planner(firstNewSeed + turn);
  return isSimulated(source) ? { ...plan, seed: plan.seed + turn - 1 } : plan;
}

function isSimulated({ plan }: ReplaySource): boolean {
  return worldTraits[plan.world].isDeterministic;
}

function describeRate(
  { failures, times, isSelected }: Recurrence,
  source: RateSource,
): NonNullable<Confirmation['before']> {
  return { failures, times, ...(isSelected && { isSelected }), source };
}

function fromPlan(measured: MeasuredPlan, from: RateSource, context: RateContext): RecordedRate {
  const { source, options, progress } = context;
  const before = describeRate(measured, from);
  const needed = countPassesToConfirm(before);
  const isRunnable =
    measured.isBred !== true &&
    source.isConverted !== true &&
    getPlanWorld(measured) === source.plan.world;
  if (!isRunnable) return { ...varySavedSeed(context), before, needed };
  return {
    before,
    needed,
    countsRepetitions: false,
    async preparePlans() {
      const flags = withSettings(measured.flags, options.set ?? []);
      const quiet = { signal: progress.signal, bug: context.followed.bug };
      const planner = await createSeedPlanner(flags, source.parts, quiet);
      assertPlanTrusted(planner(0), source, options);
      return (turn) => planner(firstNewSeed + turn);
    },
  };
}

function fromReplays(replays: Recurrence, context: RateContext): RecordedRate {
  const before = { ...replays, source: 'replays' } as const;
  // A run on a real cluster is too slow for more passes than the test demands.
  const count = isSimulated(context.source) ? countPassesToConfirm : countPassesNeeded;
  return { ...continueRepetitions(context), before, needed: count(before) };
}

/**
 * The rate of a campaign says how often a seed chose the pair and met its window. These runs hold both requests
 * at their points in turn, and had shown the race on a new process, so they count as those of a common failure.
 * One run is too few, because it skips some points of a long request.
 */
function fromRace(context: RateContext): RecordedRate {
  const { replays } = context;
  if (replays !== undefined && replays.failures > 0) return fromReplays(replays, context);
  const before = { failures: 1, times: 1, isSelected: true, source: 'race' } as const;
  return { ...continueRepetitions(context), before, needed: minPasses.usual };
}

/** Counts every seed that is known to have run, since the saved one was chosen for failing. */
async function fromSavedRun(context: RateContext): Promise<RecordedRate> {
  const { source, followed, replays, options } = context;
  const { saved } = source;
  const { searchedRuns = 0, campaign } = saved?.test.facts ?? {};
  const searched = { failures: 1, times: 1 + Number(searchedRuns) };
  const own = isRecurrence(searched) ? searched : { failures: 1, times: 1 };
  const earlier = saved && (await countEarlierSeeds(saved.test, options.store, followed.bug));
  const counts = [own, earlier, replays].filter((each) => each !== undefined);
  const all = { ...sumRecurrences(counts), isSelected: true } as const;
  return {
    ...varySavedSeed(context),
    before: campaign === undefined ? { ...all, source: 'run' } : undefined,
    needed: countPassesToConfirm(all),
  };
}

/** Earlier replays that passed may have run the fix already, so only the saved run counts. */
function fromRealRun(context: RateContext): RecordedRate {
  const before = { failures: 1, times: 1, isSelected: true, source: 'run' } as const;
  return { ...continueRepetitions(context), before, needed: countPassesToConfirm(before) };
}

type Runs = Pick<RecordedRate, 'countsRepetitions' | 'preparePlans'>;

function continueRepetitions({ source, repetitions }: RateContext): Runs {
  const planTurn = (turn: number): Plan => planRepetitionOf(source, repetitions + turn);
  return { countsRepetitions: true, preparePlans: () => Promise.resolve(planTurn) };
}

/** The listed operations end at the saved failure and fit only the timing of its run, so each seed draws new ones. */
function varySavedSeed({ source, repetitions }: RateContext): Runs {
  const base = omitCut(source.seeded ?? source.plan);
  const planTurn = (turn: number): Plan => ({ ...base, seed: base.seed + repetitions + turn - 1 });
  return { countsRepetitions: true, preparePlans: () => Promise.resolve(planTurn) };
}
