import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operations } from '../../custom/operations.ts';
import type { Target } from '../../custom/peer.ts';
import {
  type GatewayResponse,
  callGateway,
  toBase64,
  post,
  putRequest,
  decodeValue,
} from './gateway.ts';

/** A watch that stays open across operations. */
interface Stream {
  readonly key: string;
  readonly closing: AbortController;
  /**
   * The last revision returned to the workload. `changes` holds the events received since, in
   * arrival order.
   */
  revision: number;
  readonly changes: [revision: number, value: unknown][];
  /** Set if etcd has ended the watch because it had compacted the next changes. */
  compactedThrough?: number;
}

/** etcd syncs watchers that start at a past revision every 100 ms. */
const catchUpMs = 150;

/** With `compaction=deletions`, one deletion in about this many is followed by a compaction. */
const deletionsPerCompaction = 8;

export const watches: Operations<{ stream?: Stream }> = {
  open: () => ({}),
  close: ({ stream }) => stream?.closing.abort(),
  generate: async ({ key }, node) =>
    Number((await callGateway(node, 'kv/put', putRequest(key, 0))).header.revision),
  async change({ key, value }, node) {
    await callGateway(node, 'kv/put', putRequest(key, value));
    return value;
  },
  async deleteWatched({ key }, node) {
    const { header, deleted } = await callGateway(node, 'kv/deleterange', { key: toBase64(key) });
    if (deleted === undefined) return null;
    const revision = Number(header.revision);
    if (node.settings.compaction === 'deletions' && revision % deletionsPerCompaction === 0) {
      // The deletion has happened, also if this fails because another client has compacted further.
      await callGateway(node, 'kv/compaction', { revision }).catch(() => undefined);
    }
    return revision;
  },
  async watch({ key, value: revision }, node) {
    let { stream } = node.connection;
    const isBroken =
      stream?.closing.signal.aborted === true && stream.compactedThrough === undefined;
    if (stream?.key !== key || stream.revision !== revision || isBroken) {
      stream?.closing.abort();
      stream = { key, revision, closing: new AbortController(), changes: [] };
      node.connection.stream = stream;
      await listen(stream, node);
      await sleep(catchUpMs);
    }
    const changes = stream.changes.splice(0);
    const { compactedThrough } = stream;
    if (changes.length === 0 && compactedThrough !== undefined) return { compactedThrough };
    stream.revision = changes.at(-1)?.[0] ?? revision;
    return changes;
  },
};

async function listen(stream: Stream, node: Target): Promise<void> {
  const { key, revision, closing, changes } = stream;
  const body = await post({ url: node.url, signal: closing.signal }, 'watch', {
    create_request: { key: toBase64(key), start_revision: revision + 1 },
  });
  const lines = createInterface({ input: body });
  const read = async (): Promise<void> => {
    for await (const line of lines) {
      const { result } = JSON.parse(line) as GatewayResponse;
      // A watch may start at the compaction revision itself.
      if (result?.compact_revision !== undefined)
        stream.compactedThrough = Number(result.compact_revision) - 1;
      if (result === undefined || result.canceled === true) return;
      // The pair of a deletion has no value.
      for (const { kv } of result.events ?? [])
        changes.push([Number(kv.mod_revision), decodeValue(kv)]);
    }
  };
  // However the stream ends, the next operation opens a new one at the same revision.
  const close = (): void => closing.abort();
  body.on('error', close);
  lines.on('error', close);
  read().then(close, close);
}
