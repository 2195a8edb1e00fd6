import type { RespResult, RespConnection, RespCommand } from '../../core/wire/resp-connection.ts';
import type { RespReply } from '../../core/wire/resp-reply.ts';

/**
 * Returns a connection wrapper that plants a client bug: it sends the steps of a transaction as
 * separate commands, so that other clients can interleave.
 */
export function splitTransactions(): (connection: RespConnection) => RespConnection {
  return (connection) => ({
    isOpen: () => connection.isOpen(),
    ask(commands, timeoutMs) {
      const at = commands.findIndex(([name]) => name === 'MULTI');
      return at < 0
        ? connection.ask(commands, timeoutMs)
        : sendEach(connection, commands.slice(at + 1, -1), timeoutMs);
    },
    close: () => connection.close(),
  });
}

async function sendEach(
  connection: RespConnection,
  steps: readonly RespCommand[],
  timeoutMs: number,
): Promise<RespResult> {
  const items: RespReply[] = [];
  for (const step of steps) {
    const answer = await connection.ask([step], timeoutMs);
    const reply = answer.kind === 'replies' ? answer.replies[0] : undefined;
    if (reply === undefined || reply.kind === 'error') return answer;
    items.push(reply);
  }
  return { kind: 'replies', replies: [{ kind: 'array', items }] };
}
