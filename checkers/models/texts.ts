/**
 * An interned string, stored as a prefix and an appended piece, so that a state takes only the
 * memory of its last piece. Equal strings in one table are the same object, whatever their pieces:
 * `a` + `bc` is `ab` + `c`.
 */
export interface Text {
  readonly kind: 'text';
  /** Equal exactly for equal strings. It is not JSON. */
  readonly id: string;
  readonly before: Text | null;
  readonly piece: string;
  readonly length: number;
  readonly hash: number;
  /** Another text of the table with the same hash. */
  readonly sameHash: Text | null;
}

/** A read result that is compared with many states. Its pieces are joined at most once. */
export interface ReadResult {
  readonly length: number;
  readonly hash: number;
  /** The equal text of the table, once it is known. */
  equal: Text | null;
  whole(): string;
}

export interface TextTable {
  /** Interns a whole string. */
  of(whole: string): Text;
  append(before: Text, piece: string): Text;
  /** Whether an entry equals a read result. All comparisons after the first take constant time. */
  matches(text: Text, reading: ReadResult): boolean;
}

/**
 * The table is cleared after this many entries. A string that reappears then gets a new id, so a
 * search may visit a state twice. That is rare, because searches move forward.
 */
const maxTexts = 1 << 16;

/** Creates a table that interns strings built by appending. */
export function createTextTable(): TextTable {
  const byHash = new Map<number, Text>();
  let known = 0;
  let nextId = 0;

  const find = (before: Text | null, piece: string): Text => {
    const hash = hashString(piece, before?.hash);
    const first = byHash.get(hash) ?? null;
    for (let each = first; each !== null; each = each.sameHash) {
      if (each.before === before && each.piece === piece) return each;
    }
    const length = (before?.length ?? 0) + piece.length;
    const text: Text = {
      kind: 'text',
      id: `#${nextId}`,
      before,
      piece,
      length,
      hash,
      sameHash: first,
    };
    for (let each = first; each !== null; each = each.sameHash) {
      if (each.length === length && joinPieces(each) === joinPieces(text)) return each;
    }
    if (++known > maxTexts) {
      byHash.clear();
      known = 1;
    }
    byHash.set(hash, text);
    nextId++;
    return text;
  };

  return {
    of: (whole) => find(null, whole),
    append: (before, piece) => (piece === '' ? before : find(before, piece)),
    matches(text, reading) {
      if (text === reading.equal) return true;
      if (text.length !== reading.length || text.hash !== reading.hash) return false;
      if (joinPieces(text) !== reading.whole()) return false;
      reading.equal = text;
      return true;
    },
  };
}

/** Returns the full text of an interned string, which is stored as a chain of appended pieces. */
export function joinPieces(text: Text): string {
  const pieces: string[] = [];
  for (let at: Text | null = text; at !== null; at = at.before) pieces.push(at.piece);
  return pieces.reverse().join('');
}

/** Computes FNV-1a over the characters. Pass a prefix's hash as `before` to continue it. */
export function hashString(piece: string, before = 0x811c9dc5): number {
  let hash = before;
  for (let at = 0; at < piece.length; at++) {
    hash = Math.imul(hash ^ piece.charCodeAt(at), 0x01000193);
  }
  return hash;
}

/** Wraps a string with its length and hash, for repeated comparison with model states. */
export function toReadResult(text: string): ReadResult {
  return { length: text.length, hash: hashString(text), equal: null, whole: () => text };
}
