// Reads example requests in the format of the HTTP clients of VS Code and JetBrains. A request may also
// have its body on its first line. Each example is an operation, whose values dtest varies.
import type { Field, Shape } from '../../../core/api/description.ts';
import { type Json, type JsonObject, isObject, tryParseJson } from '../../../core/json.ts';
import { discoverInHeaders, discoverSecrets } from '../../../core/secrets/discover.ts';
import { discoverOutsideValue } from '../../../core/secrets/origins.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';
import {
  type HttpDescription,
  type HttpOperation,
  describeRoute,
  fillUrl,
  findCollection,
  placeholder,
  toList,
  toText,
} from './http-operation.ts';

interface Example {
  readonly line: number;
  readonly method: string;
  readonly target: string;
  readonly headers: Record<string, string>;
  readonly body: string[];
  /** The secret values of the file, by the marks that stand for them until a request is sent. */
  readonly secrets: ReadonlyMap<string, string>;
}

const requestLine = /^(GET|PUT|POST|PATCH|DELETE)\s+(\S+)(?:\s+HTTP\/[\d.]+$)?\s*(.*)$/;
const secretMark = /<[\w.-]+>/g;
/** A scheme and a host, or a variable that stands for them. */
const origin = /^(?:https?:\/\/[^/]*|\{[^/]*\})(?=\/)/;

/** Throws with the line of the first thing that it cannot read. */
export function parseExamples(text: string): HttpDescription {
  const examples = splitExamples(text);
  if (examples.length === 0)
    throw new Error('expected requests such as PUT /items/{name} {"size": 1}, found none');
  const counts = new Map<string, number>();
  const operations = examples.map((example) => {
    const name = `${example.method} ${example.target}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    return toOperation(
      example,
      counts.get(name) === 1 ? name : `${name} #${counts.get(name) ?? 0}`,
    );
  });
  return { operations, omitted: [] };
}

function splitExamples(text: string): Example[] {
  const variables = new Map<string, string>();
  const secrets = new Map<string, string>();
  const examples: Example[] = [];
  let part: 'none' | 'headers' | 'body' = 'none';
  for (const [at, raw] of text.split(/\r?\n/).entries()) {
    // A variable without a value is a placeholder.
    const line = raw
      .replaceAll(
        /\{\{\s*\$?([\w.-]+)\s*\}\}/g,
        (_, name: string) => variables.get(name) ?? `{${name}}`,
      )
      .trim();
    const [, method, url = '', inline = ''] = requestLine.exec(line) ?? [];
    const [, variable, value = ''] = /^@([\w.-]+)\s*=\s*(.*)$/.exec(line) ?? [];
    const [, header, content = ''] = /^([\w-]+):\s*(.*)$/.exec(line) ?? [];
    const current = examples.at(-1);
    if (method !== undefined) {
      const target = url.replace(origin, '');
      if (!target.startsWith('/'))
        throw new Error(`line ${at + 1}: expected a path that begins with /, got ${url}`);
      examples.push({ line: at + 1, method, target, headers: {}, body: [inline], secrets });
      part = inline === '' ? 'headers' : 'body';
    } else if (line.startsWith('###')) part = 'none';
    else if (line === '') part = part === 'none' ? part : 'body';
    else if (/^(?:#|\/\/)/.test(line)) continue;
    else if (variable !== undefined) variables.set(variable, hideSecret(variable, value, secrets));
    else if (part === 'body' && !line.startsWith('< ')) current?.body.push(line);
    else if (part === 'headers' && header !== undefined && current !== undefined) {
      if (!/^(?:host|content-length)$/i.test(header))
        current.headers[header.toLowerCase()] = content;
    } else {
      throw new Error(
        `line ${at + 1}: expected a request such as GET /items, a header, or a body after an empty line, got ${line.slice(0, 60)}`,
      );
    }
  }
  return examples;
}

/** Returns a mark in place of a secret, because the names and arguments of operations are saved as they are. */
function hideSecret(name: string, value: string, secrets: Map<string, string>): string {
  // A part of a request is no value, and its secrets have their marks already.
  if (/[{\s]|^\d*$|^https?:/.test(value) || secrets.keys().some((mark) => value.includes(mark)))
    return value;
  discoverSecrets({ [name]: value });
  if (!discoverOutsideValue(value) && !(isSecretName(name) && maskSecrets(value) !== value))
    return value;
  const mark = `<${name}${secrets.has(`<${name}>`) ? secrets.size : ''}>`;
  secrets.set(mark, value);
  return mark;
}

function toOperation(example: Example, name: string): HttpOperation {
  const { line, method, target, secrets } = example;
  const reveal = (text: string, spell: (value: string) => string = String): string =>
    text.replaceAll(secretMark, (mark) => spell(secrets.get(mark) ?? mark));
  const headers = Object.fromEntries(
    Object.entries(example.headers).map(([header, value]) => [header, reveal(value)]),
  );
  discoverInHeaders(headers);
  const text = example.body.join('\n').trim();
  const json = tryParseJson(text);
  if (json === undefined && /^(?:\{\s*"|\[\s*[{"])/.test(text))
    throw new Error(
      `line ${line}: expected its body to be JSON, with each {placeholder} in quotes`,
    );
  const names = new Set(
    [...`${target} ${text}`.matchAll(placeholder)].map(([, each = '']) => each),
  );
  const variables = [...names].map((each): Field => ({
    name: each,
    presence: 'required',
    shape: { kind: 'leaf', type: 'name' },
    context: findCollection(target, each),
  }));
  const fields: Field[] = [
    { name: 'params', presence: 'required', shape: { kind: 'record', fields: variables } },
    { name: 'body', presence: 'required', shape: toShape(json ?? text) },
  ];
  return {
    name,
    ...describeRoute(method, target),
    shape: { kind: 'record', fields: text === '' ? fields.slice(0, 1) : fields },
    render(args) {
      const { params, body } = args as { readonly params: JsonObject; readonly body?: Json };
      const filled = body === undefined ? undefined : fillBody(body, params);
      const encoded =
        json === undefined
          ? reveal(toText(filled))
          : reveal(JSON.stringify(filled), (value) => JSON.stringify(value).slice(1, -1));
      const path = fillUrl(reveal(target), (each) => params[each]);
      return { method, path, headers, body: body === undefined ? undefined : encoded };
    },
  };
}

function toShape(value: Json): Shape {
  if (isFixed(value)) return { kind: 'constant', values: [value] };
  if (Array.isArray(value)) {
    const options = toList(value).map(toShape);
    return { kind: 'list', item: { kind: 'choice', options }, minItems: 0 };
  }
  if (isObject(value)) {
    const fields = Object.entries(value).map(([key, part = null]): Field => {
      const shape = toShape(part);
      return { name: key, shape, presence: shape.kind === 'constant' ? 'required' : 'usual' };
    });
    return { kind: 'record', fields };
  }
  const ofNumber = Number.isInteger(value) ? 'integer' : 'number';
  const ofOther = typeof value === 'boolean' ? 'boolean' : 'string';
  return { kind: 'leaf', type: typeof value === 'number' ? ofNumber : ofOther, examples: [value] };
}

/** A text with a placeholder or a secret stays as the user wrote it. */
function isFixed(value: Json): boolean {
  if (value === null) return true;
  if (typeof value === 'string')
    return [placeholder, secretMark].some((each) => value.search(each) >= 0);
  return Array.isArray(value) && value.length === 0;
}

function fillBody(value: Json | undefined, params: JsonObject): Json {
  if (typeof value === 'string')
    return value.replaceAll(placeholder, (whole, name: string) => toText(params[name] ?? whole));
  if (Array.isArray(value)) return toList(value).map((each) => fillBody(each, params));
  if (!isObject(value)) return value ?? null;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, fillBody(part, params)]),
  );
}
