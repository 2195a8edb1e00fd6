import type { Op, Outcome } from '../../core/history/event.ts';
import { isLargeInteger } from '../../core/exact-json.ts';
import type { JsonObject } from '../../core/json.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Client } from '../../core/system/system.ts';
import { indeterminateOutcome, rejectedOutcome, failOutcome } from '../custom/outcomes.ts';
import { attachExchange } from '../custom/raw-exchange.ts';
import type { Caller, Reply } from './callers.ts';
import { getMapping } from './operations.ts';

/** The error codes that the protocol defines as definite. */
const definiteCodes: ReadonlySet<unknown> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);

/** The definite errors that are caused by the state of the object. */
const mismatchCodes: ReadonlySet<unknown> = new Set([20, 21, 22, 30]);
const preconditionFailed = 22;
const missingKey = 20;

export interface ClientOptions {
  readonly caller: Caller;
  readonly node: NodeId;
  readonly workload: string;
  readonly timeoutMs: number;
}

export function createMaelstromClient({
  caller,
  node,
  workload,
  timeoutMs,
}: ClientOptions): Client {
  return {
    async invoke(op) {
      const { toBody } = getMapping(workload, op.op);
      const reply = await caller.call(node, { type: op.op, ...toBody(op) }, timeoutMs);
      const request = reply.request.line;
      if (reply.kind !== 'answer') {
        return attachExchange(classifyMissingReply(op, node, reply.kind), { request });
      }
      const { message, sender } = reply;
      return attachExchange(classifyReply(op, workload, message.body), {
        request,
        response: message.line,
        ...(sender === node ? {} : { answeredBy: sender }),
      });
    },
    [Symbol.asyncDispose]() {
      caller[Symbol.dispose]();
      return Promise.resolve();
    },
  };
}

function classifyMissingReply(
  op: Op,
  node: NodeId,
  kind: Exclude<Reply['kind'], 'answer'>,
): Outcome {
  switch (kind) {
    case 'down':
      return failOutcome('unreachable', `${node} is not running`);
    case 'lost':
      return indeterminateOutcome(op, 'disconnected', `${node} exited before it replied`);
    case 'late':
      return indeterminateOutcome(op, 'timeout', 'timed out');
  }
}

function classifyReply(op: Op, workload: string, body: JsonObject): Outcome {
  if (body.type === 'error') return classifyError(op, body);
  const { result } = getMapping(workload, op.op);
  const value = result === undefined ? op.value : body[result];
  if (result === 'offset' && isLargeInteger(value)) {
    return indeterminateOutcome(op, 'unclear', `expected an offset below 2^53, got ${value}`);
  }
  if (body.type === `${op.op}_ok` && value !== undefined) return { phase: 'ok', value };
  const field = result === undefined ? '' : `, "${result}": …`;
  const received = JSON.stringify(body).slice(0, 200);
  return indeterminateOutcome(
    op,
    'unclear',
    `expected {"type": "${op.op}_ok"${field}}, got ${received}`,
  );
}

function classifyError(op: Op, { code, text }: JsonObject): Outcome {
  // Only a register can be missing. Other reads get this code when a node relays a service's error.
  if (op.op === 'read' && op.key !== undefined && code === missingKey)
    return { phase: 'ok', value: null };
  const description = `error ${JSON.stringify(code)}${typeof text === 'string' ? `: ${text}` : ''}`;
  if (!definiteCodes.has(code)) return indeterminateOutcome(op, 'unclear', description);
  if (op.op === 'cas' && code !== preconditionFailed && mismatchCodes.has(code))
    return rejectedOutcome(op, description);
  return failOutcome(mismatchCodes.has(code) ? 'mismatch' : 'refused', description);
}
