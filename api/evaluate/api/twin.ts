// Compares what a service answers after its faults with what it answers in a twin: the same steps, with a
// pause for each fault. That shows state which no read returns, such as the counter behind the next number.
//
// Twins have other seeds and other pauses, and one is restarted while it is empty. What differs between them
// is generated, or depends on time or on a position in a log.
import { learnNoise, listDifferences } from '../../../checkers/api-answers.ts';
import { parseTime } from '../../../checkers/noise.ts';
import { type ApiAnswer, isUnavailable } from '../../../core/api/description.ts';
import {
  type Difference,
  type ScriptedRequest,
  type Step,
  type Transcript,
  listWrites,
} from '../../../core/api/script.ts';
import type { Controls } from './controls.ts';
import { type Finding, Narrator, declareIntended, nameFault } from './finding.ts';
import { keepEssential, shrinkSteps, toPause } from './steps.ts';

/** By how much each twin stretches its pauses. All must agree, so more of them rule out more chance. */
const pauseFactors = [1, 1.5, 0.5, 1, 2];
const agedTwin = 1;
/** The twins that a difference must survive before it is shrunk. */
const screeningTwins = 3;
/** The runs with faults that must agree in the end. */
const faultyRuns = 4;

interface Divergence extends Difference {
  readonly request: ScriptedRequest;
  readonly step: Step;
}

/** Resolves with `incomparable` if no twin could be compared. */
export async function examineTwin(
  transcript: Transcript,
  controls: Controls,
): Promise<Finding | 'same' | 'incomparable'> {
  const twins: Transcript[] = [];
  let wanted: Divergence | undefined;
  for (let turn = 0; turn < screeningTwins; turn++) {
    const twin = await runTwin(transcript, turn, controls);
    if (twin === undefined) return 'incomparable';
    twins.push(twin);
    const found = findDivergence([transcript], twins, controls);
    if (typeof found === 'string') return found;
    wanted = found;
  }
  return (wanted && (await confirm({ transcript, twins, wanted }, controls))) ?? 'same';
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
    return [{ ...step, fault: undefined, pausesMs: [] }, toPause(step, faulty, pauseFactors[turn])];
  });
  return controls.run([...age, ...steps], { seedOffset: 1 + turn });
}

/** Finds the first answer after a fault in which the faulty runs agree, the twins agree, and the two differ. */
function findDivergence(
  faulty: readonly [Transcript, ...Transcript[]],
  twins: readonly Transcript[],
  controls: Controls,
  others: readonly Transcript[] = [],
): Divergence | 'same' | 'incomparable' {
  const [{ steps, faults }] = faulty;
  const firstFault = steps.findIndex(({ kind, id }) => kind === 'compare' && faults.has(id));
  const entries = steps.flatMap((step, at) => {
    const requests = step.kind === 'compare' ? step.reads : listWrites([step]);
    return requests.map((request) => ({ step, request, isLater: at > firstFault }));
  });
  const listAnswers = (runs: readonly Transcript[], { id }: ScriptedRequest): ApiAnswer[] =>
    runs.flatMap(({ exchanges }) => exchanges.get(id)?.answers ?? []);
  const groups = entries.map(({ request, isLater }) =>
    (isLater ? [faulty, twins] : [[...faulty, ...twins]]).map((runs) => ({
      operation: request.operation,
      answers: listAnswers(runs, request),
    })),
  );
  // After a write that went another way by chance, or got no answer, the states may differ.
  const end = entries.findIndex(
    ({ step }, at) =>
      step.kind === 'write' &&
      groups[at]?.some(({ answers }) =>
        answers.some((each) => isUnavailable(each) || each.status !== answers[0]?.status),
      ),
  );
  const comparable = end < 0 ? entries : entries.slice(0, end);
  const earlier = others.length === 0 ? [] : listRepetitions(others);
  const masks = {
    ...controls.masks,
    noises: [learnNoise([...groups.slice(0, comparable.length).flat(), ...earlier])],
  };
  for (const { step, request } of comparable.filter(({ isLater }) => isLater)) {
    const [expected] = listAnswers(twins, request);
    const [actual] = listAnswers(faulty, request);
    if (expected === undefined || actual === undefined || [expected, actual].some(isUnavailable))
      continue;
    const found = listDifferences(request.operation, [expected, actual], masks).find(
      ({ before, after }) => [before, after].some((value) => parseTime(value).length === 0),
    );
    if (found !== undefined) return { ...found, request, step };
  }
  return comparable.some(({ isLater }) => isLater) ? 'same' : 'incomparable';
}

/** Lists the answers of runs with the same steps, by request. */
function listRepetitions(runs: readonly Transcript[]) {
  const requests = (runs[0]?.steps ?? []).flatMap((step) =>
    step.kind === 'compare' ? step.reads : listWrites([step]),
  );
  return requests.map(({ id, operation }) => ({
    operation,
    answers: runs.flatMap(({ exchanges }) => exchanges.get(id)?.answers ?? []),
  }));
}

interface Suspicion {
  readonly transcript: Transcript;
  /** The twins of the whole run, which know its noise. */
  readonly twins: readonly Transcript[];
  readonly wanted: Divergence;
}

async function confirm(
  { transcript, twins, wanted }: Suspicion,
  controls: Controls,
): Promise<Finding | undefined> {
  const { request, step, field } = wanted;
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
    let found: Divergence | string = 'same';
    for (let turn = 0; turn < twinCount; turn++) {
      const twin = await runTwin(first, turn, controls);
      const again =
        turn + 1 < runs ? await controls.run([...prefix, last], { seedOffset: 10 + turn }) : first;
      if (twin === undefined || again === undefined) return undefined;
      own.push(twin);
      faulty.push(again);
      found = findDivergence(faulty, own, controls, twins);
      if (typeof found === 'string' || found.request.id !== request.id || found.field !== field)
        return undefined;
    }
    return typeof found === 'string' ? undefined : { first, found };
  };
  const all = keepEssential(transcript.steps.slice(0, transcript.steps.indexOf(step)), transcript);
  if ((await compare(all, 2, 1)) === undefined) return undefined;
  const prefix = await shrinkSteps(all, {
    needed: [request],
    isEnough: async (steps) => (await compare(steps, 1, 1)) !== undefined,
    maxTests: controls.isSimulated ? 60 : 6,
  });
  // Without a write before it, a fault can have changed only the process.
  const lastFault = prefix.findLastIndex(({ kind }) => kind === 'compare');
  if (listWrites(prefix.slice(0, lastFault)).length === 0) return undefined;
  const shown = await compare(prefix, faultyRuns, pauseFactors.length);
  return shown && describe(shown.first, shown.found);
}

function describe(transcript: Transcript, found: Divergence): Finding {
  const { steps } = transcript;
  const { request, step, field, before, after } = found;
  const narrator = new Narrator(transcript, [request]);
  const text = narrator.formatRequest(request);
  const change = narrator.formatDifference(
    { field, before: after, after: before },
    'is %, but % without it',
  );
  return {
    summary: `${nameFault(steps)} changed the later answer of ${text}: ${change}`,
    operation: listWrites(steps).at(-1)?.operation ?? '',
    field,
    steps,
    requests: [...narrator.listSteps(), ...(step.kind === 'write' ? [] : [text])],
    declaration: declareIntended(request.operation, field),
  };
}
