// Compares what a service answers after its faults with what it answers in a twin: the same steps, with a
// pause for each fault. That shows state which no read returns, such as the counter behind the next number.
//
// Twins have other seeds and other pauses, and one is restarted while it is empty. What differs between them
// is generated, or depends on time or on a position in a log.
import { type Masks, learnNoise, listDifferences, listValues } from '../observations/answers.ts';
import { parseTime } from '../../checkers/noise.ts';
import { type ApiAnswer, isUnavailable } from '../../core/api/description.ts';
import { type ScriptedRequest, type Step, listWrites } from '../../core/api/script.ts';
import type { Json } from '../../core/json.ts';
import { type Difference, type Transcript, listReferences } from '../observations/transcript.ts';
import type { Controls } from './controls.ts';
import {
  type Finding,
  Narrator,
  declareKeepingRead,
  describeDifference,
  isWhole,
  nameFault,
} from './finding.ts';
import { findRenumbered, hasSkippedAhead } from './skipped-numbers.ts';
import { keepEssential, listStepsBefore, shrinkSteps, toPause } from './steps.ts';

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

interface Divergence extends Difference {
  readonly request: ScriptedRequest;
  readonly step: Step;
  readonly answers: readonly [ofTwin: ApiAnswer, afterFault: ApiAnswer];
}

interface Comparison {
  readonly divergences: readonly Divergence[];
  /** The first number that has skipped ahead. Later requests then name other objects, and are not compared. */
  readonly gap?: Readonly<Record<'operation' | 'field', string>> | undefined;
}

export type TwinExamination =
  | { readonly kind: 'same'; readonly gap: Comparison['gap'] }
  /** `write` is the operation that has ruled the comparison out, unless a twin has failed. */
  | { readonly kind: 'incomparable'; readonly write: string | undefined }
  | { readonly kind: 'finding'; readonly finding: Finding }
  /** All twins agree on another answer, but the run's own has not recurred. */
  | { readonly kind: 'unexplained'; readonly operation: string; readonly field: string };

/** Whether a request has followed a fault. The reads that a step repeats after its own fault are compared there. */
export function hasLaterRequest({ steps, faults }: Transcript): boolean {
  const firstFault = steps.findIndex(({ kind, id }) => kind === 'compare' && faults.has(id));
  return (
    firstFault >= 0 && steps.slice(firstFault + 1).some((step) => listRequests(step).length > 0)
  );
}

function listRequests(step: Step): readonly ScriptedRequest[] {
  return step.kind === 'compare' ? step.reads : listWrites([step]);
}

export async function examineTwin(
  transcript: Transcript,
  controls: Controls,
): Promise<TwinExamination> {
  const twins: Transcript[] = [];
  let { masks } = controls;
  let gap: Comparison['gap'];
  /** Adds twins for as long as a divergence survives them. */
  const screen = async (count: number): Promise<Divergence | 'same' | 'incomparable'> => {
    for (;;) {
      const compared = twins.length === 0 ? undefined : compareRuns([transcript], twins, masks);
      if (compared === 'incomparable') return compared;
      gap = compared?.gap;
      const open = compared?.divergences;
      const [found] = open ?? [];
      if (open !== undefined && (found === undefined || twins.length >= count))
        return found ?? 'same';
      const repeated =
        open === undefined || controls.isSimulated ? transcript : focusOn(open, transcript);
      const twin = await runTwin(repeated, twins.length, controls);
      if (twin === undefined) return found ?? 'incomparable';
      twins.push(twin);
    }
  };
  for (let searches = 0; ; searches++) {
    const wanted = await screen(screeningTwins);
    if (wanted === 'same') return { kind: wanted, gap };
    if (wanted === 'incomparable') {
      const runs = [transcript, ...twins];
      const write = listWrites(transcript.steps).find((each) =>
        isUnsteady(listAnswers(runs, each)),
      );
      return { kind: wanted, write: write?.operation };
    }
    const { request, field } = wanted;
    const unexplained = { kind: 'unexplained', operation: request.operation, field } as const;
    if (searches === maxSearches) return unexplained;
    controls.suspect(describeDifference(request.operation, field));
    const result = await confirm({ transcript, twins, wanted, masks }, controls);
    if (typeof result === 'object') return { kind: 'finding', finding: result };
    if (result === 'process') masks = leaveOut(wanted, masks);
    else if (isSame(await screen(pauseFactors.length), wanted)) return unexplained;
  }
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
  found: Divergence | string | undefined,
  { request, field }: Divergence,
): found is Divergence {
  return typeof found === 'object' && found.request.id === request.id && found.field === field;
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

/** Lists the answers after a fault in which the faulty runs agree, the twins agree, and the two differ. */
function compareRuns(
  faulty: readonly [Transcript, ...Transcript[]],
  twins: readonly Transcript[],
  known: Masks,
  others: readonly Transcript[] = [],
): Comparison | 'incomparable' {
  const [{ steps, faults }] = faulty;
  const firstFault = steps.findIndex(({ kind, id }) => kind === 'compare' && faults.has(id));
  const entries = steps.flatMap((step, at) =>
    listRequests(step).map((request) => ({ step, request, isLater: at > firstFault })),
  );
  const groups = entries.map(({ request, isLater }) =>
    (isLater ? [faulty, twins] : [[...faulty, ...twins]]).map((runs) => ({
      operation: request.operation,
      answers: listAnswers(runs, request),
    })),
  );
  // After a write that went another way by chance, or got no answer, the states may differ.
  const end = entries.findIndex(
    ({ step }, at) =>
      step.kind === 'write' && groups[at]?.some(({ answers }) => isUnsteady(answers)),
  );
  const comparable = end < 0 ? entries : entries.slice(0, end);
  const earlier = others.length === 0 ? [] : listRepetitions(others);
  const masks = {
    ...known,
    noises: [learnNoise([...groups.slice(0, comparable.length).flat(), ...earlier])],
  };
  const { at: renumberedAt = Infinity, gap } = locateRenumbering(faulty[0], twins[0]) ?? {};
  const divergences: Divergence[] = [];
  let hasCompared = false;
  for (const [at, { step, request, isLater }] of comparable.entries()) {
    if (!isLater) continue;
    const { operation } = request;
    const [expected] = listAnswers(twins, request);
    const [actual] = listAnswers(faulty, request);
    if (expected === undefined || actual === undefined || [expected, actual].some(isUnavailable))
      continue;
    hasCompared = true;
    const differences = listDifferences(operation, [expected, actual], masks).filter(
      ({ before, after }) => [before, after].some((value) => parseTime(value).length === 0),
    );
    const listEarlier = (field: string): Json[] =>
      comparable
        .slice(0, at)
        .filter((each) => each.request.operation === operation)
        .flatMap((each) => listAnswers(twins.slice(0, 1), each.request))
        .flatMap((answer) => listValues(answer, field));
    const skipped = differences.find((each) => hasSkippedAhead(each, listEarlier(each.field)));
    if (skipped !== undefined) return { divergences, gap: { operation, field: skipped.field } };
    const [found] = differences;
    if (found === undefined) continue;
    if (at > renumberedAt) return { divergences, gap };
    divergences.push({ ...found, request, step, answers: [expected, actual] });
  }
  return hasCompared ? { divergences } : 'incomparable';
}

/** Finds the first request that has returned a higher identifier than in the twin, if a later one refers to that. */
function locateRenumbering(
  faulty: Transcript,
  twin: Transcript | undefined,
): { readonly at: number; readonly gap: Comparison['gap'] } | undefined {
  const requests = faulty.steps.flatMap(listRequests);
  const references = requests.flatMap(({ args }) => listReferences(args));
  const byOrigin = Map.groupBy(references, ({ $from: [id] }) => id);
  for (const [at, { id, operation }] of requests.entries()) {
    const found = twin && findRenumbered(byOrigin.get(id) ?? [], faulty, twin);
    if (found !== undefined) return { at, gap: { operation, field: String(found.$from.at(-1)) } };
  }
  return undefined;
}

function listAnswers(runs: readonly Transcript[], { id }: ScriptedRequest): ApiAnswer[] {
  return runs.flatMap(({ exchanges }) => exchanges.get(id)?.answers ?? []);
}

function isUnsteady(answers: readonly ApiAnswer[]): boolean {
  return answers.some((each) => isUnavailable(each) || each.status !== answers[0]?.status);
}

/** Lists the answers of runs with the same steps, by request. */
function listRepetitions(runs: readonly Transcript[]) {
  const requests = (runs[0]?.steps ?? []).flatMap(listRequests);
  return requests.map((each) => ({ operation: each.operation, answers: listAnswers(runs, each) }));
}

interface Suspicion {
  readonly transcript: Transcript;
  /** The twins of the whole run, which know its noise. */
  readonly twins: readonly Transcript[];
  readonly wanted: Divergence;
  readonly masks: Masks;
}

/** Resolves with `process` if the divergence needs no write before the fault, and with `absent` if it does not recur. */
async function confirm(
  { transcript, twins, wanted, masks }: Suspicion,
  controls: Controls,
): Promise<Finding | 'process' | 'absent'> {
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
  return shown === undefined ? 'absent' : describe(shown.first, shown.found);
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
