import { clip, revealHiddenCharacters } from '../../core/visible-text.ts';

/** Formats a value for one terminal line: truncated, with control characters made visible. */
export function oneLine(text: string, limit: number): string {
  return revealHiddenCharacters(clip(text, limit)).replace(/\s+/gu, ' ').trim();
}
