import type { Address } from '../../../core/cluster/cluster.ts';
import type { LoadClient, OnEnd } from '../../../core/system/load-client.ts';
import type { LoadClientOptions } from '../../../core/system/system.ts';
import type { CallResult } from './grpc-call.ts';
import type { Reason } from '../../../core/history/reason.ts';
import { messageOf } from '../../../core/message-of.ts';
import { type Call, putCall, rangeCall, readRange } from './messages.ts';
import { classifyStatus } from './operations.ts';
import { shareSessions } from './shared-sessions.ts';

type Activity = 'nothing' | 'read' | 'write';

/** The upper bound on a call, even if the load generator has not abandoned it. */
const maxCallMs = 60_000;

/**
 * Creates an etcd client for load generation. All clients of a thread share one connection per
 * node.
 */
export function createEtcdLoadClient(
  addressOf: () => Address,
  isSerializable: boolean,
  { timeoutMs, onEnd }: Pick<LoadClientOptions, 'timeoutMs' | 'onEnd'>,
): LoadClient {
  const sessions = shareSessions();
  let activity: Activity = 'nothing';
  let isClosed = false;
  /** Identifies the operation in flight, so that responses to earlier ones are ignored. */
  let generation = 0;

  const end = (...outcome: Parameters<typeof onEnd>): void => {
    activity = 'nothing';
    generation += 1;
    onEnd(...outcome);
  };

  const send = async (call: Call): Promise<CallResult> => {
    try {
      const session = await sessions.to(addressOf(), timeoutMs);
      return await session.call(call, maxCallMs);
    } catch (error) {
      return { kind: 'unsent', error: messageOf(error) };
    }
  };

  const begin = async (kind: 'read' | 'write', call: Call): Promise<void> => {
    if (activity !== 'nothing' || isClosed) {
      throw new Error(`expected an open, idle client, got one that ${activity}s or is closed`);
    }
    activity = kind;
    const startedIn = generation;
    const result = await send(call);
    if (startedIn !== generation) return;
    if (result.kind === 'ok') {
      end(...(kind === 'read' ? toReadOutcome(result.body) : writeSucceeded));
      return;
    }
    const isCertain = kind === 'read' || result.kind === 'unsent';
    const error = result.kind === 'status' ? result.text : result.error;
    end(isCertain ? 'fail' : 'info', null, toReason(result), error);
  };

  return {
    read: (key) => void begin('read', rangeCall(key, isSerializable)),
    write: (key, value) => void begin('write', putCall(key, value)),
    abandon(error) {
      if (activity !== 'nothing')
        end(activity === 'read' ? 'fail' : 'info', null, 'timeout', error);
    },
    close() {
      if (isClosed) return;
      isClosed = true;
      activity = 'nothing';
      generation += 1;
      sessions.leave();
    },
  };
}

const writeSucceeded: Parameters<OnEnd> = ['ok', null, null, null];

function toReadOutcome(body: Uint8Array): Parameters<OnEnd> {
  try {
    return ['ok', readRange(body), null, null];
  } catch (error) {
    return ['fail', null, 'unclear', `malformed response: ${messageOf(error)}`];
  }
}

function toReason(result: Exclude<CallResult, { readonly kind: 'ok' }>): Reason {
  if (result.kind === 'unsent') return 'unreachable';
  return result.kind === 'lost' ? result.reason : classifyStatus(result);
}
