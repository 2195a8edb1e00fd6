/**
 * The message format of the TCP transport. It is self-describing like MessagePack, but made for
 * batches of similar objects, such as log entries, and takes a third of the CPU time for them:
 *
 * - The field names of an object (its shape) are sent once per message, and then referred to by
 *   number.
 * - A short string that equals the previous one in the same field of the same shape takes one byte.
 *
 * Every value starts with a tag. Numbers are little-endian, and messages are independent.
 */
export const tags = {
  null: 0,
  undefined: 1,
  false: 2,
  true: 3,
  /** Followed by four bytes. */
  uint32: 4,
  /** Followed by eight bytes. */
  float64: 5,
  /** Followed by a length of four bytes, and UTF-8. */
  string: 6,
  /** Followed by a length of one byte, and ASCII. */
  shortString: 7,
  /** The previous short string of this field. */
  repeat: 8,
  /** Followed by a count of four bytes, and the items. */
  array: 9,
  /** An object of a new shape. Followed by a string of JSON with the names, and the values. */
  newShape: 10,
  /** Anything else. Followed by a length of four bytes, and MessagePack. */
  other: 11,
  /** This tag plus `n` starts an object of the message's shape number `n`. The values follow. */
  firstShape: 16,
} as const;

/** The number of shapes that tags can refer to. Objects of further shapes are sent as `other`. */
export const maxShapes = 256 - tags.firstShape;

/** The longest JSON that defines a shape. Objects with more or longer names are sent as `other`. */
export const maxShapeLength = 256;

/** The longest string that may be sent as `shortString` or `repeat`. */
export const maxShortLength = 32;

/** Bounds the caches of shapes, since a protocol may use data as field names. */
export const maxCachedShapes = 4096;
