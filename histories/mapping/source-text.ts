// Text from a history file enters generated code only through these functions, so it stays text.
import type { Json } from '../../core/json.ts';

/** Marks a gap. Nothing declares it, so editors flag it too. */
export const gapMarker = 'TODO';

/** In place of the name of a property: the code is an object with several. */
export const spread = '...';

/** A piece of a generated mapping: code, with the reason for it, or a question that the user must answer. */
export type Choice =
  | { readonly code: string; readonly reason?: string | undefined }
  | { readonly question: string };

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

const commentOrString = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/g;

/** Returns the numbers of the lines of a mapping that still have a gap. */
export function findGaps(source: string): readonly number[] {
  const code = source.replaceAll(commentOrString, (text) => text.replaceAll(/[^\n]/g, ''));
  const gap = new RegExp(String.raw`(?<![\w$]|[^.]\.)${gapMarker}(?![\w$])`);
  return code.split('\n').flatMap((line, at) => (gap.test(line) ? [at + 1] : []));
}
