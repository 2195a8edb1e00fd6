import type { Address } from '../../core/cluster/cluster.ts';
import type { LoadClient, OnEnd } from '../../core/system/load-client.ts';
import type { LoadClientOptions } from '../../core/system/system.ts';
import { type PendingRequest, type RespPipeline, createRespPipeline } from './pipeline.ts';

type Options = Pick<LoadClientOptions, 'onEnd' | 'timeoutMs'>;

/** Creates a RESP client for load generation that has its own connection, as in `redis-benchmark`. */
export function createRespLoadClient(
  addressOf: () => Address,
  { onEnd, timeoutMs }: Options,
): LoadClient {
  let own: RespPipeline | undefined;
  const getPipeline = (): RespPipeline => {
    if (own?.isOpen !== true) own = createRespPipeline(addressOf(), timeoutMs, false);
    return own;
  };
  return createClient(getPipeline, () => own?.close(), onEnd);
}

/** This thread's shared connections, one per server, and the number of clients that use them. */
const pipelines = new Map<string, RespPipeline>();
let users = 0;

/**
 * Creates a RESP client for load generation that shares a pipelined connection with the other
 * clients of its thread, as etcd's clients do. Concurrent requests are written, read and answered
 * together. Each client still has one operation in flight at a time.
 */
export function createSharedRespClient(
  addressOf: () => Address,
  { onEnd, timeoutMs }: Options,
): LoadClient {
  users++;
  return createClient(() => getSharedPipeline(addressOf(), timeoutMs), leave, onEnd);
}

function createClient(
  getPipeline: () => RespPipeline,
  onClose: () => void,
  onEnd: OnEnd,
): LoadClient {
  let inFlight: { readonly pending: PendingRequest; readonly pipeline: RespPipeline } | null = null;
  let isClosed = false;

  const end: OnEnd = (...outcome) => {
    inFlight = null;
    onEnd(...outcome);
  };
  const begin = (isRead: boolean, request: string): void => {
    if (inFlight !== null || isClosed) {
      throw new Error(
        `expected an open, idle client, got one that is ${isClosed ? 'closed' : 'busy'}`,
      );
    }
    const pipeline = getPipeline();
    const pending: PendingRequest = { isRead, onEnd: end };
    inFlight = { pending, pipeline };
    pipeline.ask(request, pending);
  };
  return {
    read: (key) => begin(true, `*2\r\n$3\r\nGET\r\n$${key.length}\r\n${key}\r\n`),
    write: (key, value) =>
      begin(
        false,
        `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value}\r\n`,
      ),
    abandon(error) {
      if (inFlight === null) return;
      const { pending, pipeline } = inFlight;
      if (pipeline.abandon(pending)) end(pending.isRead ? 'fail' : 'info', null, 'timeout', error);
      else end('fail', null, 'unreachable', error);
    },
    close() {
      if (isClosed) return;
      isClosed = true;
      inFlight?.pipeline.abandon(inFlight.pending);
      inFlight = null;
      onClose();
    },
  };
}

function getSharedPipeline(address: Address, timeoutMs: number): RespPipeline {
  const where = `${address.host} ${address.port}`;
  const known = pipelines.get(where);
  if (known?.isOpen === true) return known;
  const opened = createRespPipeline(address, timeoutMs, true);
  opened.ask(unordered, { isRead: false, onEnd: null });
  pipelines.set(where, opened);
  return opened;
}

/**
 * Tells the server that requests on this connection are independent, so they need not wait for each
 * other.
 */
export const unordered = '*2\r\n$6\r\nCLIENT\r\n$9\r\nUNORDERED\r\n';

/** The last client to leave closes all connections. */
function leave(): void {
  users--;
  if (users > 0) return;
  for (const pipeline of pipelines.values()) pipeline.close();
  pipelines.clear();
}
