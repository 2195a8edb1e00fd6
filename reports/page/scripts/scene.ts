import type { FaultBand } from '../../charts/fault-bands.ts';

/** The contents of a stage for one time range, drawn by `stage-drawing.ts` and `stage-marks.ts`. */
export interface Scene {
  readonly lanes: readonly Lane[];
  /** Sorted by start time. */
  readonly items: readonly Item[];
  /** A sentence that says what is shown and what is omitted. */
  readonly note: string;
}

export interface Lane {
  /** Empty for a continuation of the lane above. */
  readonly label: string;
}

/** A selectable element of a scene. */
export interface Item {
  /** Stable across scenes. */
  readonly id: number;
  readonly kind: 'bar' | 'arrow' | 'note';
  readonly lane: number;
  /** The lane at which an arrow ends. */
  readonly toLane: number;
  readonly fromS: number;
  /** Infinity if it never ended. */
  readonly toS: number;
  readonly look: ItemStyle;
  readonly text: string;
}

/**
 * `bad` marks an operation that exposed a violation, `lost` an undelivered message and `held` a
 * delayed one.
 */
export type ItemStyle = 'ok' | 'mismatch' | 'fail' | 'info' | 'bad' | 'lost' | 'held' | 'note';

/** The data behind a stage. It produces a scene for any time range. */
export interface SceneSource {
  readonly startS: number;
  readonly endS: number;
  readonly faults: readonly FaultBand[];
  /** The initial range. */
  readonly first: readonly [fromS: number, toS: number];
  /** Scales the lane height. Arrows between lanes need more space than bars. */
  readonly laneScale: number;
  scene(fromS: number, toS: number): Scene;
  /** Returns a multi-line description of an item. */
  describe(id: number): string;
}

/** The mapping of a time range to the canvas. */
export interface View {
  readonly fromS: number;
  readonly toS: number;
  /** The ends of the time axis, in pixels. */
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly laneHeight: number;
  readonly height: number;
  /** Font size in pixels. */
  readonly size: number;
}
