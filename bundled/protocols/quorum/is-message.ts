import type { Cell } from '../cell.ts';
import { type Fields, hasFields, isBoolean, isCounter, isObject, isString } from '../fields.ts';
import type { QuorumMessage, BatchItem } from './messages.ts';

function isCell(value: unknown): value is Cell {
  return (
    isObject(value) &&
    isCounter(value.count) &&
    isString(value.writer) &&
    (value.value === null || isString(value.value))
  );
}

/** The exact fields of each message kind, apart from `life` and `id`. */
const fields: Fields<BatchItem['kind']> = {
  ask: { key: isString, stampOnly: isBoolean },
  told: { cell: isCell, isDurable: isBoolean, isSettled: isBoolean },
  store: { key: isString, cell: isCell },
  stored: {},
};

/** Checks that an untrusted value has the structure, types and ranges of a message. */
export function isQuorumMessage(value: unknown): value is QuorumMessage {
  return isObject(value) && Array.isArray(value.said) && value.said.every(isBatchItem);
}

function isBatchItem(value: unknown): value is BatchItem {
  return isObject(value) && isString(value.life) && isCounter(value.id) && hasFields(value, fields);
}
