import type { OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';

/** The options of `recordClients`. */
export interface Clients {
  /** The number of concurrent clients. Default: 8. */
  readonly clients?: number;
  /** How many times each client calls the function. Default: 100. */
  readonly rounds?: number;
  /** Seeds the pauses that interleave the clients. Default: 1. */
  readonly seed?: number;
}

/** The argument of the function that `recordClients` calls for each client and round. */
export interface ClientTurn {
  /** The client's index, from 0. */
  readonly client: number;
  /**
   * Runs `work` and records it as an operation, with its result or, if it returns nothing, with
   * `value`. If `work` throws, the operation is indeterminate and the error is rethrown.
   */
  readonly call: <T>(op: string, value: Json, work: () => T | Promise<T>) => Promise<T>;
}

/**
 * Runs concurrent clients, each calling `turn` for a number of rounds, and returns the history of
 * their operations for `check`. Never resolves if an operation never returns.
 */
export async function recordClients(
  { clients = 8, rounds = 100, seed = 1 }: Clients,
  turn: (turn: ClientTurn) => Promise<unknown>,
): Promise<readonly OpEvent[]> {
  const events: OpEvent[] = [];
  const startMs = performance.now();
  const record = (event: Omit<OpEvent, 'index' | 'timeNs'>): void => {
    const timeNs = Math.round((performance.now() - startMs) * 1e6);
    events.push({ index: events.length, timeNs, ...event });
  };
  await Promise.all(
    Array.from({ length: clients }, async (_, client) => {
      const rng = rngOf(seed, `client ${client}`);
      // Random pauses vary the interleaving.
      const pause = async (): Promise<void> => {
        for (let left = rng.int(0, 4); left > 0; left--) await Promise.resolve();
        if (rng.int(0, 1) === 0) await new Promise(setImmediate);
      };
      let process = client;
      let thrown: unknown;
      const call: ClientTurn['call'] = async (op, value, work) => {
        await pause();
        record({ process, op, phase: 'invoke', value });
        try {
          const result = await work();
          record({ process, op, phase: 'ok', value: (result as Json | undefined) ?? value });
          return result;
        } catch (error) {
          record({ process, op, phase: 'info', value, error: String(error) });
          // After an indeterminate operation, the client continues as a new process.
          process += clients;
          thrown = error;
          throw error;
        }
      };
      for (let round = 0; round < rounds; round++) {
        try {
          await turn({ client, call });
        } catch (error) {
          if (error !== thrown) throw error;
        }
      }
    }),
  );
  return events;
}
