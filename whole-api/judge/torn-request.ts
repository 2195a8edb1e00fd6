// Examines a crash within a request. All reads together must then show the state of a run that crashed just
// before that request, or of one that crashed just after it.
//
// The three runs have one seed, so they are the same up to the request, with all identifiers and times. They
// all restart, so whatever a restart alone changes does not count here.
import { type Masks, learnNoise, listDifferences } from '../observations/answers.ts';
import type { Noise } from '../../checkers/noise.ts';
import { isUnavailable } from '../../core/api/description.ts';
import type { CrashStep, ScriptedRequest, Step } from '../../core/api/script.ts';
import type { Difference, Transcript } from '../observations/transcript.ts';
import type { ControlOptions, Controls } from './controls.ts';
import { type Finding, Narrator, declareIntended } from './finding.ts';
import { keepEssential, listStepsBefore, shrinkSteps } from './steps.ts';

type ReadDifference = Difference & { readonly read: ScriptedRequest };

/** A state that is neither of the two. */
interface Tear {
  readonly crashed: Transcript;
  readonly fromBefore: ReadDifference;
  readonly fromAfter: ReadDifference;
}

/** Replicas may complete the request, or roll it back, in this time. */
const settleMs = 10_000;

interface Comparison extends ControlOptions {
  readonly controls: Controls;
  readonly step: CrashStep;
  readonly masks: Masks;
}

/** Resolves with `incomparable` if a control run did not finish, or the crashed node no longer answers a read. */
export async function examineCrash(
  transcript: Transcript,
  step: CrashStep,
  controls: Controls,
): Promise<Finding | 'same' | 'incomparable'> {
  const whole = listStepsBefore(transcript, step.id);
  const screened = await findTear(whole, { controls, step, masks: controls.masks }, transcript);
  if (screened === 'same') return screened;
  if (screened !== 'incomparable')
    controls.suspect(
      `a crash during ${step.write.operation} left neither the old state nor the new one`,
    );

  // The run may have had no restart of an empty system, which shows the reads that describe a process.
  const fault = { ...step.fault, kind: 'kill', variant: 'one' };
  const surveyed = await controls.run(
    whole.flatMap((each) => (each.kind === 'survey' ? { ...each, fault } : [])),
  );
  if (surveyed === undefined) return 'incomparable';
  const masks = {
    ...controls.masks,
    processes: [...(controls.masks.processes ?? []), surveyed.survey.restart],
  };
  const settled = await findTear(whole, { controls, step, masks, settleMs });
  if (typeof settled === 'string') return settled;
  const noises = [learnReadNoise(step.reads, [settled.crashed])];
  const comparison = { controls, step, masks: { ...masks, noises } };
  const essential = keepEssential(whole, transcript);
  const isTorn = async (steps: readonly Step[]): Promise<boolean> =>
    typeof (await findTear(steps, comparison)) !== 'string';
  const prefix = (await isTorn(essential))
    ? await shrinkSteps(essential, { needed: [step.write], isEnough: isTorn, maxTests: 30 })
    : whole;
  const tear = await findTear(prefix, { ...comparison, settleMs });
  return describe(typeof tear === 'string' ? settled : tear, step);
}

/** `known` is a run of these steps that has crashed already. */
async function findTear(
  prefix: readonly Step[],
  { controls, step, masks, ...options }: Comparison,
  known?: Transcript,
): Promise<Tear | 'same' | 'incomparable'> {
  const run = (at: CrashStep['at']) => controls.run([...prefix, { ...step, at }], options);
  const crashed = known ?? (await run(step.at));
  if (crashed === undefined) return 'incomparable';
  if (!crashed.steps.some((each) => each.kind === 'crash' && typeof each.at === 'number'))
    return known === undefined ? 'incomparable' : 'same';
  const found: Partial<Record<'before' | 'after', ReadDifference>> = {};
  // A crash at the first call leaves the old state, and a kill at a later one usually the new state.
  const isEarly = step.at === 1 || step.fault.variant === 'power';
  for (const at of isEarly ? (['before', 'after'] as const) : (['after', 'before'] as const)) {
    const other = await run(at);
    const difference = other && findDifference(step.reads, [other, crashed], masks);
    if (difference === 'same') return difference;
    if (typeof difference === 'object') found[at] = difference;
  }
  const { before: fromBefore, after: fromAfter } = found;
  return fromBefore && fromAfter ? { crashed, fromBefore, fromAfter } : 'incomparable';
}

function findDifference(
  reads: readonly ScriptedRequest[],
  runs: readonly [Transcript, Transcript],
  masks: Masks,
): ReadDifference | 'same' | 'incomparable' {
  const noise = learnReadNoise(reads, runs);
  let isComplete = true;
  for (const read of reads) {
    const [expected, actual] = runs.map(({ exchanges }) => exchanges.get(read.id)?.answers.at(-1));
    if (expected === undefined || actual === undefined || isUnavailable(expected)) continue;
    if (isUnavailable(actual)) {
      isComplete = false;
      continue;
    }
    const [first] = listDifferences(read.operation, [expected, actual], {
      ...masks,
      noises: [noise, ...(masks.noises ?? [])],
    });
    if (first !== undefined) return { ...first, read };
  }
  return isComplete ? 'same' : 'incomparable';
}

function learnReadNoise(reads: readonly ScriptedRequest[], runs: readonly Transcript[]): Noise {
  return learnNoise(
    runs.flatMap(({ exchanges }) =>
      reads.map(({ id, operation }) => ({ operation, answers: exchanges.get(id)?.answers ?? [] })),
    ),
  );
}

function describe({ crashed, fromBefore, fromAfter }: Tear, { write }: CrashStep): Finding {
  const narrator = new Narrator(crashed, [fromBefore.read, fromAfter.read]);
  const format = ({ read, field, before, after }: ReadDifference, when: string): string =>
    `${narrator.formatRequest(read)}: ${narrator.formatDifference({ field, before: after, after: before }, `is %, but % ${when} the request`)}`;
  return {
    summary: `a crash within ${narrator.formatRequest(write)} left neither the old state nor the new one`,
    operation: write.operation,
    steps: crashed.steps,
    requests: [...narrator.listSteps(), format(fromBefore, 'before'), format(fromAfter, 'after')],
    commands: [
      ...narrator.listCommands(),
      ...new Set([fromBefore, fromAfter].map(({ read }) => narrator.formatCommand(read))),
    ],
    declaration: declareIntended(write.operation),
  };
}
