import type { Administration } from '../../core/protocol/protocol.ts';
import type { AdministrationResult } from '../../core/system/system.ts';
import type { RespConnection, RespCommand } from '../../core/wire/resp-connection.ts';

/** Sends an administrative request to a node on a new connection. Never rejects. */
export async function administer(
  open: (timeoutMs: number) => Promise<RespConnection>,
  request: Administration,
  timeoutMs: number,
): Promise<AdministrationResult> {
  try {
    const connection = await open(timeoutMs);
    const answer = await connection.ask([toCommand(request)], timeoutMs);
    connection.close();
    if (answer.kind === 'lost') return { kind: 'unknown', response: answer.error };
    const [reply] = answer.replies;
    if (reply?.kind === 'status') return { kind: 'done', response: reply.text };
    if (reply?.kind !== 'error') return { kind: 'unknown', response: JSON.stringify(reply) };
    const isRefusal = refusals.test(reply.text);
    return { kind: isRefusal ? 'refused' : 'unknown', response: reply.text };
  } catch (error) {
    return { kind: 'refused', response: (error as Error).message };
  }
}

/** Errors that guarantee that the request had no effect and never will. */
const refusals = /^(NOTLEADER|BUSY|UNDERWAY|IMPOSSIBLE|GAVEUP) /;

function toCommand(request: Administration): RespCommand {
  if (request.op === 'members') return ['MEMBERS', 'SET', ...request.nodes];
  return ['TRANSFER', request.to];
}
