/** Validates one field of an untrusted message. */
export type Check = (value: unknown) => boolean;

/** The field validators for each message kind. */
export type Fields<Kind extends string> = {
  readonly [Each in Kind]: Readonly<Record<string, Check>>;
};

/** Whether the value is a non-negative safe integer. */
export function isNatural(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Larger than any real counter, and small enough that sums of a few stay exact. */
const maxCounter = 2 ** 48;

/** Whether the value is a plausible index, term or other counter. */
export function isCounter(value: unknown): value is number {
  return isNatural(value) && value <= maxCounter;
}

export const isPositive = (value: unknown): value is number => isCounter(value) && value !== 0;
export const isBoolean: Check = (value) => typeof value === 'boolean';
export const isString: Check = (value) => typeof value === 'string';
export const isStringArray: Check = (value) => Array.isArray(value) && value.every(isString);

/** Whether the value is an object of a known `kind` whose fields pass the checks for that kind. */
export function hasFields(value: unknown, kinds: Fields<string>): boolean {
  if (!isObject(value) || typeof value.kind !== 'string' || !Object.hasOwn(kinds, value.kind)) {
    return false;
  }
  const checks = kinds[value.kind];
  for (const name in checks) if (checks[name]?.(value[name]) !== true) return false;
  return true;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
