import type { Cell } from '../cell.ts';
import { type Fields, hasFields, isBoolean, isNatural, isObject, isString } from '../fields.ts';
import type { DhtMessage, StoreMessage } from './messages.ts';

function isCell(value: unknown): value is Cell {
  return (
    isObject(value) &&
    isNatural(value.count) &&
    isString(value.writer) &&
    (value.value === null || isString(value.value))
  );
}

const fields: Fields<StoreMessage['kind']> = {
  ask: { id: isNatural, key: isString },
  told: { id: isNatural, cell: isCell },
  keep: { id: isNatural, key: isString, cell: isCell },
  kept: { id: isNatural, later: (value) => value === null || isCell(value) },
  attend: { id: isNatural, isWanted: isBoolean },
  attending: { id: isNatural, isDone: isBoolean },
};

/**
 * Checks that an untrusted value is a valid hash table message. Messages of the routing overlay are
 * validated by `isInner`.
 */
export function isStoreMessage<Inner>(
  value: unknown,
  isInner: (inner: unknown) => inner is Inner,
): value is DhtMessage<Inner> {
  if (!isObject(value)) return false;
  return value.kind === 'overlay' ? isInner(value.message) : hasFields(value, fields);
}
