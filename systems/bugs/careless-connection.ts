import type { Clock } from '../../core/time/clock.ts';
import type { RespResult, RespConnection } from '../../core/wire/resp-connection.ts';

/** Longer than any run, so that the underlying connection never times out. */
const foreverMs = 24 * 3600 * 1000;

/**
 * Returns a wrapper that plants a client bug: the connection stays open after a timeout. The late
 * reply is then taken as the reply to the next request, and every later reply is off by one.
 */
export function carelessConnection(clock: Clock): (connection: RespConnection) => RespConnection {
  return (connection) => {
    let late: Promise<RespResult> | undefined;
    return {
      isOpen: () => connection.isOpen(),
      async ask(commands, timeoutMs) {
        const expected = late ?? connection.ask(commands, foreverMs);
        const given = await withTimeout(expected, timeoutMs, clock);
        if (given === undefined) {
          late = expected;
          const error = `no reply within ${String(timeoutMs)} ms`;
          return { kind: 'lost', reason: 'timeout', error };
        }
        if (late !== undefined)
          late = connection.isOpen() ? connection.ask(commands, foreverMs) : undefined;
        return given;
      },
      close: () => connection.close(),
    };
  };
}

async function withTimeout(
  answer: Promise<RespResult>,
  timeoutMs: number,
  clock: Clock,
): Promise<RespResult | undefined> {
  const cancel = new AbortController();
  const given = await Promise.race([answer, clock.sleep(timeoutMs, cancel.signal)]);
  cancel.abort();
  return given ?? undefined;
}
