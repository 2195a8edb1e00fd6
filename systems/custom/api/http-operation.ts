import type { ApiDescription, ApiOperation } from '../../../core/api/description.ts';
import type { Json } from '../../../core/json.ts';

/** A request as it is sent, without its host. */
export interface RenderedRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly body: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
}

export interface HttpOperation extends ApiOperation {
  render(args: Json): RenderedRequest;
}

export interface HttpDescription extends ApiDescription {
  readonly operations: readonly HttpOperation[];
}

export const placeholder = /\{([\w.~*-]+)\}/g;

/** Returns what the method and the URL template say about an operation. */
export function describeRoute(
  method: string,
  template: string,
): Pick<ApiOperation, 'path' | 'group' | 'isRead'> {
  const path = splitPath(template).map((segment) => segment.replaceAll(placeholder, '{}'));
  const group = path.find((segment) => !/^(?:api|v\d.*|\{\})$/.test(segment)) ?? '';
  return { path, group, isRead: method === 'GET' };
}

/** Returns the segment of a URL template before a parameter, which usually names a collection. */
export function findCollection(template: string, parameter: string): string | undefined {
  const segments = splitPath(template);
  return segments[segments.findIndex((segment) => segment.includes(`{${parameter}}`)) - 1];
}

function splitPath(template: string): string[] {
  const [path = ''] = template.split('?');
  return path.split('/').filter((segment) => segment !== '');
}

export function toText(value: Json | undefined): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}

export function fillUrl(template: string, getValue: (name: string) => Json | undefined): string {
  return template.replaceAll(placeholder, (_, name: string) =>
    encodeURIComponent(toText(getValue(name)).toWellFormed()),
  );
}
