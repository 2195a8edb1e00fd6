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
}

export type StageFactory = (next: Sink) => Stage;

/**
 * Chains a proxy's stream processing steps, such as delaying and blocking, so that data passes
 * through them in order and then into the sink.
 */
export function createPipeline(factories: readonly StageFactory[], sink: Sink): Stage {
  const lastToFirst: Stage[] = [];
  let next = sink;
  for (const make of factories.toReversed()) {
    const stage = make(next);
    lastToFirst.push(stage);
    next = stage;
  }
  return {
    push: next.push,
    isFull: next.isFull,
    update: () => {
      for (const stage of lastToFirst) stage.update();
    },
  };
}

export function segmentLength(segment: Segment): number {
  return segment.kind === 'bytes' ? segment.bytes.length : 0;
}
