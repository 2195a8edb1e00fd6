import { addSecret } from '../../core/secrets/mask.ts';

const marked = new Set<string>();

/**
 * Marks a value as secret and returns it unchanged. dtest then masks it in everything that it saves
 * or prints. As the default of a setting, it also marks every other value of that setting.
 */
export function secret<Value extends string | undefined>(value: Value): Value {
  if (value !== undefined) addSecret(value);
  if (value !== undefined && value !== '') marked.add(value);
  return value;
}

/** Whether the value was passed to `secret`. */
export function isMarkedSecret(value: unknown): boolean {
  return typeof value === 'string' && marked.has(value);
}
