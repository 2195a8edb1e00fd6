import type { RespReply } from '../../core/wire/resp-reply.ts';
import { DefiniteFailure } from '../../core/history/definite-failure.ts';
import type { Target } from '../custom/peer.ts';
import { openResp } from '../resp/connection.ts';

/** A connection to a Redis-compatible server. */
export interface Redis {
  /**
   * Sends one command. Rejects on an error reply, with `DefiniteFailure` if the command had no
   * effect.
   */
  ask(...command: readonly (string | number)[]): Promise<RedisReply>;
  close(): void;
}

export type RedisReply = string | number | null | readonly RedisReply[];

/** The default timeout. Callers normally time out earlier and close the connection. */
const defaultTimeoutMs = 60_000;

export async function openRedis(
  { host, port }: Pick<Target, 'host' | 'port'>,
  timeoutMs = defaultTimeoutMs,
): Promise<Redis> {
  const connection = await openResp({ host, port }, timeoutMs);
  return {
    async ask(...command) {
      const answer = await connection.ask([command.map(String)], timeoutMs);
      if (answer.kind === 'lost') throw new Error(answer.error);
      return decodeReply(answer.replies[0] as RespReply);
    },
    close: () => connection.close(),
  };
}

/** Errors that Redis returns before it executes a command. */
const refusals = [
  'READONLY',
  'LOADING',
  'MASTERDOWN',
  'CLUSTERDOWN',
  'NOREPLICAS',
  'MISCONF',
  'OOM',
];

/** Converts an error reply to a `DefiniteFailure` if the command had no effect, or else an `Error`. */
export function classifyErrorReply(text: string): Error {
  const isRefusal = refusals.some((code) => text.startsWith(`${code} `));
  return isRefusal ? new DefiniteFailure(text) : new Error(text);
}

function decodeReply(reply: RespReply): RedisReply {
  switch (reply.kind) {
    case 'error':
      throw classifyErrorReply(reply.text);
    case 'status':
      return reply.text;
    case 'array':
      return reply.items?.map(decodeReply) ?? null;
    default:
      return reply.value;
  }
}

/** Parses the `name:value` lines of a reply to INFO. */
export function parseInfoFields(info: string): Readonly<Record<string, string>> {
  const lines = [...info.matchAll(/^(.*?):(.*)$/gm)];
  return Object.fromEntries(lines.map(([, name = '', value = '']) => [name, value]));
}
