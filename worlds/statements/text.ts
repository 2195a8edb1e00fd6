import { isUtf8 } from 'node:buffer';
import { maskSecrets } from '../../core/secrets/mask.ts';

/** No more of a value is decoded. It far exceeds what is shown, so a secret is masked before it is cut. */
export const maxDecodedBytes = 32 * 1024;
export const maxTextLength = 2000;
export const maxValueLength = 200;
export const maxLabelLength = 80;
export const maxValues = 100;

/** Masks a string, puts it on one line, and truncates it. */
export function formatText(text: string, maxLength = maxTextLength): string {
  return toLine(maskSecrets(text), maxLength);
}

export function toLine(masked: string, maxLength = maxTextLength): string {
  return truncate(masked.replaceAll(/\s+/g, ' ').trim(), maxLength);
}

/** Returns a value as masked and truncated text, or its size if it is binary. */
export function formatValue(value: Buffer, maxLength = maxValueLength): string {
  const text = decodeText(value);
  return text === null ? `(${value.length} bytes)` : truncate(maskSecrets(text), maxLength);
}

/** Returns null for binary data. The last character may be incomplete. */
function decodeText(value: Buffer): string | null {
  const bytes = value.subarray(0, maxDecodedBytes);
  const lastStart = bytes.findLastIndex((byte) => (byte & 0xc0) !== 0x80);
  const isCut = bytes.length > maxTextLength && bytes.length - lastStart <= 3;
  if (!isUtf8(isCut ? bytes.subarray(0, lastStart) : bytes)) return null;
  const text = bytes.toString();
  return /[^\P{Cc}\t\n\r]/u.test(text) ? null : text;
}

function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength).toWellFormed()}…`;
}

/** Replaces each segment of a key or a path that contains a digit, as IDs and timestamps do. */
export function removeIdentifiers(name: string): string {
  return name.replaceAll(/[^:/{}]+/g, (segment) => (/\d/.test(segment) ? '?' : segment));
}
