// Simplifies and shrinks the steps that lead to a difference.
import { isAccepted } from '../../core/api/description.ts';
import {
  type CompareStep,
  type PauseStep,
  type ScriptedFault,
  type ScriptedRequest,
  type Step,
  getFault,
  listWrites,
} from '../../core/api/script.ts';
import { type Transcript, listReferences } from '../observations/transcript.ts';
import { ddmin } from '../../runner/shrink/ddmin.ts';

/** The steps before one of them. */
export function listStepsBefore({ steps }: Transcript, id: number): readonly Step[] {
  return steps.slice(
    0,
    steps.findIndex((step) => step.id === id),
  );
}

/** Lists the requests of a step, apart from those of a survey and the reads after a crash. */
export function listRequests(step: Step): readonly ScriptedRequest[] {
  if (step.kind === 'compare') return step.reads;
  return step.kind === 'lookup' ? [step] : listWrites([step]);
}

/** The step with the first fault belongs to the first part, because its transcript has the answers before that fault. */
export function splitAtFirstFault({
  steps,
  faults,
}: Pick<Transcript, 'steps' | 'faults'>): [before: Step[], after: Step[]] {
  const at = steps.findIndex(({ kind, id }) => kind === 'compare' && faults.has(id));
  const end = at < 0 ? steps.length : at + 1;
  return [steps.slice(0, end), steps.slice(end)];
}

/** Removes some requests, and the writes that refer to their answers. */
export function removeRequests(
  steps: readonly Step[],
  requests: readonly ScriptedRequest[],
): Step[] {
  const ids = new Set(requests.map(({ id }) => id));
  const isKept = ({ id }: Pick<Step, 'id'>): boolean => !ids.has(id);
  return removeOrphans(steps.filter(isKept)).map((step) =>
    step.kind === 'compare' ? { ...step, reads: step.reads.filter(isKept) } : step,
  );
}

/** Leaves out what should not matter: the survey, the reads, and the writes that were not accepted. */
export function keepEssential(steps: readonly Step[], transcript: Transcript): Step[] {
  return steps.flatMap((step): Step | [] => {
    if (step.kind === 'survey') return [];
    if (step.kind === 'write' || step.kind === 'lookup')
      return isAccepted(transcript.exchanges.get(step.id)?.answers[0]) ? step : [];
    if (step.kind === 'pause') return step;
    return step.fault === undefined ? toPause(step, transcript) : { ...step, reads: [] };
  });
}

/** Returns a pause that lasts as long as a step did. */
export function toPause({ id }: Step, { durationsMs }: Transcript, factor = 1): PauseStep {
  return { kind: 'pause', id, durationMs: Math.ceil(factor * (durationsMs.get(id) ?? 0)) };
}

/** A service may promise to survive each of these faults, and then also survives those before it. */
const restartsByHarm = ['stop', 'kill', 'power'];

/** Lists milder forms of the fault of the last step, the mildest first, if it is the only fault. */
export function listMilderFaults(prefix: readonly Step[], { fault }: CompareStep): ScriptedFault[] {
  if (fault === undefined || prefix.some((step) => getFault(step) !== undefined)) return [];
  const rank = Math.max(0, restartsByHarm.indexOf(fault.kind));
  return restartsByHarm.slice(0, rank).map((kind) => ({ ...fault, kind }));
}

export interface StepSearch {
  /** The requests that follow the steps, whose references must remain. */
  readonly needed: readonly ScriptedRequest[];
  /** Resolves with whether these steps still lead to the difference. */
  readonly isEnough: (steps: readonly Step[]) => Promise<boolean>;
  readonly maxTests: number;
  /** Whether it is too late for another test. Default: never. */
  readonly isOverdue?: () => boolean;
}

/** Removes other objects first, and then whole operations, because a difference seldom needs more than a few. */
export async function shrinkSteps(
  all: readonly Step[],
  { needed, isEnough, maxTests, isOverdue = () => false }: StepSearch,
): Promise<readonly Step[]> {
  let best = all;
  const rejected = new Set<string>();
  let tests = 0;
  const attempt = async (keeps: (step: Step) => boolean): Promise<boolean> => {
    const steps = keepWithSources(best, keeps, needed);
    const key = steps.map(({ id }) => id).join();
    if (steps.length === best.length) return true;
    if (rejected.has(key)) return false;
    if (tests++ < maxTests && !isOverdue() && (await isEnough(steps))) {
      best = steps;
      return true;
    }
    rejected.add(key);
    return false;
  };
  const related = new Set(keepRelated(all, needed));
  if (listWrites([...related]).length > 0)
    await attempt((step) => related.has(step) || !('args' in step));
  const getKind = (step: Step): string => (step.kind === 'write' ? step.operation : step.kind);
  await ddmin([...new Set(best.map(getKind))], (kinds) =>
    attempt((step) => kinds.includes(getKind(step))),
  );
  await ddmin(best, (steps) => attempt((step) => steps.includes(step)));
  return best;
}

/** Keeps the writes that name the same objects as some reads, by the identifiers that the service gave them. */
export function keepRelated(steps: readonly Step[], reads: readonly ScriptedRequest[]): Step[] {
  const objects = new Set(reads.flatMap(listSources));
  const isRelated = (step: Step): boolean =>
    step.kind === 'write' && listSources(step).some((id) => objects.has(id));
  for (const step of steps) if (isRelated(step)) objects.add(step.id);
  return keepWithSources(steps, (step) => isRelated(step) || step === steps.at(-1), reads);
}

function listSources({ args }: ScriptedRequest): number[] {
  return listReferences(args).map(({ $from: [id] }) => id);
}

/** Keeps some steps, and the writes to whose answers they or the needed requests refer. */
function keepWithSources(
  steps: readonly Step[],
  keeps: (step: Step) => boolean,
  needed: readonly ScriptedRequest[],
): Step[] {
  const sources = new Set(needed.flatMap(listSources));
  const kept: Step[] = [];
  for (const step of steps.toReversed()) {
    if (!keeps(step) && !sources.has(step.id)) continue;
    kept.push(step);
    const requests = step.kind === 'lookup' ? [step] : listWrites([step]);
    for (const id of requests.flatMap(listSources)) sources.add(id);
  }
  return kept.reverse();
}

/** Removes the writes that refer to a missing one. */
export function removeOrphans(steps: readonly Step[]): Step[] {
  const kept: Step[] = [];
  for (const step of steps) if (!('args' in step) || hasSources(step, kept)) kept.push(step);
  return kept;
}

function hasSources(request: ScriptedRequest, steps: readonly Step[]): boolean {
  return listSources(request).every((id) => steps.some((step) => step.id === id));
}
