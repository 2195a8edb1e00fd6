import { type Json, type JsonObject, isObject } from '../../../core/json.ts';

/** Handles the requests of nodes, one at a time. */
export type Service = (client: string, request: JsonObject) => JsonObject;

export const missingKey = failure(20, 'key does not exist');

/** Creates the body of a Maelstrom error message. */
export function failure(code: number, text: string): JsonObject {
  return { type: 'error', code, text };
}

/** Serializes a value with sorted keys, so that equal values give equal strings. */
export function canonicalJson(value: Json | undefined): string {
  return JSON.stringify(value ?? null, (_, each: Json) =>
    isObject(each)
      ? Object.fromEntries(Object.entries(each).sort(([one], [other]) => (one < other ? -1 : 1)))
      : each,
  );
}
