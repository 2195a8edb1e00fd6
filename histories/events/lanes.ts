import type { Json } from '../../core/json.ts';
import type { ReadOptions } from './read-options.ts';
import { formatValue } from '../mapping/mapping.ts';

/** A sequential process that runs some of a client's operations. */
export interface Lane {
  /** Numbers the lanes of all clients from zero. */
  readonly index: number;
  /** The client's own name for its first lane. */
  readonly process: Json;
  /** Makes the lane available for the client's next operation. */
  readonly release: () => void;
}

/**
 * Returns a function that assigns each operation of a client to a free lane: a sequential process.
 * A client with concurrent operations has several.
 */
export function createLanes(
  onMissingClient: ReadOptions['onMissingClient'],
): (client: Json | undefined) => Lane {
  const clients = new Map<Json | undefined, { readonly free: Lane[]; count: number }>();
  let total = 0;
  return (client) => {
    const id = typeof client === 'object' ? formatValue(client) : client;
    let lanes = clients.get(id);
    if (lanes === undefined) clients.set(id, (lanes = { free: [], count: 0 }));
    const { free } = lanes;
    const reused = free.pop();
    if (reused !== undefined) return reused;
    if (client === undefined) onMissingClient?.();
    lanes.count++;
    const name = `${formatValue(client ?? 'client')}/${lanes.count}`;
    const lane: Lane = {
      index: total++,
      process: lanes.count === 1 && client !== undefined ? client : name,
      release: () => void free.push(lane),
    };
    return lane;
  };
}
