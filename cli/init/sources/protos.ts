import type { SourceFile } from './project.ts';

/** A service that a .proto file describes. */
export interface GrpcService {
  /** With its package: `shop.v1.Inventory`. */
  readonly name: string;
  readonly file: string;
  readonly methods: readonly GrpcMethod[];
}

export interface GrpcMethod {
  readonly name: string;
  readonly line: number;
  readonly request: readonly Field[];
  readonly answer: readonly Field[];
}

export interface Field {
  readonly name: string;
  /** `int64`, `string`, or the name of a message. */
  readonly type: string;
  /** Whether a response may omit the field instead of sending 0 or "". */
  readonly isOptional: boolean;
  /** The fields of a message. */
  readonly inside?: readonly Field[];
}

/** Messages may be recursive. */
const maxDepth = 3;

/** `rpc Get(Key) returns (Value)` */
const rpc = /\brpc\s+(\w+)\s*\(\s*([\w.]+)\s*\)\s*returns\s*\(\s*([\w.]+)\s*\)/g;
/** `message Entry {` */
const messageHeader = /\bmessage\s+(\w+)\s*\{/g;
/** `service Store {` */
const serviceHeader = /\bservice\s+(\w+)\s*\{/g;
/** `package shop.v1;` */
const packageStatement = /^\s*package\s+([\w.]+)\s*;/m;
/** `// note`, or a block comment. */
const commentPattern = /\/\*[\s\S]*?\*\/|\/\/.*/g;
/** `enum Kind { A = 0; }` */
const nestedType = /\b(?:message|enum)\s+\w+\s*\{[^{}]*\}/g;
/** `optional int64 count = 2` */
const fieldDeclaration = /(?:\b(optional|repeated)\s+)?([\w.]+)\s+(\w+)\s*=\s*\d+/g;

/** Parses the services of .proto files, with their unary methods. */
export function parseServices(protos: readonly SourceFile[]): readonly GrpcService[] {
  const plain = protos.map(({ path, text }) => ({ path, text: withoutComments(text) }));
  const messages = new Map(
    plain.flatMap(({ text }) =>
      findBlocks(text, messageHeader).map(({ name, body }) => [name, parseFields(body)] as const),
    ),
  );
  const fieldsOf = (type = '', depth = 0): readonly Field[] =>
    (messages.get(lastPart(type)) ?? []).map((field) =>
      depth < maxDepth && messages.has(field.type)
        ? { ...field, inside: fieldsOf(field.type, depth + 1) }
        : field,
    );
  return plain.flatMap(({ path, text }) => {
    const home = packageStatement.exec(text)?.[1];
    return findBlocks(text, serviceHeader).map(({ name, body, at }) => ({
      name: home === undefined ? name : `${home}.${name}`,
      file: path,
      methods: [...body.matchAll(rpc)].map(({ 1: method = '', 2: request, 3: answer, index }) => ({
        name: method,
        line: text.slice(0, at + index).split('\n').length,
        request: fieldsOf(request),
        answer: fieldsOf(answer),
      })),
    }));
  });
}

/** Preserves line breaks, so that line numbers stay correct. */
function withoutComments(text: string): string {
  return text.replaceAll(commentPattern, (comment) => '\n'.repeat(comment.split('\n').length - 1));
}

interface Block {
  readonly name: string;
  readonly body: string;
  /** The offset of the body. */
  readonly at: number;
}

function findBlocks(text: string, header: RegExp): readonly Block[] {
  return [...text.matchAll(header)].map((match) => {
    const at = match.index + match[0].length;
    return { name: match[1] ?? '', body: text.slice(at, endOfBlock(text, at)), at };
  });
}

function endOfBlock(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text[at] === '{') depth += 1;
    if (text[at] === '}') depth -= 1;
    if (depth === 0) return at;
  }
  return text.length;
}

function parseFields(body: string): readonly Field[] {
  const own = body.replaceAll(nestedType, '');
  const fields = own.matchAll(fieldDeclaration);
  return [...fields].map(([, label, type = '', name = '']) => ({
    name,
    type: label === 'repeated' ? 'repeated' : lastPart(type),
    isOptional: label === 'optional',
  }));
}

function lastPart(type: string): string {
  return type.split('.').at(-1) ?? type;
}
