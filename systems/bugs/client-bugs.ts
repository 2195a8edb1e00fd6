import { type PlantedBugEntry, splitArguments } from '../../core/protocol/bug.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Client } from '../../core/system/system.ts';
import type { RespConnection, RespCommand } from '../../core/wire/resp-connection.ts';
import type { createRespClient } from '../resp/client.ts';
import { carelessConnection } from './careless-connection.ts';
import { splitTransactions } from './split-transactions.ts';

type Connect = typeof createRespClient;

/** A planted client bug, implemented as a wrapper around the correct client. */
export interface ClientBug extends PlantedBugEntry {
  readonly plant: (connect: Connect) => Connect;
}

export const clientBugs: readonly ClientBug[] = [
  {
    name: 'client-retry-new-id',
    summary: 'A retried write gets a new sequence number.',
    source: 'jepsen.io, jetcd 0.8.2; fluree/db#1839',
    anomaly: 'a write takes effect twice',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --read-ratio 0.3 --set sessions=on --nemesis partition,kill:leader,pause:leader --nemesis-interval 1s',
    ),
    plant: wrapConnection(renumberRetries),
  },
  {
    name: 'client-timeout-as-fail',
    summary: 'A write that times out is reported as failed.',
    source: 'jepsen-io/jepsen#596; aphyr.com/posts/282',
    anomaly: 'a write that failed is read',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --timeout 500ms --nemesis partition:isolate-leader,pause:leader --nemesis-interval 1s',
    ),
    plant: wrapInvoke(async (client, op) => {
      const outcome = await client.invoke(op);
      return outcome.phase === 'info' ? { ...outcome, phase: 'fail' } : outcome;
    }),
  },
  {
    name: 'client-reply-mixup',
    summary:
      'A connection is reused after a timeout, so the late reply is matched to the next request.',
    source: 'redis/redis-py#2624, redis/redis-py#2632',
    anomaly: 'an impossible value is read',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --timeout 200ms --read-ratio 0.9 --nemesis pause --nemesis-interval 1s',
    ),
    plant: wrapConnection(carelessConnection),
  },
  {
    name: 'client-txn-in-steps',
    summary: 'The steps of a transaction are sent as separate commands.',
    source: 'valkey-io/valkey-glide-ruby#314',
    anomaly: 'money appears or vanishes',
    reproArgs: splitArguments(
      'bank -n 3 --rate 100 --time 10s --nemesis partition,kill --nemesis-interval 1s',
    ),
    plant: wrapConnection(splitTransactions),
  },
  {
    name: 'client-txn-again',
    summary: 'A transaction that times out is retried as a new transaction.',
    source: 'jepsen.io, MongoDB 4.2.6; SERVER-48307',
    anomaly: 'a transaction takes effect twice',
    reproArgs: splitArguments(
      'txn-list-append -n 3 --rate 100 --time 10s --timeout 500ms --nemesis partition,kill:leader,pause:leader --nemesis-interval 1s',
    ),
    plant: wrapInvoke(async (client, op) => {
      const outcome = await client.invoke(op);
      return outcome.phase === 'info' ? client.invoke(op) : outcome;
    }),
  },
];

function wrapInvoke(invoke: (client: Client, op: Op) => Promise<Outcome>): ClientBug['plant'] {
  return (connect) => async (options) => {
    const client = await connect(options);
    return {
      invoke: (op) => invoke(client, op),
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  };
}

function wrapConnection(
  createWrapper: (clock: Clock) => (connection: RespConnection) => RespConnection,
): ClientBug['plant'] {
  return (connect) => (options) => {
    const wrap = createWrapper(options.clock);
    return connect({ ...options, open: async (timeoutMs) => wrap(await options.open(timeoutMs)) });
  };
}

/** Gives every attempt a new sequence number, across all connections of a client. */
function renumberRetries(): (connection: RespConnection) => RespConnection {
  let attempts = 0;
  const renumbered = (args: RespCommand): RespCommand =>
    args[0] === 'SESSION' && args[1] === 'USE' ? [...args.slice(0, 3), String(++attempts)] : args;
  return (connection) => ({
    isOpen: () => connection.isOpen(),
    ask: (commands, timeoutMs) => connection.ask(commands.map(renumbered), timeoutMs),
    close: () => connection.close(),
  });
}
