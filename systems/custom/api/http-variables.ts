// The variables of a `.http` file. One without a value becomes a `{placeholder}`, and a secret one a `<mark>`,
// as does a secret that is written into a request.
import type { Leaf } from '../../../core/api/description.ts';
import { discoverSecrets } from '../../../core/secrets/discover.ts';
import { findEvidentSecrets } from '../../../core/secrets/evident.ts';
import { listGeneratedParts } from '../../../core/secrets/generated.ts';
import { addSecret, maskSecrets } from '../../../core/secrets/mask.ts';
import { discoverOutsideValue } from '../../../core/secrets/origins.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';
import { encodeComponent, placeholder } from './http-operation.ts';
import { formatted } from './schema-shapes.ts';

interface Definition {
  readonly line: number;
  readonly name: string;
  readonly text: string;
}

export const secretMark = /<[\w.-]+>/g;
export const variableDefinition = /^@([\w.-]+)\s*=\s*(.*)$/;

/** Variables that contain each other twice would grow exponentially. */
const maxValueLength = 100_000;

/** The values of the variables that the editors generate, by the pattern of their names. */
const generated: readonly (readonly [RegExp, Leaf])[] = [
  [/[gu]uid$/i, { kind: 'leaf', type: 'name', examples: formatted.uuid ?? [] }],
  [
    /^isoTimestamp$|datetime$/i,
    { kind: 'leaf', type: 'name', examples: formatted['date-time'] ?? [] },
  ],
  [/^(?:randomInt|random\.integer|timestamp)$/, { kind: 'leaf', type: 'integer' }],
];

export class Variables {
  /** The shapes of the placeholders whose values an editor would generate. */
  readonly generated = new Map<string, Leaf>();
  /** For a placeholder that stands for a part of an answer, the name of that request. */
  readonly sources = new Map<string, string>();
  /** The placeholders for variables that have no value. */
  readonly unset = new Set<string>();
  readonly #definitions: readonly Definition[];
  readonly #values = new Map<Definition, string>();
  readonly #secrets = new Map<string, string>();
  readonly #source: string;

  /** Takes the lines of a file without its scripts. */
  constructor(lines: readonly string[]) {
    this.#source = lines.join('\n');
    this.#definitions = lines.flatMap((each, at) => {
      const [, name, text = ''] = variableDefinition.exec(each.trim()) ?? [];
      return name === undefined ? [] : { line: at + 1, name, text };
    });
    for (const each of this.#definitions) this.#evaluate(each);
  }

  /** Replaces each `{{variable}}` in the text of a line. The latest definition counts, or else a later one. */
  expand(text: string, line: number): string {
    return text.replaceAll(/\{\{\s*([^{}"]+?)\s*\}\}/g, (_, expression: string) => {
      // VS Code percent-encodes a variable that begins with %.
      const name = expression.replace(/^%/, '');
      const named = this.#definitions.filter((each) => each.name === name);
      const definition = named.findLast((each) => each.line < line) ?? named[0];
      if (definition === undefined) return this.#toPlaceholder(name);
      const value = this.#evaluate(definition);
      return name === expression ? value : this.#encode(value);
    });
  }

  /**
   * Replaces the secrets that are written into a part of a request with marks. A generated value may
   * be a key, unless `identifiers` matches it. `spell` turns a secret into the value that its mark stands for.
   */
  hide(text: string, identifiers: RegExp, spell: (written: string) => string = String): string {
    const spared = new Set(text.match(identifiers));
    const generatedValues = listGeneratedParts(text.replaceAll(/(?<=^|\/)(?=\/?\w)/g, ' '))
      .filter((value) => !spared.values().some((each) => each.includes(value)))
      .map((value) => ({ value, start: text.indexOf(value) }));
    let hidden = text;
    for (const { value, start } of findEvidentSecrets(text).toReversed()) {
      if (value.search(placeholder) >= 0 || !hidden.startsWith(value, start)) continue;
      const mark = this.#markLiteral(text, start, spell(value));
      hidden = hidden.slice(0, start) + mark + hidden.slice(start + value.length);
    }
    for (const { value, start } of generatedValues)
      hidden = hidden.replaceAll(value, () => this.#markLiteral(text, start, value));
    return hidden;
  }

  /** The mark is named after the field or the parameter before the value. */
  #markLiteral(text: string, start: number, value: string): string {
    const [, name = 'secret'] =
      /([\w.-]+)\W+$/.exec(text.slice(Math.max(0, start - 50), start)) ?? [];
    discoverSecrets({ secret: value });
    return (
      this.#secrets.entries().find(([, each]) => each === value)?.[0] ?? this.#mark(name, value)
    );
  }

  /** A body in XML may have a tag with the same name. */
  #mark(name: string, value: string): string {
    const isTaken = this.#secrets.has(`<${name}>`) || this.#source.includes(`<${name}>`);
    const mark = `<${name}${isTaken ? this.#secrets.size : ''}>`;
    this.#secrets.set(mark, value);
    return mark;
  }

  /** Replaces the marks of secrets with their values, for a request that is about to be sent. */
  reveal(text: string, spell: (value: string) => string = String): string {
    return text.replaceAll(secretMark, (mark) => spell(this.#secrets.get(mark) ?? mark));
  }

  /** Percent-encodes a value, apart from its placeholders. An encoded secret gets a mark of its own. */
  #encode(value: string): string {
    return value.replaceAll(/<[\w.-]+>|\{[\w.-]+\}|[^]/gu, (part) => {
      const secret = this.#secrets.get(part);
      if (secret === undefined) return /^\{./.test(part) ? part : encodeComponent(part);
      const mark = part.replace('>', '.encoded>');
      this.#secrets.set(mark, encodeComponent(secret));
      addSecret(encodeComponent(secret));
      return mark;
    });
  }

  #evaluate(definition: Definition): string {
    const known = this.#values.get(definition);
    if (known !== undefined) return known;
    const { line, name, text } = definition;
    // A variable that contains itself has no value.
    this.#values.set(definition, `{${name}}`);
    const value = this.expand(text, line);
    if (value.length > maxValueLength)
      throw new Error(`line ${line}: expected at most ${maxValueLength} characters in @${name}`);
    const shown = this.#hideSecret(name, value);
    this.#values.set(definition, shown);
    return shown;
  }

  #toPlaceholder(expression: string): string {
    const [, request, part = ''] = /^([\w-]+)\.(?:response|request)\.(.*)$/.exec(expression) ?? [];
    if (request !== undefined) {
      const last = part
        .match(/[a-z][\w-]*/gi)
        ?.slice(1)
        .at(-1);
      // The last segment of the header Location is an identifier.
      const field = /^headers\.location$/i.test(part) ? 'id' : last;
      const name = `${request}.${field ?? 'id'}`;
      this.sources.set(name, request);
      return `{${name}}`;
    }
    const [first = 'value', ...args] = expression.match(/[\w.-]+/g) ?? [];
    const [, shape] = generated.find(([pattern]) => pattern.test(first)) ?? [];
    if (shape !== undefined && expression.startsWith('$')) this.generated.set(first, shape);
    // `$processEnv NAME` and `$dotenv NAME` are not read, because a request is saved with its values.
    const name = /env$/i.test(first) ? (args[0] ?? first) : first;
    this.unset.add(name);
    return `{${name}}`;
  }

  /** Returns a mark in place of a secret, because the names and arguments of operations are saved as they are. */
  #hideSecret(name: string, value: string): string {
    const secrets = this.#secrets;
    // A part of a request is no value, and its secrets have their marks already.
    if (/[{\s]|^\d*$|^https?:/.test(value) || secrets.keys().some((mark) => value.includes(mark)))
      return value;
    discoverSecrets({ [name]: value });
    if (!discoverOutsideValue(value) && !(isSecretName(name) && maskSecrets(value) !== value))
      return value;
    return this.#mark(name, value);
  }
}
