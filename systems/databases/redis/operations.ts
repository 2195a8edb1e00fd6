import type { Op } from '../../../core/history/event.ts';
import { encodeKey } from '../../json-bytes.ts';
import { type RespOperation, respOperation } from '../../resp/operations.ts';
import { isTransfer, transactionOperation } from '../../resp/transactions.ts';

/** Redis has no compare-and-set command, but it runs scripts atomically. */
const compareAndSet =
  "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end " +
  "redis.call('SET', KEYS[1], ARGV[2]) return 1";

/** A script is needed because commands between MULTI and EXEC cannot depend on reads. */
const transfer =
  "if tonumber(redis.call('GET', KEYS[1]) or 0) < tonumber(ARGV[1]) then return 0 end " +
  "redis.call('DECRBY', KEYS[1], ARGV[1]) redis.call('INCRBY', KEYS[2], ARGV[1]) return 1";

/** Maps the operations of the bundled stores to Redis commands. */
export function redisOperation(op: Op): RespOperation | undefined {
  const { value } = op;
  if (op.op === 'transfer' && isTransfer(value)) {
    const from = encodeKey(value.from);
    const to = encodeKey(value.to);
    const args = ['EVAL', transfer, '2', from, to, String(value.amount)];
    return script(op, args, 'the balance is too low');
  }
  const operation = respOperation(op) ?? transactionOperation(op);
  const [command, key = '', from = '', to = ''] = operation?.args ?? [];
  if (operation === undefined || command !== 'CAS') return operation;
  const args = ['EVAL', compareAndSet, '1', key, from, to];
  return script(op, args, 'the value is not the expected one');
}

/** `refusal` is the error to report if the script returns 0. */
function script({ value }: Op, args: readonly string[], refusal: string): RespOperation {
  return {
    args,
    isRead: false,
    interpret(reply) {
      if (reply.kind !== 'integer') return undefined;
      if (reply.value === 1) return { phase: 'ok', value };
      return reply.value === 0 ? { phase: 'fail', reason: 'mismatch', error: refusal } : undefined;
    },
  };
}
