import type { Op, OpName, Outcome } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { isError } from '../core/history/reason.ts';
import { type Rng, rngOf } from '../core/math/rng.ts';
import { sameData } from '../core/collections/same-data.ts';
import {
  type SmokeClient,
  type SmokeProblem,
  type SmokeSession,
  type SmokeTest,
  readDeadlineMs,
  writeDeadlineMs,
} from '../core/workload/smoke-test.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { fromProbe } from './probe-smoke-test.ts';
import { createReadVisibility } from './read-visibility.ts';
import { describeNoSuccess, keysIgnored, required } from './smoke-steps.ts';

/** Returns the workload's own smoke test, or derives one from its probe or its generator. */
export function getSmokeTest(workload: Workload, options: WorkloadOptions): SmokeTest {
  if (workload.smokeTest !== undefined) return workload.smokeTest(options);
  const { probe } = workload;
  return probe === undefined ? fromGenerator(workload, options) : fromProbe(probe);
}

/** An operation that the generator does not produce within this many draws is left out. */
const maxDraws = 100;
/** How long an operation is repeated that the object's state may rule out. */
const optionalDeadlineMs = 1000;

/**
 * Sends a read, an update and a read, which the checker must accept, and then every other kind of
 * operation, whose response must be understood. Later results are left to the run: if they are
 * wrong, the system is the more likely cause.
 */
function fromGenerator(workload: Workload, given: WorkloadOptions): SmokeTest {
  // The checker options may describe the objects that the setup creates.
  const keys = workload.setup === undefined ? 1 : given.keys;
  const options = { ...given, keys, opsPerKey: Infinity, readRatio: 0.5, concurrency: 1 };
  const { operations, reads: readNames = ['read'] } = workload;
  const reads = operations.filter((op) => readNames.includes(op));
  const updates = operations.filter((op) => !readNames.includes(op));
  const sendNext = createSender(workload, options);
  const sampleRead = drawOneOf(workload.generator(options), rngOf(1, workload.name), reads)?.draw
    .op;
  return {
    did: `send ${operations.join(', ')}`,
    visibility:
      sampleRead === undefined || updates.length === 0
        ? undefined
        : createReadVisibility({
            update: updates.join(' or '),
            read: sampleRead,
            sendUpdate: (writer) => sendNext(writer, updates),
          }),
    async run(session) {
      const sendOneOf = (kinds: readonly OpName[]) => sendNext(session, kinds);
      const trySending = async (kinds: readonly OpName[]): Promise<boolean> =>
        ((await sendOneOf(kinds))?.phase ?? 'ok') === 'ok';
      const succeeds = (kinds: readonly OpName[], deadlineMs: number): Promise<boolean> =>
        session.repeat(() => trySending(kinds), deadlineMs);
      await succeeds(reads, optionalDeadlineMs);
      // The objects that a setup creates are not independent.
      const unused = keys === 1 ? await readOtherKey(session, sampleRead) : undefined;
      if (!(await session.repeat(() => trySending(updates), writeDeadlineMs, required))) {
        return describeNoSuccess(updates.join(' or '));
      }
      const checked = session.events.filter(
        ({ key }) => unused === undefined || key === sampleRead?.key,
      );
      let problem = describeNoSuccess(reads.join(' or ')) as SmokeProblem | null;
      // Only the latest read is checked, since a replica may lag.
      await session.repeat(
        async () => {
          const read = await sendOneOf(reads);
          if (read !== null && read.phase !== 'ok') return false;
          const events = read === null ? checked : [...checked, ...session.events.slice(-2)];
          problem = await findRejection(workload, options, events);
          return problem === null || read === null;
        },
        readDeadlineMs,
        required,
      );
      problem ??= await findUnclear(session, operations, succeeds);
      if (problem !== null || unused === undefined || sampleRead === undefined) return problem;
      const other = await readOtherKey(session, sampleRead);
      if (other === undefined || sameData(other, unused)) return null;
      const own = await session.send(sampleRead);
      return own.phase === 'ok' && sameData(own.value, other) ? keysIgnored : null;
    },
  };
}

/** Sends a read to the key after its own. Resolves with undefined if it fails, or if a run would use one key. */
async function readOtherKey(
  session: SmokeSession,
  read: Op | undefined,
): Promise<Json | undefined> {
  if (typeof read?.key !== 'number' || !session.usesKeys()) return undefined;
  const outcome = await session.send({ ...read, key: read.key + 1 });
  return outcome.phase === 'ok' ? outcome.value : undefined;
}

function drawOneOf(generator: OpGenerator, rng: Rng, kinds: readonly OpName[]) {
  for (let draws = 0; draws < maxDraws; draws++) {
    const next = generator.next({ timeNs: 0, free: [0], workers: 1, rng });
    if (next.kind === 'op' && kinds.includes(next.draw.op.op)) return next;
  }
  return undefined;
}

/** Creates a function that sends the next generated operation of these kinds, or resolves with null. */
function createSender(
  workload: Workload,
  options: WorkloadOptions,
): (client: SmokeClient, kinds: readonly OpName[]) => Promise<Outcome | null> {
  const rng = rngOf(1, workload.name);
  let generator = workload.generator(options);
  return async (client, kinds) => {
    const next = drawOneOf(generator, rng, kinds);
    if (next === undefined) return null;
    const outcome = await client.send(next.draw.op);
    generator = client.events.slice(-2).reduce((then, event) => then.update(event), next.then);
    return outcome;
  };
}

async function findRejection(
  workload: Workload,
  options: WorkloadOptions,
  events: SmokeSession['events'],
): Promise<SmokeProblem | null> {
  // Such a checker decides by final reads, which only a run has.
  const isEventual = workload.guarantee?.(options).mayHoldLater !== undefined;
  if (isEventual || workload.hasCustomChecker === true) return null;
  const { valid, summary } = await workload.checker(options).check(historyOf(events));
  if (valid !== 'invalid') return null;
  return {
    what: `the checker rejects the first results of a single client: ${summary}`,
    advice:
      'Check that the client returns results in the form that the model expects, and that the object starts in its initial state. If the service is at fault, set `baseline: false`',
  };
}

async function findUnclear(
  session: SmokeSession,
  operations: readonly OpName[],
  succeeds: (kinds: readonly OpName[], deadlineMs: number) => Promise<boolean>,
): Promise<SmokeProblem | null> {
  for (const op of operations) {
    const listResults = () =>
      session.events.filter((event) => event.op === op && event.phase !== 'invoke');
    if (listResults().some((event) => !isError(event))) continue;
    if (await succeeds([op], optionalDeadlineMs)) continue;
    if (listResults().every(({ reason }) => reason === 'unclear')) {
      return {
        what: `no response to ${op} was understood`,
        advice:
          'Check its request and the field that it selects, or describe the response with `ok` or `fail`',
      };
    }
  }
  return null;
}
