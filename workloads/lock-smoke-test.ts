import type { Op, OpEvent } from '../core/history/event.ts';
import { decodeNumber } from '../core/exact-json.ts';
import type { Json } from '../core/json.ts';
import {
  type SmokeClient,
  type SmokeProblem,
  type SmokeSession,
  type SmokeTest,
  type Visibility,
  type VisibilityTest,
  writeDeadlineMs,
} from '../core/workload/smoke-test.ts';
import type { SectionOptions } from './critical-sections.ts';
import { toToken } from './fencing-token.ts';
import { required, describeNoSuccess, quote } from './smoke-steps.ts';

interface LockTestOptions extends SectionOptions {
  readonly renews: boolean;
  readonly hasRival: boolean;
}

const grantedTwice: SmokeProblem = {
  what: 'the lock was granted twice: a second client acquired it within the lease of the first',
  advice:
    'If the requests name an owner, write {client} in its place, because a service may grant a lock to its owner again. If the second response is a refusal, declare it with `fail`. Otherwise the service has a bug, which a run will report',
  mayBeViolation: true,
};

/** Creates a smoke test in which one client passes through a critical section, and another is refused. */
export function createLockTest(
  sections: SectionOptions,
  { renews }: { readonly renews: boolean },
): SmokeTest {
  const steps = [...(sections.isFenced ? ['write'] : []), ...(renews ? ['renew'] : [])];
  return {
    did: ['acquire', 'acquire as another client', ...steps, 'then release'].join(', '),
    leavesNoState: true,
    visibility: createLockVisibility(sections),
    async run(session) {
      let result: SmokeProblem | null = null;
      let hasRival = true;
      // The lease may expire within the section: on a slow machine, or while the rival waits for the lock.
      await session.repeat(
        async () => {
          const attempt = await enterSection(session, { ...sections, renews, hasRival });
          hasRival &&= attempt === 'acquire';
          result = typeof attempt === 'string' ? describeNoSuccess(attempt) : attempt;
          return typeof attempt !== 'string';
        },
        writeDeadlineMs,
        required,
      );
      return result;
    },
  };
}

/** Resolves with the name of an operation that did not succeed, with a wrong result, or with null. */
async function enterSection(
  session: SmokeSession,
  options: LockTestOptions,
): Promise<string | SmokeProblem | null> {
  const { leaseMs, isFenced, renews, hasRival } = options;
  const acquire = createOp('acquire', { leaseMs });
  const granted = await session.send(acquire);
  if (granted.phase !== 'ok') return 'acquire';
  const untilNs = (session.events.at(-2) as OpEvent).timeNs + leaseMs * 1e6;
  let token = toToken(granted.value, options);
  if (
    isFenced &&
    (granted.value === null || typeof granted.value === 'boolean' || Number.isNaN(token))
  ) {
    return {
      what: `acquire returned ${quote(granted.value)}, which is not a fencing token`,
      advice:
        'Select the token with `-> field`, or check only mutual exclusion with --fencing none',
    };
  }
  const rival = hasRival ? await session.sendAsRival(acquire) : undefined;
  if (rival?.phase === 'ok') {
    if (granted.value !== null && rival.value === null) {
      return {
        what: 'acquire of a held lock returned null, which counts as a success',
        advice:
          'Return `false` if the lock is held, or declare that response as a failure with `fail`',
      };
    }
    const isWithinLease = (session.events.at(-1) as OpEvent).timeNs < untilNs;
    await session.sendAsRival(createOp('release', toToken(rival.value, options)));
    await session.send(createOp('release', token));
    return isWithinLease ? grantedTwice : null;
  }
  if (isFenced && (await session.send(createOp('guarded-write', { token }))).phase !== 'ok') {
    return 'guarded-write';
  }
  if (renews) {
    const renewed = await session.send(createOp('renew-lease', { token, leaseMs }));
    if (renewed.phase !== 'ok') return 'renew-lease';
    if (isFenced && decodeNumber(renewed.value) !== null) token = renewed.value;
  }
  return (await session.send(createOp('release', token))).phase === 'ok' ? null : 'release';
}

function createOp(op: string, value: Json): Op {
  return { op, key: 0, value };
}

/** A grant is visible where another client is refused, or gets a higher token once the lease has expired. */
function createLockVisibility(options: SectionOptions): VisibilityTest {
  const { leaseMs, isFenced } = options;
  const acquire = createOp('acquire', { leaseMs });
  const hold = async (client: SmokeClient) => {
    const granted = await client.send(acquire);
    if (granted.phase !== 'ok') return null;
    const { timeNs } = client.events.at(-2) as OpEvent;
    return { token: toToken(granted.value, options), untilNs: timeNs + leaseMs * 1e6 };
  };
  const contend = async (client: SmokeClient) => {
    const outcome = await client.sendAsRival(acquire);
    const { timeNs } = client.events.at(-1) as OpEvent;
    if (outcome.phase !== 'ok') return { outcome, timeNs, token: null };
    const token = toToken(outcome.value, options);
    await client.sendAsRival(createOp('release', token));
    return { outcome, timeNs, token };
  };
  return {
    update: 'acquire',
    lookup: 'acquire',
    async sendUpdate(writer) {
      let held = await hold(writer);
      if (held === null) return 'refused';
      const undo = async (): Promise<void> => {
        if (held !== null) await writer.send(createOp('release', held.token));
      };
      const { outcome: refusal } = await contend(writer);
      if (refusal.phase !== 'fail') {
        await undo();
        return 'unobservable';
      }
      // Once a rival had the lock, the grant says nothing more.
      let final: Visibility | undefined;
      return {
        undo,
        async renew() {
          if (final === undefined) return;
          await undo();
          held = await hold(writer);
          final = undefined;
        },
        async lookUp(client) {
          if (final !== undefined || held === null) return final ?? 'inconclusive';
          const { outcome, timeNs, token } = await contend(client);
          if (outcome.phase !== 'ok')
            return outcome.phase === 'fail' && outcome.reason === refusal.reason
              ? 'visible'
              : 'refused';
          const isReused =
            isFenced &&
            (decodeNumber(token) ?? Infinity) <= (decodeNumber(held.token) ?? -Infinity);
          if (timeNs < held.untilNs || isReused) final = 'missing';
          else final = isFenced ? 'visible' : 'inconclusive';
          return final;
        },
      };
    },
  };
}
