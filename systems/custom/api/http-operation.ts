import type { ApiDescription, ApiOperation, Leaf } from '../../../core/api/description.ts';
import type { Json } from '../../../core/json.ts';
import { messageOf } from '../../../core/message-of.ts';

/** A request as it is sent, without its host. */
export interface RenderedRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly body: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
}

export interface HttpOperation extends ApiOperation {
  readonly method: string;
  /** The segments of its server's URL, which precede `path`. */
  readonly basePath?: readonly string[];
  /** The headers that it needs, and for which its description has no value, in lowercase. */
  readonly openHeaders?: readonly string[];
  render(args: Json): RenderedRequest;
}

export interface HttpDescription extends ApiDescription {
  readonly operations: readonly HttpOperation[];
}

/** An operation that is yet to be read. */
export interface Reading {
  readonly name: string;
  /** Where the description has it. */
  readonly place: string;
  readonly read: () => HttpOperation;
}

/** A sound request of a kind that dtest does not send. The message is a clause. */
export class UnsupportedRequest extends Error {}

/** Leaves out by name what cannot be read. If flaws leave nothing, it throws with the place of the first. */
export function collectOperations(readings: readonly Reading[]): HttpDescription {
  const operations: HttpOperation[] = [];
  const omitted: { name: string; reason: string }[] = [];
  let firstFlaw: string | undefined;
  for (const { name, place, read } of readings) {
    try {
      operations.push(read());
    } catch (error) {
      const message = summarizeError(error);
      const isFlaw = !(error instanceof UnsupportedRequest);
      if (isFlaw) firstFlaw ??= `${place}: ${message}`;
      omitted.push({ name, reason: isFlaw ? `it cannot be read: ${message}` : message });
    }
  }
  if (operations.length === 0 && firstFlaw !== undefined) throw new Error(firstFlaw);
  return { operations, omitted };
}

/** The parser of YAML quotes the file after its first line. */
export function summarizeError(error: unknown): string {
  return messageOf(error).split('\n')[0]?.replace(/:$/, '') ?? '';
}

/** The value of `If-Match`. Its example suits any object that exists. */
export const entityTag: Leaf = { kind: 'leaf', type: 'string', isEntityTag: true, examples: ['*'] };

export const placeholder = /\{([\w.~*-]+)\}/g;

/** Returns what the method and the URL template say about an operation. */
export function describeRoute(
  method: string,
  template: string,
): Pick<HttpOperation, 'method' | 'path' | 'group' | 'isRead'> {
  const path = splitPath(template).map((segment) => segment.replaceAll(placeholder, '{}'));
  const group = path.find((segment) => !/^(?:api|v\d.*|\{\})$/.test(segment)) ?? '';
  return { method, path, group, isRead: method === 'GET' || method === 'QUERY' };
}

/** Returns the segment of a URL template before a parameter, which usually names a collection. */
export function findCollection(template: string, parameter: string): string | undefined {
  const segments = splitPath(template);
  return segments[segments.findIndex((segment) => segment.includes(`{${parameter}}`)) - 1];
}

export function splitPath(template: string): string[] {
  const [path = ''] = template.split('?');
  return path.split('/').filter((segment) => segment !== '');
}

export function toText(value: Json | undefined): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}

export function toList(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? (value as readonly Json[]) : [];
}

export function encodeComponent(value: Json | undefined): string {
  return encodeURIComponent(toText(value).toWellFormed());
}

export function fillUrl(template: string, getValue: (name: string) => Json | undefined): string {
  return template.replaceAll(placeholder, (_, name: string) => encodeComponent(getValue(name)));
}
