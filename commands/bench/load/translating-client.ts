import type { Entry, EntryRange } from '../../../core/history/entries.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import type { Client, System } from '../../../core/system/system.ts';
import { withOrderedMaps } from '../../../systems/ordered-maps.ts';
import type { LoadJob } from './job.ts';
import { createValueCodec, keyNumberOf, keyTextOf } from './values.ts';

export type KeyRange = Pick<LoadJob, 'keyPrefix' | 'firstKey'>;

/** Returns the key that a custom system gets, in the form in which a run sends it. */
export function toStoredKey(key: number, { keyPrefix, firstKey = 0 }: KeyRange): string | number {
  return keyPrefix === undefined ? firstKey + key : `${keyPrefix}${firstKey + key}`;
}

/**
 * Adapts the generator's keys and values to a custom system, whose keys must be the unused ones.
 * For a system that stores only integers, it sends the numbers of the values plus 1, because some
 * services treat 0 as absent. With `isOrdered`, the keys are the entries of one ordered map, as in
 * a run that scans, so that a range holds no others.
 */
export function withTranslatingClients(
  system: System,
  job: KeyRange &
    Pick<LoadJob, 'hasIntegerValues' | 'valueBytes'> & { readonly isOrdered?: boolean },
): System {
  const { hasIntegerValues = false, valueBytes } = job;
  const { textOf, numberOf } = createValueCodec(valueBytes);
  const encode = (value: Json): Json =>
    hasIntegerValues && typeof value === 'string' ? numberOf(value) + 1 : value;
  const decode = (value: Json): Json =>
    hasIntegerValues && typeof value === 'number' && Number.isSafeInteger(value) && value > 0
      ? textOf(value - 1)
      : value;
  const invokeOnKey = (client: Client, { op, key, value }: Op): Promise<Outcome> =>
    client.invoke({ op, key: toStoredKey(keyNumberOf(String(key)), job), value: encode(value) });
  const invokeOnMap = async (client: Client, { op, key, value }: Op): Promise<Outcome> => {
    const map = toStoredKey(0, job);
    const name = toEntryName(String(key));
    if (op === 'read') return client.invoke({ op: 'get-entry', key: map, value: name });
    if (op === 'write')
      return client.invoke({ op: 'put-entry', key: map, value: [name, encode(value)] });
    const range: EntryRange = { first: name, last: toEntryName(value as string) };
    const outcome = await client.invoke({ op, key: map, value: { ...range } });
    if (outcome.phase !== 'ok') return outcome;
    const entries = outcome.value as readonly Entry[];
    return {
      ...outcome,
      value: entries.map(([each, found]) => [keyTextOf(Number(each)), decode(found)]),
    };
  };
  const translate = (client: Client): Client => ({
    async invoke(op) {
      const outcome = await (job.isOrdered === true ? invokeOnMap : invokeOnKey)(client, op);
      return outcome.phase === 'ok' ? { ...outcome, value: decode(outcome.value) } : outcome;
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  });
  const { driver } = job.isOrdered === true ? withOrderedMaps(system) : system;
  const connect: typeof driver.connect = async (node, options) =>
    translate(await driver.connect(node, options));
  // A low-overhead client would bypass the translation.
  return { ...system, driver: { ...driver, connect, createLoadClient: () => null } };
}

/** Names of one length sort as their numbers do. */
function toEntryName(key: string): string {
  return String(keyNumberOf(key)).padStart(10, '0');
}
