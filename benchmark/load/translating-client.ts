import type { Json } from '../../core/json.ts';
import type { Client, System } from '../../core/system/system.ts';
import type { LoadJob } from './job.ts';
import { createValueCodec } from './values.ts';

/**
 * Adapts the generator's keys and values to a custom system. It adds the key prefix of a cluster
 * that holds other data. For a system that stores only integers, it sends their numbers plus 1,
 * because some services treat 0 as absent.
 */
export function withTranslatingClients(
  system: System,
  job: Pick<LoadJob, 'keyPrefix' | 'hasIntegerValues' | 'valueBytes'>,
): System {
  const { keyPrefix, hasIntegerValues = false, valueBytes } = job;
  if (keyPrefix === undefined && !hasIntegerValues) return system;
  const { textOf, numberOf } = createValueCodec(valueBytes);
  const encodeKey = (text: string): string | number => {
    const key = hasIntegerValues ? Number(text.slice(1)) + 1 : text;
    return keyPrefix === undefined ? key : `${keyPrefix}${key}`;
  };
  const encode = (value: Json): Json =>
    hasIntegerValues && typeof value === 'string' ? numberOf(value) + 1 : value;
  const decode = (value: Json): Json =>
    hasIntegerValues && typeof value === 'number' && Number.isSafeInteger(value) && value > 0
      ? textOf(value - 1)
      : value;
  const translate = (client: Client): Client => ({
    async invoke(op) {
      const key = encodeKey(String(op.key));
      const outcome = await client.invoke({ ...op, key, value: encode(op.value) });
      return outcome.phase === 'ok' ? { ...outcome, value: decode(outcome.value) } : outcome;
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  });
  const { driver } = system;
  const connect: typeof driver.connect = async (node, options) =>
    translate(await driver.connect(node, options));
  return { ...system, driver: { ...driver, connect } };
}
