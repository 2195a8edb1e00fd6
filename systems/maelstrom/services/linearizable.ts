import type { Json } from '../../../core/json.ts';
import { evaluateRequest } from './key-value.ts';
import { type Service, failure, canonicalJson } from './service.ts';

/** Creates Maelstrom's `lin-kv` service, a linearizable key-value store. */
export function linearizableStore(): Service {
  const values = new Map<string, Json>();
  return (_, request) => {
    const key = canonicalJson(request.key);
    const { reply, write } = evaluateRequest(request, values.get(key));
    if (write !== undefined) values.set(key, write);
    return reply;
  };
}

/** Creates Maelstrom's `lin-tso` service, which returns strictly increasing timestamps. */
export function timestampOracle(): Service {
  let next = 0;
  return (_, { type }) =>
    type === 'ts'
      ? { type: 'ts_ok', ts: next++ }
      : failure(10, `expected ts, got ${JSON.stringify(type)}`);
}
