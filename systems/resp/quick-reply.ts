/** A reply parsed in place: its value (null for `+OK` and the null bulk string) and its end offset. */
export interface QuickReply {
  readonly value: string | null;
  readonly end: number;
}

const carriageReturn = 13;
const lineFeed = 10;
const dollar = 0x24;
const minus = 0x2d;
const zero = 0x30;

/** Parses a complete `+OK` reply at `from`. Bytes from `until` on are ignored. */
export function parseOkAt(bytes: Buffer, from: number, until: number): QuickReply | undefined {
  const end = from + '+OK\r\n'.length;
  const isOk =
    end <= until &&
    bytes[from] === 0x2b &&
    bytes[from + 1] === 0x4f &&
    bytes[from + 2] === 0x4b &&
    bytes[from + 3] === carriageReturn &&
    bytes[from + 4] === lineFeed;
  return isOk ? { value: null, end } : undefined;
}

/**
 * Parses a complete bulk string at `from`. Returns undefined for anything else, which needs the
 * strict parser.
 */
export function parseBulkAt(bytes: Buffer, from: number, until: number): QuickReply | undefined {
  if (bytes[from] !== dollar) return undefined;
  if (bytes[from + 1] === minus) {
    const end = from + 5;
    const isAbsence = end <= until && bytes.toString('latin1', from + 1, end) === '-1\r\n';
    return isAbsence ? { value: null, end } : undefined;
  }
  let at = from + 1;
  let size = 0;
  for (; at < from + 10; at++) {
    const digit = (bytes[at] ?? 0) - zero;
    if (digit < 0 || digit > 9) break;
    size = size * 10 + digit;
  }
  const start = at + 2;
  const end = start + size + 2;
  const isPlain = at > from + 1 && (at === from + 2 || bytes[from + 1] !== zero);
  const isWhole =
    end <= until &&
    bytes[at] === carriageReturn &&
    bytes[at + 1] === lineFeed &&
    bytes[end - 2] === carriageReturn &&
    bytes[end - 1] === lineFeed;
  return isPlain && isWhole ? { value: bytes.toString('latin1', start, end - 2), end } : undefined;
}
