import { type Fields, hasFields, isStringArray, isNatural, isObject, isString } from '../fields.ts';
import type { BalancerMessage, Drain } from './messages.ts';

/** The exact fields of each message kind, apart from `life` and `id`. */
const fields: Fields<BalancerMessage['kind']> = {
  check: { drain: isDrain },
  well: {},
  add: { key: isString, value: isString, oldest: isNatural },
  added: {},
  ask: { key: isString },
  told: { value: (value) => value === null || isString(value) },
};

/** Checks that an untrusted value has the structure, types and ranges of a message. */
export function isBalancerMessage(value: unknown): value is BalancerMessage {
  if (!isObject(value) || !isString(value.life) || !isNatural(value.id)) return false;
  return hasFields(value, fields);
}

/**
 * Whether an untrusted value is a valid drain configuration: the backends that receive no new
 * requests.
 */
export function isDrain(value: unknown): value is Drain {
  if (!isObject(value) || !isNatural(value.number) || !isString(value.by)) return false;
  return isStringArray(value.nodes);
}
