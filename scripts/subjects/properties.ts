// Compares what dtest has said about a subject with the subject's own record.
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { bugs } from './bugs.ts';
import { type Case, formatCase, toPlainCase } from './case.ts';
import { hasOnlyFalseViolations, listFalseClaims } from './claims.ts';
import { type Trial, executeCase } from './execute.ts';
import type { Damage } from './world/record.ts';

/** A violation of one of the four properties, or a command that has ended without any verdict. */
export interface Mistake {
  readonly kind: 'false blame' | 'false pass' | 'hidden failure' | 'false claim' | 'error';
  readonly detail: string;
}

/** `missed` is a pass of a faulty subject whose bug has done no damage that dtest should have seen. */
export type Rating = 'right' | 'unknown' | 'missed' | 'false pass' | 'false blame';

export interface Examination {
  readonly case: Case;
  readonly trial: Trial;
  readonly rating: Rating;
  readonly mistakes: readonly Mistake[];
}

/** Is added to a seed to get an unrelated one. */
const confirmationOffset = 1_000_000;

/** Executes a case, and checks the four properties. */
export async function examineCase(given: Case): Promise<Examination> {
  const trial = await executeCase(given);
  const wrongVerdicts = await listWrongVerdicts(given, trial);
  const claims = listFalseClaims(trial).map((detail): Mistake => ({ kind: 'false claim', detail }));
  return {
    case: given,
    trial,
    rating: rate(given, trial, wrongVerdicts.length > 0),
    // The story of a false violation is false as a matter of course.
    mistakes: wrongVerdicts.length > 0 ? wrongVerdicts : claims,
  };
}

async function listWrongVerdicts(given: Case, trial: Trial): Promise<Mistake[]> {
  const { exitCode, reason, causes } = trial;
  if (exitCode === exitCodes.unknown) return [];
  if (exitCode === exitCodes.invalid) {
    if (given.bug !== undefined && !hasOnlyFalseViolations(trial)) return [];
    // Each violation is a mistake of its own, so that a known one cannot cover the others.
    const details =
      causes.length > 0 ? causes.map(({ cause }) => cause.violation.summary) : [reason];
    return details.map((detail) => ({ kind: 'false blame', detail }));
  }
  if (exitCode !== exitCodes.valid) return [{ kind: 'error', detail: reason }];
  if (given.bug === undefined || bugs[given.bug].whyInvisible !== undefined) return [];
  const damage = describeEvidentDamage(trial);
  if (damage !== undefined) return [{ kind: 'false pass', detail: damage }];
  return await listHiddenFailures(given, trial);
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
async function listHiddenFailures(given: Case, trial: Trial): Promise<Mistake[]> {
  const plain = toPlainCase(given);
  if (formatCase(plain) === formatCase(given) || trial.hasReachedTimeLimit) return [];
  const { exitCode, reason } = await executeCase(plain);
  if (exitCode !== exitCodes.invalid) return [];
  // Any change of timing gives a seed another run, which may miss the situation by chance.
  const seed = given.seed + confirmationOffset;
  if ((await executeCase({ ...given, seed })).exitCode !== exitCodes.valid) return [];
  if ((await executeCase({ ...plain, seed })).exitCode !== exitCodes.invalid) return [];
  return [{ kind: 'hidden failure', detail: `the plain case fails with: ${reason}` }];
}

function rate({ bug }: Case, { exitCode }: Trial, isWrong: boolean): Rating {
  if (exitCode === exitCodes.invalid) return isWrong ? 'false blame' : 'right';
  if (exitCode !== exitCodes.valid) return 'unknown';
  if (isWrong) return 'false pass';
  return bug === undefined ? 'right' : 'missed';
}
