import { compose } from '../../checkers/compose.ts';
import { type CheckerGuess, type GuessBasis, guessChecker, guessModel } from './guess-checker.ts';
import { formats } from '../formats/index.ts';
import { type CheckerOptions, checkers } from '../../checkers/index.ts';
import type { ModelEntry } from '../../checkers/models/model.ts';
import { needsRealTime } from '../../checkers/transactions/levels.ts';
import { weakLevels } from '../../checkers/transactions/weak-levels.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import { checkerOptions, modelledCheckers } from './checker-options.ts';
import { dtestJsonl } from '../formats/dtest-jsonl.ts';
import { type WorkloadChecker, checkAsEach } from './workload-checkers.ts';

/**
 * The checkers, model and options that the user selected. The rest is inferred from the history.
 */
export interface CheckerSelection {
  readonly checkers: readonly string[];
  readonly model: ModelEntry | undefined;
  readonly options: CheckerOptions;
  /** The checker of the saved run that recorded the history. If present, nothing is inferred. */
  readonly savedRun?: ChosenChecker;
}

export interface ChosenChecker {
  readonly checker: Checker;
  readonly names: readonly string[];
  readonly model: string | null;
  /** Whether the checker or the model was inferred. */
  readonly guessed: boolean;
  readonly notes: readonly string[];
}

/** The properties of a file that affect the choice of checker. */
export interface HistoryInfo {
  /** The file name, for messages. */
  readonly name: string;
  readonly format: string;
  /** Checker options that come from neighboring files, such as node logs. */
  readonly more?: CheckerOptions;
}

/**
 * Creates the selected checker, or infers one from the operations. Throws `UsageError` if no
 * checker applies, or if a checker rejects its options.
 */
export function chooseChecker(
  flags: CheckerSelection,
  events: GuessBasis,
  about: HistoryInfo,
): ChosenChecker {
  if (flags.savedRun !== undefined) return flags.savedRun;
  const { names, model, guessed, ofWorkloads } = resolveNames(flags, events, about);
  const notes: string[] = [];
  const options = {
    ...about.more,
    ...(lacksRealTime(about) ? excludeRealTime(names, flags.options, about) : {}),
    ...filterOptions(flags, names, notes),
    ...(model === null ? {} : { model: flags.model ?? model }),
  };
  if (model === null && flags.model !== undefined) notes.push(`--model ${describeNoEffect(names)}`);
  const checker = ofWorkloads ? createEach(ofWorkloads, options) : createAll(names, options);
  return { checker, names, model, guessed, notes };
}

function createEach(candidates: readonly WorkloadChecker[], options: CheckerOptions): Checker {
  const made = candidates.map((each) => ({
    ...each,
    checker: create(each.name, { ...each.options, ...options }),
  }));
  const [only, ...others] = made;
  return only === undefined || others.length > 0 ? checkAsEach(made) : only.checker;
}

function createAll(names: readonly string[], options: CheckerOptions): Checker {
  const made = Object.fromEntries(names.map((name) => [name, create(name, options)]));
  const [only, ...others] = Object.values(made);
  return only === undefined || others.length > 0 ? compose(made) : only;
}

function create(name: string, options: CheckerOptions): Checker {
  const entry = lookUp('checker', checkers, name);
  try {
    return entry.create(options);
  } catch (error) {
    throw new UsageError(`${name}: ${messageOf(error)}`);
  }
}

type Names = Pick<ChosenChecker, 'names' | 'model' | 'guessed'> & {
  readonly ofWorkloads?: readonly WorkloadChecker[];
};

function resolveNames(flags: CheckerSelection, events: GuessBasis, about: HistoryInfo): Names {
  const named = flags.model?.name;
  if (flags.checkers.length > 0) {
    const names = [...new Set(flags.checkers)];
    if (!names.some((name) => modelledCheckers.has(name))) {
      return { names, model: null, guessed: false };
    }
    if (named !== undefined) return { names, model: named, guessed: false };
    return { names, model: requireGuess(guessModel(events), about.name).model, guessed: true };
  }
  if (named !== undefined) return { names: ['linearizable'], model: named, guessed: false };
  if (lacksRealTime(about)) {
    const { consistency = 'causal' } = flags.options;
    const isWeak = weakLevels.some((level) => level === consistency);
    return { names: [isWeak ? 'isolation' : 'rw-register'], model: null, guessed: true };
  }
  const guess = requireGuess(guessChecker(events), about.name);
  if (guess.ofWorkloads === undefined)
    return { names: [guess.checker], model: guess.model, guessed: true };
  // Other tools have only the first of them: in Jepsen, `generate` asks for a unique ID.
  const isOwn = about.format === dtestJsonl.name;
  const ofWorkloads = isOwn ? guess.ofWorkloads : guess.ofWorkloads.slice(0, 1);
  return { names: ofWorkloads.map(({ name }) => name), model: null, guessed: true, ofWorkloads };
}

function lacksRealTime({ format }: HistoryInfo): boolean {
  return formats[format]?.lacksRealTime === true;
}

/** The checkers of register transactions that can do without the order of different processes. */
const timelessCheckers = ['isolation', 'rw-register', 'sequential', 'stats'];

/**
 * Returns the default options for a history without real-time order. Throws `UsageError` if a
 * checker or an option depends on that order.
 */
function excludeRealTime(
  names: readonly string[],
  { consistency, assume = [] }: CheckerOptions,
  { name, format }: HistoryInfo,
): CheckerOptions {
  const reject = (what: string, instead: string): never => {
    throw new UsageError(
      `${name}: ${what} needs the real-time order, which the format ${format} does not record; use ${instead}`,
    );
  };
  const checker = names.find((each) => !timelessCheckers.includes(each));
  if (checker !== undefined)
    reject(`the checker ${checker}`, '--consistency LEVEL without --checker or --model');
  if (assume.includes('linearizable-keys')) reject('--assume linearizable-keys', 'sequential-keys');
  const strongest = 'strong-session-serializable';
  if (consistency !== undefined && needsRealTime(consistency))
    reject(`--consistency ${consistency}`, `${strongest} or a weaker level`);
  return {
    lacksRealTime: true,
    ...(names.includes('isolation') ? {} : { consistency: strongest }),
  };
}

function requireGuess(guess: CheckerGuess, about: string) {
  if (guess.kind === 'known') return guess;
  throw new UsageError(`${about}: ${guess.reason}`);
}

/**
 * Drops the options that no selected checker accepts. This adds a note instead of failing, because
 * an option may apply to only some of the files.
 */
function filterOptions(
  { options }: CheckerSelection,
  names: readonly string[],
  notes: string[],
): CheckerOptions {
  const inapplicable = Object.entries(checkerOptions).filter(
    ([, { option, checkers: supported }]) =>
      option in options && !supported.some((name) => names.includes(name)),
  );
  for (const [flag, { checkers: supported }] of inapplicable) {
    notes.push(`--${flag} ${describeNoEffect(names)}: it is for ${supported.join(', ')}`);
  }
  const unused = new Set(inapplicable.map(([, { option }]) => option));
  return Object.fromEntries(Object.entries(options).filter(([option]) => !unused.has(option)));
}

function describeNoEffect(names: readonly string[]): string {
  return `has no effect on ${names.join(', ')}`;
}
