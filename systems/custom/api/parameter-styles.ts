// Writes the values of parameters as their `style` and `explode` say, or the `collectionFormat` of OpenAPI 2.
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { encodeComponent, toList, toText } from './http-operation.ts';

const separators: Readonly<Record<string, string>> = {
  spaceDelimited: '%20',
  ssv: '%20',
  pipeDelimited: '%7C',
  pipes: '%7C',
  tsv: '%09',
};

type Encode = (value: Json | undefined) => string;

/** Returns the `name=value` pairs of a parameter in a query, a form or a cookie. */
export function listPairs(name: string, given: Json | undefined, parameter: JsonObject): string[] {
  const value = parameter.content === undefined ? given : toText(given);
  // Only OpenAPI 2 has the type in the parameter itself.
  const { collectionFormat = parameter.type === 'array' ? 'csv' : 'multi' } = parameter;
  const { style = collectionFormat === 'multi' ? 'form' : collectionFormat } = parameter;
  const { explode = style === 'form' } = parameter;
  const toPair = (key: string, part: Json | undefined): string =>
    `${encodeComponent(key)}=${encodeComponent(part)}`;
  if (style === 'deepObject' && isObject(value))
    return Object.entries(value).flatMap(([key, part]) =>
      listPairs(`${name}[${key}]`, part, { style, explode: true }),
    );
  if (typeof value !== 'object' || value === null) return [toPair(name, value)];
  if (explode === true)
    return isObject(value)
      ? Object.entries(value).map(([key, part]) => toPair(key, part))
      : toList(value).map((item) => toPair(name, item));
  const items = listItems(value, false, encodeComponent);
  const separator = separators[toText(style)] ?? ',';
  return items.length === 0 ? [] : [`${encodeComponent(name)}=${items.join(separator)}`];
}

export function formatSegment(
  name: string,
  value: Json | undefined,
  parameter: JsonObject,
): string {
  const { style, explode = false, collectionFormat } = parameter;
  if (style === 'matrix') return `;${listPairs(name, value, { explode }).join(';')}`;
  const items = listItems(value, explode === true, encodeComponent);
  if (style === 'label') return `.${items.join(explode === true ? '.' : ',')}`;
  return items.join(separators[toText(collectionFormat)] ?? ',');
}

/** Only what a header cannot hold is percent-encoded. */
export function formatHeader(value: Json | undefined, { explode, content }: JsonObject): string {
  const encode: Encode = (part) => toText(part).replaceAll(/[^ -~]+/g, encodeComponent);
  return content === undefined ? listItems(value, explode === true, encode).join() : encode(value);
}

function listItems(value: Json | undefined, isExploded: boolean, encode: Encode): string[] {
  if (Array.isArray(value)) return toList(value).map(encode);
  if (!isObject(value)) return [encode(value)];
  return Object.entries(value).flatMap((entry) =>
    isExploded ? entry.map(encode).join('=') : entry.map(encode),
  );
}
