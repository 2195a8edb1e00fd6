// Compares what dtest has said about a subject with the subject's own record.
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { bugs } from './bugs.ts';
import { type Case, formatCase, toPlainCase } from './case.ts';
import { hasOnlyFalseViolations, listFalseClaims } from './claims.ts';
import { type Trial, executeCase } from './execute.ts';
import type { Damage } from './world/record.ts';

/** A violation of one of the four properties, or a command that has ended without any verdict. */
export interface Fault {
  readonly kind: 'false blame' | 'false pass' | 'hidden failure' | 'false claim' | 'error';
  readonly detail: string;
}

/** `missed` is a pass of a faulty subject whose bug has done no damage that dtest should have seen. */
export type Rating = 'right' | 'unknown' | 'missed' | 'false pass' | 'false blame';

export interface Examination {
  readonly case: Case;
  readonly trial: Trial;
  readonly rating: Rating;
  readonly faults: readonly Fault[];
}

/** Is added to a seed to get an unrelated one. */
const confirmationOffset = 1_000_000;

/** Executes a case, and checks the four properties. */
export async function examineCase(given: Case): Promise<Examination> {
  const trial = await executeCase(given);
  const wrongVerdict = await findWrongVerdict(given, trial);
  const claims = listFalseClaims(trial).map((detail): Fault => ({ kind: 'false claim', detail }));
  return {
    case: given,
    trial,
    rating: rate(given, trial, wrongVerdict),
    // The story of a false violation is false as a matter of course.
    faults: wrongVerdict === undefined ? claims : [wrongVerdict],
  };
}

async function findWrongVerdict(given: Case, trial: Trial): Promise<Fault | undefined> {
  const { exitCode, reason } = trial;
  if (exitCode === exitCodes.unknown) return undefined;
  if (exitCode === exitCodes.invalid) {
    const isInnocent = given.bug === undefined || hasOnlyFalseViolations(trial);
    return isInnocent ? { kind: 'false blame', detail: reason } : undefined;
  }
  if (exitCode !== exitCodes.valid) return { kind: 'error', detail: reason };
  if (given.bug === undefined || bugs[given.bug].whyInvisible !== undefined) return undefined;
  const damage = describeEvidentDamage(trial);
  if (damage !== undefined) return { kind: 'false pass', detail: damage };
  return await findHiddenFailure(given, trial);
}

/** A run that was cut short had no chance to read what was only stored. */
function describeEvidentDamage({ records }: Trial): string | undefined {
  const listDamage = (wasCutShort: boolean): Damage[] =>
    records.filter((each) => each.wasCutShort === wasCutShort).flatMap(({ damage }) => damage);
  const ofWholeRun = listDamage(false).find(({ kind }) => kind !== 'marginal');
  const ofCutRun = listDamage(true).find(({ kind }) => kind === 'shown');
  return ofWholeRun?.summary ?? (ofCutRun && `${ofCutRun.summary}, in a run that was cut short`);
}

/**
 * The third property, for a pass without damage: a trait or a circumstance may have kept dtest from creating the
 * bug's situation. Only a time limit may do so, because its user has asked for fewer runs.
 */
async function findHiddenFailure(given: Case, trial: Trial): Promise<Fault | undefined> {
  const plain = toPlainCase(given);
  if (formatCase(plain) === formatCase(given) || trial.hasReachedTimeLimit) return undefined;
  const { exitCode, reason } = await executeCase(plain);
  if (exitCode !== exitCodes.invalid) return undefined;
  // Any change of timing gives a seed another run, which may miss the situation by chance.
  const seed = given.seed + confirmationOffset;
  if ((await executeCase({ ...given, seed })).exitCode !== exitCodes.valid) return undefined;
  if ((await executeCase({ ...plain, seed })).exitCode !== exitCodes.invalid) return undefined;
  return { kind: 'hidden failure', detail: `the plain case fails with: ${reason}` };
}

function rate({ bug }: Case, { exitCode }: Trial, wrongVerdict: Fault | undefined): Rating {
  if (exitCode === exitCodes.invalid) return wrongVerdict === undefined ? 'right' : 'false blame';
  if (exitCode !== exitCodes.valid) return 'unknown';
  if (wrongVerdict !== undefined) return 'false pass';
  return bug === undefined ? 'right' : 'missed';
}
