// Compares what a service answers after its faults with what it answers in a twin: the same steps, with a
// pause for each fault. That shows state which no read returns, such as the counter behind the next number.
//
// Twins have other seeds and other pauses, and one is restarted while it is empty. What differs between them
// is generated, or depends on time or on a position in a log.
import type { Masks } from '../observations/answers.ts';
import { type ScriptedRequest, type Step, listWrites } from '../../core/api/script.ts';
import type { Transcript } from '../observations/transcript.ts';
import { type Divergence, compareRuns, findUnsteadyWrite, listCompared } from './compare-runs.ts';
import type { Controls } from './controls.ts';
import {
  type Finding,
  Narrator,
  declareKeepingRead,
  describeDifference,
  isWhole,
  nameFault,
} from './finding.ts';
import {
  keepEssential,
  listStepsBefore,
  removeRequests,
  shrinkSteps,
  splitAtFirstFault,
  toPause,
} from './steps.ts';

/** By how much each twin stretches its pauses. All must agree, so more of them rule out more chance. */
const pauseFactors = [1, 1.5, 0.5, 1, 2];
const agedTwin = 1;
/** On real nodes, the first twins do not wait out a slow restart. Most runs need no further one. */
const hastyTwins = 2;
const maxHastyPauseMs = 2000;
/** The twins that a difference must survive before it is shrunk. */
const screeningTwins = 3;
/** The runs with faults that must agree in the end. */
const faultyRuns = 4;
/** Each costs a search of dozens of runs. */
const maxSearches = 3;
/** Without its guesses, a run may have other numbers, and therefore other guesses. */
const maxRunsWithoutGuesses = 2;

export type TwinExamination =
  /** `lacksGuesses` if requests were left out, because they would name other objects in the twin. */
  | { readonly kind: 'same'; readonly lacksGuesses?: boolean }
  /** `write` is the operation that has ruled the comparison out, unless a twin has failed. */
  | { readonly kind: 'incomparable'; readonly write: string | undefined }
  | { readonly kind: 'finding'; readonly finding: Finding }
  /** All twins agree on another answer, but the run's own has not recurred, or a gap in a sequence may explain it. */
  | {
      readonly kind: 'unexplained' | 'gap';
      readonly operation: string;
      readonly field: string;
    };

/** The run has diverged from its twins only after one of these requests, which is then no evidence. */
interface Guessed {
  readonly kind: 'guessed';
  readonly requests: readonly ScriptedRequest[];
}

/** Whether a request has followed a fault. The reads that a step repeats after its own fault are compared there. */
export function hasLaterRequest(transcript: Transcript): boolean {
  const [, later] = splitAtFirstFault(transcript);
  return later.some((step) => listCompared(step).length > 0);
}

/** If renumbered objects give some requests another meaning in the twin, the run is repeated without those. */
export async function examineTwin(
  transcript: Transcript,
  controls: Controls,
): Promise<TwinExamination> {
  let run: Transcript | undefined = transcript;
  for (let turn = 0; run !== undefined; turn++) {
    const result = await examineRun(run, controls);
    if (result.kind === 'same') return { ...result, lacksGuesses: turn > 0 };
    if (result.kind !== 'guessed') return result;
    if (turn === maxRunsWithoutGuesses) break;
    run = await controls.run(removeRequests(run.steps, result.requests));
  }
  return { kind: 'incomparable', write: undefined };
}

async function examineRun(
  transcript: Transcript,
  controls: Controls,
): Promise<TwinExamination | Guessed> {
  const twins: Transcript[] = [];
  let { masks } = controls;
  let otherwise: TwinExamination = { kind: 'same' };
  /** Adds twins for as long as a divergence survives them. */
  const screen = async (count: number): Promise<Divergence | TwinExamination | Guessed> => {
    for (;;) {
      const compared = twins.length === 0 ? undefined : compareRuns([transcript], twins, masks);
      if (compared === 'incomparable') return explainIncomparable([transcript, ...twins]);
      const open = compared?.divergences;
      const [found] = open ?? [];
      const { guesses = [] } = compared ?? {};
      const outcome =
        guesses.length > 0 ? ({ kind: 'guessed', requests: guesses } as const) : found;
      if (open !== undefined && (found === undefined || twins.length >= count))
        return outcome ?? otherwise;
      const repeated =
        open === undefined || controls.isSimulated ? transcript : focusOn(open, transcript);
      const twin = await runTwin(repeated, twins.length, controls);
      if (twin === undefined) return outcome ?? explainIncomparable([transcript, ...twins]);
      twins.push(twin);
    }
  };
  for (let searches = 0; ;) {
    const wanted = await screen(screeningTwins);
    if ('kind' in wanted) return wanted;
    const { request, field } = wanted;
    const place = { operation: request.operation, field };
    // No experiment tells a sequence with a gap from a count that is too high. The other answers may show more.
    if (wanted.mayHaveSkipped) {
      otherwise = { kind: 'gap', ...place };
      masks = leaveOut(wanted, masks);
      continue;
    }
    const unexplained = { kind: 'unexplained', ...place } as const;
    if (searches++ === maxSearches) return unexplained;
    controls.suspect(describeDifference(request.operation, field));
    const result = await confirm({ transcript, twins, wanted, masks }, controls);
    if (typeof result === 'object') return { kind: 'finding', finding: result };
    if (result === 'gap') otherwise = { kind: result, ...place };
    if (result !== 'absent') masks = leaveOut(wanted, masks);
    else if (isSame(await screen(pauseFactors.length), wanted)) return unexplained;
  }
}

function explainIncomparable(runs: readonly [Transcript, ...Transcript[]]): TwinExamination {
  return { kind: 'incomparable', write: findUnsteadyWrite(runs)?.operation };
}

/** Leaves out the reads that have agreed with every twin, and the steps after the last divergence. */
function focusOn(open: readonly Divergence[], transcript: Transcript): Transcript {
  const operations = new Set(open.map(({ request }) => request.operation));
  const last = transcript.steps.findLastIndex((step) => open.some((each) => each.step === step));
  const steps = transcript.steps.slice(0, last + 1).map((step) => {
    if (step.kind !== 'compare') return step;
    return { ...step, reads: step.reads.filter(({ operation }) => operations.has(operation)) };
  });
  return { ...transcript, steps };
}

function isSame(
  found: Divergence | TwinExamination | Guessed | undefined,
  { request, field }: Divergence,
): found is Divergence {
  if (found === undefined || 'kind' in found) return false;
  return found.request.id === request.id && found.field === field;
}

function leaveOut({ request: { operation }, field }: Divergence, masks: Masks): Masks {
  const { processes = [], ignored = [] } = masks;
  return isWhole(field)
    ? { ...masks, processes: [...processes, { operations: [operation], fields: [] }] }
    : { ...masks, ignored: [...ignored, `${operation} ${field}`] };
}

function runTwin(
  faulty: Transcript,
  turn: number,
  controls: Controls,
): Promise<Transcript | undefined> {
  const fault = faulty.steps.findLast(
    (step) => step.kind === 'compare' && faulty.faults.has(step.id),
  );
  const age: Step[] =
    turn === agedTwin && fault?.kind === 'compare'
      ? [{ kind: 'survey', id: 0, reads: [], fault: fault.fault }]
      : [];
  const steps = faulty.steps.flatMap((step): Step | Step[] => {
    if (step.kind === 'survey') return [];
    if (step.kind !== 'compare') return step;
    const pause = toPause(step, faulty, pauseFactors[turn]);
    const maxMs = turn < hastyTwins && !controls.isSimulated ? maxHastyPauseMs : Infinity;
    return [
      { ...step, fault: undefined, pausesMs: [] },
      { ...pause, durationMs: Math.min(pause.durationMs, maxMs) },
    ];
  });
  return controls.run([...age, ...steps], { seedOffset: 1 + turn });
}

interface Suspicion {
  readonly transcript: Transcript;
  /** The twins of the whole run, which know its noise. */
  readonly twins: readonly Transcript[];
  readonly wanted: Divergence;
  readonly masks: Masks;
}

/**
 * Resolves with `process` if the divergence needs no write before the fault, and with `absent` if it does not recur.
 * Resolves with `gap` if even its shrunk steps have a number that may name a renumbered object.
 */
async function confirm(
  { transcript, twins, wanted, masks }: Suspicion,
  controls: Controls,
): Promise<Finding | 'process' | 'absent' | 'gap'> {
  const { request, step } = wanted;
  const last: Step =
    step.kind === 'compare'
      ? { kind: 'compare', id: step.id, reads: [request], pausesMs: [] }
      : step;
  const compare = async (prefix: readonly Step[], runs: number, twinCount: number) => {
    const first = prefix.some(({ kind }) => kind === 'compare')
      ? await controls.run([...prefix, last])
      : undefined;
    if (first === undefined) return undefined;
    const faulty: [Transcript, ...Transcript[]] = [first];
    const own: Transcript[] = [];
    let found: Divergence | undefined;
    for (let turn = 0; turn < twinCount; turn++) {
      const twin = await runTwin(first, turn, controls);
      const again =
        turn + 1 < runs ? await controls.run([...prefix, last], { seedOffset: 10 + turn }) : first;
      if (twin === undefined || again === undefined) return undefined;
      own.push(twin);
      faulty.push(again);
      const compared = compareRuns(faulty, own, masks, twins);
      found = compared === 'incomparable' ? undefined : compared.divergences[0];
      if (!isSame(found, wanted)) return undefined;
    }
    return found && { first, found };
  };
  const whole = listStepsBefore(transcript, step.id);
  const essential = keepEssential(whole, transcript);
  // A refused write or a read may have had an effect.
  const all = (await compare(essential, 2, 1)) === undefined ? whole : essential;
  if (all === whole && (await compare(whole, 2, 1)) === undefined) return 'absent';
  const prefix = await shrinkSteps(all, {
    needed: [request],
    isEnough: async (steps) => (await compare(steps, 1, 1)) !== undefined,
    maxTests: controls.isSimulated ? 60 : 6,
    isOverdue: controls.startShrinking(),
  });
  // Without a write before it, a fault can have changed only the process.
  const lastFault = prefix.findLastIndex(({ kind }) => kind === 'compare');
  if (listWrites(prefix.slice(0, lastFault)).length === 0) return 'process';
  const shown = await compare(prefix, faultyRuns, pauseFactors.length);
  if (shown === undefined) return 'absent';
  return shown.found.mayFollowGuess ? 'gap' : describe(shown.first, shown.found);
}

function describe(transcript: Transcript, found: Divergence): Finding {
  const { steps } = transcript;
  const { request, step, field, before, after, answers } = found;
  const narrator = new Narrator(transcript, [request]);
  const text = narrator.formatRequest(request);
  const change = narrator.formatDifference(
    { field, before: after, after: before },
    'is %, but % without it',
  );
  const operation = listWrites(steps).at(-1)?.operation ?? '';
  return {
    summary: `${nameFault(steps)} changed the later answer of ${text}: ${change}`,
    operation,
    field,
    steps,
    requests: [...narrator.listSteps(), ...(step.kind === 'write' ? [] : [text])],
    commands: [
      ...narrator.listCommands(),
      ...(step.kind === 'write' ? [] : [narrator.formatCommand(request)]),
      narrator.formatAnswer('without the fault', answers[0]),
      narrator.formatAnswer('with the fault', answers[1]),
    ],
    declaration: declareKeepingRead(request.operation, field, operation),
  };
}
