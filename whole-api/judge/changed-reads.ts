// Examines the reads whose answers differed across a fault or on a replica. Such a difference is a
// violation if it recurs on new processes, needs a write, and is absent if a pause replaces the fault.
import { isWithin } from '../observations/answers.ts';
import { type CompareStep, type Step, listWrites } from '../../core/api/script.ts';
import { listGeneratedParts } from '../../core/secrets/generated.ts';
import type { Difference, ObservedDifference, Transcript } from '../observations/transcript.ts';
import type { Controls } from './controls.ts';
import { type Finding, Narrator, declareKeepingRead, isWhole, nameFault } from './finding.ts';
import {
  keepEssential,
  keepRelated,
  listMilderFaults,
  listStepsBefore,
  removeOrphans,
  shrinkSteps,
  toPause,
} from './steps.ts';

export interface ReadExamination {
  readonly findings: readonly Finding[];
  /** The differences that neither recurred nor were explained. */
  readonly unexplained: readonly ObservedDifference[];
}

/** Each costs a search of dozens of runs. */
const maxFindings = 2;
const maxSearches = 5;
/** While shrinking, a difference need not last as long. */
const shrinkSettleMs = 500;
const realCheckSettleMs = 2000;

/** Steps that end in the comparison of some reads. */
interface Case {
  readonly prefix: readonly Step[];
  readonly last: CompareStep;
  readonly seedOffset: number;
}

/** Ways to repeat a step, the simplest first. */
interface Cases {
  /** It has only the writes to the objects that are read. */
  readonly focused?: Case | undefined;
  /** The first has every accepted write at its time. */
  readonly others: readonly [Case, ...Case[]];
}

export async function examineReads(
  transcript: Transcript,
  controls: Controls,
): Promise<ReadExamination> {
  const findings: Finding[] = [];
  const unexplained: ObservedDifference[] = [];
  /** The differences that need no further search, wherever they appear. */
  const settled: ObservedDifference[] = [];
  const isOpen = (one: ObservedDifference): boolean =>
    !settled.some((other) => isAlike(one, other));
  let searches = 0;
  for (const [id, seen] of Map.groupBy(transcript.differences, ({ stepId }) => stepId)) {
    const last = transcript.steps.find((step) => step.id === id) as CompareStep;
    let open: readonly ObservedDifference[] = seen.filter(isOpen);
    for (let isFirst = true; open.length > 0 && findings.length < maxFindings; isFirst = false) {
      const cases = listCases(transcript, withReads(last, open), findings);
      if (isFirst) open = await removeExplained(open, cases.others[0], controls);
      if (searches >= maxSearches) break;
      const recurred =
        (await findRecurrence(open, cases, controls)) ??
        (await findOtherField(open, { transcript, last, findings }, controls));
      if (recurred === undefined) break;
      searches++;
      const [found, wanted] = recurred;
      const result = await confirm(found, wanted, controls);
      if (result === 'unexplained') unexplained.push(wanted);
      else if (typeof result === 'object') {
        findings.push(result.finding);
        settled.push(...result.changes);
      }
      // Time may explain a difference in one round, and a bug may cause the same one in the next.
      if (result !== 'timed') settled.push(wanted);
      open = open.filter((each) => isOpen(each) && !isAlike(each, wanted));
    }
    unexplained.push(...open);
  }
  return { findings, unexplained };
}

function isAlike(one: ObservedDifference, other: ObservedDifference): boolean {
  return (
    one.read.operation === other.read.operation &&
    one.field === other.field &&
    one.across === other.across
  );
}

interface Findings {
  readonly transcript: Transcript;
  readonly last: CompareStep;
  readonly findings: readonly Finding[];
}

/** One operation may have two bugs. A value that the steps of a finding leave alone has another cause. */
async function findOtherField(
  open: readonly ObservedDifference[],
  { transcript, last, findings: [finding] }: Findings,
  controls: Controls,
): Promise<readonly [Case, ObservedDifference] | undefined> {
  const getName = (field = ''): string | undefined => field.split('.').at(-1);
  const named = open.filter(
    ({ field, before }) =>
      !isWhole(field) && typeof before !== 'object' && getName(field) !== getName(finding?.field),
  );
  if (finding === undefined || named.length === 0) return undefined;
  const known = await controls.run([...finding.steps.slice(0, -1), withReads(last, named)], {
    settleMs: shrinkSettleMs,
  });
  const others = named.filter((one) => known?.differences.every((other) => !isAlike(one, other)));
  return findRecurrence(others, listCases(transcript, last, []), controls);
}

/** After a finding, its last write is left out, so that only another cause recurs. */
function listCases(transcript: Transcript, last: CompareStep, findings: readonly Finding[]): Cases {
  const isKnown = (step: Step): boolean =>
    step.kind === 'write' && findings.some(({ operation }) => operation === step.operation);
  // A write without an answer may take effect at any time.
  const isSilent = ({ kind, id }: Step): boolean =>
    kind === 'write' && transcript.exchanges.get(id)?.answers[0]?.status === 0;
  const whole = removeOrphans(
    listStepsBefore(transcript, last.id).filter((step) => !isKnown(step) && !isSilent(step)),
  );
  const essential = keepEssential(whole, transcript);
  const calm = essential.map((step) =>
    step.kind === 'compare' ? toPause(step, transcript) : step,
  );
  const toCase = (prefix: readonly Step[], seedOffset = 0): Case => ({ prefix, last, seedOffset });
  if (findings.length > 0) return { others: [toCase(calm)] };
  // What a power loss destroys depends on the seed, and so does what a replica receives at once.
  const isTimed =
    last.fault?.kind === 'power' ||
    transcript.differences.some(({ across }) => across === 'replica');
  const again = isTimed ? [toCase(calm, 1), toCase(calm, 2)] : [];
  // Other writes take time, and may hide it, as a compaction does that sends a replica the whole state.
  const related = keepRelated(calm, last.reads);
  const focused = listWrites(related).length > 0 ? toCase(related) : undefined;
  return { focused, others: [toCase(calm), ...again, toCase(essential), toCase(whole)] };
}

function withReads(last: CompareStep, differences: readonly ObservedDifference[]): CompareStep {
  return {
    ...last,
    reads: last.reads.filter((read) => differences.some((each) => each.read.id === read.id)),
  };
}

function isSame(one: ObservedDifference, other: ObservedDifference): boolean {
  return one.read.id === other.read.id && one.field === other.field && one.across === other.across;
}

async function findRecurrence(
  open: readonly ObservedDifference[],
  { focused, others }: Cases,
  controls: Controls,
): Promise<readonly [Case, ObservedDifference] | undefined> {
  if (open.length === 0) return undefined;
  for (const each of focused === undefined ? others : [focused, ...others]) {
    const { differences = [] } =
      (await controls.run([...each.prefix, withReads(each.last, open)], {
        ...each,
        settleMs: shrinkSettleMs,
      })) ?? {};
    const recurring = open.filter((one) => differences.some((other) => isSame(one, other)));
    // A single value says more than a list that has changed, and a field more than a whole answer.
    const single = recurring.filter(({ before }) => typeof before !== 'object').sort(byClarity);
    const wanted = single.find(({ field }) => !isWhole(field)) ?? single[0] ?? recurring[0];
    if (wanted !== undefined) return [{ ...each, last: withReads(each.last, [wanted]) }, wanted];
  }
  return undefined;
}

/** A count says more than a hash that covers it, and an outer field is easier to read than a nested one. */
function byClarity(one: Difference, other: Difference): number {
  const isOpaque = ({ before }: Difference): number =>
    Number(typeof before === 'string' && listGeneratedParts(before).length > 0);
  const getDepth = ({ field }: Difference): number => field.split('.').length;
  return isOpaque(one) - isOpaque(other) || getDepth(one) - getDepth(other);
}

/** Pauses in place of the fault, for as long and then longer, and leaves out what changes then too. */
async function removeExplained(
  open: readonly ObservedDifference[],
  { prefix, last, seedOffset }: Case,
  controls: Controls,
): Promise<readonly ObservedDifference[]> {
  const hasNumber = open.some((each) => !Number.isNaN(measureChange(each)));
  const virtualMs = hasNumber ? [5000, 65_000] : [5000];
  const longerMs = controls.isSimulated ? virtualMs : [2000];
  // Replicas are read at the same time, so only a random answer or a fast count can explain them.
  const isOfFault = open.some(({ across }) => across === 'fault');
  const durationMs = Math.max(0, ...open.map(({ elapsedMs }) => elapsedMs));
  const pausesMs = isOfFault ? [durationMs, ...longerMs] : [shrinkSettleMs];
  const paused = { ...withReads(last, open), fault: undefined, pausesMs };
  const { differences = [] } = (await controls.run([...prefix, paused], { seedOffset })) ?? {};
  return open.filter(
    (one) => !differences.some((other) => other.read.id === one.read.id && explains(other, one)),
  );
}

/** Time explains a number only if it moves it the same way. A lifetime that a restart renews goes the other way. */
function explains(ofPause: ObservedDifference, seen: ObservedDifference): boolean {
  const [moved, change] = [measureChange(ofPause), measureChange(seen)];
  if (ofPause.field === seen.field && !Number.isNaN(moved + change))
    return moved * change > 0 && Math.abs(change) <= 2 * Math.abs(moved);
  // The longest pause only shows slow counts. Too much else expires in it.
  const isShort = typeof ofPause.across === 'object' && ofPause.across.pause < 2;
  return isShort && (isWithin(seen.field, ofPause.field) || isWithin(ofPause.field, seen.field));
}

function measureChange({ field, before, after }: Difference): number {
  const toNumber = (value: unknown): number =>
    typeof value === 'number' || (typeof value === 'string' && value !== '') ? Number(value) : NaN;
  return field.startsWith('(') ? NaN : toNumber(after) - toNumber(before);
}

/** A pause has the effect of a `timed` difference too. */
type Refutation = 'timed' | 'unexplained';

interface Confirmed {
  readonly finding: Finding;
  /** Everything that its steps change in its read, which has the same cause. */
  readonly changes: readonly ObservedDifference[];
}

/**
 * Shrinks a case that has recurred, and checks the result, with the mildest fault first. Shrinking may turn it
 * into noise, so the case itself is the fallback. Resolves with `process` if it needs no write.
 */
async function confirm(
  found: Case,
  wanted: ObservedDifference,
  controls: Controls,
): Promise<Confirmed | Refutation | 'process'> {
  const shrunk = await shrinkCase(found, wanted, controls);
  if (listWrites(shrunk.prefix).length === 0) return 'process';
  const survived: string[] = [];
  const addSurvived = ({ finding, changes }: Confirmed): Confirmed => ({
    finding: { ...finding, survived },
    changes,
  });
  for (const fault of wanted.across === 'fault'
    ? listMilderFaults(shrunk.prefix, shrunk.last)
    : []) {
    const milder = { ...shrunk, last: { ...shrunk.last, fault } };
    controls.problem = undefined;
    const result = await checkCase(milder, wanted, controls);
    if (typeof result === 'object') return addSurvived(result);
    if (!controls.hasProblem()) survived.push(fault.kind);
  }
  const ofShrunk = await checkCase(shrunk, wanted, controls);
  if (typeof ofShrunk === 'object') return addSurvived(ofShrunk);
  const ofFound = await checkCase(found, wanted, controls);
  return ofFound === 'unexplained' ? ofShrunk : ofFound;
}

async function checkCase(
  each: Case,
  wanted: ObservedDifference,
  controls: Controls,
): Promise<Confirmed | Refutation> {
  // The run itself has shown that it lasts, which would take long to repeat in real time.
  const settleMs = controls.isSimulated ? undefined : realCheckSettleMs;
  const transcript = await controls.run([...each.prefix, each.last], { ...each, settleMs });
  const seen = transcript?.differences.find((other) => isSame(wanted, other));
  if (transcript === undefined || seen === undefined) return 'unexplained';
  controls.problem = undefined;
  if ((await removeExplained([seen], each, controls)).length === 0) return 'timed';
  if (controls.hasProblem()) return 'unexplained';
  return { finding: describe(transcript, seen), changes: transcript.differences };
}

async function shrinkCase(
  found: Case,
  wanted: ObservedDifference,
  controls: Controls,
): Promise<Case> {
  const { seedOffset } = found;
  const shows = async (steps: readonly Step[]): Promise<boolean> => {
    const transcript = await controls.run(steps, { seedOffset, settleMs: shrinkSettleMs });
    return transcript?.differences.some((other) => isSame(wanted, other)) === true;
  };
  const withoutFault = { ...found.last, fault: undefined };
  const isSpare =
    wanted.across === 'replica' &&
    found.last.fault !== undefined &&
    (await shows([...found.prefix, withoutFault]));
  const last = isSpare ? withoutFault : found.last;
  // Without a last pause, the fault would meet work that is still going on.
  const quiet: Step = {
    kind: 'pause',
    id: 0,
    durationMs: controls.isSimulated && wanted.across === 'fault' ? 1200 : 300,
  };
  const prefix = await shrinkSteps(found.prefix, {
    needed: last.reads,
    isEnough: (steps) => shows([...steps, quiet, last]),
    maxTests: controls.isSimulated ? 100 : 12,
    isOverdue: controls.startShrinking(),
  });
  return { prefix: [...prefix, quiet], last, seedOffset };
}

function describe(transcript: Transcript, seen: ObservedDifference): Finding {
  const { steps } = transcript;
  const {
    read,
    field,
    across,
    answers: [before, after],
    nodes: [writer, other],
  } = seen;
  const narrator = new Narrator(transcript, [read]);
  const request = narrator.formatRequest(read);
  const isReplica = across === 'replica';
  const change = narrator.formatDifference(
    seen,
    isReplica ? `is % on ${writer}, but % on ${other}` : 'was %, and became %',
  );
  const operation = listWrites(steps).at(-1)?.operation ?? '';
  return {
    summary: `${isReplica ? 'replicas differ in' : `${nameFault(steps)} changed`} the answer of ${request}: ${change}`,
    operation,
    field,
    steps,
    requests: [...narrator.listSteps(), request],
    commands: [
      ...narrator.listCommands(),
      narrator.formatCommand(read),
      narrator.formatAnswer(isReplica ? `on ${writer}` : 'before the fault', before),
      narrator.formatAnswer(isReplica ? `on ${other}` : 'after the fault', after),
    ],
    declaration: declareKeepingRead(read.operation, field, operation),
  };
}
