// What the smoke tests of all workloads have in common.
import type { Op, OpName } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import {
  type SmokeProblem,
  type SmokeSession,
  writeDeadlineMs,
} from '../core/workload/smoke-test.ts';

/** Unlike 1, this value is recognizable in a response that also has a count or a version. */
export const firstSmokeValue = 734;
/** The updates of a visibility test follow those of the smoke test on the same object. */
export const firstVisibilityValue = 900;

/** The options of `SmokeSession.repeat` for a step without which the smoke test fails. */
export const required = { isRequired: true } as const;

/** A run would check the results for one object against the histories of several. */
export const keysIgnored: SmokeProblem = {
  what: 'an update of one key was observed under another key',
  advice:
    'Check that the client sends the key. If the service has only one object, set `hasKeys: false`',
};

/** Repeats an operation until it succeeds. Resolves with its result, or with undefined at the deadline. */
export async function sendUntilOk(
  session: SmokeSession,
  createOp: () => Op,
): Promise<Json | undefined> {
  let result: Json | undefined;
  await session.repeat(
    async () => {
      const outcome = await session.send(createOp());
      if (outcome.phase === 'ok') result = outcome.value;
      return outcome.phase === 'ok';
    },
    writeDeadlineMs,
    required,
  );
  return result;
}

/** The problem of an operation that only failed. */
export function describeNoSuccess(op: OpName): SmokeProblem {
  return {
    what: `no ${op} succeeded on any node`,
    advice:
      'Check that the cluster forms, that the client sends the right request, and that it understands the response',
  };
}

/** Formats a result for a message. */
export function quote(result: Json): string {
  return JSON.stringify(result).slice(0, 200);
}

/** Formats a request: `write 1`, `cas from 1 to 2`, `read`. */
export function formatRequest(op: OpName, value: Json): string {
  if (op === 'cas') return `cas from ${(value as readonly Json[]).map(quote).join(' to ')}`;
  return value === null ? op : `${op} ${quote(value)}`;
}
