import { sameData } from '../core/collections/same-data.ts';
import type { Outcome } from '../core/history/event.ts';
import { isError } from '../core/history/reason.ts';
import type { Json } from '../core/json.ts';
import {
  type SmokeProblem,
  type SmokeSession,
  type SmokeTest,
  type VisibilityTest,
  readDeadlineMs,
} from '../core/workload/smoke-test.ts';
import type { Probe } from '../core/workload/workload.ts';
import { createReadVisibility } from './read-visibility.ts';
import {
  describeNoSuccess,
  firstSmokeValue,
  firstVisibilityValue,
  keysIgnored,
  quote,
  required,
  sendUntilOk,
} from './smoke-steps.ts';

type CreateProbe = (key: number, value: number) => Probe;

/** The test itself updates key 0, and never key 1. */
const untouchedKey = 1;
/** Some replicas learn that an update is committed only with the next one, which goes to this key. */
const pushedKey = 2;
const firstVisibilityKey = 3;
const firstReadDeadlineMs = 2000;

/** Derives a smoke test from a probe: a read, an update, and a read that must show it. */
export function fromProbe(createProbe: CreateProbe): SmokeTest {
  const first = createProbe(0, firstSmokeValue);
  return {
    did: `read, ${first.write.op}, then read again`,
    visibility: createVisibility(createProbe),
    async run(session) {
      const unwritten = await checkUnwritten(session, first);
      if (unwritten !== null) return unwritten;
      const sent: Probe[] = [];
      const written = await sendUntilOk(session, () => {
        const attempt = createProbe(0, firstSmokeValue + sent.length);
        sent.push(attempt);
        return attempt.write;
      });
      const probe = sent.at(-1) ?? first;
      if (written === undefined) return describeNoSuccess(probe.write.op);
      const isCertain = session.events.every(({ phase }) => phase !== 'info');
      const after = await readBack(session, probe, createProbe);
      if (after === undefined) return describeUnread(session, probe);
      const what = `a read returned ${quote(after)} instead of ${quote(probe.after)}`;
      if (isUnwritten(probe, after)) return { what, advice: adviceOnMissingValue };
      const alone = sent.map((each) => each.after);
      if (!(isCertain ? sameData(after, probe.after) : holdsOnly(after, alone)))
        return { what, advice: adviceOnWrongValue, isMisread: true };
      const untouched = createProbe(untouchedKey, firstSmokeValue);
      return (
        (await checkOtherKey(session, untouched, after)) ??
        (await checkRejection(session, probe, after))
      );
    },
  };
}

const adviceOnWrongValue =
  'Check that the requests contain the value, and that the read returns it with its type';
const adviceOnMissingValue =
  'Check that the requests contain the key and the value. If the response to the update rejects it, declare that with `fail`';

function isUnwritten({ before }: Probe, result: Json): boolean {
  return before.some((each) => sameData(each, result));
}

function isUnclear(outcome: Outcome): boolean {
  return outcome.phase !== 'ok' && outcome.reason === 'unclear';
}

async function checkUnwritten(session: SmokeSession, probe: Probe): Promise<SmokeProblem | null> {
  let before: Outcome | undefined;
  await session.repeat(async () => {
    before = await session.send(probe.read);
    // Some services answer the read of a missing key with an error.
    return before.phase === 'ok' || (isUnclear(before) && session.usesKeys());
  }, firstReadDeadlineMs);
  if (before?.phase !== 'ok' || isUnwritten(probe, before.value)) return null;
  const advice = 'select the value with `-> field`, or declare this response as `absent`';
  return session.usesKeys()
    ? {
        what: `a key that was never written was read as ${quote(before.value)}`,
        advice: `Make the client return null for an absent key: ${advice}`,
        isMisread: true,
      }
    : {
        what: `an object that dtest had not written was read as ${quote(before.value)}`,
        advice: `If the service has only one object, empty it in \`setup\`. Otherwise ${advice}`,
      };
}

/** Reads until the object has changed. Resolves with the last result, or with undefined if there was none. */
async function readBack(
  session: SmokeSession,
  probe: Probe,
  createProbe: CreateProbe,
): Promise<Json | undefined> {
  let after: Json | undefined;
  await session.repeat(
    async () => {
      if (after !== undefined && session.usesKeys())
        await session.send(createProbe(pushedKey, firstSmokeValue).write);
      const read = await session.send(probe.read);
      if (read.phase === 'ok') after = read.value;
      return after !== undefined && !isUnwritten(probe, after);
    },
    readDeadlineMs,
    required,
  );
  return after;
}

function describeUnread({ events }: SmokeSession, { read }: Probe): SmokeProblem {
  const sinceUpdate = events.slice(events.findLastIndex(({ phase }) => phase === 'ok'));
  if (!sinceUpdate.some(({ reason }) => reason === 'unclear')) return describeNoSuccess(read.op);
  return {
    what: 'the response to a read of a written key was not understood',
    advice: 'Check the request of the read and the field that it selects',
  };
}

/** Finds a system that ignores keys, on which the run would read the value of this test. */
async function checkOtherKey(
  session: SmokeSession,
  untouched: Probe,
  after: Json,
): Promise<SmokeProblem | null> {
  if (!session.usesKeys()) return null;
  const other = await session.send(untouched.read);
  const isShared = other.phase === 'ok' && sameData(other.value, after);
  return isShared ? { ...keysIgnored, isMisread: true } : null;
}

/** Checks that the client notices a rejection, such as a compare-and-set that does not match. */
async function checkRejection(
  session: SmokeSession,
  { rejected, read }: Probe,
  after: Json,
): Promise<SmokeProblem | null> {
  if (rejected === undefined) return null;
  let outcome: Outcome | undefined;
  // The node that served the read may refuse updates, so each node gets its turn.
  await session.repeat(async () => {
    outcome = await session.send(rejected);
    return !isError({ ...outcome, op: rejected.op });
  }, 0);
  if (outcome?.phase !== 'ok') return null;
  const result = await session.send(read);
  // If the operation took effect, the client is right and the run will report the violation.
  if (result.phase !== 'ok' || !sameData(result.value, after)) return null;
  return {
    what: `a ${rejected.op} that does not match counted as a success, but changed nothing`,
    advice: 'Declare that response as a failure with `fail`, or select its result with `-> field`',
    isMisread: true,
  };
}

/** With keys, each update has its own, so that every node must return exactly its result. */
function createVisibility(createProbe: CreateProbe): VisibilityTest {
  const first = createProbe(0, firstSmokeValue);
  let value = firstVisibilityValue;
  let key = firstVisibilityKey;
  const onOneObject = createReadVisibility({
    update: first.write.op,
    read: first.read,
    unused: first.before,
    sendUpdate: (writer) => writer.send(createProbe(0, value++).write),
  });
  return {
    ...onOneObject,
    async sendUpdate(writer, readers) {
      if (writer.usesKeys?.() !== true) return onOneObject.sendUpdate(writer, readers);
      const probe = createProbe(key++, value++);
      if ((await writer.send(probe.write)).phase !== 'ok') return 'refused';
      return {
        isExact: true,
        async push() {
          await writer.send(createProbe(pushedKey, firstSmokeValue).write);
        },
        async lookUp(client) {
          const read = await client.send(probe.read);
          if (read.phase !== 'ok') return 'refused';
          return sameData(read.value, probe.after) ? 'visible' : 'missing';
        },
      };
    },
  };
}

/**
 * Whether a read holds only values that were sent. `alone` has the result that each attempt would give by
 * itself. After an indeterminate update, a read may show any of those, or a list with the elements of
 * several. The increments of a counter are all alike, so a counter only has to be an integer.
 */
function holdsOnly(result: Json, alone: readonly Json[]): boolean {
  if (alone.some((each) => sameData(each, result))) return true;
  if (alone.every((each) => each === 1)) return Number.isInteger(result);
  if (!Array.isArray(result) || !alone.every((each) => Array.isArray(each))) return false;
  const lists = alone as readonly (readonly Json[])[];
  return (result as readonly Json[]).every((element, at) =>
    holdsOnly(
      element,
      lists.flatMap((list) => list.slice(Math.min(at, list.length - 1)).slice(0, 1)),
    ),
  );
}
