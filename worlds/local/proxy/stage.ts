/** An event from one end of a connection: data, FIN or RST. */
export type Segment =
  | { readonly kind: 'bytes'; readonly bytes: Buffer }
  /** The sender closed its side for writing (FIN). */
  | { readonly kind: 'end' }
  /** The sender is gone (RST, or connection refused). */
  | { readonly kind: 'reset' };

/** Accepts segments. A producer must stop while it is full, until an update makes room. */
export interface Sink {
  readonly push: (segment: Segment) => void;
  readonly isFull: () => boolean;
}

/**
 * A processing step for one direction of a connection, which may hold, delay, throttle or reset it.
 * `update` forwards whatever can move, and is called when a link changes or there is room
 * downstream.
 */
export interface Stage extends Sink {
  readonly update: () => void;
  readonly queuedBytes: () => number;
}

export function segmentLength(segment: Segment): number {
  return segment.kind === 'bytes' ? segment.bytes.length : 0;
}
