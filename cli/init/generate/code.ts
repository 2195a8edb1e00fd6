/* The pieces of TypeScript that make up a system file. */

/** A line of the system file and its origin. */
export interface Line {
  readonly code: string;
  /** The trailing comment: `From …`, `Guessed …` or `Open: …`. */
  readonly origin?: string;
}

/** Lines of the system file, with what `dtest init` reports about them. */
export interface Section {
  readonly lines: readonly Line[];
  /** What a file or the user states. */
  readonly found: readonly string[];
  /** What dtest concluded from names or conventions. */
  readonly guessed: readonly string[];
  /** What the user must fill in. */
  readonly open: readonly string[];
}

/** Text and expressions that are concatenated. */
export type Template = readonly (string | { readonly expression: string })[];

/** An expression whose type is already a string: `peer.address` */
const stringExpression = /^(?:id|host|dataDir|peer\.address|peer\.url)$|\?\? id$|\.join\('.'\)$/;
/** What needs a backslash in a template literal: `${` */
const templateSyntax = /[`\\]|\$(?=\{|$)/g;
/** `raft_port` */
const identifier = /^[A-Za-z_]\w*$/;

/** Formats text as a string literal. */
export function quote(text: string): string {
  return `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** Formats a template as a string literal or a template literal. */
export function formatString(template: Template): string {
  if (template.every((part) => typeof part === 'string')) return quote(template.join(''));
  const [first] = template;
  if (
    template.length === 1 &&
    typeof first === 'object' &&
    stringExpression.test(first.expression)
  ) {
    return first.expression;
  }
  return formatTemplateLiteral(template);
}

/** Formats a template as a template literal, which keeps its line breaks. */
export function formatTemplateLiteral(template: Template): string {
  const parts = template.map((part) =>
    typeof part === 'string' ? part.replaceAll(templateSyntax, '\\$&') : `\${${part.expression}}`,
  );
  return `\`${parts.join('')}\``;
}

/** Formats a template as an expression of any type. */
export function formatValue(template: Template): string {
  const [first] = template;
  return template.length === 1 && typeof first === 'object'
    ? first.expression
    : formatString(template);
}

/** Formats the name of a property, with quotes if it needs them. */
export function formatProperty(name: string): string {
  return identifier.test(name) ? name : quote(name);
}

/** Indents lines by one level. */
export function indent(lines: readonly Line[]): readonly Line[] {
  return lines.map((line) => ({ ...line, code: `  ${line.code}` }));
}
