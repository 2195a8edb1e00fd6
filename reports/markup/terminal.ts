// Everything that dtest prints passes through this module, because histories, responses and file names
// may contain text that a terminal or a CI runner would execute.
import { maskSecrets } from '../../core/secrets/mask.ts';
import { revealHiddenCharacters } from '../../core/visible-text.ts';

/** The sequences that dtest itself uses: reset, and bold with a foreground color. */
const colorSequence = /(\u001b\[(?:0|1;3[1-7])m)/;

/** GitHub Actions executes a line that begins with `::`. */
const lineCommand = /^([^\S\n]*)::/gm;

/** GitHub Actions, Azure Pipelines and TeamCity execute these anywhere in a line. */
const inlineCommand = /##(?=(?:vso|teamcity)?\[)/gi;

/**
 * Masks secrets, replaces control characters other than line feeds and tabs with visible symbols, and breaks up
 * commands for CI runners. With `keepColors`, color sequences are kept.
 */
export function escapeOutput(text: string, { keepColors = false } = {}): string {
  const pieces = keepColors ? text.split(colorSequence) : [text];
  const escaped = pieces
    .map((piece, index) => (index % 2 === 0 ? revealHiddenCharacters(maskSecrets(piece)) : piece))
    .join('');
  return escaped.replace(lineCommand, '$1\\::').replace(inlineCommand, '#\\#');
}

/** Escapes text that must stay on one line, so that it cannot imitate other output. */
export function escapeLine(text: string): string {
  return revealHiddenCharacters(text).replaceAll('\n', '␊');
}

/**
 * Replaces control characters, line separators, bidirectional marks and inline CI runner commands
 * in JSON text with `\u` escapes, so that it is safe to print. The parsed value is unchanged.
 */
export function escapeJson(json: string): string {
  return json
    .replace(/[\u007f-\u009f\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, toUnicodeEscape)
    .replace(inlineCommand, '#\\u0023');
}

function toUnicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
