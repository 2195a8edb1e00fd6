import type { Operations } from '../../custom/operations.ts';
import { callGateway, decodeValue, putRequest, toBase64 } from './gateway.ts';

/** Scans and deletions of ranges. Each is one request, which etcd serves at one revision. */
export const ranges: Operations = {
  async scan({ from, to }, node) {
    const serializable = node.settings.reads === 'local';
    const request = { ...toRange(from, to), serializable };
    const { kvs = [] } = await callGateway(node, 'kv/range', request);
    return kvs.map((pair) => [Buffer.from(pair.key, 'base64').toString(), decodeValue(pair)]);
  },
  deleteRange: ({ from, to }, node) => callGateway(node, 'kv/deleterange', toRange(from, to)),
  /**
   * etcd refuses a `Txn` that updates a key twice. It therefore gets only the last update of each key,
   * and the client answers the reads of an update that a later one replaces.
   */
  async txnWithDeletes({ value: steps }, node) {
    const isReplaced = (at: number): boolean =>
      steps.some(([action, key], later) => later > at && action !== 'r' && key === steps[at]?.[1]);
    const findOwnUpdate = (at: number): number =>
      steps.findLastIndex(
        ([action, key], earlier) => earlier <= at && action !== 'r' && key === steps[at]?.[1],
      );
    const sent = steps.filter((_, at) => findOwnUpdate(at) < 0 || !isReplaced(at));
    const success = sent.map(([action, key, value]) => {
      if (action === 'w') return { request_put: putRequest(key, value) };
      return {
        [action === 'r' ? 'request_range' : 'request_delete_range']: { key: toBase64(key) },
      };
    });
    const { responses = [] } = await callGateway(node, 'kv/txn', { success });
    if (responses.length !== sent.length)
      throw new Error(`expected ${sent.length} responses to kv/txn, got ${responses.length}`);
    return steps.map((step, at) => {
      const [action, key] = step;
      if (action !== 'r') return step;
      if (!sent.includes(step)) return [action, key, steps[findOwnUpdate(at)]?.[2] ?? null];
      return [action, key, decodeValue(responses[sent.indexOf(step)]?.response_range?.kvs?.[0])];
    });
  },
};

function toRange(from: string, to: string): object {
  return { key: toBase64(from), range_end: toBase64(to) };
}
