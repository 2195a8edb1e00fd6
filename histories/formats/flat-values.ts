import type { Json } from '../../core/json.ts';

const quote = 0x22;
const comma = 0x2c;
const space = 0x20;
const minus = 0x2d;
const zero = 0x30;
const nine = 0x39;
const openBracket = 0x5b;
const backslash = 0x5c;
const closeBracket = 0x5d;

/** Longer integers may not be exact as doubles. */
export const maxDigits = 15;
const stringCacheSize = 4096;

/** The number of bytes that one comparison covers. */
export const wordBytes = 4;

/** Packs the ASCII characters at an offset into a number, as `FlatValueReader.words` has them. */
export function packWord(text: string, offset = 0): number {
  const bytes = new TextEncoder().encode(text.slice(offset, offset + wordBytes));
  return new DataView(bytes.buffer).getInt32(0, true);
}

const nullWord = packWord('null');
const trueWord = packWord('true');
const falseWords = [packWord('false'), packWord('false', 1)] as const;

/**
 * Reads the simplest JSON values from ASCII text: small integers, strings without escapes, literals,
 * and arrays of these. The caller must check the character after a value, which may be the `.` of `1.5`.
 */
export class FlatValueReader {
  /** The position after the value that was read last. */
  position = 0;
  private readonly strings = new Array<string | undefined>(stringCacheSize);
  private text = '';
  /** A copy of `text`, because V8 reads bytes faster than characters. Zeros follow it and end any value. */
  bytes = new Uint8Array(wordBytes);
  words = new DataView(this.bytes.buffer);
  private isAscii = true;

  /** Moves to a position in a string. Returns false if the string is not ASCII. */
  seek(text: string, position: number): boolean {
    if (text !== this.text) this.copy(text);
    // An equal text may be another object, which would be compared in full on every call.
    this.text = text;
    this.position = position;
    return this.isAscii;
  }

  /** Reads the value at a position. Returns undefined if there is no simple one. */
  readAt(position: number): Json | undefined {
    this.position = position;
    return this.bytes[position] === openBracket ? this.readArray() : this.readScalar();
  }

  private hasWord(offset: number, word: number): boolean {
    return this.words.getInt32(this.position + offset, true) === word;
  }

  private copy(text: string): void {
    if (this.bytes.length < text.length + wordBytes) {
      this.bytes = new Uint8Array(text.length + wordBytes);
      this.words = new DataView(this.bytes.buffer);
    }
    const { read, written } = new TextEncoder().encodeInto(text, this.bytes);
    this.isAscii = read === text.length && written === text.length;
    this.words.setInt32(text.length, 0);
  }

  private readScalar(): Json | undefined {
    const first = this.bytes[this.position] as number;
    if (first === quote) return this.readString();
    if (first >= zero && first <= nine) return this.readDigits();
    if (first !== minus) return this.readLiteral();
    this.position++;
    const magnitude = this.readDigits();
    return magnitude === undefined || magnitude === 0 ? undefined : -magnitude;
  }

  private readLiteral(): null | boolean | undefined {
    const isNull = this.hasWord(0, nullWord);
    if (isNull || this.hasWord(0, trueWord)) {
      this.position += wordBytes;
      return isNull ? null : true;
    }
    if (!this.hasWord(0, falseWords[0]) || !this.hasWord(1, falseWords[1])) return undefined;
    this.position += 'false'.length;
    return false;
  }

  private readDigits(): number | undefined {
    const { bytes, position: start } = this;
    let position = start;
    let value = 0;
    let code = bytes[position] as number;
    while (code >= zero && code <= nine) {
      value = value * 10 + (code - zero);
      code = bytes[++position] as number;
    }
    this.position = position;
    const digits = position - start;
    if (digits === 0 || digits > maxDigits || (digits > 1 && bytes[start] === zero))
      return undefined;
    // Without this, V8 would allocate a double for every small integer.
    return value < 2 ** 31 ? value | 0 : value;
  }

  /** Equal strings are usually the same object, which saves memory and makes comparisons cheap. */
  private readString(): string | undefined {
    const { bytes } = this;
    const start = this.position + 1;
    let end = start;
    let hash = 0;
    for (let code = bytes[end] as number; code !== quote; code = bytes[++end] as number) {
      if (code < space || code === backslash) return undefined;
      hash = (Math.imul(hash, 31) + code) | 0;
    }
    this.position = end + 1;
    const slot = hash & (stringCacheSize - 1);
    const cached = this.strings[slot];
    if (cached?.length === end - start && this.hasAt(start, cached)) return cached;
    // A slice would keep the whole chunk of the file alive.
    const value = JSON.parse(this.text.slice(start - 1, end + 1)) as string;
    this.strings[slot] = value;
    return value;
  }

  private hasAt(start: number, text: string): boolean {
    const { bytes } = this;
    for (let index = 0; index < text.length; index++) {
      if (bytes[start + index] !== text.charCodeAt(index)) return false;
    }
    return true;
  }

  private readArray(): Json[] | undefined {
    const { bytes } = this;
    const elements: Json[] = [];
    this.position++;
    while (bytes[this.position] !== closeBracket) {
      if (elements.length > 0) {
        if (bytes[this.position++] !== comma) return undefined;
        if (bytes[this.position] === space) this.position++;
      }
      const element = this.readScalar();
      if (element === undefined) return undefined;
      elements.push(element);
    }
    this.position++;
    // An array that has grown keeps spare capacity, and a history may hold millions of them. Most are pairs,
    // and V8 allocates a literal that usually survives directly in the old generation.
    return elements.length === 2 ? [elements[0] as Json, elements[1] as Json] : elements.slice();
  }
}
