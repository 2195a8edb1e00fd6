import { isLargeInteger, parseExactJson, toRawNumber } from '../../core/exact-json.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';

/** A message between nodes, clients and services: one line of JSON. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: JsonObject;
}

/** A message with its text, which is delivered instead of a re-encoding so that no number changes. */
export interface WireMessage extends Message {
  readonly line: string;
}

const maxShownLength = 200;

/** Returns a copy of a Maelstrom message with its JSON serialization added as `line`. */
export function encodeMessage(message: Message): WireMessage {
  return { ...message, line: JSON.stringify(message) };
}

/**
 * Parses a line of a node's output as a Maelstrom message. If the line is invalid, returns a string
 * that says what is wrong with it.
 */
export function readMessage(line: string): WireMessage | string {
  const shown = line.length > maxShownLength ? `${line.slice(0, maxShownLength)}…` : line;
  const wanted = 'expected {"src": …, "dest": …, "body": {…}}; logs belong on standard error';
  let value: Json;
  try {
    value = parseExactJson(line);
  } catch {
    return `printed \`${shown}\`, which is not JSON: ${wanted}`;
  }
  if (isObject(value)) {
    const { src, dest, body } = value;
    if (typeof src === 'string' && typeof dest === 'string' && isObject(body)) {
      return { src, dest, body, line };
    }
  }
  return `printed \`${shown}\`, which is not a message: ${wanted}`;
}

/** Parses the body of a request to a Maelstrom service, keeping large integers exact. */
export function readServiceRequest({ line }: WireMessage): JsonObject {
  const keepSource = (_name: string, value: unknown, context?: { source?: string }): unknown =>
    isLargeInteger(context?.source) ? toRawNumber(context.source) : value;
  return (JSON.parse(line, keepSource) as Message).body;
}

/**
 * Adds the `id` that Maelstrom gives every message that it delivers, and that some programs
 * require. A forwarded message keeps the one that it has.
 */
export function addMessageId({ line }: WireMessage, id: number): string {
  const hasId = line.includes('"id"') && Object.hasOwn(JSON.parse(line) as object, 'id');
  return hasId ? line : `{"id":${id},${line.trimStart().slice(1)}`;
}
