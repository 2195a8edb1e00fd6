import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { ClientTarget, Operations } from '../../custom/operations.ts';
import {
  type KeyValue,
  callGateway,
  toBase64,
  putRequest,
  compareUnchanged,
  decodeValue,
} from './gateway.ts';

interface Draft {
  readonly reads: Map<string, KeyValue | undefined>;
  readonly writes: Map<string, unknown>;
}

/**
 * Optimistic transactions: the client buffers its writes, and one `Txn` applies them if no key that
 * it read has changed.
 */
export const transactions: Operations<Draft> = {
  open: () => ({ reads: new Map(), writes: new Map() }),
  async transaction(steps, node) {
    const { reads, writes } = node.connection;
    reads.clear();
    writes.clear();
    await steps();
    const { succeeded = false } = await callGateway(node, 'kv/txn', {
      compare: [...reads].map(([key, pair]) => compareUnchanged(key, pair)),
      success: [
        ...[...writes].map(([key, value]) => ({ request_put: putRequest(key, value) })),
        // Without any request, a member would evaluate the comparisons against its local, possibly
        // stale, state.
        { request_range: { key: toBase64('none') } },
      ],
    });
    if (!succeeded) throw new DefiniteFailure('a key that it read has changed');
  },
  read: ({ key }, node) => read(key, node),
  write: ({ key, value }, { connection }) => connection.writes.set(key, value),
  async append({ key, value }, node) {
    const list = ((await read(key, node)) ?? []) as readonly unknown[];
    node.connection.writes.set(key, [...list, value]);
  },
};

async function read(key: string, node: ClientTarget<Draft>): Promise<unknown> {
  const { reads, writes } = node.connection;
  if (writes.has(key)) return writes.get(key);
  if (!reads.has(key)) {
    const { kvs } = await callGateway(node, 'kv/range', { key: toBase64(key) });
    reads.set(key, kvs?.[0]);
  }
  return decodeValue(reads.get(key));
}
