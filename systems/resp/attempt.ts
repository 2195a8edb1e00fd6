import type { RespResult, RespCommand } from '../../core/wire/resp-connection.ts';
import {
  type AttemptResult,
  type RespOperation,
  classifyReply,
  unexpectedReply,
} from './operations.ts';

/** The result of sending commands. It is `unsent` if there was no connection. */
export type SendResult = RespResult | { readonly kind: 'unsent'; readonly error: string };

/** A reconnecting channel to one node. */
export interface Wire {
  /** Sends commands on the open connection or a new one, with an absolute deadline. */
  ask(commands: readonly RespCommand[], untilMs: number): Promise<SendResult>;
  /** Closes the connection, so that the next request opens a new one. */
  disconnect(): void;
}

/**
 * Sends an operation's RESP commands once and classifies the result, disconnecting after an
 * unexpected reply. `before` lists commands to send first, each of which must get a status reply.
 */
export async function attempt(
  wire: Wire,
  operation: RespOperation,
  untilMs: number,
  before: readonly RespCommand[] = [],
): Promise<AttemptResult> {
  const commands = [...before, ...(operation.before ?? []), operation.args];
  const sent = await wire.ask(commands, untilMs);
  if (sent.kind === 'unsent') return { ...sent, kind: 'refused', reason: 'unreachable' };
  if (sent.kind === 'lost') return { ...sent, kind: 'doubt' };
  const unexpected = sent.replies.slice(0, -1).find((reply) => reply.kind !== 'status');
  const result =
    unexpected === undefined
      ? classifyReply(operation, sent.replies.at(-1))
      : unexpectedReply(unexpected);
  if (result.kind === 'surprise') wire.disconnect();
  return result;
}
