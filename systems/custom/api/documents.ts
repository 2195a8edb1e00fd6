// The files of an OpenAPI description. A reference is followed only when a request needs it, so a flaw in a
// response, or in a file of another operation, costs nothing.
import { relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parse } from 'yaml';
import { containsPath } from '../../../core/host/contains-path.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { type Json, type JsonObject, isObject, tryParseJson } from '../../../core/json.ts';
import { messageOf } from '../../../core/message-of.ts';

export class Documents {
  readonly root: Json;
  readonly #rootFile: string;
  readonly #directories: readonly string[];
  readonly #contents = new Map<string, Json | Error>();
  /** The files of the objects that are not in the root's. */
  readonly #files = new Map<object, string>();
  readonly #names = new Map<Json, string>();

  /** References may lead to files in `directories`. A description that a node has served comes as `text`. */
  constructor(file: string, directories: readonly string[], text = readTextFile(file)) {
    this.root = parseDocument(text);
    this.#rootFile = file;
    this.#directories = directories;
    this.#contents.set(file, this.root);
  }

  /** Returns the target of a value that has a `$ref`, and any other value as it is. Throws if there is no target. */
  follow(value: Json | undefined): Json | undefined {
    const seen = new Set<JsonObject>();
    let target = value;
    while (isObject(target) && typeof target.$ref === 'string') {
      if (seen.has(target)) throw new Error(`expected the $ref ${target.$ref} to end, got a cycle`);
      seen.add(target);
      target = this.find(target.$ref, target);
    }
    return target;
  }

  /** Returns what a reference names, relative to the file of the object that has it. */
  find(reference: string, owner: JsonObject): Json {
    const url = new URL(reference, pathToFileURL(this.#files.get(owner) ?? this.#rootFile));
    const file = url.protocol === 'file:' && url.host === '' ? fileURLToPath(url) : undefined;
    const isAllowed = (path: string): boolean =>
      path === this.#rootFile || this.#directories.some((each) => containsPath(each, path));
    const [directory] = this.#directories;
    if (file === undefined || !isAllowed(file))
      throw new Error(
        directory === undefined
          ? `expected a $ref within the served description, got ${reference}; save both as files`
          : `expected a $ref to a file in ${directory}, got ${reference}; copy that file there`,
      );
    let target: Json | undefined = this.#read(file);
    if (!/^(?:#\/|$)/.test(url.hash))
      throw new Error(`expected a $ref whose fragment begins with #/, got ${reference}`);
    const keys = decodeURIComponent(url.hash)
      .split('/')
      .slice(1)
      .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
    for (const key of keys) {
      const parent: Json | undefined = hasKey(target, key) ? target : this.follow(target);
      target = hasKey(parent, key) ? (parent as JsonObject)[key] : undefined;
    }
    if (target === undefined)
      throw new Error(`expected a target for the $ref ${reference}, found none`);
    if (keys.length > 0) this.#names.set(target, keys.at(-1) ?? '');
    return target;
  }

  /** Returns the name of a schema to which a reference has led. */
  getName(schema: Json): string | undefined {
    return this.#names.get(schema);
  }

  #read(file: string): Json {
    const content = this.#contents.getOrInsertComputed(file, () => {
      try {
        return this.#register(parseDocument(readTextFile(file)), file);
      } catch (error) {
        return new Error(`${relative(this.#directories[0] ?? '', file)}: ${messageOf(error)}`);
      }
    });
    if (content instanceof Error) throw content;
    return content;
  }

  #register(value: Json, file: string): Json {
    if (typeof value !== 'object' || value === null || this.#files.has(value)) return value;
    this.#files.set(value, file);
    for (const part of Object.values(value) as Json[]) this.#register(part, file);
    return value;
  }
}

function hasKey(value: Json | undefined, key: string): boolean {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, key);
}

function parseDocument(text: string): Json {
  // The parser of YAML is slow for a large JSON file, but names the line of an error.
  return tryParseJson(text) ?? (parse(text, { merge: true, maxAliasCount: 10_000 }) as Json);
}
