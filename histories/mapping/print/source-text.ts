// Text from a history file enters generated code only through these functions, so it stays text.
import type { Json } from '../../../core/json.ts';
import type { HistoryRecord } from '../../record.ts';
import type { Field } from '../layout.ts';

/** Marks a gap. Nothing declares it, so editors flag it too. */
export const gapMarker = 'TODO';

/** Escapes everything that could end a line or change how it is displayed. */
function escapeControls(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) =>
    character
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join(''),
  );
}

export function formatLiteral(value: Json | undefined): string {
  const json = escapeControls(JSON.stringify(value ?? null));
  return /^"[^'"]*"$/.test(json) ? `'${json.slice(1, -1)}'` : json;
}

const maxCommentLength = 600;

export function formatComment(text: string): string {
  const shown = text.length > maxCommentLength ? `${text.slice(0, maxCommentLength)}…` : text;
  return `// ${escapeControls(shown.replaceAll('\t', ' ').toWellFormed())}`;
}

export function formatSample({ where, fields }: HistoryRecord): string {
  return formatComment(`Line ${where.line}: ${JSON.stringify(fields)}`);
}

/** The expression that reads a field of a record. */
export function formatAccess({ segments }: Pick<Field, 'segments'>, record = 'record'): string {
  const steps = segments.map((name) =>
    /^[A-Za-z_]\w*$/.test(name) ? name : `[${formatLiteral(name)}]`,
  );
  return `${record}${steps[0]?.startsWith('[') === true ? '' : '.'}${steps.join('?.')}`;
}

/** The condition that an expression has one of some values. */
export function formatOneOf(expression: string, values: readonly Json[]): string {
  const [only = null] = values;
  if (values.length === 1 && only !== null) return `${expression} === ${formatLiteral(only)}`;
  return `[${values.map(formatLiteral).join(', ')}].includes(${expression}${values.includes(null) ? ' ?? null' : ''})`;
}

export function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}

const commentOrString = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/g;

/** Returns the numbers of the lines of a mapping that still have a gap. */
export function findGaps(source: string): readonly number[] {
  const code = source.replaceAll(commentOrString, (text) => text.replaceAll(/[^\n]/g, ''));
  const gap = new RegExp(String.raw`(?<![\w$]|[^.]\.)${gapMarker}(?![\w$])`);
  return code.split('\n').flatMap((line, at) => (gap.test(line) ? [at + 1] : []));
}
