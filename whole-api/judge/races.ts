// Decides the races of a run. Each suspicion is shrunk and repeated on new processes.
import type { Race, RaceRequest } from '../../core/api/script.ts';
import type { JsonObject } from '../../core/json.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import { type RecordEntry, createUntried } from '../../core/verdict/obligations.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { count, plural } from '../../reports/format.ts';
import type { Controls } from './controls.ts';
import { shrinkSteps } from './steps.ts';
import { listReferences } from '../observations/transcript.ts';
import { type Note, isViolation, nameRule } from '../races/outcomes.ts';
import {
  type RaceRecord,
  type RaceRepetition,
  type RaceSearch,
  type Suspicion,
  type Witness,
  getRaces,
} from '../races/record.ts';
import { RaceStory, declareAccepted, describeSuspicion } from './race-story.ts';

const checker = 'api';
/** Each costs a few control runs, and on real nodes the time to settle. */
const maxExamined = { simulated: 4, real: 2 };
const maxShrinkTests = { simulated: 6, real: 2 };

/** So few requests are easy to read, and nearly always needed. */
const maxShortPrefix = 2;

const noteTexts: Readonly<Record<Note, string>> = {
  refused: 'refused a request without an effect',
  partial: 'answered with a partial state',
  converged: 'left reads that converged later',
  deletedTwice: 'let two deletions succeed',
  accepted: 'had an outcome that `accept` lists',
};

/** Resolves with undefined if no suspicion remains. */
export async function examineSearch(
  { suspicions, problem }: RaceSearch,
  controls: Controls,
): Promise<Verdict | undefined> {
  const { violations = [], doubts = [] } = Object.groupBy(suspicions, ({ outcome }) =>
    isViolation(outcome) ? 'violations' : 'doubts',
  );
  const limit = maxExamined[controls.isSimulated ? 'simulated' : 'real'];
  const verdicts: Verdict[] = [];
  for (const [at, suspicion] of [...violations, ...doubts].entries()) {
    // Only a violation can make a doubt worse.
    if (verdicts.length > 0 && !isViolation(suspicion.outcome)) break;
    if (at >= limit && verdicts.length > 0) break;
    if (isViolation(suspicion.outcome)) controls.suspect(describeSuspicion(suspicion));
    const verdict = await confirm(suspicion, controls);
    if (verdict !== undefined) verdicts.push(verdict);
  }
  const failures = verdicts.filter(({ valid }) => valid === 'invalid');
  const [first] = failures.length > 0 ? failures : verdicts;
  if (first === undefined && problem !== undefined)
    return { checker, valid: 'unknown', summary: `during the races, ${problem}` };
  if (first === undefined || failures.length <= 1) return first;
  return { checker, valid: 'invalid', summary: first.summary, parts: failures };
}

async function confirm(suspicion: Suspicion, controls: Controls): Promise<Verdict | undefined> {
  const { race } = suspicion;
  controls.problem = undefined;
  const mayShrink = isViolation(suspicion.outcome) && race.prefix.length > maxShortPrefix;
  const shrunk = mayShrink ? await shrink(race, controls) : race;
  let repetition = await repeat(shrunk, controls);
  // Shrinking may have turned it into noise.
  if (repetition?.kind !== 'confirmed' && shrunk !== race)
    repetition = await repeat(race, controls);
  if (repetition?.kind === 'confirmed')
    return judgeWitness(repetition.witness, suspicion.hasOtherPairs, controls);
  if (repetition?.kind === 'explained' || (repetition?.kind === 'unusable' && !repetition.isSteady))
    return undefined;
  if (controls.wasStopped()) return doubtStopped(suspicion);
  const seen = `${describeSuspicion(suspicion)}, but ${describeMiss(repetition, controls.problem)}`;
  return createDoubt(seen, declareAccepted(suspicion));
}

export function doubtStopped(suspicion: Suspicion): Verdict {
  const seen = `${describeSuspicion(suspicion)}, but the run was stopped before that was confirmed`;
  return createDoubt(seen, declareAccepted(suspicion));
}

function describeMiss(repetition: RaceRepetition | undefined, problem = 'it did not race'): string {
  if (repetition?.kind === 'unconfirmed')
    return `it did so in only ${count(repetition.hits)} of ${plural(repetition.attempts, 'attempt')} on a new process`;
  return `a control run failed: ${repetition?.kind === 'unusable' ? repetition.reason : problem}`;
}

async function repeat(race: Race, controls: Controls): Promise<RaceRepetition | undefined> {
  const execution = await controls.execute({ ...controls.toScript([]), race });
  const record = execution && getRaces(execution);
  return record?.kind === 'search' || record?.kind === 'skipped' ? undefined : record;
}

/** Removes what the prefix does not need. The reads of a removed write's object go with it. */
async function shrink(race: Race, controls: Controls): Promise<Race> {
  let best = race;
  await shrinkSteps(race.prefix, {
    needed: race.pair,
    maxTests: maxShrinkTests[controls.isSimulated ? 'simulated' : 'real'],
    async isEnough(steps) {
      const prefix = steps as readonly RaceRequest[];
      const ids = new Set([...prefix, ...race.pair].map(({ id }) => id));
      const reads = race.reads.filter(({ args }) =>
        listReferences(args).every(({ $from: [id] }) => ids.has(id)),
      );
      const repetition = await repeat({ ...race, prefix, reads, isBrief: true }, controls);
      if (repetition?.kind !== 'confirmed') return false;
      const { witness } = repetition;
      if (nameRule(race, witness.outcome) !== race.rule) return false;
      best = { ...race, prefix, reads, schedule: witness.race.schedule };
      return true;
    },
  });
  return best;
}

/** Judges a run whose plan has listed a race. That run has made its own controls. */
export function judgeRepetition(repetition: RaceRepetition, controls: Controls): Verdict {
  if (repetition.kind === 'confirmed') return judgeWitness(repetition.witness, false, controls);
  if (repetition.kind === 'unusable') {
    const summary = `the saved race could not be repeated, because ${repetition.reason}`;
    return { checker, valid: 'unknown', summary, details: { reservations: [summary] } };
  }
  const attempts = plural(repetition.attempts, 'attempt');
  if (repetition.kind === 'explained' || repetition.hits === 0)
    return { checker, valid: 'valid', summary: `the saved race did no harm in ${attempts}` };
  const summary = `the saved race did harm in ${count(repetition.hits)} of ${attempts}, which is too few to rule out noise`;
  return { checker, valid: 'unknown', summary, details: { isUnconfirmed: true } };
}

function judgeWitness(witness: Witness, hasOtherPairs: boolean, controls: Controls): Verdict {
  const { race, outcome, lateOperation } = witness;
  const story = new RaceStory(witness);
  const summary = story.summarize();
  const declaration = declareAccepted({ race, outcome, hasOtherPairs });
  if (lateOperation !== undefined)
    return createDoubt(
      `${summary}, but ${lateOperation} goes on working after its answer`,
      declaration,
    );
  if (!isViolation(outcome)) return createDoubt(summary, declaration);
  const rule = nameRule(race, outcome);
  const script = { ...controls.toScript([]), race: { ...race, rule } };
  return attachEvidence(
    { checker, valid: 'invalid', summary },
    {
      kind: 'script',
      rule,
      site: { anomaly: 'race' },
      reproduction: story.reproduce(declaration),
      script: JSON.parse(JSON.stringify(script)) as JsonObject,
    },
  );
}

function createDoubt(seen: string, declaration: string): Verdict {
  const summary = `${seen}; if that is intended, add to \`api\`: ${declaration}`;
  return { checker, valid: 'unknown', summary, details: { isUnconfirmed: true } };
}

/** Returns a clause on the races of a run that has passed, or undefined if it had none. */
export function summarizeSearch({
  pairs,
  attempts,
  notes,
  suspicions,
}: RaceSearch): string | undefined {
  if (pairs === 0) return undefined;
  const harmless = [...notes].map(([note, times]) => `${count(times)} ${noteTexts[note]}`);
  if (suspicions.length > 0)
    harmless.push(
      `${count(suspicions.length)} differed only for a while, or as a serial order may`,
    );
  const remark = harmless.length === 0 ? '' : ` (${harmless.join(', ')})`;
  return `${plural(pairs, 'pair')} of requests did no harm in ${plural(attempts, 'race')}${remark}`;
}

/** Races are an extra that dtest adds by itself, so a run can pass without them. */
export function listRaceEntries(races: RaceRecord | undefined): RecordEntry[] {
  const name = 'races between two requests';
  if (races?.kind === 'skipped') return [createUntried(name, races.reason, 'declaration')];
  if (races?.kind !== 'search') return [];
  if (races.pairs > 0) return [{ kind: 'declaration', name, isRequired: false, exercised: 1 }];
  const reason = 'no pair outside `accept` gave the same statuses again on new objects';
  return [createUntried(name, reason, 'declaration')];
}
