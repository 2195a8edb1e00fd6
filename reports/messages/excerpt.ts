// Turns the data of a system under test into one line of text.
import { maskSecrets, maskRawData } from '../../core/secrets/mask.ts';
import { clip, revealHiddenCharacters } from '../../core/visible-text.ts';

const maxTextLength = 1000;
const headLength = 360;
const tailLength = 120;
const contextLength = 60;
/** Of more bytes, only the beginning is looked at. */
const maxBytes = 1 << 16;
/** A secret may cross that limit, so more is masked than is shown. */
export const maxMaskedBytes = 2 * maxBytes;

/** Masks, escapes and shortens a line of a log, or a description. */
export function excerptText(text: string): string {
  return escape(clip(maskSecrets(text), maxTextLength));
}

/** Shows the beginning and the end of some bytes, and the surroundings of the first match of each pattern. */
export function excerptBytes(bytes: Uint8Array, followed: readonly RegExp[] = []): string {
  const isCut = bytes.length > maxBytes;
  const masked = maskRawData(decode(bytes.subarray(0, maxMaskedBytes))).slice(0, maxBytes);
  const text = dropHttpHeaders(masked).replaceAll(/\0{5,}/gu, ({ length }) => `\0×${length} `);
  if (text.length <= headLength + tailLength) return escape(text) + (isCut ? '…' : '');
  const middle = text.slice(headLength - contextLength, contextLength - tailLength);
  const matches = followed
    .map((pattern) => middle.search(pattern))
    .filter((at) => at >= 0)
    .sort((one, other) => one - other)
    .map((at) => middle.slice(Math.max(0, at - contextLength), at + contextLength));
  return escape(
    [text.slice(0, headLength), ...matches, isCut ? '' : text.slice(-tailLength)].join(' … '),
  );
}

/** The headers would fill the excerpt. They stay if there is no body. */
function dropHttpHeaders(text: string): string {
  return text.replace(
    /^(?:([A-Z]+ \S+) HTTP\/1\.\d|HTTP\/1\.\d (\d{3}).*)\r\n(?:.+\r\n)*\r\n(?!$)/u,
    '$1$2 ',
  );
}

/** A byte that is not UTF-8 becomes a lone surrogate. */
const surrogateBase = 0xdc_00;
const decoder = new TextDecoder('utf8', { ignoreBOM: true });

/** Returns the number of bytes from which `decode` has made a text. */
export function countDecodedBytes(text: string): number {
  return new TextEncoder().encode(text.replaceAll(/[\uDC80-\uDCFF]/gu, '?')).length;
}

export function decode(bytes: Uint8Array): string {
  const whole = decoder.decode(bytes);
  if (!whole.includes('\uFFFD')) return whole;
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const byte = bytes[at] as number;
    // The first byte of a sequence has a leading one for each of its bytes.
    const length = Math.clz32(~byte << 24);
    const character =
      length >= 2 && length <= 4 ? decoder.decode(bytes.subarray(at, at + length)) : '\uFFFD';
    const isSequence = !character.includes('\uFFFD');
    text += isSequence ? character : String.fromCharCode(byte < 0x80 ? byte : surrogateBase + byte);
    at += isSequence ? length : 1;
  }
  return text;
}

const escapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function escape(text: string): string {
  return revealHiddenCharacters(
    text.replaceAll(
      /[\p{Cc}\uDC80-\uDCFF]/gu,
      (found) =>
        escapes[found] ?? `\\x${(found.charCodeAt(0) % 256).toString(16).padStart(2, '0')}`,
    ),
  );
}
