import type { Json } from '../../../core/json.ts';
import type { Rng } from '../../../core/math/rng.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import { evaluateRequest } from './key-value.ts';
import { type Service, canonicalJson } from './service.ts';

interface Version {
  /** The index of the state in which the key got this value. */
  readonly since: number;
  readonly value: Json;
}

/** The maximum number of states by which a client can lag. */
export const statesKept = 32;

/**
 * `seq-kv`: a sequentially consistent store. Writes are totally ordered, and each client moves
 * monotonically through the resulting states, but may lag. A request that changes nothing is served
 * from any state between the last that its client saw and the newest. Any other request is served
 * from the newest.
 */
export function sequentialStore(rng: Rng): Service {
  const versions = new Map<string, readonly Version[]>();
  const seen = new Map<string, number>();
  let newest = 0;
  return (client, request) => {
    const key = canonicalJson(request.key);
    const own = versions.get(key) ?? [];
    const valueIn = (state: number): Json | undefined =>
      own.findLast(({ since }) => since <= state)?.value;
    const oldest = Math.max(seen.get(client) ?? 0, newest - statesKept + 1);
    const state = rng.int(oldest, newest);
    const held = valueIn(state);
    const stale = evaluateRequest(request, held);
    // Writing the current value changes nothing, so it can be ordered in the past too.
    if (stale.write === undefined || (held !== undefined && sameData(held, stale.write))) {
      seen.set(client, state);
      return stale.reply;
    }
    const { reply, write } = evaluateRequest(request, valueIn(newest));
    if (write !== undefined) {
      newest++;
      const isNeeded = (_: Version, at: number): boolean =>
        (own[at + 1]?.since ?? Infinity) > newest - statesKept + 1;
      versions.set(key, [...own.filter(isNeeded), { since: newest, value: write }]);
    }
    seen.set(client, newest);
    return reply;
  };
}
