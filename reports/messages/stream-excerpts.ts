// Excerpts of the parts of streams, such as the writes to a file or the packets of a connection.
//
// A program may cut its output anywhere, even after each byte, so that no part has a whole secret.
// Each new part is therefore searched together with the end of the earlier ones. If a secret crosses
// the boundary, its bytes are hidden in all parts that have some, and their excerpts change.
import { findRawSecrets, getMaxSecretBytes, mask } from '../../core/secrets/mask.ts';
import { countDecodedBytes, decode, excerptBytes, maxMaskedBytes } from './excerpt.ts';

/** Its text is final only when its stream has ended. */
export interface Excerpt {
  text: string;
}

interface Part {
  readonly excerpt: Excerpt;
  readonly length: number;
  /** As much of its beginning as an excerpt needs. */
  readonly bytes: Uint8Array;
  /** The bytes before the first offset and from the second on belong to secrets. */
  readonly visible: [from: number, to: number];
}

interface Stream {
  /** The last bytes, as many as a secret can have. */
  readonly tail: Uint8Array;
  /** The parts that have those bytes. */
  readonly parts: readonly Part[];
}

export class StreamExcerpts {
  readonly #followed: readonly RegExp[];
  readonly #streams = new Map<string, Stream>();

  /** An excerpt shows the surroundings of the first match of each followed pattern. */
  constructor(followed: readonly RegExp[]) {
    this.#followed = followed;
  }

  /** Adds the next part of the named stream. It does not retain `bytes`. */
  add(name: string, bytes: Uint8Array): Excerpt {
    const excerpt = { text: excerptBytes(bytes, this.#followed) };
    const reach = getMaxSecretBytes();
    if (reach === 0 || bytes.length === 0) return excerpt;
    const { length } = bytes;
    const copy = Uint8Array.from(bytes.subarray(0, maxMaskedBytes));
    const { tail, parts: earlier } = this.#streams.get(name) ?? {
      tail: new Uint8Array(),
      parts: [],
    };
    const parts: Part[] = [...earlier, { excerpt, length, bytes: copy, visible: [0, length] }];
    const text = decode(join(tail, bytes.subarray(0, reach)));
    for (const span of findRawSecrets(text)) {
      const [from = 0, to = 0] = span.map(
        (at) => countDecodedBytes(text.slice(0, at)) - tail.length,
      );
      if (from < 0 && to > 0) this.#hide(parts, from, to);
    }
    this.#streams.set(name, {
      tail: join(tail, bytes.subarray(-reach)).slice(-reach),
      parts: keepLast(parts, reach),
    });
    return excerpt;
  }

  /** Hides a range that crosses the start of the last part, from which its offsets count. */
  #hide(parts: readonly Part[], from: number, to: number): void {
    let start = parts.at(-1)?.length ?? 0;
    for (const { excerpt, length, bytes, visible } of parts.toReversed()) {
      start -= length;
      if (start + length <= from) return;
      if (start > from) visible[0] = Math.max(visible[0], to - start);
      else visible[1] = Math.min(visible[1], from - start);
      const shown = excerptBytes(bytes.subarray(...visible), this.#followed);
      const [before, after] = [visible[0] > 0, visible[1] < length].map((is) => (is ? mask : ''));
      excerpt.text = shown === '' ? mask : `${before}${shown}${after}`;
    }
  }
}

function join(first: Uint8Array, second: Uint8Array): Uint8Array {
  const joined = new Uint8Array(first.length + second.length);
  joined.set(first);
  joined.set(second, first.length);
  return joined;
}

/** Returns the parts that have the last bytes of a stream. */
function keepLast(parts: readonly Part[], count: number): Part[] {
  let total = 0;
  const first = parts.findLastIndex(({ length }) => (total += length) >= count);
  return parts.slice(Math.max(0, first));
}
