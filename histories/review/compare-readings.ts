// The rule: a verdict must hold under every plausible reading of a history.
import type { Validity } from '../../core/verdict/verdict.ts';
import { type Ambiguity, type Answer, type Reading, mergeReadings } from '../mapping/ambiguity.ts';

/** The result of checking one reading. */
export interface Trial<Result> {
  readonly result: Result;
  readonly valid: Validity;
  /** Lists the questions that are still open under this reading, and that could overturn its verdict. */
  readonly listAmbiguities: () => readonly Ambiguity[];
}

/** A question with one of its alternative answers. */
export interface Choice extends Answer {
  readonly ambiguity: Ambiguity;
}

/** Returns null if the file or the model does not allow the reading. */
export type ReadingChecker<Result> = (
  reading: Reading,
  purpose: 'verdict' | 'hint',
) => Promise<Trial<Result> | null>;

export interface Agreement<Result> {
  readonly kind: 'agreement';
  /** The result under all dominant answers. Its evidence depends on none of these questions. */
  readonly result: Result;
  readonly dominant: readonly Choice[];
  /** The alternatives that give the same verdict. */
  readonly checked: readonly Choice[];
  /** An unlikely answer under which the history is not invalid. */
  readonly hint: Choice | undefined;
}

export interface Disagreement<Result> {
  readonly kind: 'disagreement';
  /** The answer that changes the verdict, possibly together with others. */
  readonly choice: Choice;
  /** Null if its reading was not checked. */
  readonly trial: Trial<Result> | null;
}

/** The budget: how often a history is checked again. */
export const maxReadings = 32;

/** Checks the other readings of a history, the closest first, until one has another verdict. */
export async function compareReadings<Result>(
  first: Trial<Result>,
  checkReading: ReadingChecker<Result>,
): Promise<Agreement<Result> | Disagreement<Result>> {
  let remaining = maxReadings;
  const check = async (choices: readonly Choice[], purpose: 'verdict' | 'hint' = 'verdict') =>
    remaining-- > 0 ? await checkReading(combine(choices), purpose) : null;
  const ambiguities = first.listAmbiguities();
  const queue = new Map<string, readonly Choice[]>();
  const enqueue = (made: readonly Choice[], open: readonly Ambiguity[]): void => {
    for (const next of extend(made, open)) queue.set(next.map(identify).sort().join(), next);
  };
  enqueue([], ambiguities);
  let { result } = first;
  let dominant: readonly Choice[] = [];
  const checked: Choice[] = [];
  for (const choices of queue.values()) {
    const last = choices.at(-1) as Choice;
    const trial = await check(choices);
    if (trial === null && remaining >= 0 && !isDominant(last)) continue;
    if (trial?.valid !== first.valid) return findDecisiveChoice(choices, trial, first.valid, check);
    checked.push(last);
    if (choices.every(isDominant)) {
      ({ result } = trial);
      dominant = choices;
    }
    enqueue(choices, trial.listAmbiguities());
  }
  const agreement = { kind: 'agreement', result, dominant, checked } as const;
  for (const hint of ambiguities.filter(({ kind }) => kind === 'unlikely').flatMap(listChoices)) {
    const trial = await check([hint], 'hint');
    if (trial?.valid === 'valid') return { ...agreement, hint };
    if (trial?.valid === first.valid) checked.push(hint);
  }
  return { ...agreement, hint: undefined };
}

/** Returns the reading that results from several answers. */
export function combine(choices: readonly Choice[]): Reading {
  return choices.map(({ reading }) => reading).reduce(mergeReadings, {});
}

/** Lists the next readings: the exclusive ones, and one with all dominant answers, or else one for each other answer. */
function extend(
  made: readonly Choice[],
  ambiguities: readonly Ambiguity[],
): readonly (readonly Choice[])[] {
  const answered = new Set(made.map(({ ambiguity }) => ambiguity.question));
  const open = ambiguities
    .filter(({ question, kind }) => kind !== 'unlikely' && !answered.has(question))
    .flatMap(listChoices);
  const dominant = open.filter(isDominant);
  const select = (kind: Ambiguity['kind']) =>
    open.filter(({ ambiguity }) => ambiguity.kind === kind);
  const exclusive = made.length === 0 ? select('exclusive').map((choice) => [choice]) : [];
  if (dominant.length > 0) return [...exclusive, [...made, ...dominant]];
  return [...exclusive, ...select('independent').map((choice) => [...made, choice])];
}

function listChoices(ambiguity: Ambiguity): readonly Choice[] {
  const { alternatives, kind } = ambiguity;
  const answers = kind === 'independent' ? alternatives : alternatives.slice(0, 1);
  return answers.map((answer) => ({ ...answer, ambiguity }));
}

function isDominant({ ambiguity }: Choice): boolean {
  return ambiguity.kind === 'dominant';
}

function identify({ ambiguity, condition }: Choice): string {
  return `${ambiguity.question} ${condition}`;
}

/** Bisects answers that together change the verdict, so that the user is asked a question that matters. */
async function findDecisiveChoice<Result>(
  choices: readonly Choice[],
  trialOfAll: Trial<Result> | null,
  valid: Validity,
  check: (choices: readonly Choice[]) => Promise<Trial<Result> | null>,
): Promise<Disagreement<Result>> {
  let trial = trialOfAll;
  let differing = choices.length;
  // Only dominant answers are added several at a time.
  let agreeing = choices.findLastIndex((choice) => !isDominant(choice)) + 1;
  while (differing - agreeing > 1 && trial?.valid !== 'unknown') {
    const middle = (agreeing + differing) >> 1;
    const next = await check(choices.slice(0, middle));
    if (next === null) break;
    if (next.valid === valid) {
      agreeing = middle;
    } else {
      differing = middle;
      trial = next;
    }
  }
  return { kind: 'disagreement', choice: choices[differing - 1] as Choice, trial };
}
