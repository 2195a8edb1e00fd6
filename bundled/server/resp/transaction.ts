import type { Request, Step } from '../../../core/protocol/protocol.ts';
import { defaultRequestLimits } from '../../../core/wire/resp-request.ts';
import {
  type Client,
  type CommandSpec,
  type CommandAction,
  type TransactionQueue,
  replyWith,
} from './command.ts';
import { array, error, okText, renderEach } from './reply-text.ts';

const maxSteps = 1000;

/**
 * Redis-style transactions: commands between MULTI and EXEC run atomically. Unlike in Redis, a
 * failing command aborts the whole transaction, and EXEC returns its error.
 */
export const transactionCommands: Readonly<Record<string, CommandSpec>> = {
  multi: withoutArguments((client) => {
    if (client.queue !== null) return replyWith(error('ERR', 'MULTI calls can not be nested'));
    client.queue = { steps: [], renders: [], bytes: 0, isBroken: false };
    return replyWith(okText);
  }),
  discard: withoutArguments((client) => {
    if (client.queue === null) return replyWith(error('ERR', 'DISCARD without MULTI'));
    client.queue = null;
    return replyWith(okText);
  }),
  exec: withoutArguments((client) => {
    const { queue, session } = client;
    if (queue === null) return replyWith(error('ERR', 'EXEC without MULTI'));
    client.queue = null;
    client.session = null;
    if (queue.isBroken) {
      return replyWith(error('EXECABORT', 'Transaction discarded because of previous errors.'));
    }
    const { steps, renders } = queue;
    if (steps.length === 0) return replyWith(array([]));
    return {
      kind: 'request',
      request: { op: 'txn', steps, ...session },
      render: renderEach(renders),
    };
  }),
};

/**
 * Adds a command to an open RESP transaction, or marks the transaction as aborted if the command is
 * invalid, is not on a key, or makes it too long. `plan` is the command's action outside a
 * transaction.
 */
export function enqueue(
  queue: TransactionQueue,
  argv: readonly string[],
  plan: CommandAction,
): CommandAction {
  if (plan.kind === 'quit') return plan;
  queue.bytes += argv.reduce((sum, argument) => sum + argument.length, 0);
  if (queue.steps.length >= maxSteps || queue.bytes > defaultRequestLimits.maxRequestBytes) {
    return abortQueue(queue, error('ERR', 'the transaction is too long'));
  }
  if (plan.kind === 'request' && isStep(plan.request)) {
    queue.steps.push(plan.request);
    queue.renders.push(plan.render);
    return replyWith('+QUEUED\r\n');
  }
  const isError = plan.kind === 'reply' && plan.text.startsWith('-');
  return abortQueue(
    queue,
    isError ? plan.text : error('ERR', 'only commands on keys can be part of a transaction'),
  );
}

function abortQueue(queue: TransactionQueue, text: string): CommandAction {
  // Free the steps, since they will never run.
  Object.assign(queue, { steps: [], renders: [], bytes: 0, isBroken: true });
  return replyWith(text);
}

function isStep(request: Request): request is Step {
  return 'key' in request;
}

function withoutArguments(run: (client: Client) => CommandAction): CommandSpec {
  return { minArgs: 0, maxArgs: 0, run };
}
