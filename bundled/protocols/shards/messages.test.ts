import { it } from 'vitest';
import type { RaftMessage } from '../raft/messages.ts';
import type { Forward, ForwardReply, ReplicaMessage } from '../replica/message.ts';
import { expectAnyOrderHandled } from '../testing/messages.ts';
import { shards } from './shards.ts';

type Message = ReplicaMessage<RaftMessage>;

it('a node handles every kind of message between replicas, also for a shard that does not exist', async () => {
  const id = { boot: 'b', number: 1 };
  const forward: Forward = {
    kind: 'forward',
    ...id,
    oldest: 1,
    term: 1,
    request: { op: 'get', key: 'k' },
  };
  const forwarded: ForwardReply = { kind: 'forwarded', ...id, reply: { kind: 'ok', value: null } };
  const messages: Record<Message['kind'], Message> = {
    agree: { kind: 'agree', message: { kind: 'heartbeat', term: 1, commitIndex: 0, round: 1 } },
    forward,
    forwarded,
    bundle: { kind: 'bundle', messages: [forward, forwarded] },
  };
  await expectAnyOrderHandled(
    shards,
    Object.values(messages).flatMap((message) => [0, 1, 99].map((shard) => ({ shard, message }))),
  );
});
