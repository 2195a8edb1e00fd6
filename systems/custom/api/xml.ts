// Reads an answer in XML as JSON, so that its fields can be compared and its identifiers followed.
import type { Json } from '../../../core/json.ts';

interface Element {
  readonly name: string;
  readonly fields: Map<string, Json[]>;
  text: string;
}

/** A comment or a declaration, a CDATA section, a tag, or text. */
const token =
  /<!--[^]*?-->|<\?[^]*?\?>|<!\[CDATA\[([^]*?)\]\]>|<(\/?)([^\s<>/!?]+)((?:\s+[^\s<>=/]+\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)\s*(\/?)>|([^<]+)/gy;
const attribute = /([^\s=]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g;
const entities: Readonly<Record<string, string>> = {
  lt: '<',
  gt: '>',
  amp: '&',
  quot: '"',
  apos: "'",
};
/** The answers are compared by recursive functions. */
const maxDepth = 100;

/**
 * Returns the attributes and the children of the root, or undefined unless the text is well-formed and has no DTD.
 * An element that has fields is always in a list, so that one item has the same path as the first of several.
 */
export function tryParseXml(text: string): Json | undefined {
  const open: Element[] = [];
  let root: Json | undefined;
  let length = 0;
  for (const [whole, data, slash, name, attributes = '', end, plain] of text.matchAll(token)) {
    length += whole.length;
    const current = open.at(-1);
    if (current !== undefined) current.text += data ?? decode(plain ?? '');
    if (name === undefined) continue;
    if (slash === '') open.push({ name, fields: readAttributes(attributes), text: '' });
    if (root !== undefined || open.length > maxDepth) return undefined;
    if (slash === '' && end === '') continue;
    const closed = open.pop();
    if (closed?.name !== name) return undefined;
    const parent = open.at(-1);
    if (parent === undefined) root = toJson(closed);
    else parent.fields.getOrInsert(name, []).push(toJson(closed));
  }
  return length === text.length ? root : undefined;
}

function readAttributes(text: string): Map<string, Json[]> {
  const own = text.matchAll(attribute).filter(([, name = '']) => !/^xmlns(?::|$)/.test(name));
  return new Map(own.map(([, name = '', one, other]) => [name, [decode(one ?? other ?? '')]]));
}

function toJson({ fields, text }: Element): Json {
  if (fields.size === 0) return text;
  const entries = [...fields].map(([name, values]): [string, Json] => {
    const [first] = values;
    return [name, values.length === 1 && typeof first === 'string' ? first : values];
  });
  return Object.fromEntries(text.trim() === '' ? entries : [...entries, ['#text', text]]);
}

function decode(text: string): string {
  return text.replaceAll(
    /&(?:#(x[\da-f]+|\d+)|(lt|gt|amp|quot|apos));/gi,
    (whole, code?: string, name?: string) => {
      const point = Number(`0${code}`);
      return point <= 0x10_ff_ff ? String.fromCodePoint(point) : (entities[name ?? ''] ?? whole);
    },
  );
}
