// The smoke tests of single operations, which `dtest try` sends in addition to a workload's own.
import { findPath } from '../core/collections/find-path.ts';
import { sameData } from '../core/collections/same-data.ts';
import type { OpName, Outcome } from '../core/history/event.ts';
import { isError } from '../core/history/reason.ts';
import type { Json } from '../core/json.ts';
import type {
  SmokeCase,
  SmokeProblem,
  SmokeSession,
  SmokeStep,
} from '../core/workload/smoke-test.ts';
import type { WorkloadOptions } from '../core/workload/workload.ts';
import { formatRequest, quote } from './smoke-steps.ts';

type CaseOptions = Pick<WorkloadOptions, 'checkerOptions'>;

/** An update that must succeed, with any result. */
export function succeeds(op: OpName, value: Json): SmokeStep {
  return { op, value, wanted: 'ok' };
}

/** An update that the system must reject. */
export function fails(op: OpName, value: Json): SmokeStep {
  return { op, value, wanted: 'failure' };
}

export function returns(op: OpName, value: Json, result: Json): SmokeStep {
  return { op, value, wanted: { result } };
}

export function reads(result: Json): SmokeStep {
  return returns('read', null, result);
}

/** Lists the cases of registers, for a workload with these operations. */
export function listRegisterCases(
  operations: readonly OpName[],
): (options: CaseOptions) => SmokeCase[] {
  const write = (value: number): SmokeStep => succeeds('write', value);
  const ifAbsent =
    'runs also send a cas whose `from` is null, which must succeed if the key is absent. ' +
    'If the service has a request for that, let the client send it. Otherwise each such cas fails, and tests nothing';
  const cases: Readonly<Record<string, readonly SmokeStep[]>> = {
    'read a key that was never written': [reads(null)],
    'write 1, then read': [write(1), reads(1)],
    'write 1, write 2, then read': [write(1), write(2), reads(2)],
    'cas from 1 to 2 when the value is 1, then read': [write(1), succeeds('cas', [1, 2]), reads(2)],
    'cas from 1 to 2 when the value is 3, then read': [write(3), fails('cas', [1, 2]), reads(3)],
    'cas from null to 1 when the key is absent, then read': [
      { ...succeeds('cas', [null, 1]), ifRefused: ifAbsent },
      reads(1),
    ],
    'write 1, delete it, then read': [write(1), succeeds('delete', null), reads(null)],
  };
  return (options) =>
    Object.entries(cases)
      .filter(([, steps]) => steps.every(({ op }) => operations.includes(op)))
      .map(([did, steps]) => defineCase(did, steps, options));
}

/** Earlier updates have succeeded, but the shard of a new key may have no leader yet. */
const retryDeadlineMs = 4000;
const defaultLagMs = 5000;
/** A transaction names its keys relative to that of its operation. */
const keysPerAttempt = 10;
const unknownCause = 'dtest does not know the cause';
const staleReadAdvice =
  'the client reported the update as done, but the next read did not return it. ' +
  'A run may report that as a violation. If the service allows stale reads by design, ' +
  "set `checkerOptions: { staleReads: 'allow' }`";

/** Creates a smoke test that sends the steps to a new key. It starts again on another key if a node refuses an update. */
export function defineCase(
  did: string,
  steps: readonly SmokeStep[],
  options: CaseOptions,
): SmokeCase {
  return {
    did,
    steps,
    expected: formatWanted(steps.at(-1)?.wanted ?? 'ok'),
    async run(session) {
      let key = 0;
      let first: Deviation | undefined;
      let last: Deviation | undefined;
      await session.repeat(async () => {
        last = await sendSteps(session, steps, { ...options, key });
        first ??= last;
        key += keysPerAttempt;
        return last?.mayPass !== true;
      }, retryDeadlineMs);
      // Later attempts went to other nodes, which may only say that they do not lead.
      return (last?.mayPass === true ? first : last)?.problem ?? null;
    },
  };
}

interface Deviation {
  readonly problem: SmokeProblem;
  /** Whether another attempt, on another node, may give another result. */
  readonly mayPass?: boolean;
}

async function sendSteps(
  session: SmokeSession,
  steps: readonly SmokeStep[],
  {
    key,
    checkerOptions: { staleReads, settleMs = 0 } = {},
  }: CaseOptions & { readonly key: number },
): Promise<Deviation | undefined> {
  const allowsStaleReads =
    staleReads === 'allow' || staleReads === 'followers' || staleReads === 'cache';
  for (const step of steps) {
    const send = (): Promise<Outcome> => session.send({ op: step.op, key, value: step.value });
    let outcome = await send();
    // Another node may serve the reads.
    if (step.op === 'read' && isRefusal(step, outcome))
      await session.repeat(async () => (outcome = await send()).phase === 'ok', 0);
    const problem = findDeviation(step, outcome);
    if (problem === null) continue;
    if (step.ifRefused !== undefined && outcome.phase === 'fail')
      return { problem: { ...problem, advice: step.ifRefused, isUnsupported: true } };
    if (step.op !== 'read' || steps.length === 1)
      return { problem, mayPass: step.wanted !== 'failure' && isRefusal(step, outcome) };
    const isLate = await session.repeat(
      async () => findDeviation(step, await send()) === null,
      allowsStaleReads ? Math.max(defaultLagMs, settleMs) : defaultLagMs,
      { isRequired: allowsStaleReads },
    );
    if (!isLate) return { problem };
    if (allowsStaleReads) continue;
    return {
      problem: {
        ...problem,
        what: `${formatResult(outcome)} at first, and ${formatWanted(step.wanted)} later`,
        advice: outcome.phase === 'ok' ? staleReadAdvice : `the first read failed; ${unknownCause}`,
        mayBeViolation: true,
      },
    };
  }
  return undefined;
}

/** Whether the node did not serve the request, as opposed to a response that the client cannot interpret. */
function isRefusal({ op }: SmokeStep, outcome: Outcome): boolean {
  return isError({ ...outcome, op }) && !('needsCondition' in outcome);
}

/** Compares an outcome with the wanted one. Returns null if they match. */
export function findDeviation(step: SmokeStep, outcome: Outcome): SmokeProblem | null {
  const advice = adviseOn(step, outcome);
  if (advice === null) return null;
  const what = `${formatRequest(step.op, step.value)} → ${formatResult(outcome)}`;
  return { what, expected: formatWanted(step.wanted), advice };
}

function adviseOn({ wanted }: SmokeStep, outcome: Outcome): string | null {
  if ('needsCondition' in outcome)
    return 'no `ok`, `fail` or `absent` condition matches this response, and dtest does not know what it means';
  if (wanted === 'failure') {
    if (outcome.phase === 'fail' || 'failedAfterRedirect' in outcome) return null;
    return outcome.phase === 'ok'
      ? 'the client reports a success. dtest does not know whether the service applied the operation, or the client misread a rejection'
      : 'the client does not report a definite failure. Only if an operation never takes effect after this response, describe it with a `fail` condition, or throw DefiniteFailure';
  }
  if (outcome.phase !== 'ok') return unknownCause;
  if (wanted === 'ok') return null;
  const { value } = outcome;
  const isSorted = wanted.isUnordered === true && Array.isArray(value);
  if (sameData(isSorted ? (value as Json[]).toSorted() : value, wanted.result)) return null;
  const path = findPath(wanted.result, value);
  if (path !== null)
    return `the result has the expected value at \`${path}\`, but dtest compares the whole result`;
  if (typeof wanted.result === 'number' && value === String(wanted.result))
    return 'a number came back as a string, and the client must return it as it was written';
  return unknownCause;
}

function formatWanted(wanted: SmokeStep['wanted']): string {
  if (typeof wanted === 'string') return wanted;
  return `${quote(wanted.result)}${wanted.isUnordered === true ? ' in any order' : ''}`;
}

function formatResult(outcome: Outcome): string {
  if (outcome.phase === 'ok') return quote(outcome.value);
  return outcome.phase === 'fail' ? 'failed' : 'indeterminate';
}
