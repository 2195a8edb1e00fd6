/*
 * HashiCorp has no Node.js client, so this one uses the HTTP API. The API does not document any
 * error as definite: a write has failed only if it was not sent, or if Consul responds `false`.
 */
import { fetchDirectly } from '../direct-http.ts';
import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../../core/json.ts';
import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { Operations } from '../../custom/operations.ts';
import { formatError } from '../../custom/outcomes.ts';
import type { Target } from '../../custom/peer.ts';

interface Entry {
  readonly value: Json;
  /** The entry's `ModifyIndex`, or 0 if the key does not exist. */
  readonly index: number;
}

interface KvRequest {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  readonly key: string;
  readonly query?: string;
  readonly body?: string;
}

/** Stores each object as a JSON value in the key-value store. */
export const consulClient: Operations = {
  async read({ key }, node) {
    const { reads = 'default' } = node.settings;
    return (await readEntry(node, key, reads === 'default' ? '' : reads)).value;
  },
  write: ({ key, value }, node) => apply(node, { method: 'PUT', key, body: JSON.stringify(value) }),
  async cas({ key, from, to }, node) {
    const { value, index } = await readBeforeWrite(node, key);
    return isDeepStrictEqual(value, from) && writeIfUnchanged(node, key, { value: to, index });
  },
  append,
  add: append,
  increment: ({ key }, node) => modify(node, key, (count) => Number(count) + 1),
  delete: ({ key }, node) => apply(node, { method: 'DELETE', key }),
};

function append(
  { key, value }: { readonly key: string; readonly value: Json },
  node: Target,
): Promise<Json> {
  return modify(node, key, (list) => [...((list ?? []) as readonly Json[]), value]);
}

/** Repeats a read and a check-and-set until no other write intervenes, or the request times out. */
async function modify(node: Target, key: string, change: (value: Json) => Json): Promise<Json> {
  for (;;) {
    const { value, index } = await readBeforeWrite(node, key);
    const changed = change(value);
    if (await writeIfUnchanged(node, key, { value: changed, index })) return changed;
  }
}

async function readBeforeWrite(node: Target, key: string): Promise<Entry> {
  try {
    return await readEntry(node, key, 'consistent');
  } catch (error) {
    throw new DefiniteFailure(`the read before the write failed: ${formatError(error)}`);
  }
}

async function readEntry(node: Target, key: string, query: string): Promise<Entry> {
  const response = await send(node, { method: 'GET', key, query });
  // Unlike an unknown path, a missing key is reported with the index of the store.
  if (response.status === 404 && response.headers.has('X-Consul-Index')) {
    await response.text();
    return { value: null, index: 0 };
  }
  const [entry] = (await parseBody(response)) as [{ Value: string; ModifyIndex: number }];
  const value = JSON.parse(Buffer.from(entry.Value, 'base64').toString()) as Json;
  return { value, index: entry.ModifyIndex };
}

function writeIfUnchanged(node: Target, key: string, { value, index }: Entry): Promise<boolean> {
  return sendWrite(node, {
    method: 'PUT',
    key,
    query: `cas=${index}`,
    body: JSON.stringify(value),
  });
}

async function apply(node: Target, request: KvRequest): Promise<void> {
  if (!(await sendWrite(node, request))) throw new DefiniteFailure('Consul responded false');
}

/** Resolves with whether Consul applied the write. */
async function sendWrite(node: Target, request: KvRequest): Promise<boolean> {
  const result = await parseBody(await send(node, request));
  if (typeof result === 'boolean') return result;
  throw new Error(`expected true or false, got ${JSON.stringify(result)}`);
}

function send(
  { url, signal }: Target,
  { method, key, query = '', body }: KvRequest,
): Promise<Response> {
  const resource = `${url}/v1/kv/${encodeURIComponent(key)}?${query}`;
  return fetchDirectly(resource, { method, body, signal });
}

async function parseBody(response: Response): Promise<unknown> {
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return response.json();
}
