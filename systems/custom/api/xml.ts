// Reads an answer in XML as JSON, so that its fields can be compared and its identifiers followed.
import { XmlElement, XmlText, parseXml } from '@rgrove/parse-xml';
import type { Json } from '../../../core/json.ts';

/** The answers are compared by recursive functions. */
const maxDepth = 100;

/**
 * Returns the attributes and the children of the root, or undefined unless the text is well-formed.
 * An element that has fields is always in a list, so that one item has the same path as the first of several.
 */
export function tryParseXml(text: string): Json | undefined {
  try {
    const { root } = parseXml(text);
    return root === null ? undefined : toJson(root, 1);
  } catch {
    return undefined;
  }
}

function toJson({ attributes, children }: XmlElement, depth: number): Json {
  if (depth > maxDepth) throw new RangeError(`expected at most ${maxDepth} nested elements`);
  const own = Object.entries(attributes).filter(([name]) => !/^xmlns(?::|$)/.test(name));
  const fields = new Map<string, Json[]>(own.map(([name, value]) => [name, [value]]));
  let text = '';
  for (const child of children) {
    if (child instanceof XmlText) text += child.text;
    if (child instanceof XmlElement)
      fields.getOrInsert(child.name, []).push(toJson(child, depth + 1));
  }
  if (fields.size === 0) return text;
  const entries = [...fields].map(([name, values]): [string, Json] => {
    const [first] = values;
    return [name, values.length === 1 && typeof first === 'string' ? first : values];
  });
  return Object.fromEntries(text.trim() === '' ? entries : [...entries, ['#text', text]]);
}
