/*
 * Checks that the client understands the responses of a service. If it does not, candidate lines are
 * tried on the running cluster, and only one that works is proposed.
 */
import type { Outcome } from '../../core/history/event.ts';
import {
  type Sample,
  listAbsentRules,
  listOkRules,
  listSharedFieldRules,
  mayMeanAbsence,
  statesSuccess,
} from './candidates.ts';
import { formatOutcome } from './format-outcome.ts';
import { type Change, type TryCheck } from './try-check.ts';
import { type RoundTrip, marker } from './first-write.ts';
import { adviseOnDroppedWrites } from './other-nodes.ts';
import { containsNumber, isAlike, listAnswers, isRefusal, parseResponse } from './responses.ts';
import {
  type Attempt,
  type Trial,
  invokeOnce,
  listExchanges,
  readMissing,
  readUntil,
} from './trial.ts';

/** A response that the client does not understand. */
interface Mismatch extends Pick<TryCheck, 'did' | 'came' | 'expected'> {
  readonly attempts: readonly Attempt[];
  readonly candidates: readonly Change[];
  /** Repeats the experiment with a changed client. */
  readonly passes: (changed: Trial) => Promise<boolean>;
  /** What a change that passed has shown. */
  readonly evidence: string;
  /** What to say if none did. */
  readonly otherwise: Pick<TryCheck, 'result' | 'concernsService' | 'next'>;
}

export interface Calibration {
  readonly findings: readonly TryCheck[];
  /** The trial with all proposed changes. */
  readonly trial: Trial;
  /** Whether the client understands enough for the remaining checks. */
  readonly isUsable: boolean;
}

type Check = (trial: Trial, roundTrip: RoundTrip) => Promise<Mismatch | null> | Mismatch | null;

const settleMs = 2000;
const repetitions = 6;
/** Its digits differ in number from those of the marker. */
const otherValue = 86;
const noLine = 'dtest found no line to propose';

/** Runs the checks in order, each with the changes that the earlier ones found. */
export async function calibrate(given: Trial, roundTrip: RoundTrip): Promise<Calibration> {
  const findings: TryCheck[] = [];
  let trial: Trial = { ...given, settleMs };
  const checks: readonly Check[] = [checkValue, checkAcknowledgment, checkAbsence, checkFollowers];
  for (const check of checks) {
    const mismatch = await check(trial, roundTrip);
    if (mismatch === null) continue;
    const { did, came, expected, attempts, evidence, otherwise } = mismatch;
    const facts = { did, came, expected, exchanges: listExchanges(attempts) };
    const repair = await findRepair(trial, mismatch);
    if (repair !== null) {
      findings.push({ ...facts, result: 'wrong', next: evidence, change: repair.change });
      trial = { ...repair.trial, settleMs };
      continue;
    }
    findings.push({ ...facts, ...otherwise });
    if (otherwise.concernsService !== true) return { findings, trial, isUsable: false };
    if (check === checkAbsence) trial = { ...trial, readsAbsentKeys: false };
  }
  return { findings, trial: { ...trial, settleMs: given.settleMs }, isUsable: true };
}

async function findRepair(trial: Trial, { candidates, passes }: Mismatch) {
  for (const change of candidates) {
    const changed = await trial.amend(change);
    if (changed !== null && (await passes({ ...changed, settleMs })))
      return { change, trial: changed };
  }
  return null;
}

/**
 * Responses may differ between keys, for example by their shard. An experiment resolves with null if
 * the service failed, which says nothing about the client.
 */
async function holdsRepeatedly(experiment: () => Promise<boolean | null>): Promise<boolean> {
  let passed = 0;
  for (let count = 0; count < 2 * repetitions && passed < repetitions; count++) {
    const result = await experiment();
    if (result === false) return false;
    if (result === true) passed++;
  }
  return passed === repetitions;
}

function hasValue(value: number | null): (outcome: Outcome) => boolean {
  return (outcome) => outcome.phase === 'ok' && outcome.value === value;
}

/** Writes another value to another key, and reads it. */
async function repeatRoundTrip(trial: Trial, { write, read }: RoundTrip) {
  const key = trial.highKey();
  const written = await invokeOnce(trial, write.node, { op: 'write', key, value: otherValue });
  const returned = await readUntil(trial, [read.node], key, hasValue(otherValue));
  return { written, returned, isReturned: hasValue(otherValue)(returned) };
}

function checkValue(_: Trial, roundTrip: RoundTrip): Mismatch | null {
  const { write, read } = roundTrip;
  if (hasValue(marker)(read.outcome)) return null;
  const response = parseResponse(read.outcome);
  const found = response === undefined ? [] : listAnswers(response, marker);
  // A request without the key returns all keys, of which a missing one is left out.
  const listsAll =
    read.outcome.raw?.request.includes(String(roundTrip.key)) === false &&
    found.some((each) => each.includes('{key}'));
  const answers = listsAll
    ? found.filter((each) => each.includes('{key}')).map((each) => `${each}?`)
    : found;
  const path = answers.find((each) => each !== '' && !each.startsWith('/'));
  return {
    did: `write ${marker}, then read`,
    came: `read → ${formatOutcome(read.outcome)}`,
    expected: String(marker),
    attempts: [write, read],
    candidates: answers.map((answer) => ({ op: 'read', answer })),
    passes: (changed) =>
      holdsRepeatedly(async () => {
        const { returned, isReturned } = await repeatRoundTrip(changed, roundTrip);
        const isOtherValue = returned.phase === 'ok' && returned.value !== null;
        return isOtherValue || containsNumber(returned, otherValue) ? isReturned : null;
      }),
    evidence: 'dtest tried the proposed `read`, and it returned the value that was written',
    otherwise: {
      result: 'wrong',
      next: `the response contains ${marker}${path === undefined ? '' : ` at \`${path}\``}, but the client does not return that number. ${noLine}`,
    },
  };
}

function toSamples(outcome: Outcome, reference: Outcome): readonly Sample[] {
  const response = parseResponse(outcome);
  return response === undefined ? [] : [{ response, reference: parseResponse(reference) }];
}

async function writeThrough(trial: Trial, node: Attempt['node']) {
  const key = trial.highKey();
  const outcome = await invokeOnce(trial, node, { op: 'write', key, value: marker });
  return { node, outcome, key };
}

async function isReadBack(trial: Trial, key: RoundTrip['key']): Promise<boolean> {
  const isWritten = hasValue(marker);
  return isWritten(await readUntil(trial, trial.clientNodes, key, isWritten));
}

/** Writes a new key twice. Resolves with the second outcome, or with null if that write is not read back. */
async function overwrite(trial: Trial, { write, read }: RoundTrip): Promise<Outcome | null> {
  const { key } = await writeThrough(trial, write.node);
  const outcome = await invokeOnce(trial, write.node, { op: 'write', key, value: otherValue });
  const isWritten = hasValue(otherValue);
  return isWritten(await readUntil(trial, [read.node], key, isWritten)) ? outcome : null;
}

/** Lists the conditions for these acknowledgments of first writes, then for those of overwrites too. */
async function listWriteChanges(
  trial: Trial,
  roundTrip: RoundTrip,
  samples: readonly Sample[],
): Promise<readonly Change[]> {
  const second = await overwrite(trial, roundTrip);
  const overwrites = second === null ? [] : toSamples(second, roundTrip.read.outcome);
  const shared = overwrites.length === 0 ? [] : listSharedFieldRules([...samples, ...overwrites]);
  return [...listOkRules(samples), ...shared].map((condition) => ({ op: 'write', condition }));
}

/** Whether a client acknowledges first writes and overwrites that take effect, and no write that does not. */
async function understandsWrites(trial: Trial, roundTrip: RoundTrip): Promise<boolean> {
  const acceptsFirstWrite = async (): Promise<boolean | null> => {
    const { written, isReturned } = await repeatRoundTrip(trial, roundTrip);
    const isOk = written.phase === 'ok';
    return isOk || isReturned ? isOk && isReturned : null;
  };
  if (!(await holdsRepeatedly(acceptsFirstWrite))) return false;
  const second = await overwrite(trial, roundTrip);
  if (second !== null && second.phase !== 'ok') return false;
  for (const node of trial.clientNodes.filter((each) => each !== roundTrip.write.node)) {
    const { outcome, key } = await writeThrough(trial, node);
    if (outcome.phase === 'ok' && !(await isReadBack(trial, key))) return false;
  }
  return true;
}

async function checkAcknowledgment(trial: Trial, roundTrip: RoundTrip): Promise<Mismatch | null> {
  const { write, read } = roundTrip;
  if (write.outcome.phase === 'ok' || parseResponse(write.outcome) === undefined) return null;
  const others = trial.clientNodes.filter((node) => node !== write.node);
  // The first response may have the index 1, which looks like a status.
  const second = await repeatRoundTrip(trial, roundTrip);
  const later = second.isReturned ? second.written : write.outcome;
  const samples = [...toSamples(later, read.outcome)];
  // A response that also follows a write without effect is no acknowledgment.
  const dropped: Attempt[] = [];
  for (const node of others) {
    const { outcome, key } = await writeThrough(trial, node);
    const own = toSamples(outcome, read.outcome);
    const isSame = isAlike(outcome, later);
    if (!isSame && !own.some(statesSuccess)) continue;
    if (await isReadBack(trial, key)) samples.push(...own);
    else if (isSame) dropped.push({ node, outcome });
  }
  // If the client understands later responses, a condition that describes them would change nothing.
  const canPropose = dropped.length === 0 && later.phase !== 'ok';
  return {
    did: `write ${marker}`,
    came: `a response that the client does not count as a success, although a read then returned the value`,
    expected: 'ok',
    attempts: [write, read, ...dropped],
    candidates: canPropose ? await listWriteChanges(trial, roundTrip, samples) : [],
    passes: (changed) => understandsWrites(changed, roundTrip),
    evidence:
      'dtest tried the proposed `write`, and it succeeded. A run will take this response as the promise that the write has taken effect',
    otherwise: {
      result: 'wrong',
      next:
        dropped.length > 0
          ? adviseOnDroppedWrites(
              trial,
              dropped.map(({ node }) => node),
            )
          : `${noLine}, and does not know what this response means. Only if it promises that the write has taken effect, describe it with an \`ok\` condition`,
    },
  };
}

async function checkAbsence(trial: Trial, { key, read }: RoundTrip): Promise<Mismatch | null> {
  const { node } = read;
  const outcome = await readMissing(trial, node);
  if (hasValue(null)(outcome)) return null;
  const samples = [...toSamples(outcome, read.outcome)];
  // Only a node that returns the written key shows how it reports a missing one.
  for (const each of samples.length === 0 ? [] : await readThroughEach(trial, key)) {
    if (hasValue(marker)(each.outcome))
      samples.push(...toSamples(await readMissing(trial, each.node), each.outcome));
  }
  // A node that lacks the written key may say so, but its refusal must not count as that.
  const isFaithful = (each: Attempt): boolean =>
    each.node === node
      ? hasValue(marker)(each.outcome)
      : !hasValue(null)(each.outcome) ||
        toSamples(each.outcome, read.outcome).every(mayMeanAbsence);
  const adviceOnFailure = isRefusal(outcome)
    ? `${noLine}. The node refused the read, which says nothing about the key`
    : `${noLine}, so such a read counts as failed. Only if the service never responds like this for a key that has a value, describe it with an \`absent\` condition: \`read: { request: '…', absent: { status: …, body: … } }\``;
  const consequence =
    outcome.phase === 'ok'
      ? `the client must return null for a key without a value. ${noLine}`
      : adviceOnFailure;
  return {
    did: 'read a key that was never written',
    came: formatOutcome(outcome),
    expected: 'null',
    attempts: [{ node, outcome }],
    candidates: listAbsentRules(samples).map((condition) => ({ op: 'read', condition })),
    passes: async (changed) =>
      (await holdsRepeatedly(async () => {
        const missing = await readMissing(changed, node);
        if (missing.phase === 'ok') return missing.value === null;
        return toSamples(missing, read.outcome).some(mayMeanAbsence) ? false : null;
      })) && (await readThroughEach(changed, key)).every(isFaithful),
    evidence:
      'dtest tried the proposed `read`: a missing key had no value, and a written key had its value',
    otherwise: { result: 'wrong', concernsService: outcome.phase !== 'ok', next: consequence },
  };
}

function readThroughEach(trial: Trial, key: RoundTrip['key']): Promise<readonly Attempt[]> {
  const isSettled = (outcome: Outcome): boolean =>
    outcome.phase !== 'ok' || outcome.value === marker;
  return Promise.all(
    trial.clientNodes.map(async (node) => ({
      node,
      outcome: await readUntil(trial, [node], key, isSettled),
    })),
  );
}

/** Finds a node whose refusal of a write has a success status, and differs from an acknowledgment. */
async function checkFollowers(trial: Trial, roundTrip: RoundTrip): Promise<Mismatch | null> {
  const { write, read } = roundTrip;
  for (const node of trial.clientNodes.filter((each) => each !== write.node)) {
    const { outcome, key } = await writeThrough(trial, node);
    const response = parseResponse(outcome);
    if (outcome.phase !== 'ok' || response === undefined || isAlike(outcome, write.outcome))
      continue;
    if (await isReadBack(trial, key)) continue;
    return {
      did: `write ${marker} through ${node.id}, then read`,
      came: `the client counts the response of ${node.id} as a success, but no node returned the value within ${settleMs / 1000} s`,
      expected: 'a refusal, or the value',
      attempts: [write, { node, outcome }],
      candidates: await listWriteChanges(trial, roundTrip, toSamples(write.outcome, read.outcome)),
      passes: async (changed) =>
        (await writeThrough(changed, node)).outcome.phase !== 'ok' &&
        (await understandsWrites(changed, roundTrip)),
      evidence: `dtest tried the proposed \`write\`: it succeeded through ${write.node.id}, and not through ${node.id}`,
      otherwise: {
        result: 'wrong',
        next: 'dtest does not know what this response means. If it is a refusal, describe it with a `fail` condition',
      },
    };
  }
  return null;
}
