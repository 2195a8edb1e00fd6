// Compares the answers of runs with faults with those of their twins, request by request.
import { parseTime } from '../../checkers/noise.ts';
import { type ApiAnswer, isUnavailable } from '../../core/api/description.ts';
import { type ScriptedRequest, type Step, listWrites } from '../../core/api/script.ts';
import {
  type Masks,
  type Repetition,
  learnNoise,
  listDifferences,
} from '../observations/answers.ts';
import type { Difference, Transcript } from '../observations/transcript.ts';
import { Renumbering } from './renumbering.ts';
import { listRequests, splitAtFirstFault } from './steps.ts';

type Runs = readonly [Transcript, ...Transcript[]];
type Answers = readonly [ofTwin: ApiAnswer, afterFault: ApiAnswer];

export interface Divergence extends Difference {
  readonly request: ScriptedRequest;
  readonly step: Step;
  readonly answers: Answers;
  /** Whether it is a number that looks like a sequence with a gap, but that is not known to be an identifier. */
  readonly mayHaveSkipped: boolean;
  /** Whether its request or an earlier one has a number that may name another object in the twin. */
  readonly mayFollowGuess: boolean;
}

interface Comparison {
  readonly divergences: readonly Divergence[];
  /** The requests that may name other objects in the twin. Empty unless the runs part only after the first of them. */
  readonly guesses: readonly ScriptedRequest[];
}

/** Lists the requests of a step whose answers must equal those of a twin. */
export function listCompared(step: Step): readonly ScriptedRequest[] {
  return step.kind === 'lookup' ? [] : listRequests(step);
}

/**
 * Lists the answers after a fault in which the faulty runs agree, the twins agree, and the two differ. `others` are
 * repetitions of other steps, which only show noise.
 */
export function compareRuns(
  faulty: Runs,
  twins: readonly Transcript[],
  known: Masks,
  others: readonly Transcript[] = [],
): Comparison | 'incomparable' {
  const [run] = faulty;
  const [twin] = twins;
  if (twin === undefined) return 'incomparable';
  const later = new Set(splitAtFirstFault(run)[1]);
  const entries = run.steps.flatMap((step) =>
    listCompared(step).map((request) => {
      const groups = later.has(step) ? [faulty, twins] : [[...faulty, ...twins]];
      return { step, request, repetitions: groups.map((runs) => getRepetition(runs, request)) };
    }),
  );
  // After a write that went another way by chance, or got no answer, the states may differ.
  const unsteady = entries.find(
    ({ step, repetitions }) => step.kind === 'write' && repetitions.some(isUnsteady),
  );
  const comparable = unsteady === undefined ? entries : entries.slice(0, entries.indexOf(unsteady));
  const ofOthers = (others[0]?.steps ?? [])
    .flatMap(listCompared)
    .map((request) => getRepetition(others, request));
  const noise = learnNoise([...comparable.flatMap(({ repetitions }) => repetitions), ...ofOthers]);
  const masks = { ...known, noises: [noise] };
  const renumbering = new Renumbering(run, twin);
  const [possibleGuess] = renumbering.listPossibleGuesses();
  const divergences: Divergence[] = [];
  let hasCompared = false;
  for (const { step, request } of comparable.filter((each) => later.has(each.step))) {
    const [expected] = getRepetition(twins, request).answers;
    const [actual] = getRepetition(faulty, request).answers;
    if (expected === undefined || actual === undefined || [expected, actual].some(isUnavailable))
      continue;
    hasCompared = true;
    const answers = [expected, actual] as const;
    const found = findDifference(request, answers, masks, renumbering);
    if (found === undefined) continue;
    const mayHaveSkipped = renumbering.mayHaveSkipped(request, found);
    const mayFollowGuess = possibleGuess !== undefined && possibleGuess.id <= request.id;
    divergences.push({ ...found, request, step, answers, mayHaveSkipped, mayFollowGuess });
  }
  const parting = (divergences[0] ?? unsteady)?.request;
  const guesses = renumbering.listGuesses();
  if (parting !== undefined && guesses.some(({ id }) => id <= parting.id))
    return { divergences, guesses };
  return hasCompared ? { divergences, guesses: [] } : 'incomparable';
}

/** Items of a list are paired by their likeness, so the answers are compared again without their renumbered fields. */
function findDifference(
  request: ScriptedRequest,
  answers: Answers,
  masks: Masks,
  renumbering: Renumbering,
): Difference | undefined {
  const { operation } = request;
  const differences = listDifferences(operation, answers, masks).filter(({ before, after }) =>
    [before, after].some((value) => parseTime(value).length === 0),
  );
  const renumbered = differences.filter((each) => renumbering.explains(request, each));
  if (renumbered.length === 0) return differences[0];
  const fields = renumbered.map(({ field }) => field);
  const processes = [...(masks.processes ?? []), { operations: [], fields }];
  return findDifference(request, answers, { ...masks, processes }, renumbering);
}

/** Finds the first write that has had no answer in one of the runs, or different statuses. */
export function findUnsteadyWrite(runs: Runs): ScriptedRequest | undefined {
  return listWrites(runs[0].steps).find((each) => isUnsteady(getRepetition(runs, each)));
}

function getRepetition(
  runs: readonly Transcript[],
  { id, operation }: ScriptedRequest,
): Repetition {
  return { operation, answers: runs.flatMap(({ exchanges }) => exchanges.get(id)?.answers ?? []) };
}

function isUnsteady({ answers }: Repetition): boolean {
  return answers.some((each) => isUnavailable(each) || each.status !== answers[0]?.status);
}
